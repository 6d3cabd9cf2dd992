package testmedia

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"strings"
)

// A Shape is a kind of real film: its container, codecs, keyframes and tracks. Pictures are a test
// pattern, and every audio channel is noise with all frequencies.
type Shape struct {
	Name, Extension string
	Width, Height   int
	Megabits        int // per second, to which the video is padded; 0: no padding

	rate      float64 // frames per second
	filter    string  // follows the pattern
	video     string  // options of the encoder
	sounds    []sound
	silent    bool
	subtitles string // encoder
	chapters  bool
	muxer     string // its options
}

type sound struct {
	channels          int
	language, encoder string
}

const (
	filmRate = 24000.0 / 1001
	hevc10   = "-pix_fmt yuv420p10le -c:v libx265 -preset ultrafast -x265-params log-level=error:pools=none:frame-threads=1:scenecut=0:b-adapt=0:"
	bt2020   = " -color_primaries bt2020 -colorspace bt2020nc -color_trc "
	// bt2020Frames is bt2020 as a filter, which FFmpeg follows instead since 7.1.
	bt2020Frames = ",format=yuv420p10le,setparams=color_primaries=bt2020:colorspace=bt2020nc:color_trc="
)

var discSounds = []sound{{6, "eng", "truehd -strict -2"}, {6, "eng", "ac3 -b:a 640k"}, {6, "spa", "ac3 -b:a 448k"}}

// The shapes, in their real sizes. All but the screen recording have open GOPs.
var (
	BluRay = Shape{Name: "bluray", Extension: ".mkv", Width: 1920, Height: 1080, Megabits: 30, rate: filmRate,
		video:  "-c:v libx264 -preset superfast -x264-params bluray-compat=1:keyint=24:open-gop=1:b-adapt=0",
		sounds: discSounds, subtitles: "copy", chapters: true}
	UHD = Shape{Name: "uhd", Extension: ".mkv", Width: 3840, Height: 2160, rate: filmRate, filter: bt2020Frames + "smpte2084",
		video: hevc10 + "keyint=24:repeat-headers=1:max-cll=1000,400:" +
			"master-display=G(13250,34500)B(7500,3000)R(34000,16000)WP(15635,16450)L(10000000,1)" + bt2020 + "smpte2084",
		sounds: discSounds[:2], subtitles: "copy", chapters: true}
	Rip = Shape{Name: "rip", Extension: ".mkv", Width: 1920, Height: 800, rate: filmRate,
		video: hevc10 + "keyint=250", sounds: []sound{{6, "eng", "eac3 -b:a 640k"}}, chapters: true}
	DVD = Shape{Name: "dvd", Extension: ".mkv", Width: 720, Height: 576, rate: 50, filter: ",interlace,setdar=16/9",
		video:  "-c:v mpeg2video -q:v 3 -g 15 -bf 2 -sc_threshold 1000000000 -flags +ildct+ilme -field_order tt",
		sounds: []sound{{6, "eng", "ac3 -b:a 448k"}, {2, "spa", "ac3 -b:a 192k"}}, subtitles: "dvdsub", chapters: true}
	Phone = Shape{Name: "phone", Extension: ".mov", Width: 1920, Height: 1080, rate: 30, filter: bt2020Frames + "arib-std-b67",
		video: hevc10 + "keyint=30" + bt2020 + "arib-std-b67", sounds: []sound{{2, "und", "aac -b:a 192k"}},
		muxer: "-tag:v hvc1 -video_track_timescale 600 -metadata:s:v rotate=90"}
	// Screen has no frames while nothing moves, and is written in fragments.
	Screen = Shape{Name: "screen", Extension: ".mp4", Width: 2560, Height: 1440, rate: 60, filter: `,select=gte(mod(t+1\,4)\,3)+lt(mod(t+1\,4)\,2)`,
		video: "-c:v libx264 -preset ultrafast -g 250", sounds: []sound{{2, "und", "aac -b:a 192k"}},
		muxer: "-movflags +frag_keyframe"}

	Shapes = []Shape{BluRay, UHD, Rip, DVD, Phone, Screen}
)

// Scaled returns the shape with a picture of that height, a multiple of 8.
func (s Shape) Scaled(height int) Shape {
	s.Width, s.Height = s.Width*height/s.Height&^7, height
	return s
}

// Miniature returns [BluRay] for measuring how bytes move. It has all tracks and the full bit rate, but costs
// little to encode: the picture is small and the audio silent. Four keyframes a second let a short film
// be cut in many places.
func Miniature() Shape {
	s := BluRay.Scaled(216)
	s.Name, s.Megabits, s.silent = "miniature", 32, true
	s.video = strings.Replace(s.video, "keyint=24", "keyint=6", 1)
	return s
}

// ForMP4 returns the shape with one stereo AAC track and no subtitles, so that MP4 can hold a copy of all its tracks.
func (s Shape) ForMP4() Shape {
	s.Name, s.sounds, s.subtitles = s.Name+"-aac", Phone.sounds, ""
	return s
}

// Write creates a film. A long one repeats its pictures and sound, so it costs little more than its bytes.
func (s Shape) Write(ctx context.Context, path string, seconds float64) error {
	dir, err := os.MkdirTemp(filepath.Dir(path), ".shape-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	video, err := s.writeVideo(ctx, dir, seconds)
	if err != nil {
		return err
	}
	inputs, options := []string{"-f", "concat", "-auto_convert", "0", "-i", video}, "-c copy -map 0"
	for i, track := range s.sounds {
		file, err := track.write(ctx, filepath.Join(dir, fmt.Sprint(i)), s.noise(i, track.channels), seconds)
		if err != nil {
			return err
		}
		inputs = append(inputs, "-i", file)
		options += fmt.Sprintf(" -map %d -metadata:s:a:%d language=%s", i+1, i, track.language)
	}
	add := func(name string, data []byte) {
		inputs = append(inputs, "-seek_timestamp", "1", "-fix_sub_duration", "-i", filepath.Join(dir, name))
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), data, 0o600))
	}
	if s.subtitles != "" {
		add("subtitles.sup", PGS(s.Width, s.Height, seconds))
		options += fmt.Sprintf(" -map %d -c:s %s -metadata:s:s:0 language=eng", len(s.sounds)+1, s.subtitles)
	}
	if s.chapters {
		add("chapters.txt", chapters(seconds))
	}
	if err != nil {
		return err
	}
	options += " -strict -2 " + s.muxer
	return ffmpeg(ctx, append(append(inputs, strings.Fields(options)...), path)...)
}

// writeVideo returns a script for the concat demuxer.
func (s Shape) writeVideo(ctx context.Context, dir string, seconds float64) (string, error) {
	const mostPixels, longest = 500e6, 24 // that are encoded; seconds
	repeats := math.Ceil(seconds / min(longest, mostPixels/(float64(s.Width*s.Height)*s.rate)))
	frames := 2 * math.Ceil(seconds*s.rate/repeats/2) // two may become the fields of one
	options := fmt.Sprintf("-f lavfi -i testsrc2=s=%dx%d:r=%.9f,trim=end_frame=%g%s -fps_mode passthrough %s",
		s.Width, s.Height, s.rate, frames, s.filter, s.video)
	if s.Megabits > 0 {
		options += fmt.Sprintf(" -nal-hrd cbr -qmin 16 -b:v %[1]dM -minrate %[1]dM -maxrate %[1]dM -bufsize %[2]dk", s.Megabits, 100*s.Megabits)
	}
	script := filepath.Join(dir, "video.txt")
	entry := fmt.Sprintf("file video.mp4\nduration %f\n", frames/s.rate)
	return script, cmp.Or(
		ffmpeg(ctx, append(strings.Fields(options), filepath.Join(dir, "video.mp4"))...),
		os.WriteFile(script, []byte(strings.Repeat(entry, int(repeats))), 0o600))
}

// loop is the length in seconds of the audio that a track repeats: whole frames of every codec.
const loop = 3.2

// noise returns the filter graph that makes one loop of a track.
func (s Shape) noise(number, channels int) string {
	graph, names, volume := "", "", 0.3
	if s.silent {
		volume = 0
	}
	for c := range channels {
		graph += fmt.Sprintf("anoisesrc=c=pink:a=%g:d=%g:seed=%d[c%d];", volume, loop, 10*number+c+1, c)
		names += fmt.Sprintf("[c%d]", c)
	}
	return graph + fmt.Sprintf("%sjoin=%d:%s", names, channels, map[int]string{2: "stereo", 6: "5.1(side)"}[channels])
}

// write returns a Matroska or MP4 file with the track. Its path begins with stem.
func (s sound) write(ctx context.Context, stem, graph string, seconds float64) (string, error) {
	codec, _, _ := strings.Cut(s.encoder, " ")
	raw := stem + "." + strings.Replace(codec, "truehd", "thd", 1)
	if err := ffmpeg(ctx, append(strings.Fields("-filter_complex "+graph+" -c:a "+s.encoder), raw)...); err != nil {
		return "", err
	}
	data, err := os.ReadFile(raw)
	if err != nil {
		return "", err
	}
	var repeated []io.Reader
	for range int(seconds/loop) + 1 {
		repeated = append(repeated, bytes.NewReader(data))
	}
	track := raw + ".mka"
	if codec == "aac" {
		track = raw + ".m4a"
	}
	return track, ffmpegFrom(ctx, io.MultiReader(repeated...), "-f", codec, "-i", "-", "-c", "copy", "-strict", "-2", "-t", fmt.Sprint(seconds), track)
}

// chapters returns four chapters in FFmpeg's metadata format.
func chapters(seconds float64) []byte {
	text, each := []byte(";FFMETADATA1\n"), int(seconds*1000/4)
	for i := range 4 {
		text = fmt.Appendf(text, "[CHAPTER]\nTIMEBASE=1/1000\nSTART=%d\nEND=%d\ntitle=Chapter %d\n", i*each, (i+1)*each, i+1)
	}
	return text
}
