package ffmpeg

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"slices"
	"strconv"

	"malla/node/media"
)

// timing holds the packet timestamps of a file.
type timing struct {
	streams []streamTiming
	length  float64 // seconds, as the container tells
}

// A streamTiming holds the packet timestamps of one stream.
type streamTiming struct {
	kind     string // as ffprobe names it: video, audio, …
	codec    string
	base     media.Rational
	times    []int64 // ascending
	end      int64   // of the last one, in ticks
	timeless int     // packets without a time
}

// seconds converts ticks to seconds.
func (s streamTiming) seconds(ticks int64) float64 { return float64(ticks) * s.base.Float() }

// film returns the first video stream.
func (t timing) film() streamTiming {
	for _, s := range t.streams {
		if s.kind == "video" {
			return s
		}
	}
	return streamTiming{base: media.Microseconds}
}

// media returns all streams except data streams, which muxers generate from chapters and timecodes.
func (t timing) media() []streamTiming {
	return slices.DeleteFunc(slices.Clone(t.streams), func(s streamTiming) bool { return s.kind == "data" })
}

// timesArgs returns the ffprobe arguments that list all packets of a file that malla wrote.
func timesArgs(path string, c media.Container) []string {
	args := []string{"-hide_banner", "-v", "error", "-max_alloc", strconv.Itoa(maxAlloc), "-threads", "1",
		"-print_format", "compact=nokey=1",
		"-show_entries", "packet=stream_index,pts,dts,duration:stream=index,codec_name,codec_type,time_base:format=duration"}
	args = append(args, ownGuardArgs(c, demuxerList, string(nut))...)
	return append(args, "-i", "file:"+path)
}

// listPackets reads the packet timestamps of a file that malla wrote.
func (r *Runner) listPackets(ctx context.Context, path string, c media.Container) (timing, error) {
	if c == media.MOV {
		if t, ok := readTimes(path); ok {
			return t, nil
		}
	}
	return r.probePackets(ctx, path, c)
}

// probePackets implements [Runner.listPackets] with ffprobe, which reads the whole file. It returns
// [ErrBadOutput] only if the file is to blame.
func (r *Runner) probePackets(ctx context.Context, path string, c media.Container, options ...string) (timing, error) {
	if err := checkPath(path); err != nil {
		return timing{}, err
	}
	st, err := os.Stat(path)
	if err != nil {
		return timing{}, fmt.Errorf("check the output: %w", err)
	}
	var table *timesTable
	limits := r.readLimits(st.Size(), Film)
	res, err := examine(ctx, path, limits, func() (outcome, error) {
		table = &timesTable{}
		return runChild(ctx, child{
			path:   r.tools.FFprobe,
			launch: r.tools.launch(),
			args:   slices.Concat(options, timesArgs(path, c)),
			stdout: &rowWriter{take: table.take},
			limits: limits,
		})
	})
	tooMuch := errors.Is(err, errWall) || errors.Is(err, media.ErrTooMany)
	if err != nil && !tooMuch {
		return timing{}, fmt.Errorf("check the output: %w", err)
	}
	if tooMuch || !res.ok {
		return timing{}, &Error{Kind: BadOutput, Msg: "The output cannot be read.", Log: logText(res.stderr, path)}
	}
	return table.done(), nil
}

// maxListed limits the total packets of a file. It is enough for a day of video with a dozen audio
// tracks.
const maxListed = 60_000_000

// A timesTable collects the output of ffprobe with [timesArgs].
type timesTable struct {
	packets map[int]*streamTiming
	count   int
	length  float64
}

func (t *timesTable) stream(index string) *streamTiming {
	if t.packets == nil {
		t.packets = map[int]*streamTiming{}
	}
	i := int(media.Text(index).Count(1 << 16))
	if t.packets[i] == nil {
		t.packets[i] = &streamTiming{base: media.Microseconds}
	}
	return t.packets[i]
}

func (t *timesTable) take(f []string) error {
	switch {
	case f[0] == "packet" && len(f) >= 5:
		if t.count++; t.count > maxListed {
			return media.ErrTooMany
		}
		s := t.stream(f[1])
		at, err := strconv.ParseInt(f[2], 10, 64)
		if err != nil { // AVI has only decoding times, which are the same there
			at, err = strconv.ParseInt(f[3], 10, 64)
		}
		if err != nil || at < -media.MaxTicks || at > media.MaxTicks {
			s.timeless++
			return nil
		}
		s.times = append(s.times, at)
		s.end = max(s.end, at+media.Text(f[4]).Count(media.MaxTicks))
	case f[0] == "stream" && len(f) >= 5:
		s := t.stream(f[1])
		s.codec, s.kind = f[2], f[3]
		if base := media.ParseRational(f[4]); base.Valid() {
			s.base = base
		}
	case f[0] == "format" && len(f) >= 2:
		t.length = media.Text(f[1]).Seconds()
	}
	return nil
}

func (t *timesTable) done() timing {
	out := timing{length: t.length}
	for i := range len(t.packets) {
		s, ok := t.packets[i]
		if !ok {
			break
		}
		slices.Sort(s.times)
		out.streams = append(out.streams, *s)
	}
	return out
}

// verify compares an assembled file with its inputs.
func (r *Runner) verify(ctx context.Context, p Params, s Conversion, x media.Index, j Join) error {
	c := s.mapStreams(p.Info)
	out, err := r.listJoined(ctx, p.Output, s.format.container, c)
	if err != nil && !errors.Is(err, ErrBadOutput) {
		return err // not a mismatch, which would cause a complete re-encode
	}
	if err != nil {
		return &Error{Kind: Mismatch, Msg: "The joined video cannot be read.", Log: logText(err.Error(), p.Output)}
	}
	var rest timing
	form := nonVideoTarget(s, c)
	if form.container != tagsOnly {
		c.Film = nil
		if rest, err = r.listJoined(ctx, j.Rest, form.container, c); err != nil {
			return err
		}
	}
	if s.format.container == media.AVI {
		out.placeFirst(x, j.Segments[0].From)
	}
	if why := mismatch(x, j, form, rest, out); why != "" {
		return &Error{Kind: Mismatch, Msg: "The joined video failed verification: " + why + "."}
	}
	return nil
}

// placeFirst corrects the timestamp of an AVI's first frame. FFmpeg writes no empty frames before
// it, even in a one-piece conversion, so it is shown early and for longer.
func (t *timing) placeFirst(x media.Index, from int) {
	film := t.film()
	if len(film.times) < 2 || from+1 >= len(x.Pictures) {
		return
	}
	gap := media.Rescale(x.Pictures[from+1]-x.Pictures[from], x.TimeBase, film.base)
	film.times[0] = max(film.times[0], film.times[1]-gap)
}

// mismatch describes how an assembled file differs from the index and from the output of
// [Runner.Audio], or returns "". It is pure.
func mismatch(x media.Index, j Join, form target, rest, out timing) string {
	from, to := j.Segments[0].From, j.Segments[len(j.Segments)-1].To
	film := out.film()
	if n := len(film.times) + film.timeless; n != to-from {
		return fmt.Sprintf("it has %d frames instead of %d", n, to-from)
	}
	if film.timeless > 0 {
		return "a frame has no timestamp"
	}
	for i, got := range film.times {
		want := media.Rescale(x.Pictures[from+i]-x.Pictures[from], x.TimeBase, film.base)
		// Where a recording's clock jumps, frames can be too close for the container to tell apart.
		apart := i > 0 && media.Rescale(x.Pictures[from+i]-x.Pictures[from+i-1], x.TimeBase, film.base) > 0
		if off := got - film.times[0] - want; off < -1 || off > 1 || apart && got == film.times[i-1] {
			return fmt.Sprintf("frame %d is at %.4f s instead of %.4f s", i, film.seconds(got-film.times[0]), film.seconds(want))
		}
	}
	made, beside := out.media(), rest.media()
	if len(made) != len(beside)+1 {
		return fmt.Sprintf("it has %d streams instead of %d", len(made), len(beside)+1)
	}
	begin := float64(x.Offset(from)) * x.TimeBase.Float()
	end := begin + film.seconds(film.times[len(film.times)-1]-film.times[0])
	for i, want := range beside {
		if why := streamMismatch(want, made[i+1], float64(form.shift)/1e6+begin, film); why != "" {
			return why
		}
		end = max(end, want.seconds(want.end)-float64(form.shift)/1e6)
	}
	const slack = 0.5
	if out.length < end-slack || out.length > end+slack+film.seconds(film.end-film.times[len(film.times)-1]) {
		return fmt.Sprintf("it is %.2f s long instead of %.2f s", out.length, end)
	}
	return ""
}

// trackTick is the precision of a track's start time in MP4, in seconds.
const trackTick = 0.001

// opusDelay is the delay that some FFmpeg releases omit when they write Opus to Matroska, in
// one-piece conversions too.
const opusDelay = 0.0075

// streamMismatch describes how a copied stream differs from its source, or returns "". begin is the start
// of the video on the source's timeline.
func streamMismatch(want, got streamTiming, begin float64, film streamTiming) string {
	if want.kind == "attachment" { // a cover, which becomes a picture stream when joined
		return ""
	}
	regrouped := isPCM(got.codec) && math.Abs(got.span()-want.span()) <= maxUneven // each container has packets of its own size
	if w, g := len(want.times)+want.timeless, len(got.times)+got.timeless; w != g && !regrouped && (w != g+1 || !want.endsInSliver()) {
		return fmt.Sprintf("a stream has %d packets instead of %d", g, w)
	}
	if len(want.times) == 0 || len(got.times) == 0 {
		return ""
	}
	tick := trackTick + want.base.Float() + got.base.Float() + film.base.Float()
	if got.codec == "opus" {
		tick += opusDelay
	}
	off := got.seconds(got.times[0]) - film.seconds(film.times[0]) - (want.seconds(want.times[0]) - begin)
	if off < -tick || off > tick {
		return fmt.Sprintf("its audio is %.4f s late", off)
	}
	return ""
}

// span returns the seconds from the first packet to the end of the last.
func (s streamTiming) span() float64 {
	if len(s.times) == 0 {
		return 0
	}
	return s.seconds(s.end - s.times[0])
}

// endsInSliver reports whether the last audio packet is so short that the rounded edit list of an
// MP4 may hide it.
func (s streamTiming) endsInSliver() bool {
	if s.kind != "audio" || len(s.times) == 0 {
		return false
	}
	length := s.seconds(s.end - s.times[len(s.times)-1])
	return length > 0 && length <= trackTick
}
