// Package proof looks for everything that an original has and its conversion lacks, before the original is given up.
//
// Unlike package check, it knows neither the plan nor the filters, and reads both files to their end. Whatever it
// does not know or cannot read counts as a difference.
package proof

import (
	"context"
	"errors"
	"fmt"
	"regexp"

	"malla/node/ffmpeg"
	"malla/node/media"
)

// Evidence is the result of a comparison.
type Evidence struct {
	Difference string // the first one, as a clause for users; empty if only the pixels of the video differ

	// Of a video without a Difference.
	SSIM      float64 // mean of all frames
	WorstSSIM float64 // mean of the worst second
	Score     float64 // the visual score, instead of those
	WorstAt   float64 // when the worst part begins, in seconds
}

// A Claim is a result that may replace its original.
type Claim struct {
	Made     media.Info
	Visual   bool      // its video is judged by the visual score, instead of the SSIM
	Segments []Segment // from which that video was joined, in order; may be nil
	Copied   bool      // that video was not encoded
	Removed  []int     // stream indexes of the original's audio and subtitles that the user wants gone

	DropsLayer bool // the user accepts that Dolby Vision loses a full enhancement layer
}

// A difference is the error with which a step ends the comparison.
type difference string

func (d difference) Error() string { return string(d) }

func differs(format string, args ...any) error { return difference(fmt.Sprintf(format, args...)) }

var unusual = regexp.MustCompile(`[^\w ./-]`)

// quoted returns a name from a file in a form that is safe to show.
func quoted(name string) string {
	const longest = 60
	return `"` + unusual.ReplaceAllString(name[:min(len(name), longest)], "_") + `"`
}

type comparison struct {
	Claim
	runner           *ffmpeg.Runner
	original, result file
	pairs            []pair
	dataTracks       []track          // of the original, which may be in camera
	removed          map[string]track // name for users -> track of the original
	camera           *file            // the result's [media.CameraFile], if it has one
	scratch          string           // start of the paths of temporary files
	progress         func(ffmpeg.Progress)
	evidence         Evidence
	lostLayer        bool // see [comparison.compareDynamicData]
}

// Compare compares p.Input with p.Output. It returns an error only if another attempt may succeed.
func Compare(ctx context.Context, r *ffmpeg.Runner, p ffmpeg.Params, claim Claim, progress func(ffmpeg.Progress)) (Evidence, error) {
	if err := p.CheckPaths(); err != nil {
		return Evidence{}, err
	}
	p = p.OrDefaults()
	c := &comparison{Claim: claim, runner: r, original: file{Params: p}, result: file{Params: p}, scratch: p.Output, progress: progress}
	c.result.Input, c.result.More, c.result.Info = p.Output, nil, claim.Made
	defer r.Discard(c.cameraPath())
	for _, step := range []func(context.Context) error{c.compareHeaders, c.compareCameraData, c.compareContents, c.compareExtras, c.comparePictures} {
		err := step(ctx)
		if found, ok := errors.AsType[difference](err); ok {
			return Evidence{Difference: string(found)}, nil
		}
		if told, _ := errors.AsType[*ffmpeg.Error](err); isUnreadable(err) {
			r.Logger().InfoContext(ctx, "cannot compare a result with its original", "err", err, "log", told.Log)
			return Evidence{Difference: "FFmpeg cannot compare it with the result"}, nil
		}
		if err != nil {
			return Evidence{}, err
		}
	}
	return c.evidence, nil
}

// isUnreadable reports whether FFmpeg would fail on the same files again.
func isUnreadable(err error) bool {
	told, ok := errors.AsType[*ffmpeg.Error](err)
	return ok && (told.Permanent() || told.Kind == ffmpeg.Unexpected)
}
