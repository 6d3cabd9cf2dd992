package ffmpeg

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"malla/node/media"
	"malla/node/media/indexer"
	"malla/node/media/mp4"
)

// Timing holds the packet timestamps of a file.
type Timing struct {
	Streams []StreamTiming
	Length  float64 // seconds, as the container tells
}

// A StreamTiming holds the packet timestamps of one stream.
type StreamTiming struct {
	Kind     string // as ffprobe names it: video, audio, …
	Codec    string
	Base     media.Rational
	Times    []int64 // ascending
	End      int64   // of the last one, in ticks
	Timeless int     // packets without a time
}

// Seconds converts ticks to seconds.
func (s StreamTiming) Seconds(ticks int64) float64 { return float64(ticks) * s.Base.Float() }

// Film returns the first video stream.
func (t Timing) Film() StreamTiming {
	for _, s := range t.Streams {
		if s.Kind == "video" {
			return s
		}
	}
	return StreamTiming{Base: media.Microseconds}
}

// Media returns all streams except data streams, which muxers generate from chapters and timecodes.
func (t Timing) Media() []StreamTiming {
	return slices.DeleteFunc(slices.Clone(t.Streams), func(s StreamTiming) bool { return s.Kind == "data" })
}

// timesArgs returns the ffprobe arguments that list all packets of a file that malla wrote.
func timesArgs(f OwnFile, c media.Container) []string {
	args := ffprobeArgs("error", "-print_format", "compact=nokey=1",
		"-show_entries", "packet=stream_index,pts,dts,duration:stream=index,codec_name,codec_type,time_base:format=duration")
	args = append(args, f.GuardArgs(c, DemuxerList, string(NUT))...)
	return append(args, "-i", f.URL())
}

// ListPackets reads the packet timestamps of a file that malla wrote.
func (r *Runner) ListPackets(ctx context.Context, f OwnFile, c media.Container) (Timing, error) {
	if c == media.MOV {
		if t, ok := readTimes(ctx, f); ok {
			return t, nil
		}
	}
	return r.probePackets(ctx, f, c)
}

// ProbePackets implements [Runner.ListPackets] with ffprobe, which reads the whole file. It returns
// [ErrBadOutput] only if the file is to blame.
func (r *Runner) ProbePackets(ctx context.Context, path string, c media.Container, options ...string) (Timing, error) {
	return r.probePackets(ctx, OwnFile{path}, c, options...)
}

func (r *Runner) probePackets(ctx context.Context, f OwnFile, c media.Container, options ...string) (Timing, error) {
	if err := f.Check(); err != nil {
		return Timing{}, err
	}
	opened, err := f.Open(ctx)
	if err != nil {
		return Timing{}, fmt.Errorf("check the output: %w", err)
	}
	opened.Close()

	var table *timesTable
	path, limits := f[0], r.ReadLimits(opened.Size, Film)
	limits.OpenFiles = uint64(MaxOpenFiles + len(f))
	res, err := examine(ctx, path, limits, func() (outcome, error) {
		table = &timesTable{}
		lister := r.tools.ffprobe(slices.Concat(options, timesArgs(f, c)), &RowWriter{Take: table.take}, limits)
		lister.dir = f.Dir()
		return runChild(ctx, lister)
	})
	tooMuch := errors.Is(err, errWall) || errors.Is(err, indexer.ErrTooMany)
	if err != nil && !tooMuch {
		return Timing{}, fmt.Errorf("check the output: %w", err)
	}
	if tooMuch || !res.ok {
		return Timing{}, &Error{Kind: BadOutput, Msg: "The output cannot be read.", Log: LogText(res.stderr, path)}
	}
	return table.done(), nil
}

// maxListed limits the total packets of a file. It is enough for a day of video with a dozen audio
// tracks.
const maxListed = 60_000_000

// A timesTable collects the output of ffprobe with [timesArgs].
type timesTable struct {
	packets map[int]*StreamTiming
	count   int
	length  float64
}

func (t *timesTable) stream(index string) *StreamTiming {
	if t.packets == nil {
		t.packets = map[int]*StreamTiming{}
	}
	i := int(media.Text(index).Count(1 << 16))
	if t.packets[i] == nil {
		t.packets[i] = &StreamTiming{Base: media.Microseconds}
	}
	return t.packets[i]
}

func (t *timesTable) take(f []string) error {
	switch {
	case f[0] == "packet" && len(f) >= 5:
		t.count++
		if t.count > maxListed {
			return indexer.ErrTooMany
		}
		s := t.stream(f[1])
		at, err := strconv.ParseInt(f[2], 10, 64)
		if err != nil { // AVI has only decoding times, which are the same there
			at, err = strconv.ParseInt(f[3], 10, 64)
		}
		if err != nil || at < -media.MaxTicks || at > media.MaxTicks {
			s.Timeless++
			return nil
		}
		s.Times = append(s.Times, at)
		s.End = max(s.End, at+media.Text(f[4]).Count(media.MaxTicks))
	case f[0] == "stream" && len(f) >= 5:
		s := t.stream(f[1])
		s.Codec, s.Kind = f[2], f[3]
		if base := media.ParseRational(f[4]); base.Valid() {
			s.Base = base
		}
	case f[0] == "format" && len(f) >= 2:
		t.length = media.Text(f[1]).Seconds()
	}
	return nil
}

func (t *timesTable) done() Timing {
	out := Timing{Length: t.length}
	for i := range len(t.packets) {
		s, ok := t.packets[i]
		if !ok {
			break
		}
		slices.Sort(s.Times)
		out.Streams = append(out.Streams, *s)
	}
	return out
}

// Span returns the seconds from the first packet to the end of the last.
func (s StreamTiming) Span() float64 {
	if len(s.Times) == 0 {
		return 0
	}
	return s.Seconds(s.End - s.Times[0])
}

// readTimes reads the packet timestamps of an MP4 that malla wrote from its index alone, as a
// player would. This avoids starting ffprobe, which reads the whole file. If anything is unclear,
// ok is false and the caller must use ffprobe. Codecs are not filled in.
func readTimes(ctx context.Context, file OwnFile) (t Timing, ok bool) {
	f, err := file.Open(ctx)
	if err != nil {
		return Timing{}, false
	}
	defer f.Close()
	tracks, seconds, ok := mp4.ReadPacketTimes(f, f.Size)
	t.Length = seconds
	for _, track := range tracks {
		t.Streams = append(t.Streams, StreamTiming{Kind: track.Type, Base: track.TimeBase, Times: track.Times, End: track.End})
	}
	return t, ok
}
