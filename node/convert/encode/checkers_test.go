package encode

import (
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"strconv"
	"testing"

	"malla/node/convert/plan"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

// A checker is a program that knows a format without FFmpeg, for a second
// opinion on what FFmpeg made.
type checker struct {
	program string
	args    []string                       // before the file
	judge   func([]byte, media.Info) error // of what it prints; nil: its exit status tells all
}

// checkers is format -> its second opinion.
var checkers = map[string]checker{
	"flac": {program: "flac", args: []string{"--test", "--silent"}},
	"ogg":  {program: "oggz-validate"},
	"opus": {program: "oggz-validate"},
	"mkv":  {"mkvmerge", []string{"-J"}, judgeMatroska},
	"webm": {"mkvmerge", []string{"-J"}, judgeMatroska},
	"mp3":  mediaInfo, "wav": mediaInfo, "aac": mediaInfo, "m4a": mediaInfo,
	"mp4": mediaInfo, "mov": mediaInfo, "avi": mediaInfo, "hls": mediaInfo,
}

var mediaInfo = checker{"mediainfo", []string{"--Output=JSON"}, judgeMediaInfo}

// check asks the program about a file that ffprobe has told all about.
func (c checker) check(t *testing.T, path string, made media.Info) error {
	t.Helper()
	if c.program == "" {
		return nil
	}
	out, err := exec.CommandContext(t.Context(), suite.Tool(t, c.program), append(c.args, path)...).CombinedOutput()
	if err == nil && c.judge != nil {
		err = c.judge(out, made)
	}
	if err != nil {
		return fmt.Errorf("%s: %w\n%s", c.program, err, out)
	}
	return nil
}

func judgeMatroska(out []byte, made media.Info) error {
	var told struct {
		Container struct {
			Recognized, Supported bool
			Properties            struct{ Duration float64 } // nanoseconds
		}
		Errors, Warnings []string
		Tracks           []struct{ Type string }
	}
	if err := json.Unmarshal(out, &told); err != nil {
		return err
	}
	types := map[string]int{}
	for _, track := range told.Tracks {
		types[track.Type]++
	}
	switch {
	case !told.Container.Recognized || !told.Container.Supported || len(told.Errors)+len(told.Warnings) > 0:
		return errors.New("complains")
	case types["video"] != 1 || types["audio"] != plan.CountAudioTracks(made):
		return fmt.Errorf("sees %v", types)
	case !mediatest.Near(told.Container.Properties.Duration/1e9, made.Duration, 0.1):
		return fmt.Errorf("%.3f s instead of %.3f s", told.Container.Properties.Duration/1e9, made.Duration)
	}
	return nil
}

func judgeMediaInfo(out []byte, made media.Info) error {
	var told struct {
		Media struct {
			Track []struct {
				Type     string `json:"@type"`
				Duration string // seconds; ADTS tells none
				Extra    struct {
					IsTruncated       string
					ConformanceErrors json.RawMessage
				}
			}
		}
	}
	if err := json.Unmarshal(out, &told); err != nil {
		return err
	}
	types := map[string]int{}
	for _, track := range told.Media.Track {
		types[track.Type]++
		if track.Extra.IsTruncated != "" || len(track.Extra.ConformanceErrors) > 0 {
			return errors.New("complains")
		}
		seconds, err := strconv.ParseFloat(track.Duration, 64)
		if err == nil && track.Type == "General" && !mediatest.Near(seconds, made.Duration, 0.1) {
			return fmt.Errorf("%.3f s instead of %.3f s", seconds, made.Duration)
		}
	}
	if film := map[media.MediaKind]int{media.Video: 1}[made.Kind]; types["Video"] != film || types["Audio"] != plan.CountAudioTracks(made) {
		return fmt.Errorf("sees %v", types)
	}
	return nil
}
