package check

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sync"

	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// A File is a file that malla wrote.
type File struct {
	Paths     ffmpeg.OwnFile
	Container media.Container
}

// An Assembly is a file that was joined from segments and the other tracks.
type Assembly struct {
	Output File
	Tracks plan.Tracks
	Index  media.Index   // of the input
	Frames media.Segment // that the output should have
	Rest   File          // with everything but the video; zero if there are no other tracks
	Shift  float64       // seconds that were added to the timestamps of Rest
}

// Verify compares every timestamp of the output with its sources. It returns [ffmpeg.ErrMismatch] if they differ.
func (a Assembly) Verify(ctx context.Context, r *ffmpeg.Runner) error {
	var rest ffmpeg.Timing
	var restErr error
	var listing sync.WaitGroup // all nodes wait for this
	if a.Rest.Paths != nil {
		listing.Go(func() { rest, restErr = listJoined(ctx, r, a.Rest, a.Tracks.Without("video")) })
	}
	out, err := listJoined(ctx, r, a.Output, a.Tracks)
	listing.Wait()

	if err != nil && !errors.Is(err, ffmpeg.ErrBadOutput) {
		return err // not a mismatch, which would cause a complete re-encode
	}
	if err != nil {
		return &ffmpeg.Error{Kind: ffmpeg.Mismatch, Msg: "The joined video cannot be read.", Log: ffmpeg.LogText(err.Error(), a.Output.Paths...)}
	}
	if restErr != nil {
		return restErr
	}
	if a.Output.Container == media.AVI {
		placeFirst(out.Film(), a.Index, a.Frames.From)
	}
	if why := a.mismatch(rest, out); why != "" {
		return &ffmpeg.Error{Kind: ffmpeg.Mismatch, Msg: "The joined video failed verification: " + why + "."}
	}
	return nil
}

// placeFirst corrects the timestamp of an AVI's first frame. FFmpeg writes no empty frames before
// it, even in a one-piece conversion, so it is shown early and for longer.
func placeFirst(film ffmpeg.StreamTiming, x media.Index, from int) {
	if len(film.Times) < 2 || from+1 >= len(x.Pictures) {
		return
	}
	gap := media.Rescale(x.Pictures[from+1]-x.Pictures[from], x.TimeBase, film.Base)
	film.Times[0] = max(film.Times[0], film.Times[1]-gap)
}

// mismatch describes how an assembled file differs from the index and from the output of
// [encode.Encoder.Audio], or returns "". It is pure.
func (a Assembly) mismatch(rest, out ffmpeg.Timing) string {
	x, from, to := a.Index, a.Frames.From, a.Frames.To
	film := out.Film()
	if n := len(film.Times) + film.Timeless; n != to-from {
		return fmt.Sprintf("it has %d frames instead of %d", n, to-from)
	}
	if film.Timeless > 0 {
		return "a frame has no timestamp"
	}
	for i, got := range film.Times {
		want := media.Rescale(x.Pictures[from+i]-x.Pictures[from], x.TimeBase, film.Base)
		// Where a recording's clock jumps, frames can be too close for the container to tell apart.
		apart := i > 0 && media.Rescale(x.Pictures[from+i]-x.Pictures[from+i-1], x.TimeBase, film.Base) > 0
		if off := got - film.Times[0] - want; off < -1 || off > 1 || apart && got == film.Times[i-1] {
			return fmt.Sprintf("frame %d is at %.4f s instead of %.4f s", i, film.Seconds(got-film.Times[0]), film.Seconds(want))
		}
	}
	made, beside := out.Media(), rest.Media()
	if len(made) != len(beside)+1 {
		return fmt.Sprintf("it has %d streams instead of %d", len(made), len(beside)+1)
	}
	begin := float64(x.Offset(from)) * x.TimeBase.Float()
	end := begin + film.Seconds(film.Times[len(film.Times)-1]-film.Times[0])
	for i, want := range beside {
		if why := streamMismatch(want, made[i+1], a.Shift+begin, film); why != "" {
			return why
		}
		end = max(end, want.Seconds(want.End)-a.Shift)
	}
	if film := a.Tracks.Film(); film != nil && film.HeldUntil != 0 {
		end = max(end, min(out.Length, film.HeldUntil))
	}
	const slack = 0.5
	if out.Length < end-slack || out.Length > end+slack+film.Seconds(film.End-film.Times[len(film.Times)-1]) {
		return fmt.Sprintf("it is %.2f s long instead of %.2f s", out.Length, end)
	}
	return ""
}

// trackTick is the precision of a track's start time in MP4, in seconds.
const trackTick = 0.001

// streamMismatch describes how a copied stream differs from its source, or returns "". begin is the start
// of the video on the source's timeline.
func streamMismatch(want, got ffmpeg.StreamTiming, begin float64, film ffmpeg.StreamTiming) string {
	if want.Kind == "attachment" { // a cover, which becomes a picture stream when joined
		return ""
	}
	regrouped := spec.IsPCM(got.Codec) && math.Abs(got.Span()-want.Span()) <= MaxUneven // each container has packets of its own size
	if w, g := len(want.Times)+want.Timeless, len(got.Times)+got.Timeless; w != g && !regrouped && (w != g+1 || !endsInSliver(want)) {
		return fmt.Sprintf("a stream has %d packets instead of %d", g, w)
	}
	if len(want.Times) == 0 || len(got.Times) == 0 {
		return ""
	}
	tick := trackTick + want.Base.Float() + got.Base.Float() + film.Base.Float()
	off := got.Seconds(got.Times[0]) - film.Seconds(film.Times[0]) - (want.Seconds(want.Times[0]) - begin)
	if off < -tick || off > tick {
		return fmt.Sprintf("its audio is %.4f s late", off)
	}
	return ""
}

// endsInSliver reports whether the last audio packet is so short that the rounded edit list of an
// MP4 may hide it.
func endsInSliver(s ffmpeg.StreamTiming) bool {
	if s.Kind != "audio" || len(s.Times) == 0 {
		return false
	}
	length := s.Seconds(s.End - s.Times[len(s.Times)-1])
	return length > 0 && length <= trackTick
}

// listJoined is like [ffmpeg.Runner.ListPackets] for the output of [encode.Encoder.Assemble] or, without a video, of [encode.Encoder.Audio].
// TrueHD has 1,200 packets a second, which ffprobe needs minutes to list. So in Matroska, ffprobe then lists only the
// video, and the other tracks have only their first time, their end and their number of packets.
func listJoined(ctx context.Context, r *ffmpeg.Runner, f File, c plan.Tracks) (t ffmpeg.Timing, err error) {
	if f.Container != media.Matroska || !c.CopiesTrueHD() {
		return r.ListPackets(ctx, f.Paths, f.Container)
	}
	var video sync.WaitGroup // both readers then share the system's cache
	if c.Film() != nil {
		video.Go(func() { t, err = r.ProbePackets(ctx, f.Paths[0], f.Container, "-select_streams", "0") })
	}
	d, unread := Describe(ctx, r, media.Info{Container: f.Container}, f.Paths...)
	video.Wait()

	switch {
	case unread != nil:
		return t, unread
	case d.Times == nil:
		return r.ListPackets(ctx, f.Paths, f.Container)
	case c.Film() != nil:
		d.Times = d.Times[1:]
	}
	millis := func(seconds float64) int64 { return int64(math.Round(1000 * seconds)) }
	for i, track := range d.Times {
		s := ffmpeg.StreamTiming{Kind: track.Type, Base: media.Rational{Num: 1, Den: 1000}}
		if track.Packets > 0 {
			s.Times, s.Timeless = []int64{millis(track.Start)}, int(track.Packets-1)
		}
		if i < len(c.Sounds()) {
			s.Codec, s.End = c.Sounds()[i].Codec, millis(track.End)
		}
		for _, cue := range track.Cues {
			s.End = max(s.End, millis(cue.To))
		}
		t.Streams = append(t.Streams, s)
	}
	return t, err
}
