package ffmpegtest

import (
	"encoding/base64"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"malla/node/ffmpeg"
	"malla/node/media/mediatest"
	"malla/node/nodetest/mediacache"
)

// Command returns a call of ffmpeg, outside the sandbox. [ffmpeg.FPSModeFlag] works in every version.
func Command(t testing.TB, args ...string) *exec.Cmd {
	t.Helper()
	return exec.CommandContext(t.Context(), Installed(t).FFmpeg, inDialect(t, args)...)
}

// HDRTags are the options that tag a video as HDR10. FFmpeg follows the filter since 7.1, and the other options before.
const HDRTags = "-vf setparams=colorspace=bt2020nc:color_primaries=bt2020:color_trc=smpte2084 " +
	"-colorspace bt2020nc -color_primaries bt2020 -color_trc smpte2084 "

// Make generates a file with FFmpeg, or finds it in package [mediacache], and returns its path in a new directory.
// [ffmpeg.FPSModeFlag] works in every version.
func Make(t testing.TB, name string, args ...string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := mediacache.Write(t.Context(), path, inDialect(t, args)...); err != nil {
		t.Fatalf("make %s: %v", name, err)
	}
	return path
}

func inDialect(t testing.TB, args []string) []string {
	args = slices.Clone(args)
	for i, arg := range args {
		if arg == ffmpeg.FPSModeFlag && IsOld(t) {
			args[i] = "-vsync"
		}
	}
	return args
}

// With returns a copy of args with more behind it.
func With(args []string, more ...string) []string { return append(slices.Clone(args), more...) }

// Two small media of two seconds, as arguments for [Make].
var (
	ToneArgs = []string{"-f", "lavfi", "-i", "sine=frequency=440:sample_rate=44100:duration=2"}
	FilmArgs = []string{"-f", "lavfi", "-i", "testsrc2=size=160x120:rate=25:duration=2",
		"-f", "lavfi", "-i", "sine=frequency=330:sample_rate=48000:duration=2", "-pix_fmt", "yuv420p", "-threads", "1"}
)

// KeyedArgs make a small film with a key picture every second.
var KeyedArgs = []string{"-f", "lavfi", "-i", "testsrc2=size=160x120:rate=25:duration=3",
	"-f", "lavfi", "-i", "sine=frequency=330:sample_rate=48000:duration=3", "-g", "25", "-pix_fmt", "yuv420p", "-threads", "1"}

// TinyArgs are the arguments of a film of small pictures, with what follows.
func TinyArgs(rate, seconds string, args ...string) []string {
	return With([]string{"-f", "lavfi", "-i", "testsrc2=size=64x48:rate=" + rate + ":duration=" + seconds}, With(args, "-threads", "1")...)
}

// Tone is the source of the sound in [MovingArgs].
const Tone = "sine=frequency=330:sample_rate=48000:duration=3"

// MovingArgs are the arguments for a film of three seconds, with a keyframe in each.
func MovingArgs(args ...string) []string {
	return With([]string{"-f", "lavfi", "-i", "testsrc2=size=128x96:rate=15:duration=3",
		"-f", "lavfi", "-i", Tone, "-g", "15", "-pix_fmt", "yuv420p", "-threads", "1"}, args...)
}

// CoverFile is a small JPEG or PNG.
func CoverFile(t testing.TB, name string) string {
	return Make(t, name, "-f", "lavfi", "-i", "color=red:size=64x48:duration=0.04", "-frames:v", "1")
}

// SongWithCover has tags and a cover.
func SongWithCover(t testing.TB, name, cover string) string {
	return Make(t, name, With(ToneArgs, "-i", CoverFile(t, cover), "-map", "0", "-map", "1", "-c:v", "copy",
		"-disposition:v", "attached_pic", "-metadata", "title=Ça va", "-metadata", "artist=Someone", "-metadata", "track=3")...)
}

// Covered makes a song with a back cover and then a front one, as far as the kind
// of file holds two.
func Covered(t *testing.T, name string) string {
	t.Helper()
	back := Make(t, "back.jpg", "-f", "lavfi", "-i", "color=blue:size=48x48", "-frames:v", "1")
	front := Make(t, "front.jpg", "-f", "lavfi", "-i", "color=red:size=64x64", "-frames:v", "1")
	tone := []string{"-f", "lavfi", "-i", "sine=duration=0.5"}
	switch filepath.Ext(name) {
	case ".mka":
		return Make(t, name, With(tone, "-c:a", "flac", "-metadata", "title=Song", "-attach", back,
			"-metadata:s:t:0", "mimetype=image/jpeg", "-metadata:s:t:0", "filename=small.jpg",
			"-attach", front, "-metadata:s:t:1", "mimetype=image/jpeg", "-metadata:s:t:1", "filename=cover.jpg")...)
	case ".ogg", ".opus":
		block := base64.StdEncoding.EncodeToString(mediatest.FrontCover(mediatest.Read(t, front), 64))
		tags := mediatest.Write(t, "tags", []byte(";FFMETADATA1\ntitle=Song\nMETADATA_BLOCK_PICTURE="+strings.ReplaceAll(block, "=", `\=`)+"\n"))
		return Make(t, name, With(tone, "-i", tags, "-map", "0", "-map_metadata", "1")...)
	case ".m4a":
		return Make(t, name, With(tone, "-i", front, "-map", "0", "-map", "1", "-c:v", "copy", "-disposition:v", "attached_pic", "-metadata", "title=Song")...)
	}
	return Make(t, name, With(tone, "-i", back, "-i", front, "-map", "0", "-map", "1", "-map", "2",
		"-c:v", "copy", "-disposition:v", "attached_pic", "-metadata", "title=Song",
		"-metadata:s:v:0", "comment=Cover (back)", "-metadata:s:v:1", "comment=Cover (front)")...)
}

// Blinking makes six seconds of a film in which neighbouring frames differ in brightness.
func Blinking(t *testing.T, name, args string) []byte {
	const source = "-f lavfi -i testsrc2=size=96x64:rate=25:duration=6,hue=b=mod(n*3\\,7)-3 -f lavfi -i sine=330:b=4:r=48000:d=6 -pix_fmt yuv420p -threads 1 "
	return mediatest.Read(t, Make(t, name, strings.Fields(source+args)...))
}

// Recorded makes a file from arguments in one string. V:x stands for a video input of the colour x, and
// A:x for a tone of x hertz.
func Recorded(t *testing.T, name string, seconds int, args string) string {
	t.Helper()
	inputs := strings.NewReplacer("V:", fmt.Sprintf("-f lavfi -i color=d=%d:s=64x48:r=25:c=", seconds),
		"A:", fmt.Sprintf("-f lavfi -i sine=d=%d:r=48000:f=", seconds))
	return Make(t, name, strings.Fields(inputs.Replace(args))...)
}

// InARow concatenates files of two seconds.
func InARow(t *testing.T, name string, parts ...string) string {
	t.Helper()
	var all []byte
	for _, args := range parts {
		all = append(all, mediatest.Read(t, Recorded(t, name, 2, args))...)
	}
	return mediatest.Write(t, name, all)
}

// FilmWithTracks makes a film with a stereo track of each encoder.
func FilmWithTracks(t *testing.T, name, encoders string, more ...string) string {
	t.Helper()
	args := With(KeyedArgs, "-map", "0", "-c:v", "libx264", "-preset", "ultrafast", "-ac", "2", "-strict", "-2")
	for i, encoder := range strings.Fields(encoders) {
		args = append(args, "-map", "1", fmt.Sprint("-c:a:", i), encoder)
	}
	return Make(t, name, append(args, more...)...)
}

// NoisyFilm makes a film with different white noise in each channel.
func NoisyFilm(t *testing.T, layout string) string {
	t.Helper()
	sources, labels, channels := "", "", len(ffmpeg.SpeakersOf(layout))
	for i := range channels {
		sources, labels = sources+fmt.Sprintf("anoisesrc=d=1:a=0.2:seed=%d[c%[1]d];", i+1), labels+fmt.Sprintf("[c%d]", i+1)
	}
	return Make(t, "in.mkv", "-f", "lavfi", "-i", "color=s=64x48:r=10:d=1", "-c:v", "mpeg4", "-c:a", "flac",
		"-filter_complex", fmt.Sprintf("%s%sjoin=%d:%s", sources, labels, channels, layout))
}

// songArgs are the last input and the tags of [Song] and [Film]: two voices over noise.
var songArgs = []string{
	"-f", "lavfi", "-i", "aevalsrc=0.3*sin(2*PI*220*t)+0.2*sin(2*PI*(330+40*sin(t))*t)+0.02*random(0):sample_rate=44100:duration=2", "-ac", "2",
	"-metadata", "title=Malla example", "-metadata", "artist=Malla", "-metadata", "album=Examples",
}

// Song makes an MP3 of two seconds.
func Song(t testing.TB) string {
	return Make(t, "song.mp3", With(songArgs, "-c:a", "libmp3lame", "-b:a", "192k", "-id3v2_version", "3")...)
}

// Film makes an MP4 of two seconds, with its index in front.
func Film(t testing.TB) string {
	return Make(t, "film.mp4", slices.Concat([]string{"-f", "lavfi", "-i", "testsrc2=size=320x240:rate=25:duration=2,setparams=colorspace=smpte170m"}, songArgs,
		[]string{"-pix_fmt", "yuv420p", "-color_range", "tv", "-c:v", "libx264", "-c:a", "aac", "-b:a", "128k", "-movflags", "+faststart"})...)
}

// NeedEncoders skips the test if its input needs Theora or WebP, which malla only reads, and this FFmpeg cannot write that.
func NeedEncoders(t testing.TB, args []string) {
	t.Helper()
	for _, name := range []string{"libtheora", "libwebp"} {
		if !slices.Contains(args, name) {
			continue
		}
		if all, _ := Command(t, "-v", "error", "-encoders").Output(); !strings.Contains(string(all), " "+name+" ") {
			t.Skip("this FFmpeg has no " + name)
		}
	}
}

// OddColors has colour tags that the filters of FFmpeg 7 and later refuse: primaries, transfer, matrix and full range, as
// H.273 numbers them.
var OddColors = map[string][4]int{
	"reserved, as on Android": {0, 6, 3, 1},
	"RGB":                     {2, 2, 0, 0},
	"constant luminance":      {9, 14, 10, 0},
	"Dolby's IPT":             {9, 16, 15, 1},
	"ICtCp":                   {9, 16, 14, 0},
	"YCgCo":                   {1, 1, 8, 0},
	"logarithmic":             {1, 9, 1, 0},
}

// WithColors returns a grey H.264 video of two seconds with one of the [OddColors].
func WithColors(t testing.TB, tags [4]int) string {
	filter := fmt.Sprintf("h264_metadata=colour_primaries=%d:transfer_characteristics=%d:matrix_coefficients=%d:video_full_range_flag=%d",
		tags[0], tags[1], tags[2], tags[3])
	return Make(t, "colours.mp4", "-f", "lavfi", "-i", "color=gray:size=64x64:rate=5:duration=2", "-preset", "ultrafast", "-g", "5", "-bsf:v", filter)
}
