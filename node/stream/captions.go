package stream

import (
	"context"
	"fmt"
	"io"

	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/hls"
	"malla/node/input"
	"malla/node/media"
	"malla/node/media/mediafile"
	"malla/node/subtitles"
)

// A textMaker extracts subtitles and chapters on this node.
type textMaker struct {
	Blobs   input.Blobs
	FFmpeg  SubtitleExtractor
	Plan    func(context.Context, state.Media) (plan, error)
	Recall  func(state.Content) media.Info
	Scratch string // directory for temporary files
}

// SubtitleExtractor extracts subtitles and chapters with FFmpeg.
type SubtitleExtractor interface {
	Captions(ctx context.Context, v ffmpeg.InputFile) (map[int][]subtitles.Cue, error)
	Chapters(ctx context.Context, path string, info media.Info, begin float64) ([]subtitles.Cue, error)
}

// make implements maker for "chapters.vtt" and "s3/captions.vtt". Subtitles are spread over the
// whole file, so it extracts all tracks at once.
func (m *textMaker) make(ctx context.Context, item state.Media, name string, keep func(part string, data []byte) error) error {
	p, err := m.Plan(ctx, item)
	if err != nil {
		return err
	}
	if of, _ := parse(name); of.track == "" {
		cues, err := m.chapters(ctx, item, &p)
		if err != nil {
			return err
		}
		return keep(name, hls.WebVTT(cues))
	}
	parts := []string{name} // the requested part comes first
	for _, s := range p.textSubtitles() {
		if other := captionsOf(s); other != name {
			parts = append(parts, other)
		}
	}
	if len(parts) != len(p.textSubtitles()) {
		return errNoPart
	}
	all, err := m.captions(ctx, &p)
	if err != nil {
		return err
	}
	cues := map[string][]subtitles.Cue{}
	for track, of := range all {
		cues[captionsOf(media.Stream{Index: track})] = of
	}
	for _, part := range parts {
		if err := keep(part, hls.WebVTT(cues[part])); err != nil {
			return err
		}
	}
	return nil
}

func captionsOf(s media.Stream) string {
	return part{track: fmt.Sprint("s", s.Index), file: "captions.vtt"}.String()
}

// captions extracts all text subtitles.
func (m *textMaker) captions(ctx context.Context, p *plan) (cues map[int][]subtitles.Cue, err error) {
	err = reading{blob: p.blob, files: ffmpeg.MaxInputFiles}.with(ctx, m.Blobs, m.Scratch, func(in *input.File) error {
		cues, err = m.FFmpeg.Captions(ctx, in.InputFile(p.info))
		return err
	})
	return cues, err
}

// chapters reads the chapters from the original file, since a remuxed copy has none.
func (m *textMaker) chapters(ctx context.Context, item state.Media, p *plan) (cues []subtitles.Cue, err error) {
	info, blob := m.Recall(item.Content), item.Content.Blob
	if info.Chapters == 0 {
		return nil, errNoPart
	}
	begin := info.StartTime()
	if p.blob.Ref == blob.Ref {
		begin = p.begins()
	}
	var outline media.Outline
	err = input.Stored(m.Blobs, blob).Read(ctx, m.Scratch, func(f io.ReaderAt) error {
		outline, err = mediafile.OutlineOf(f, blob.Size)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", blob.Ref.Short(), err)
	}
	err = reading{blob: blob, spans: outline.Spans}.with(ctx, m.Blobs, m.Scratch, func(in *input.File) error {
		cues, err = m.FFmpeg.Chapters(ctx, in.Paths[0], info, begin)
		return err
	})
	return cues, err
}
