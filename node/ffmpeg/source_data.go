package ffmpeg

import (
	"context"
	"slices"

	"malla/node/media"
)

// sourceData is what a conversion reads from the headers of its input, beyond [media.Info].
type sourceData struct {
	tags     media.Tags
	complete bool     // FFmpeg finds no further tags
	stale    []string // names of tags that FFmpeg must not copy

	cover     media.Stream // replaces the cover that FFmpeg finds, if there is coverData
	coverData []byte
}

// withSourceData returns p with the tags, the gapless information and the cover of its input.
func (r *Runner) withSourceData(ctx context.Context, p Params) (Params, error) {
	if p.checkInput() != nil || checkPath(p.Output) != nil { // [prepare] will report it
		return p, nil
	}
	in, err := openMultiFile(ctx, append([]string{p.Input}, p.More...))
	if err != nil { // FFmpeg will report it
		return p, nil
	}
	defer in.Close()
	func() {
		defer r.recoverParser()
		p.read.tags, p.read.complete = media.ReadTags(in, in.size, p.Info)
		p.read.stale = media.StaleTags(in, in.size, p.Info)
		p.To.gapless = media.ReadGapless(in, in.size, p.Info)
	}()
	if p.To.format.Kind == media.Audio {
		p.read.cover, p.read.coverData, err = r.repairCover(ctx, p, in)
	}
	return p, err
}

// withCover returns info with the repaired cover in place of its first picture, so that it is chosen.
func (d sourceData) withCover(info media.Info) media.Info {
	if d.coverData == nil {
		return info
	}
	info.Streams = slices.Clone(info.Streams)
	if i := slices.IndexFunc(info.Streams, func(s media.Stream) bool { return s.Cover }); i >= 0 {
		info.Streams[i] = d.cover
	} else {
		info.Streams = append(info.Streams, d.cover)
	}
	return info
}
