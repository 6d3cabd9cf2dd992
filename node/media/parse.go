package media

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// Limits of the values that a file may declare.
const (
	MaxStreams    = 64
	MaxPixels     = 36_000_000
	MaxSampleRate = 384_000
	maxDSDRate    = 2_822_400 // bytes per second of DSD512
	maxTagBytes   = 1 << 10
	maxTitleBytes = 200 // of a track

	// maxBitRate is the highest bitrate that a stream may declare, in bits/s. Vorbis writes small
	// negative numbers for "unknown", which ffprobe reads as huge ones.
	maxBitRate = 4_000_000_000
)

// probeJSON is the part of ffprobe's output that malla requests. Numbers come as strings, with
// "N/A" for unknown. Values are kept as text so that one odd value does not fail the whole file.
type probeJSON struct {
	Format struct {
		Duration Text            `json:"duration"`
		BitRate  Text            `json:"bit_rate"`
		Start    Text            `json:"start_time"`
		Tags     map[string]Text `json:"tags"`
	} `json:"format"`
	Streams    []streamJSON    `json:"streams"`
	Chapters   []chapterJSON   `json:"chapters"`
	Programmes []programmeJSON `json:"programs"`
}

type streamJSON struct {
	Index       *int            `json:"index"`
	Type        Text            `json:"codec_type"`
	Codec       Text            `json:"codec_name"`
	Mark        Text            `json:"codec_tag_string"`
	Profile     Text            `json:"profile"`
	PixFmt      Text            `json:"pix_fmt"`
	Width       Text            `json:"width"`
	Height      Text            `json:"height"`
	Aspect      Text            `json:"sample_aspect_ratio"`
	FieldOrder  Text            `json:"field_order"`
	Range       Text            `json:"color_range"`
	Matrix      Text            `json:"color_space"`
	Transfer    Text            `json:"color_transfer"`
	Primaries   Text            `json:"color_primaries"`
	FPS         Text            `json:"avg_frame_rate"`
	EvenFPS     Text            `json:"r_frame_rate"`
	Frames      Text            `json:"nb_frames"`
	Channels    Text            `json:"channels"`
	Layout      Text            `json:"channel_layout"`
	SampleRate  Text            `json:"sample_rate"`
	SampleFmt   Text            `json:"sample_fmt"`
	SampleBits  Text            `json:"bits_per_raw_sample"`
	BitRate     Text            `json:"bit_rate"`
	Duration    Text            `json:"duration"`
	Start       Text            `json:"start_time"`
	Tags        map[string]Text `json:"tags"`
	Disposition struct {
		Default    Text `json:"default"`
		Cover      Text `json:"attached_pic"`
		Original   Text `json:"original"`
		Dub        Text `json:"dub"`
		Commentary Text `json:"comment"`
		Blind      Text `json:"visual_impaired"`
		Described  Text `json:"descriptions"`
		Deaf       Text `json:"hearing_impaired"`
		Captions   Text `json:"captions"`
		Forced     Text `json:"forced"`
	} `json:"disposition"`
	SideData []sideData `json:"side_data_list"`
}

// A Text is a JSON string, number or boolean, as a string. Any other JSON value gives an empty
// Text.
type Text string

// UnmarshalJSON implements [json.Unmarshaler].
func (t *Text) UnmarshalJSON(b []byte) error {
	*t = ""
	switch {
	case len(b) == 0 || b[0] == '{' || b[0] == '[' || b[0] == 'n':
	case b[0] == '"':
		var s string
		if err := json.Unmarshal(b, &s); err != nil {
			return err
		}
		*t = Text(s)
	default:
		*t = Text(b)
	}
	return nil
}

// ParseProbe builds the Info for a file of the given size from ffprobe's JSON output: format,
// streams with side data, and chapters. It treats all of it as untrusted.
func ParseProbe(data []byte, c Container, size int64) (Info, error) {
	info, err := parseProbe(data, c)
	info.Size = size
	info.computeBitRate()
	return info, err
}

// parseProbe is like [ParseProbe] but does not set the size.
func parseProbe(data []byte, c Container) (Info, error) {
	var p probeJSON
	if err := json.Unmarshal(data, &p); err != nil {
		return Info{}, fmt.Errorf("parse ffprobe's output: %w", err)
	}
	return p.info(c)
}

// info converts p to an Info.
func (p probeJSON) info(c Container) (Info, error) {
	if len(p.Streams) > MaxStreams {
		return Info{}, fmt.Errorf("more than %d streams", MaxStreams)
	}
	info := Info{
		Container: c,
		Kind:      Audio,
		Duration:  p.Format.Duration.Seconds(),
		Estimated: c.hasRoughDuration(),
		BitRate:   p.Format.BitRate.Count(math.MaxInt64 / 2),
		Chapters:  min(len(p.Chapters), 10000),
		Tags:      map[string]string{},
	}
	seen := map[int]bool{}
	for _, s := range p.Streams {
		if s.Index == nil || *s.Index < 0 || *s.Index >= 1<<16 || seen[*s.Index] {
			return Info{}, errors.New("a stream has no unique index")
		}
		seen[*s.Index] = true
		info.Streams = append(info.Streams, s.stream(c))
	}
	if (c == Matroska || c == WebM) && strings.HasPrefix(string(lowered(p.Format.Tags)["encoder"]), "Lavf") {
		for i := range info.Streams { // FFmpeg writes a stream's end time, other muxers its duration
			s := &info.Streams[i]
			s.Duration = max(0, s.Duration-max(0, s.Start))
		}
	}
	info.chooseTracks(p)
	preferFrontCover(info.Streams, p.Streams)
	markMain(info.Streams, p.Streams)
	info.fitDuration(p)
	collectTags(info.Tags, p.Format.Tags)
	if c == Ogg { // Ogg stores tags with the stream
		for i, s := range p.Streams {
			if !info.Streams[i].Cover { // a cover's tags describe the picture
				collectTags(info.Tags, s.Tags)
			}
		}
	}
	if len(info.Tags) == 0 {
		info.Tags = nil
	}
	if _, ok := info.Video(); ok {
		info.Kind, info.Created = Video, lowered(p.Format.Tags)["creation_time"].line(maxTagBytes)
	}
	if info.Duration == 0 {
		for _, s := range info.Streams {
			info.Duration = max(info.Duration, s.Duration)
		}
	}
	info.Type = mimeType(c, info.Kind, string(p.Format.Tags["major_brand"]))
	return info, nil
}

// profilePixels maps profiles of H.264 to the simplest pixel format that needs them.
var profilePixels = map[string]string{"High 10": "yuv420p10le", "High 4:2:2": "yuv422p"}

func (s streamJSON) stream(c Container) Stream {
	st := Stream{
		Index:        *s.Index,
		Type:         s.Type.word(),
		Codec:        s.Codec.word(),
		Profile:      s.Profile.line(64),
		PixFmt:       s.PixFmt.word(),
		Width:        int(s.Width.Count(1 << 24)),
		Height:       int(s.Height.Count(1 << 24)),
		SampleAspect: s.Aspect.ratio(":"),
		Color:        Color{s.Range.word(), s.Matrix.word(), s.Transfer.word(), s.Primaries.word()},
		FPS:          s.FPS.ratio("/"),
		Channels:     int(s.Channels.Count(1 << 16)),
		Layout:       s.Layout.line(64),
		SampleRate:   int(s.SampleRate.Count(1 << 30)),
		BitRate:      s.BitRate.Count(maxBitRate),
		Start:        s.Start.Number(),
		Duration:     s.Duration.Seconds(),
		Cover:        s.Disposition.Cover == "1",
		Default:      s.Disposition.Default == "1",
	}
	switch {
	case st.Type == "data" && s.Mark == Timecode:
		st.Codec = Timecode
	case slices.Contains(encrypted, s.Mark):
		st.Codec = Protected
	case st.Codec == "h264" && st.PixFmt == "yuv420p": // OpenH264 reports no other
		st.PixFmt = cmp.Or(profilePixels[strings.TrimSuffix(st.Profile, " Intra")], st.PixFmt)
	case st.Type == "audio":
		st.Samples = samplesOf(st.Codec, s.SampleFmt.word(), s.SampleBits.Count(64))
	case st.Type == "subtitle":
		st.Forced, st.HearingImpaired = s.Disposition.Forced == "1", s.Disposition.Deaf == "1" || s.Disposition.Captions == "1"
	case st.Type == "attachment":
		st.Codec = attachmentCodec(lowered(s.Tags))
	}
	switch s.FieldOrder {
	case "tt", "bb", "tb", "bt":
		st.Interlaced = true
	}
	// Browser recordings claim 1000 frames per second, which is only Matroska's time base, so their
	// rate is unknown. A video copied into AVI may have a frame slot for every tick of the
	// original, and FFmpeg 7 and later get the length of a DV tape wrong.
	if even := s.EvenFPS.ratio("/"); (c == AVI || c == DV) && even > 0 && even < st.FPS {
		st.FPS = even
	}
	if st.FPS == 1000 && (c == WebM || c == Matroska) {
		st.FPS = 0
	}
	for name, value := range s.Tags {
		switch strings.ToLower(name) {
		case "language":
			if st.Language = value.line(16); st.Language == "und" {
				st.Language = ""
			}
		case "title":
			if c != Ogg && (st.Type == "audio" || st.Type == "subtitle" || st.Type == "video" && !st.Cover) { // in Ogg, this is the song's title
				st.Title = value.line(maxTitleBytes)
			}
		case "duration":
			if st.Duration == 0 {
				st.Duration = value.clock()
			}
		case "stereo_mode":
			st.Stereo = value.stereoMode()
		case "alpha_mode": // VP8 and VP9 store alpha separately
			if value == "1" {
				st.PixFmt = strings.Replace(st.PixFmt, "yuv420p", "yuva420p", 1)
			}
		}
	}
	st.addPurposeToTitle(s)
	for _, d := range s.SideData {
		// ffprobe reports the rotation counterclockwise.
		if turn := d["rotation"].Number(); turn != 0 {
			st.Rotation = ((-int(math.Round(turn/90))*90)%360 + 360) % 360
		}
		st.Mirrored = st.Mirrored || d["displaymatrix"].mirrors()
		st.Color = st.Color.withDolbyVision(d["dv_profile"], d["dv_bl_signal_compatibility_id"])
		st.addSideData(d)
	}
	return st
}

// Protected is the codec name of a DRM-protected track.
const Protected = "protected"

// encrypted lists the codec tags of DRM-protected tracks: Apple's, Audible's, and those of ISO/IEC
// 23001-7.
var encrypted = []Text{"drms", "drmi", "aavd", "enca", "encv"}

// Timecode is the codec name of a track with the camera's timecode. It is QuickTime's name; ffprobe
// has none.
const Timecode = "tmcd"

// line returns t as one line of valid UTF-8 without control characters, at most max bytes long.
func (t Text) line(max int) string {
	s := strings.ToValidUTF8(string(t), "\uFFFD")
	s = strings.Map(func(r rune) rune {
		switch {
		case r == '\n' || r == '\t':
			return ' '
		case unicode.IsControl(r):
			return -1
		}
		return r
	}, s)
	if len(s) > max {
		s = strings.ToValidUTF8(s[:max], "")
	}
	return strings.TrimSpace(s)
}

// word returns t as one of ffmpeg's own identifiers, or "" for "unknown".
func (t Text) word() string {
	s := t.line(32)
	if s == "unknown" {
		return ""
	}
	return s
}

// Number returns t as a finite number, or zero.
func (t Text) Number() float64 {
	f, err := strconv.ParseFloat(string(t), 64)
	if err != nil || math.IsNaN(f) || math.IsInf(f, 0) {
		return 0
	}
	return f
}

// Seconds returns t as a duration, or zero if it is negative or too large for safe arithmetic.
func (t Text) Seconds() float64 {
	if f := t.Number(); f > 0 && f < 1e12 {
		return f
	}
	return 0
}

// Count returns t as an integer from 0 to max, or zero.
func (t Text) Count(max int64) int64 {
	n, err := strconv.ParseInt(string(t), 10, 64)
	if err != nil || n < 0 || n > max {
		return 0
	}
	return n
}

// ratio parses a fraction such as 30000/1001. It returns zero if t is not one.
func (t Text) ratio(sep string) float64 {
	a, b, ok := strings.Cut(string(t), sep)
	if !ok {
		return 0
	}
	n, d := Text(a).Number(), Text(b).Number()
	if n <= 0 || d <= 0 || math.IsInf(n/d, 0) {
		return 0
	}
	return n / d
}

// mirrors reports whether a display matrix (ISO/IEC 14496-12, section 8.3.2), as ffprobe prints it
// in three numbered lines, mirrors the picture.
func (t Text) mirrors() bool {
	var m [9]float64
	words := strings.Fields(string(t))
	words = slices.DeleteFunc(words, func(w string) bool { return strings.HasSuffix(w, ":") })
	if len(words) != len(m) {
		return false
	}
	for i, w := range words {
		m[i] = Text(w).Number()
	}
	return m[0]*m[4] < m[1]*m[3]
}

// clock parses a time such as 00:04:05.123, as in Matroska's statistics tags.
func (t Text) clock() float64 {
	parts := strings.Split(string(t), ":")
	if len(parts) != 3 {
		return 0
	}
	h, m, s := Text(parts[0]).Seconds(), Text(parts[1]).Seconds(), Text(parts[2]).Seconds()
	return Text(strconv.FormatFloat(h*3600+m*60+s, 'f', -1, 64)).Seconds()
}
