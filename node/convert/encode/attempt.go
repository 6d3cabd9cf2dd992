package encode

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/ffmpeg/tonemap"
	"malla/node/media"
	"malla/node/media/subtitle"
)

// An attempt is one try at a task: its plan, and all that FFmpeg's arguments depend on besides. It is passed
// by value, so a step's changes reach only the steps that it calls.
type attempt struct {
	Task
	plan   plan.Plan
	tracks plan.Tracks // those of the plan that this attempt writes

	skipVideo bool           // write everything but the video; see [Encoder.Audio]
	bare      bool           // leave out subtitles, fonts and the cover, in case one of them is damaged
	sample    bool           // the output need not have the requested size
	card      ffmpeg.CardUse // zero: encode in software; see [Encoder.onCard]

	// What was read from the input.
	read          sourceData
	times         []media.TrackTimes  // by stream index; may be nil
	input         *inputTimes         // nil: the times are always read first
	subtitleFiles map[int]string      // stream index -> the file that replaces the track; see [Encoder.rewriteSubtitles]
	joined        map[int]joinedSound // stream index -> the encoded track; see [Encoder.joinSounds]
	damage        *damageSearch       // nil: this attempt does not look for damage
	chroma        string              // see [Encoder.chromaLocation]
	fed           bool                // the audio changes its format, so it comes from a feeder

	// The current pass, and what earlier ones have measured.
	pass     int              // 1 or 2 in two-pass encoding; otherwise 0
	measured map[int]loudness // by [soundKey]; silent streams are absent
	excess   map[int]float64  // decibels by which streams above full scale are lowered, by [soundKey]

	room       int64 // see [attempt.indexRoom]
	part       plan.Part
	shown      []float64 // when each frame of a segment begins, and when the last ends, in seconds; nil if that is unknown
	roughStart float64   // seconds of an MPEG stream that are skipped by seeking; the plan's From counts after them
}

func newAttempt(t Task) attempt {
	t.Params = t.OrDefaults()
	return attempt{Task: t}.planned()
}

// begin checks the policy again, and returns the first attempt at a task.
func (e *Encoder) begin(t Task) (_ attempt, err error) {
	t.Params, err = e.runner.CheckPolicy(t.Params)
	return newAttempt(t), err
}

// planned returns the attempt with a plan for its current request, input and findings.
func (a attempt) planned() attempt {
	a.plan = plan.Revised(a.Request, a.read.withCover(a.Info), a.Findings)
	a.tracks, a.Bitmaps, a.part = a.plan.Tracks, a.plan.Video.Burned.Codec, plan.Part{}
	if script, _ := unpackBurnText(a.BurnText); script != nil {
		a.plan.Video.StretchesText = a.plan.Video.Overlay().IsStoredShape(subtitle.ASSFrame(script))
	}
	if a.bare {
		a.tracks = a.tracks.Without("subtitle", "attachment", "cover")
	}
	if a.skipVideo {
		a.tracks = a.tracks.Without("video")
	}
	if !a.Info.Container.IsMPEG() {
		a.part.Start = ffmpeg.Micros(a.plan.From)
	}
	return a
}

// withoutVideo returns the attempt that writes all other tracks.
func (a attempt) withoutVideo() attempt {
	a.skipVideo = true
	return a.offCard().planned()
}

// onlyVideo returns the attempt that encodes the video, and writes no other track.
func (a attempt) onlyVideo() attempt {
	a.tracks = a.tracks.Kept("video").AsEncoded("video")
	return a
}

// validate returns the reason why FFmpeg must not start, or nil.
func (a attempt) validate() error { return cmp.Or(a.CheckPaths(), a.plan.Feasible()) }

// invocation returns the run of FFmpeg with these arguments, and with limits that suit the plan.
func (e *Encoder) invocation(a attempt, args []string) ffmpeg.Invocation {
	m := e.runner.NewInvocation(a.Params, args)
	m.Reserved, m.Peak = a.plan.Video.ReservedMemory(a.Threads), uint64(a.plan.Memory(a.Threads))
	return m
}

// withOrdinaryInput returns the attempt with a joined copy of a spliced input. done removes that copy, and must also
// be called after an error.
func (e *Encoder) withOrdinaryInput(ctx context.Context, a attempt) (_ attempt, done func(), err error) {
	if a.Info.IsSpliced() {
		a.Request, a.Findings.Joined = a.Request.WithoutCopying(), true
	}
	a.Params, done, err = e.runner.WithJoinedInput(ctx, a.Params)
	return a.planned(), done, err
}

// makeWorkDir creates a working directory for video encoding next to the output, with the lookup
// table and the subtitles if needed. The caller removes it.
func makeWorkDir(a attempt) (string, error) {
	dir, err := os.MkdirTemp(filepath.Dir(a.Output), "work-")
	if err != nil {
		return "", fmt.Errorf("working folder: %w", err)
	}
	if a.plan.Video.NeedsToneTable() {
		if err := tonemap.WriteTable(dir, a.plan.Video.Source.Color); err != nil {
			return "", errors.Join(err, os.RemoveAll(dir))
		}
	}
	if err := writeBurnText(dir, a.BurnText); err != nil {
		return "", errors.Join(fmt.Errorf("write subtitles: %w", err), os.RemoveAll(dir))
	}
	return dir, nil
}
