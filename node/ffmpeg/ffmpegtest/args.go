package ffmpegtest

import (
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/mediatest"
)

var renderNode = regexp.MustCompile(`[^ :]*/dev/dri/renderD\d+`)

var longLists = func() *strings.Replacer {
	guards := ffmpeg.OwnGuardArgs(media.MOV)
	return strings.NewReplacer(ffmpeg.DemuxerList, "DEMUXERS", guards[slices.Index(guards, "-codec_whitelist")+1], "PROBEDECODERS",
		ffmpeg.MediaAndTextDecoders, "DECODERS+TEXT", ffmpeg.MediaDecoders, "DECODERS")
}()

// Line returns arguments as a line that is the same on every machine, with names for the long lists.
func Line(args []string) string {
	return renderNode.ReplaceAllString(longLists.Replace(strings.Join(args, " ")), "/dev/dri/renderD128")
}

// Listing returns the name and the [Line] of each call.
func Listing(calls map[string][]string) string {

	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(calls)) {
		b.WriteString(name + "\n    " + Line(calls[name]) + "\n")
	}
	return b.String()
}

// A Golden is a file with the expected text of a test.
type Golden struct {
	Path   string
	Update bool // write the file first
}

// Check compares a text with the file.
func (g Golden) Check(t *testing.T, got string) {
	t.Helper()
	if g.Update {
		if err := os.WriteFile(g.Path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got != string(mediatest.Read(t, g.Path)) {
		t.Errorf("got another text than in %s: run this test with -update, read the diff, and consider recipeVersion", g.Path)
	}
}

// CheckGuards checks the limits on each input of a call that reads malla's own files in /job.
func CheckGuards(t *testing.T, name string, args []string) {
	t.Helper()
	inputs := 0
	for i, arg := range args {
		if arg != "-i" {
			continue
		}
		inputs++
		for _, guard := range []string{"-protocol_whitelist", "-format_whitelist", "-codec_whitelist", "-max_pixels", "-max_streams", "-f"} {
			if !slices.Contains(args[:i], guard) {
				t.Errorf("%s: input %s has no %s", name, args[i+1], guard)
			}
		}
		if want := "file:/job/"; !strings.HasPrefix(args[i+1], want) {
			t.Errorf("%s: input %s, want the prefix %q", name, args[i+1], want)
		}
	}
	if inputs == 0 || !slices.Contains(args, "-max_alloc") {
		t.Errorf("%s: %v", name, args)
	}
}

// CheckHardened checks that calls limit what FFmpeg reads, uses and writes. Their names choose the rules: they start
// with "probe" or "hear", or are "input to format", with ": 1" for a first pass.
func CheckHardened(t *testing.T, calls map[string][]string) {
	for name, args := range calls {
		input := slices.Index(args, "-i")
		has := func(list []string, words ...string) {
			t.Helper()
			for i := range list {
				if len(list)-i >= len(words) && slices.Equal(list[i:i+len(words)], words) {
					return
				}
			}
			t.Errorf("%s: no %v in its place", name, words)
		}
		before, after := args[:input], args[input+2:]
		if !slices.Contains(after, "null") && !strings.HasPrefix(name, "probe ") { // what only looks may talk
			has(before, "-hide_banner", "-v", "error")
		}
		has(before, "-max_alloc", "268435456")
		has(before, "-protocol_whitelist", "file")
		has(before, "-format_whitelist", ffmpeg.DemuxerList)
		has(before, "-max_pixels", "36000000")
		has(before, "-max_streams", "64")
		has(before, "-probesize", "10M")
		has(before, "-analyzeduration", "10M")
		if i := slices.Index(before, "-codec_whitelist"); i < 0 || !strings.Contains(before[i+1], "h264,") {
			t.Errorf("%s: no list of decoders", name)
		}
		if i := slices.Index(before, "-f"); i != len(before)-2 {
			t.Errorf("%s: the demuxer is not forced", name)
		}
		if !slices.Contains(before, "-threads") {
			t.Errorf("%s: threads of the decoder are not bounded", name)
		}
		if args[input+1] != "file:/job/in" && (args[input+1] != "file:in" || !strings.HasPrefix(name, "hear ")) { // in its working folder
			t.Errorf("%s: input %s", name, args[input+1])
		}
		if !strings.HasPrefix(name, "probe") {
			has(before, "-nostdin")
			has(after, "-dn")
			if !slices.Contains(after, "-sn") && !slices.Contains(after, "-c:s:0") {
				t.Errorf("%s: subtitles are left to chance", name)
			}
			has(after, "-map")
		}
		if strings.HasSuffix(name, ": 1") {
			has(after, "-f", "null", "-")
		}
		if strings.Contains(name, " to ") {
			if !strings.Contains(name, "part") {
				has(after, "-t", "21600")
			} else if !slices.Contains(after, "-t") {
				t.Errorf("%s: no end", name)
			}
			threads := "2"
			if slices.Contains(after, "libx264") || slices.Contains(after, "mpeg4") {
				threads = "6"
			}
			has(after, "-threads", threads)
		}
		if strings.Contains(name, " to ") && !strings.HasSuffix(name, ": 1") {
			has(after, "-fs", "2000000000000")
			if n := len(after); after[n-1] != "file:/job/out" || after[n-3] != "-f" {
				t.Errorf("%s: output %v", name, after[n-3:])
			}
		}
		for _, arg := range args {
			if strings.Contains(arg, "EVIL") {
				t.Errorf("%s: text from the file in %s", name, arg)
			}
			for _, never := range []string{"tee", "subtitles", "movie=", "-safe", "-enable_drefs", "-use_absolute_path", "-dump_attachment", "concat"} {
				if strings.Contains(arg, never) {
					t.Errorf("%s: %s", name, arg)
				}
			}
		}
	}
}
