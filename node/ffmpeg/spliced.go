package ffmpeg

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"malla/node/media"
	"malla/node/media/matroska"
	"malla/node/media/mediafile"
)

// A splicedFile is a file that was split into ordinary ones; see [mediafile.Split].
type splicedFile struct {
	runner *Runner
	dir    string // holds the pieces
	pieces *media.Pieces
	tracks []splicedTrack // the video first
	origin float64        // start of a transport stream on the clock of its pieces, in seconds
}

// A splicedTrack is the pieces of a track, in order.
type splicedTrack []trackPiece

// A trackPiece is a stream of a piece. Its start counts from the start of the recording.
type trackPiece struct {
	media.Stream
	path string
}

// joined returns the track in the format that holds all of its pieces.
func (t splicedTrack) joined() media.Stream {
	s := slices.MaxFunc(t, func(a, b trackPiece) int { return cmp.Or(a.Width*a.Height-b.Width*b.Height, a.Channels-b.Channels) }).Stream
	last := t[len(t)-1]
	s.Start, s.Duration = t[0].Start, Micro(last.Start+last.Duration-t[0].Start)
	for _, p := range t {
		s.SampleRate, s.Samples = max(s.SampleRate, p.SampleRate), max(s.Samples, p.Samples)
	}
	if s.Type == "audio" { // silence comes before a late start
		s.Start, s.Duration = 0, s.Start+s.Duration
	}
	return s
}

// needsReading reports whether the file is not what its headers say, and in which way.
func (p probing) needsReading() (spliced, shorter bool) {
	defer p.runner.RecoverParser()
	f, err := os.Open(p.path)
	if err != nil {
		return false, false // a later read will report the error
	}
	defer f.Close()
	return mediafile.LooksSpliced(f, *p.info), matroska.EndsWithSubtitles(f, *p.info) || mediafile.HasUnknownDuration(f, *p.info)
}

// describeSpliced corrects the description of a file that looks spliced. It needs as much space as
// the file, in the same folder. If splitting does not help, info stays as it is.
func (p probing) describeSpliced(ctx context.Context) error {
	f, err := p.runner.splitFile(ctx, []string{p.path}, p.runner.piecesFolder(p.path), *p.info)
	defer os.RemoveAll(f.dir)
	if told := (*Error)(nil); errors.As(err, &told) && told.Kind == Damaged {
		return nil
	}
	if err != nil || p.info.Container == media.Ogg && len(f.pieces.All) == 1 {
		return err
	}
	var tracks []media.Stream
	for _, t := range f.tracks {
		tracks = append(tracks, t.joined())
	}
	p.info.SetJoinedTracks(tracks, f.pieces)
	return nil
}

func (r *Runner) piecesFolder(path string) string { return cmp.Or(r.pieces, filepath.Dir(path)) }

// A Piece is an ordinary file with a part of a spliced one.
type Piece struct {
	Path  string
	Start float64 // seconds from the start of the recording
}

// WithPieces splits a spliced input, and calls use with the pieces that have video or audio. It then removes them.
func (r *Runner) WithPieces(ctx context.Context, p Params, use func([]Piece) error) error {
	f, err := r.splitFile(ctx, p.Paths(), r.piecesFolder(p.Input), p.Info)
	defer os.RemoveAll(f.dir)
	if err != nil {
		return err
	}

	var pieces []Piece
	for _, s := range slices.Concat(f.tracks...) {
		listed := slices.ContainsFunc(pieces, func(other Piece) bool { return other.Path == s.path })
		if !listed && s.Type != "subtitle" {
			pieces = append(pieces, Piece{s.path, s.Start})
		}
	}
	return use(pieces)
}

// splitFile splits the concatenation of paths into a new folder in parent, and probes the pieces.
// The caller removes that folder, also after an error.
func (r *Runner) splitFile(ctx context.Context, paths []string, parent string, info media.Info) (f splicedFile, err error) {
	f.runner = r
	release, err := r.reserveSpace(info.Size)
	if err != nil {
		return f, err
	}
	defer release()
	if f.dir, err = os.MkdirTemp(parent, "pieces-"); err != nil {
		return f, fmt.Errorf("working folder: %w", err)
	}
	switch err := f.writePieces(ctx, paths, info); {
	case errors.Is(err, syscall.ENOSPC):
		return f, &Error{Kind: DiskFull, Msg: msgNoSpaceToJoin}
	case errors.Is(err, media.ErrPieces):
		return f, &Error{Kind: Damaged, Msg: "The tracks of the file change too often."}
	case err != nil:
		return f, fmt.Errorf("split the file: %w", err)
	case f.pieces != nil:
		if err := f.probePieces(ctx, info.Container); err != nil {
			return f, err
		}
	}
	if !slices.ContainsFunc(f.tracks, func(t splicedTrack) bool { return t[0].Type == string(info.Kind) }) {
		return f, &Error{Kind: Damaged, Msg: "Nothing in the file could be decoded."}
	}
	return f, nil
}

const msgNoSpaceToJoin = "This node does not have enough free space to join the parts of the recording."

// reserveSpace sets disk space aside until it has been written to.
func (r *Runner) reserveSpace(bytes int64) (release func(), err error) {
	if r.reserve == nil {
		return func() {}, nil
	}
	if release, err = r.reserve(bytes); err != nil {
		return nil, &Error{Kind: DiskFull, Msg: msgNoSpaceToJoin, Log: err.Error()}
	}
	return release, nil
}

func (f *splicedFile) piecePath(n int) string { return filepath.Join(f.dir, fmt.Sprint("piece", n)) }

func (f *splicedFile) writePieces(ctx context.Context, paths []string, info media.Info) (err error) {
	defer f.runner.RecoverParser()
	var files []io.Reader
	for _, path := range paths {
		file, err := os.Open(path)
		if err != nil {
			return err
		}
		defer file.Close()
		defer context.AfterFunc(ctx, func() { file.Close() })()
		files = append(files, file)
	}
	f.pieces, err = mediafile.Split(stoppable{ctx, io.MultiReader(files...)}, info, func(n int) (io.WriteCloser, error) {
		file, err := os.Create(f.piecePath(n))
		if err != nil {
			return nil, err
		}
		return bufferedFile{bufio.NewWriterSize(file, 64<<10), file}, nil
	})
	return cmp.Or(ctx.Err(), err)
}

type bufferedFile struct {
	*bufio.Writer
	file *os.File
}

func (f bufferedFile) Close() error { return errors.Join(f.Flush(), f.file.Close()) }

// probePieces sorts the streams of the pieces into tracks. It skips pieces that cannot be read.
func (f *splicedFile) probePieces(ctx context.Context, c media.Container) error {
	tracks := map[string]map[int]splicedTrack{"video": {}, "audio": {}, "subtitle": {}} // type -> number -> track
	var elapsed float64
	f.origin = math.Inf(1)
	for n, piece := range f.pieces.All {
		path := f.piecePath(n)
		if piece.Subtitles.Type != "" {
			tracks["subtitle"][piece.Track] = splicedTrack{{piece.Subtitles, path}}
			continue
		}
		info, ok := f.runner.skimFile(path)
		if !ok {
			var err error
			info, _, err = f.runner.runProbe(ctx, path)
			told, ok := errors.AsType[*Error](err)
			unreadable := ok && (told.Kind == NotMedia || told.Kind == Refused)
			if unreadable && !told.HitLimit() {
				continue
			}
			if err != nil {
				return err
			}
		}
		counts, begin := map[string]int{}, elapsed
		for _, s := range info.Streams {
			if !s.IsAudio() && !s.IsVideo() {
				continue
			}
			if c == media.Ogg {
				s.Start += begin - info.StartTime()
				elapsed = max(elapsed, s.Start+s.Duration)
			}
			number := piece.Track + counts[s.Type]
			counts[s.Type]++
			tracks[s.Type][number], f.origin = append(tracks[s.Type][number], trackPiece{s, path}), min(f.origin, s.Start)
		}
	}
	for _, kind := range []string{"video", "audio", "subtitle"} {
		for _, number := range slices.Sorted(maps.Keys(tracks[kind])) {
			t := tracks[kind][number]
			for i := range t {
				t[i].Start = Micro(max(0, t[i].Start-f.origin))
			}
			f.tracks = append(f.tracks, t)
		}
	}
	return nil
}
