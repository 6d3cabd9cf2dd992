package ffmpeg

import (
	"fmt"
	"regexp"
	"strings"

	"malla/node/media"
)

// An InputFile is an input file for previews, subtitles or audio streaming.
type InputFile struct {
	Dir   string     // absolute path of a private working directory; the caller cleans it up
	Files []string   // names in Dir whose concatenation is the file; at most [MaxInputFiles]
	Info  media.Info // of the file

	Urgency Urgency
	Sparing bool // previews read as little of it as they can, and have no waveform
}

// MaxInputFiles is the most files that an [InputFile] may be split into. The child keeps all of them open,
// which every system allows for this many.
const MaxInputFiles = 960

// plainFile matches file names that have no special meaning to ffmpeg.
var plainFile = regexp.MustCompile(`^[a-z0-9][a-z0-9.]{0,63}$`)

func (f InputFile) Check() error {
	if len(f.Files) == 0 || len(f.Files) > MaxInputFiles {
		return fmt.Errorf("ffmpeg: the input is split across %d files", len(f.Files))
	}
	err := CheckPath(f.Dir)
	for _, name := range f.Files {
		if !plainFile.MatchString(name) {
			err = errPath
		}
	}
	return err
}

// Input returns the input options and the input URL for ffmpeg.
func (f InputFile) Input(decoders string) (before []string, source string) {
	before, source = append(guardArgs(f.Info.Container, decoders), largeWAVArgs(f.Info)...), "file:"+f.Files[0]
	if len(f.Files) > 1 {
		before[1] += ",concat"
		source = "concat:file:" + strings.Join(f.Files, "|file:")
	}
	return before, source
}
