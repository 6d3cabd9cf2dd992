package encode

import (
	"context"
	"errors"
	"os"
	"reflect"
	"sync"

	"malla/node/convert/check"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// A conversion needs the times of its input's packets, and Matroska has them only in the packets themselves. Copying a film or its audio takes
// no longer than reading it, so a pass before that would double its time. A large copy therefore begins as if the times
// were regular, and they are read just behind FFmpeg, from the system's cache. If they turn out to matter, it starts again.

// errTimesMatter means that an attempt has assumed the wrong times. The next one knows them.
var errTimesMatter = errors.New("the times of the input are irregular")

// inputTimes keeps the description of the input for the next attempt.
type inputTimes struct{ known *check.Description }

// describeInput returns the description of the input. If follows is true, its times are only assumed; see [Encoder.whileFollowing].
func (e *Encoder) describeInput(ctx context.Context, a attempt) (in check.Description, follows bool, err error) {
	if a.input != nil && a.input.known != nil {
		return *a.input.known, false, nil
	}
	hasBlocks := a.Info.Container == media.Matroska || a.Info.Container == media.WebM
	copies := a.tracks.Copied().Film || (a.skipVideo && len(a.tracks.EncodedSounds()) == 0)
	large := a.input != nil && sizeOf(a.Paths()...) >= e.followFrom
	if hasBlocks && copies && large && !a.plan.IsTrimmed() {
		return check.Description{Info: a.Info, Times: make([]media.TrackTimes, len(a.Info.Streams))}, true, nil
	}

	if hasBlocks {
		beginPhaseOf(ctx, ffmpeg.Reading, a.Paths()...)
	}
	in, err = check.Describe(ctx, e.runner, a.Info, a.Paths()...)
	return in, false, err
}

// beginPhaseOf is [ffmpeg.BeginPhase] for work that passes over each of the files.
func beginPhaseOf(ctx context.Context, p ffmpeg.Phase, paths ...string) {
	ffmpeg.BeginPhase(ctx, p, sizeOf(paths...))
}

// sizeOf returns the bytes of those files that exist.
func sizeOf(paths ...string) (bytes int64) {
	for _, path := range paths {
		if info, err := os.Stat(path); err == nil {
			bytes += info.Size()
		}
	}
	return bytes
}

// timeChoices is all that an attempt of an untrimmed film derives from the times of its input before FFmpeg starts.
type timeChoices struct {
	Streams   []media.Stream
	Mended    []int // stream indexes, like the rest
	Tolerant  []int // encoded audio with inexact timestamps
	Rewritten []int // subtitles
}

func (e *Encoder) choicesFor(ctx context.Context, a attempt, in check.Description) timeChoices {
	info, _ := withAudioTimes(a.plan, in)
	c := timeChoices{Streams: info.Streams, Mended: e.tracksToMend(ctx, a, in)}
	for _, sound := range a.tracks.EncodedSounds() {
		if t, _ := in.TimesOf(sound); t.Lace > 0 || t.Strays != nil {
			c.Tolerant = append(c.Tolerant, sound.Index)
		}
	}
	for _, sub := range a.tracks.Subtitles() {
		if mayNeedRewrite(sub, in) || a.cueRange().mayOverrun(sub, in) {
			c.Rewritten = append(c.Rewritten, sub.Index)
		}
	}
	return c
}

// A leadingRun writes the output, and moves the leader meanwhile.
type leadingRun func(context.Context, *leader) error

// whileFollowing calls run, and reads the true description of the input behind the progress that it reports. It returns
// errTimesMatter if the attempt would have been another one than with the assumed description, and then stops run early.
func (e *Encoder) whileFollowing(ctx context.Context, a attempt, assumed check.Description, run leadingRun) (check.Description, error) {
	const compareEvery = 30 // seconds of the film
	choices := e.choicesFor(ctx, a, assumed)
	differs := func(times []media.TrackTimes) bool {
		return !reflect.DeepEqual(choices, e.choicesFor(ctx, a, check.Description{Info: assumed.Info, Times: times}))
	}
	running, stop := context.WithCancel(ctx)
	defer stop()

	ahead := newLeader()
	var in check.Description
	var unread error
	var follower sync.WaitGroup
	follower.Go(func() {
		compared := 0.0
		in, unread = check.Follow(ctx, e.runner, assumed.Info, a.Paths(), func(second float64, soFar func() []media.TrackTimes) {
			ahead.await(second - a.Info.StartTime())
			if running.Err() != nil || second < compared+compareEvery {
				return
			}
			compared = second
			if differs(soFar()) {
				stop()
				left := 1 - second/max(second, a.Info.Duration)
				ffmpeg.BeginPhase(ctx, ffmpeg.Reading, int64(left*float64(sizeOf(a.Paths()...))))
			}
		})
	})
	err := run(running, ahead)
	stopped := err != nil && running.Err() != nil
	ahead.finish()
	follower.Wait()

	if unread != nil {
		return in, unread
	}
	a.input.known = &in
	if ctx.Err() == nil && (stopped || differs(in.Times)) {
		return in, errTimesMatter
	}
	return in, err
}

// A leader is a run of FFmpeg that another reader of its input must not pass. A nil leader has no follower.
type leader struct {
	moved    *sync.Cond // its lock guards the fields below
	second   float64    // of the output
	finished bool
}

func newLeader() *leader { return &leader{moved: sync.NewCond(&sync.Mutex{})} }

// watch returns progress, which also moves the leader.
func (l *leader) watch(progress func(ffmpeg.Progress)) func(ffmpeg.Progress) {
	if l == nil {
		return progress
	}
	return func(p ffmpeg.Progress) {
		l.change(func() { l.second = max(l.second, p.OutTime) })
		progress(p)
	}
}

func (l *leader) finish() { l.change(func() { l.finished = true }) }

func (l *leader) change(apply func()) {
	l.moved.L.Lock()
	defer l.moved.L.Unlock()
	apply()
	l.moved.Broadcast()
}

// await blocks until the leader has reached a second, or has finished.
func (l *leader) await(second float64) {
	l.moved.L.Lock()
	defer l.moved.L.Unlock()
	for l.second < second && !l.finished {
		l.moved.Wait()
	}
}
