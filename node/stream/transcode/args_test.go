package transcode

import (
	"flag"
	"fmt"
	"testing"

	"malla/node/convert/plan/plantest"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
)

var update = flag.Bool("update", false, "write testdata/args.golden")

// everyCall returns the argument lists that read a user's file, by name.
func everyCall(t *testing.T) map[string][]string {
	calls := map[string][]string{}
	for input, info := range plantest.Files() {
		heardCalls(t, calls, input, info)
	}
	return calls
}

// heardCalls adds the calls that make the sounds of a user's file for who listens.
func heardCalls(t *testing.T, calls map[string][]string, input string, info media.Info) {
	t.Helper()
	v := ffmpeg.InputFile{Dir: "/job", Files: []string{"in"}, Info: info}
	for _, s := range info.Streams {
		if !s.IsAudio() {
			continue
		}
		l, err := packetsJob(v, AudioSegment{Track: s.Index, From: 100, To: 200, Begin: s.Start})
		if err != nil {
			t.Fatal(err)
		}
		name := fmt.Sprintf("hear track %d of %s", s.Index, input)
		run, _ := l.encodeArgs(v)
		calls[name] = run.args
		if l.copies() {
			calls[name+" as it is"] = l.copyArgs(v)
		}
		f := Frames{Format: MP3Frames, Track: s.Index, Rate: 128, From: 100, To: 200, Begin: s.Start}
		if l, err = framesJob(v, f); err != nil {
			t.Fatal(err)
		}
		run, _ = l.frameArgs(v, f)
		calls[name+" smaller"] = run.args
	}
}

func TestArgumentsAreTheGoldenOnes(t *testing.T) {
	ffmpegtest.Golden{Path: "testdata/args.golden", Update: *update}.Check(t, ffmpegtest.Listing(everyCall(t)))
}

func TestArgsOfEveryCallAreHardened(t *testing.T) { ffmpegtest.CheckHardened(t, everyCall(t)) }
