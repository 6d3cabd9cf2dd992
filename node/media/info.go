// Package media describes audio and video files, whatever their format: an [Info] has the streams and tags of
// a file, and an [Index] the frames of a video and where it can be cut.
//
// It parses no media file. Package mediafile does, with the package of each format. DESIGN.md has a map of
// these packages, and their rules.
package media

import (
	"math"
	"slices"
	"strings"
)

// MediaKind distinguishes video from audio.
type MediaKind string

// The kinds of media.
const (
	Audio MediaKind = "audio" // no video; cover art does not count
	Video MediaKind = "video"
)

// Info describes a media file, based on our own format detection and on ffprobe's output.
type Info struct {
	Container Container         `json:"container"`
	Type      string            `json:"type"` // MIME type from our own table
	Kind      MediaKind         `json:"kind"`
	Duration  float64           `json:"duration"`            // seconds
	Estimated bool              `json:"estimated,omitempty"` // Duration may be off by a few percent
	Measured  bool              `json:"-"`                   // Duration was found by reading the whole file, since no header has it
	BitRate   int64             `json:"bit_rate,omitempty"`  // bits/s of the whole file
	Size      int64             `json:"size"`                // bytes
	Streams   []Stream          `json:"streams"`
	Tags      map[string]string `json:"tags,omitempty"` // lower-case name -> value, of the tags that package tagmap keeps
	Chapters  int               `json:"chapters,omitempty"`
	Created   string            `json:"-"` // when a video was written, as its container says; muxers replace it, so it is not among the tags
}

// A Stream is one stream of a file. Fields are zero if they do not apply to its type or the file
// does not specify them.
type Stream struct {
	Index        int     `json:"index"`
	Type         string  `json:"type"` // video, audio, subtitle, data, attachment
	Codec        string  `json:"codec,omitempty"`
	Profile      string  `json:"profile,omitempty"`
	PixFmt       string  `json:"pix_fmt,omitempty"`
	Width        int     `json:"width,omitempty"`    // as stored, before rotation
	Height       int     `json:"height,omitempty"`   // as stored, before rotation
	Rotation     int     `json:"rotation,omitempty"` // clockwise rotation for display, in degrees: 0, 90, 180, 270
	Mirrored     bool    `json:"mirrored,omitempty"` // flip vertically before rotating
	SampleAspect float64 `json:"sample_aspect,omitempty"`
	FPS          float64 `json:"fps,omitempty"` // mean frames per second
	Interlaced   bool    `json:"interlaced,omitempty"`
	Color        Color   `json:"color,omitzero"`
	Channels     int     `json:"channels,omitempty"`
	Layout       string  `json:"layout,omitempty"`
	SampleRate   int     `json:"sample_rate,omitempty"` // Hz
	Samples      string  `json:"samples,omitempty"`     // sample format of lossless audio: 16, 24 or 32 bits, or float
	BitRate      int64   `json:"bit_rate,omitempty"`    // bits/s
	Start        float64 `json:"start,omitempty"`       // seconds
	Duration     float64 `json:"duration,omitempty"`    // seconds
	Language     string  `json:"language,omitempty"`
	Title        string  `json:"title,omitempty"` // of a track, such as "Commentary"
	Cover        bool    `json:"cover,omitempty"` // cover art rather than video
	Default      bool    `json:"default,omitempty"`
	Variant      int     `json:"-"` // in a plan: the position from 1 among the audio tracks that a user has listed, of which several may have one source
	Traits
}

// Video returns the main video stream: the default one, or else the first.
func (i Info) Video() (Stream, bool) { return i.pick(Stream.IsVideo) }

// IsAudio reports whether s is an audio track that can be decoded.
func (s Stream) IsAudio() bool {
	return s.Type == "audio" && s.Unused == "" && Decodable(s.Codec) && s.Channels > 0 && s.SampleRate > 0
}

// RateFits reports whether the sample rate is within the range of real recordings.
func (s Stream) RateFits() bool {
	if strings.HasPrefix(s.Codec, "dsd_") || s.Codec == "wavpack" { // which can hold DSD
		return s.SampleRate <= maxDSDRate
	}
	return s.SampleRate <= MaxSampleRate
}

// IsText reports whether s is a text subtitle track.
func (s Stream) IsText() bool {
	return s.Type == "subtitle" && s.Unused == "" && slices.Contains(TextCodecs, s.Codec)
}

// IsBitmap reports whether s is a bitmap subtitle track.
func (s Stream) IsBitmap() bool {
	return s.Type == "subtitle" && s.Unused == "" && slices.Contains(BitmapCodecs, s.Codec)
}

// Cover returns the cover picture, if it is of a type that can be copied.
func (i Info) Cover() (Stream, bool) {
	return i.pick(func(s Stream) bool {
		return s.Cover && (s.Codec == "mjpeg" || s.Codec == "png") && s.Width > 0 && s.Height > 0
	})
}

func (i Info) pick(fits func(Stream) bool) (Stream, bool) {
	var first Stream
	found := false
	for _, s := range i.Streams {
		switch {
		case !fits(s):
		case s.Default:
			return s, true
		case !found:
			first, found = s, true
		}
	}
	return first, found
}

// Size returns width and height as the viewer sees them, after rotation.
func (s Stream) Size() (width, height int) {
	if s.Rotation == 90 || s.Rotation == 270 {
		return s.Height, s.Width
	}
	return s.Width, s.Height
}

// Upright reports whether the video is displayed without rotation or mirroring.
func (s Stream) Upright() bool { return s.Rotation == 0 && !s.Mirrored }

// StartTime returns the earliest start time of the file's audio and video tracks, in seconds.
func (i Info) StartTime() float64 {
	first := math.Inf(1)
	for _, s := range i.Streams {
		if s.IsAudio() || s.Type == "video" && !s.Cover && s.Unused == "" {
			first = min(first, s.Start)
		}
	}
	return first
}

// DefaultFPS is the frame rate assumed for a video that declares none.
const DefaultFPS = 25

// ComputeBitRate computes the bitrate if the file does not declare one.
func (i *Info) ComputeBitRate() {
	if i.BitRate == 0 && i.Duration > 0 {
		i.BitRate = int64(float64(i.Size) * 8 / i.Duration)
	}
}

// IsTooSmall reports whether the file has too few bytes for its declared duration.
func (i Info) IsTooSmall() bool {
	const leastRate = 20 // bytes per second; even silence and a still take more
	return i.Duration*leastRate > float64(i.Size)
}

// SetMeasuredDuration sets the duration in seconds that was measured by reading the whole file.
func (i *Info) SetMeasuredDuration(seconds float64) {
	if i.Container != MPEGTS && i.Container != MPEGPS && i.HasSubtitles() && i.Duration > i.StartTime()+seconds+Overhang {
		i.MainTraits().Outlasted = true
	}
	i.Duration, i.Estimated, i.Measured = seconds, false, true
	i.BitRate = 0
	for n := range i.Streams {
		i.Streams[n].Duration = 0 // it was an estimate
	}
	i.ComputeBitRate()
}

// IsVideo reports whether s is a video track that can be decoded.
func (s Stream) IsVideo() bool {
	return s.Type == "video" && !s.Cover && s.Unused == "" && Decodable(s.Codec) && s.Width > 0 && s.Height > 0
}

// Main returns the main video, or else the main audio track. It has the traits of the whole file.
func (i Info) Main() Stream {
	if film, ok := i.Video(); ok {
		return film
	}
	sound, _ := i.Audio()
	return sound
}

// MainTraits returns the traits of [Info.Main] for changing them.
func (i *Info) MainTraits() *Traits {
	if at := slices.Index(i.Streams, i.Main()); at >= 0 {
		return &i.Streams[at].Traits
	}
	return &Traits{}
}

// MainVideo returns the stream of [Info.Video] for changing it, or nil.
func (i *Info) MainVideo() *Stream {
	film, ok := i.Video()
	if !ok {
		return nil
	}
	return &i.Streams[slices.IndexFunc(i.Streams, func(s Stream) bool { return s.Index == film.Index })]
}

// DeclaresItsSize reports whether the file says how many bytes it has, so that its demuxer notices if it was cut off.
func (i Info) DeclaresItsSize() bool {
	return (i.Container == MOV || i.Container == Matroska || i.Container == WebM) && !i.Main().OpenEnded
}

// HasSubtitles reports whether the recording has a subtitle track.
func (i Info) HasSubtitles() bool {
	return slices.ContainsFunc(i.Streams, func(s Stream) bool { return s.Type == "subtitle" && s.Unused == "" })
}

// A container lasts until its last track ends, even if that is a stray subtitle or another station.
// A recording lasts as long as its audio and video.

// Overhang is how many seconds other tracks may last longer than the recording without a correction.
const Overhang = 1

// Protected is the codec name of a DRM-protected track.
const Protected = "protected"

// Timecode is the codec name of a track with the camera's timecode. It is QuickTime's name; ffprobe
// has none.
const Timecode = "tmcd"

// Codecs of attachments, by ffprobe's names.
const (
	TrueType = "ttf"
	OpenType = "otf"
	AnyFile  = "bin_data"
)
