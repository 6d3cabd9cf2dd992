package damage

import (
	"context"
	"io"
	"math"
	"strconv"

	"malla/node/ffmpeg"
	"malla/node/media"
)

// MinOutage is the fewest seconds without video and audio that count as missing.
const MinOutage = 0.5

// Outages lists the packets of a file, which f reads too. It returns where both its main video and its main audio have none,
// and where the demuxer has silently skipped zeros. That finds parts that were lost without an error, such as those of a
// download that skipped a fragment. For an MPEG stream, p needs its Scan. The errors are those of this node, of f, or of ctx.
func Outages(ctx context.Context, r *ffmpeg.Runner, p ffmpeg.Params, f *io.SectionReader) ([]Spot, error) {
	film, _ := p.Info.Video()
	sound, hasSound := p.Info.Audio()
	var video, audio *packetClock
	var bytes *byteTrail
	entries := []string{"-show_entries", "packet=stream_index,pts_time,dts_time,size,pos"}
	unfit, err := r.ProbeRows(ctx, p, entries, func() func([]string) error {
		video, audio, bytes = newPacketClock(p), newPacketClock(p), &byteTrail{}
		return func(f []string) error {
			if len(f) < 6 || f[0] != "packet" {
				return nil
			}
			size, position := media.Text(f[4]).Number(), media.Text(f[5]).Number()
			bytes.take(int64(position), int64(size), video.now())
			switch stream := int(media.Text(f[1]).Count(media.MaxStreams)); {
			case stream == film.Index:
				video.take(f[2], f[3], position)
				bytes.resume(video.now())
			case stream == sound.Index && hasSound:
				audio.take(f[2], f[3], position)
			}
			return nil
		}
	})
	if err != nil || video == nil {
		return nil, err
	}

	spots := overlaps(video.gaps, audio.gaps)
	if unfit != "" || p.Info.Estimated || p.Info.Container.IsMPEG() {
		return spots, nil
	}
	skipped, err := bytes.spots(f, video.now(), p.Info.Duration-max(video.now(), audio.now()))
	return append(spots, skipped...), err
}

// A packetClock finds the gaps between the packets of a track.
type packetClock struct {
	longest float64 // seconds; a longer step, or one back, is a jump of the clock
	zero    float64 // the timestamp of the file's start, which moves with each jump

	began    bool
	last     float64 // timestamp
	step     float64 // between the latest packets without a gap
	position float64 // in the file, of the latest packet that has one
	gaps     []Spot
}

func newPacketClock(p ffmpeg.Params) *packetClock {
	c := &packetClock{longest: math.Inf(1), zero: p.Info.StartTime()}
	if p.Info.Container.IsMPEG() {
		c.longest = p.Scan.Pause + 2
	}
	return c
}

// take records a packet. Its times may be missing, and so may its position, which is then 0.
func (c *packetClock) take(pts, dts string, position float64) {
	at, err := strconv.ParseFloat(dts, 64)
	if err != nil {
		at, err = strconv.ParseFloat(pts, 64)
	}
	if err != nil {
		return
	}

	const mostGaps = 100_000
	step, from := at-c.last, c.last+c.step-c.zero
	switch {
	case !c.began || len(c.gaps) == mostGaps:
	case math.Abs(step) > c.longest:
		// If the file has bytes for a good part of that time, they were unreadable.
		if bytesPerSecond := c.position / max(1, from); step > 0 && position-c.position > step*bytesPerSecond/4 {
			c.gaps = append(c.gaps, Spot{From: from, To: from, Missing: step - c.step})
		}
		c.zero += step - c.step
	case step <= 0: // frames in decoding order
		at = c.last
	case step > max(MinOutage, 2*c.step) && c.step > 0: // some packets are that long
		c.gaps = append(c.gaps, Spot{From: from, To: at - c.zero, Missing: step - c.step})
	default:
		c.step = step
	}
	c.began, c.last, c.position = true, at, max(c.position, position)
}

// now returns the second of the file at which the latest packet ends.
func (c *packetClock) now() float64 {
	if !c.began {
		return 0
	}
	return c.last + c.step - c.zero
}

// overlaps returns what is missing from both of two tracks.
func overlaps(video, audio []Spot) (both []Spot) {
	for len(video) > 0 && len(audio) > 0 {
		v, a := video[0], audio[0]
		shared := Spot{From: max(v.From, a.From), To: min(v.To, a.To)}
		shared.Missing = shared.To - shared.From
		if jumps := v.From == v.To && a.From == a.To; jumps && math.Abs(v.From-a.From) <= near {
			shared.To, shared.Missing = shared.From, min(v.Missing, a.Missing)
		}
		if shared.Missing >= MinOutage {
			both = append(both, shared)
		}

		if v.To < a.To {
			video = video[1:]
		} else {
			audio = audio[1:]
		}
	}
	return both
}
