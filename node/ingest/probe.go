package ingest

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/matroska"
	"malla/node/media/mediafile"
	"malla/node/sparse"
)

const (
	// small is the size in bytes up to which a blob is simply copied in full.
	small = 4 << 20
	// maxPartialProbes is the number of probes of a partial file before the whole blob is copied. Each probe
	// may read parts that have not been filled.
	maxPartialProbes = 5
	// maxFill is the maximum number of contiguous bytes filled between two probes.
	maxFill = 32 << 20
	// minSplitDuration is the duration in seconds below which a video is never split.
	minSplitDuration = 5
)

// A probeFile is a sparse copy of a blob for FFmpeg to probe. Usually only the parts that FFmpeg
// reads are filled. For a file that this node serves, it is a link to that file.
type probeFile struct {
	*sparse.File // nil for a link
	path         string
	blob         blobs.Blob
	src          io.ReadSeekCloser
	from         Blobs
	indexed      bool         // the container's own index has been filled
	listed       *media.Index // built from the blocks of a Matroska file; may be nil
	release      []func()     // release the reserved disk space
}

// open creates a [probeFile] for a blob and fills in the container's metadata, however large. Close
// it with [probeFile.drop].
func (l *Importer) open(ctx context.Context, blob blobs.Blob) (*probeFile, error) {
	path := filepath.Join(l.cfg.Scratch, "probe-"+rand.Text())
	if l.cfg.Blobs.LinkServed(blob.Ref, path) {
		f, err := os.Open(path)
		if err != nil {
			return nil, errors.Join(err, os.Remove(path))
		}
		return &probeFile{path: path, blob: blob, src: f, from: l.cfg.Blobs}, nil
	}
	src, err := l.cfg.Blobs.Open(ctx, blob.Ref)
	if err != nil {
		return nil, err
	}
	return l.openSparse(blob, src)
}

// openSparse is like open for a blob that src reads. The file takes over src.
func (l *Importer) openSparse(blob blobs.Blob, src blobs.Reader) (*probeFile, error) {
	path := filepath.Join(l.cfg.Scratch, "probe-"+rand.Text())
	f, err := sparse.Create(path, blob.Size)
	if err != nil {
		return nil, errors.Join(err, src.Close())
	}
	s := &probeFile{File: f, path: path, blob: blob, src: src, from: l.cfg.Blobs}
	if err := s.fillOutline(blob.Size); err != nil {
		s.drop()
		return nil, err
	}
	return s, nil
}

// Name returns the path of the file.
func (s *probeFile) Name() string { return s.path }

func (s *probeFile) linked() bool { return s.File == nil }

// checkUnchanged returns an error if the file is a link to a served file that has changed.
func (s *probeFile) checkUnchanged() error {
	again := s.path + ".again"
	defer os.Remove(again)
	if s.linked() && !s.from.LinkServed(s.blob.Ref, again) {
		return fmt.Errorf("%w: the file changed while it was read", blobs.ErrNotFound)
	}
	return nil
}

// fillOutline fills the spans listed in the file's [media.Outline].
func (s *probeFile) fillOutline(size int64) error {
	if size <= small {
		return s.complete()
	}
	outline, err := mediafile.OutlineOf(s.Through(s.src), size)
	if err != nil {
		return err
	}
	s.indexed = outline.Indexed
	return s.fill(outline.Spans...)
}

// fill copies parts of the blob. It returns blobs.ErrFull if they would use disk space that the
// node needs for itself.
func (s *probeFile) fill(spans ...media.Span) error {
	if s.linked() {
		return nil
	}
	if n := s.Lacks(spans...); n > small {
		release, err := s.from.Reserve(n)
		if err != nil {
			return err
		}
		s.release = append(s.release, release)
	}
	return s.Fill(s.src, spans...)
}

// complete fills in what is missing.
func (s *probeFile) complete() error { return s.fill(media.Span{To: s.blob.Size}) }

// whole reports whether the file is completely filled.
func (s *probeFile) whole() bool { return s.linked() || s.Lacks(media.Span{To: s.blob.Size}) == 0 }

func (s *probeFile) drop() {
	s.src.Close()
	if !s.linked() {
		s.Close()
	}
	os.Remove(s.Name())
	for _, release := range s.release {
		release()
	}
}

// examine probes a blob. For a video it also builds the index, if the probe read enough for that,
// or its blocks were listed on arrival; blocks may be nil.
// The index is held under the returned upload id until the caller's record references it.
func (l *Importer) examine(ctx context.Context, blob blobs.Blob, blocks *matroska.BlockLister) (state.Content, string, error) {
	if l.cfg.FFmpeg == nil {
		return state.Content{}, "", errNoFFmpeg
	}
	info, told, err := l.skim(ctx, blob)
	if err != nil || told && (info.Kind == media.Audio || info.Duration < minSplitDuration) {
		return Describe(blob, info), "", err
	}
	s, err := l.open(ctx, blob)
	if err != nil {
		return state.Content{}, "", fmt.Errorf("probe %s: %w", blob.Ref.Short(), err)
	}
	defer s.drop()
	if !told {
		if info, err = l.probe(ctx, s, blob); err != nil {
			return state.Content{}, "", err
		}
	}
	content := Describe(blob, info)
	if info.Kind != media.Video || info.Duration < minSplitDuration || s.linked() && blob.Size > small && blocks == nil {
		return content, "", s.checkUnchanged()
	}
	if l.indexBlocks(ctx, s, info, blocks); s.listed == nil && !s.indexed && !s.whole() {
		return content, "", nil
	}
	index, id, err := l.index(ctx, s, info)
	if err != nil {
		l.cfg.Logger.WarnContext(ctx, "cannot index a video yet", "blob", blob.Ref.Short(), "err", err)
		return content, "", nil
	}
	if err := s.checkUnchanged(); err != nil {
		l.forget(id)
		return state.Content{}, "", err
	}
	content.Index = index
	return content, id, nil
}

// skim tries to describe the blob from its headers alone.
func (l *Importer) skim(ctx context.Context, blob blobs.Blob) (info media.Info, ok bool, err error) {
	src, err := l.cfg.Blobs.Open(ctx, blob.Ref)
	if err != nil {
		return info, false, fmt.Errorf("probe %s: %w", blob.Ref.Short(), err)
	}
	defer src.Close()
	if info, ok, err = l.cfg.FFmpeg.Skim(readerAt{src}, blob.Size); err != nil {
		return info, ok, UserError(err)
	}
	return info, ok, nil
}

// readerAt adapts a blob reader to [io.ReaderAt].
type readerAt struct{ src io.ReadSeeker }

func (p readerAt) ReadAt(b []byte, at int64) (int, error) {
	if _, err := p.src.Seek(at, io.SeekStart); err != nil {
		return 0, err
	}
	n, err := io.ReadFull(p.src, b)
	if errors.Is(err, io.ErrUnexpectedEOF) {
		err = io.EOF
	}
	return n, err
}

// probe runs FFmpeg on the partial file, and repeats after filling any holes that FFmpeg read. The
// whole blob is only copied if that does not converge, or if the duration cannot be determined
// otherwise.
func (l *Importer) probe(ctx context.Context, s *probeFile, blob blobs.Blob) (media.Info, error) {
	for range maxPartialProbes {
		if s.whole() {
			break
		}
		info, unsure, err := l.peek(ctx, s)
		if ctx.Err() != nil {
			return media.Info{}, ctx.Err()
		}
		if told := (*ffmpeg.Error)(nil); errors.As(err, &told) && told.HitLimit() {
			return media.Info{}, UserError(err)
		}
		missed := s.Missed()
		if len(missed) == 0 && err == nil && !unsure {
			return info, nil
		}
		if len(missed) == 0 {
			break
		}
		// When FFmpeg searches zeros for the next packet, it reads to the end of the file.
		if first := &missed[0]; first.To-first.From > maxFill {
			first.To, missed = first.From+maxFill, missed[:1]
		}
		if err := s.fill(missed...); err != nil {
			return media.Info{}, fmt.Errorf("probe %s: %w", blob.Ref.Short(), err)
		}
	}
	if err := s.complete(); err != nil {
		return media.Info{}, fmt.Errorf("probe %s: %w", blob.Ref.Short(), err)
	}
	leave, err := l.acquire(ctx, l.probing)
	if err != nil {
		return media.Info{}, err
	}
	defer leave()
	info, err := l.cfg.FFmpeg.Probe(ctx, s.Name())
	if err != nil {
		l.cfg.Logger.DebugContext(ctx, "probe refused an upload", "blob", blob.Ref.Short(), "err", err)
		return media.Info{}, UserError(err)
	}
	return info, nil
}

// peek probes the partially filled file.
func (l *Importer) peek(ctx context.Context, s *probeFile) (info media.Info, unsure bool, err error) {
	leave, err := l.acquire(ctx, l.probing)
	if err != nil {
		return media.Info{}, false, err
	}
	defer leave()
	return l.cfg.FFmpeg.Peek(ctx, s.Name())
}

// acquire acquires a slot of the semaphore places.
func (l *Importer) acquire(ctx context.Context, places chan struct{}) (leave func(), err error) {
	select {
	case places <- struct{}{}:
		return func() { <-places }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}
