package check

import (
	"context"
	"fmt"
	"time"

	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/mediafile"
)

// A Description is what the check of a conversion knows about its input or its output.
type Description struct {
	media.Info
	Times    []media.TrackTimes // by stream index; nil if only the headers are known
	TagNames []string           // names
	Took     time.Duration      // to read them
}

// Describe completes the probe result of a file, which may be stored in several parts. It starts no
// process.
func Describe(ctx context.Context, r *ffmpeg.Runner, info media.Info, paths ...string) (Description, error) {
	return Follow(ctx, r, info, paths)
}

// Follow is like [Describe], and tells watchers how far it has read a Matroska file.
func Follow(ctx context.Context, r *ffmpeg.Runner, info media.Info, paths []string, watchers ...media.TimesWatcher) (d Description, err error) {
	d.Info = info
	began := time.Now()
	f, err := ffmpeg.OpenMultiFile(ctx, paths)
	if err != nil {
		return d, err
	}
	defer f.Close()
	defer r.RecoverParser()
	d.Times, err = mediafile.Timeline(f.Skipper(ctx), f.Size, info, watchers...)
	if err != nil {
		return d, fmt.Errorf("read the times of the tracks: %w", err)
	}
	d.TagNames = mediafile.TagNames(f, f.Size, d.Info)
	if watchers == nil { // otherwise it has mostly waited
		d.Took = time.Since(began)
	}
	return d, nil
}

// TagNames returns those of a [Description], without reading the packets.
func TagNames(ctx context.Context, r *ffmpeg.Runner, info media.Info, file ffmpeg.OwnFile) ([]string, error) {
	f, err := file.Open(ctx)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	defer r.RecoverParser()
	return mediafile.TagNames(f, f.Size, info), nil
}
