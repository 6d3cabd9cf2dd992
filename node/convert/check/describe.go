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
func Describe(ctx context.Context, r *ffmpeg.Runner, info media.Info, paths ...string) (d Description, err error) {
	d.Info = info
	began := time.Now()
	f, err := ffmpeg.OpenMultiFile(ctx, paths)
	if err != nil {
		return d, err
	}
	defer f.Close()
	defer r.RecoverParser()
	if d.Times, err = mediafile.Timeline(f, f.Size, info); err != nil {
		return d, fmt.Errorf("read the times of the tracks: %w", err)
	}
	d.TagNames = mediafile.TagNames(f, f.Size, d.Info)
	d.Took = time.Since(began)
	return d, nil
}
