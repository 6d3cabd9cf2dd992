package ffmpeg

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"malla/node/media"
	"malla/node/media/mp4"
)

// An InputFile is an input file for previews, subtitles or audio streaming.
type InputFile struct {
	Dir   string      // absolute path of a private working directory; the caller cleans it up
	Files []string    // names in Dir whose concatenation is the file; at most [MaxInputFiles]
	Piped io.ReaderAt // replaces Files for runs that never seek; see [CanPipe]
	Info  media.Info  // of the file

	Urgency Urgency
	Sparing bool // previews read as little of it as they can, and have no waveform
}

// MaxInputFiles is the most files that an [InputFile] may be split into. The child keeps all of them open,
// which every system allows for this many.
const MaxInputFiles = 960

// plainFile matches file names that have no special meaning to ffmpeg.
var plainFile = regexp.MustCompile(`^[a-z0-9][a-z0-9.]{0,63}$`)

func (f InputFile) Check() error {
	if f.Piped != nil {
		return CheckPath(f.Dir)
	}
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
	source = pipeSource
	if f.Piped == nil {
		source = urlOf(f.Files)
	}
	return inputGuardArgs(f.Info, decoders, source), source
}

// Paths returns the absolute paths of the files.
func (f InputFile) Paths() (paths []string) {
	for _, name := range f.Files {
		paths = append(paths, filepath.Join(f.Dir, name))
	}
	return paths
}

// Open opens the file for this process.
func (f InputFile) Open(ctx context.Context) (*MultiFile, error) {
	if f.Piped == nil {
		return OpenMultiFile(ctx, f.Paths())
	}
	return &MultiFile{moved: activityOf(ctx), files: []io.ReaderAt{f.Piped}, ends: []int64{f.Info.Size}, Size: f.Info.Size}, nil
}

// Stdin returns the standard input for one run. It is nil unless the file is piped.
func (f InputFile) Stdin() io.ReadCloser {
	switch {
	case f.Piped == nil:
		return nil
	case f.Info.Container == media.MOV:
		return io.NopCloser(mp4.IndexFirst(f.Piped, f.Info.Size))
	}
	return io.NopCloser(io.NewSectionReader(f.Piped, 0, f.Info.Size))
}

// CanPipe reports whether FFmpeg usually decodes a file from [InputFile.Stdin] as it would from a path.
func CanPipe(info media.Info) bool {
	forwards := []media.Container{media.MOV, media.Matroska, media.WebM, media.MPEGTS, media.MPEGPS, media.AVI}
	return slices.Contains(forwards, info.Container) && !info.IsSpliced()
}

const pipeSource = "pipe:0"

// urlOf returns the URL of files that FFmpeg reads as one.
func urlOf(paths []string) string {
	if len(paths) == 1 {
		return "file:" + paths[0]
	}
	return "concat:file:" + strings.Join(paths, "|file:")
}

// inputGuardArgs returns the arguments that restrict how ffmpeg reads the input at a URL.
func inputGuardArgs(info media.Info, decoders, source string) []string {
	const protocols = 1 // position in the arguments
	args := append(guardArgs(info.Container, decoders), largeWAVArgs(info)...)
	switch {
	case source == pipeSource:
		args[protocols] = "pipe"
	case strings.HasPrefix(source, "concat:"):
		args[protocols] += ",concat"
	}
	return args
}
