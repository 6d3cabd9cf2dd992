package ffmpeg

import (
	"context"
	"errors"
	"fmt"
	"time"

	"malla/node/media"
)

// Describe probes the output of a conversion, like [Runner.Probe]. rep is the conversion's report.
// An unreadable output is [ErrBadOutput], which does not blame the input: another node may convert
// it successfully.
func (r *Runner) Describe(ctx context.Context, p Params, rep Report) (media.Info, error) {
	if rep.made != nil {
		return *rep.made, nil
	}
	info, err := r.probeFile(ctx, p.Output)
	if told := (*Error)(nil); errors.As(err, &told) && told.Kind == NotMedia {
		return media.Info{}, &Error{Kind: BadOutput, Msg: "The output cannot be read.", Log: told.Log}
	}
	if err != nil {
		return media.Info{}, err
	}
	r.completeFile(p.Output, &info)
	return info, r.policy.Load().ofAccepted(p.Info).Check(info)
}

// A description is what the check of a conversion knows about its input or its output.
type description struct {
	media.Info
	tracks []media.TrackTimes // by stream index; nil if only the headers are known
	tags   []string           // names
	took   time.Duration      // to read them
}

// describe completes the probe result of a file, which may be stored in several parts. It starts no
// process.
func (r *Runner) describe(ctx context.Context, info media.Info, paths ...string) (d description, err error) {
	d.Info = info
	began := time.Now()
	f, err := openMultiFile(ctx, paths)
	if err != nil {
		return d, err
	}
	defer f.Close()
	defer r.recoverParser()
	if d.tracks, err = media.Timeline(f, f.size, info); err != nil {
		return d, fmt.Errorf("read the times of the tracks: %w", err)
	}
	d.tags = media.TagNames(f, f.size, d.Info)
	d.took = time.Since(began)
	return d, nil
}
