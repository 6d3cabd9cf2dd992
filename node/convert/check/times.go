package check

import (
	"cmp"
	"math"
	"slices"
	"strconv"

	"malla/node/convert/damage"
	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// MaxUneven is how many seconds the timestamps of audio may get from the time that its samples take
// to play. Many players count only samples, so they lose sync by that much.
const MaxUneven = 0.04

// IsUneven reports whether an audio track has gaps or overlaps, which only encoding mends.
func (d Description) IsUneven(sound media.Stream) bool {
	const longestPacket = 1.5 // seconds, of any codec that is copied
	t, _ := d.TimesOf(sound)
	return t.Drift > MaxUneven || t.Longest > max(longestPacket, t.Tail)
}

// timedByHeader lists the containers of films in which ffprobe finds the end of each track. In
// others it repeats the duration of the file.
var timedByHeader = []media.Container{media.MPEGTS, media.MPEGPS, media.MXF}

// strayAfter is how many seconds after the end of a file a timestamp counts as damaged.
const strayAfter = 2

// TimesOf returns the times of a stream. If they are not exact, only End and Tail are set. End
// is 0 if it is unknown.
func (d Description) TimesOf(s media.Stream) (t media.TrackTimes, exact bool) {
	switch {
	case s.Index < len(d.Times):
		t = d.Times[s.Index]
		if t.Longest > strayAfter && t.End > d.StartTime()+d.Duration+strayAfter { // a damaged timestamp
			t.End = 0
		}
		return t, true
	case d.Estimated:
	case d.Kind == media.Audio && plan.CountAudioTracks(d.Info) == 1:
		t.End = s.Start + ffmpeg.FullLength(d.Info, media.Audio)
	case s.Duration > 0 && slices.Contains(timedByHeader, d.Container):
		t.End, t.Tail = s.Start+s.Duration, ffmpeg.SlackSeconds
	}
	return t, false
}

// A flaw is a track of the output that does not play as in the input.
type flaw struct {
	note  note.Note
	of    media.Stream // of the input; zero for subtitles
	grave bool         // the output is of no use, unless damage in the input explains the flaw
}

// flaws compares the channels and the times of the tracks.
func (c Comparison) flaws() []flaw {
	var all []flaw
	for _, pair := range c.pairs() {
		switch pair.In.Type {
		case "subtitle":
			all = append(all, c.cueFlaws(pair)...)
		case "audio":
			all = slices.Concat(all, c.endFlaws(pair), c.audioFlaws(pair))
		default:
			all = append(all, c.endFlaws(pair)...)
		}
	}
	return all
}

// audioFlaws finds gaps and missing channels.
func (c Comparison) audioFlaws(p plan.StreamPair) (all []flaw) {
	in, exact := c.In.TimesOf(p.In)
	t, _ := c.Out.TimesOf(p.Out)
	damagedMatroska := c.Plan.Preserve && !exact && c.In.Container == media.Matroska // its timestamps are copied as they are
	sameGaps := damagedMatroska || math.Abs(t.Drift-in.Drift) <= MaxUneven
	inherited := c.Plan.KeepsGaps(p.In) && (c.Joined || sameGaps) // [encode.Encoder.Audio] has judged what is joined
	if t.Drift > MaxUneven && !c.Plan.Verbatim && !inherited {
		n := note.AudioUneven.With(p.Name, note.Decimal(t.Drift, 2))
		all = append(all, flaw{note: n, of: p.In})
	}
	// With more than two channels, the encoder may lack the layout, and mixes the others in.
	if got, want := p.Out.Channels, c.Plan.Audio.ChannelsOf(p.In); got > 0 && got <= 2 && got*2 <= want && !c.Plan.Audio.MustCopy(p.In) {
		n := note.ChannelsMissing.With(p.Name, strconv.Itoa(got), strconv.Itoa(want))
		all = append(all, flaw{note: n, of: p.In, grave: true})
	}
	return all
}

// origins returns the earliest and the latest time of the input that may become the output's 0.
// FFmpeg counts from the first stream of the file, or from the first that it uses.
func (c Comparison) origins() (first, last float64) {
	first, last = math.Inf(1), math.Inf(1)
	for _, s := range c.In.Streams {
		if s.Type != "attachment" && !s.Cover && s.Unused != media.OtherProgramme {
			first = min(first, s.Start)
		}
	}
	for _, s := range c.Kept.Sounds() {
		last = min(last, s.Start)
	}
	if film, ok := c.In.Video(); ok && c.Plan.Format.Kind == media.Video {
		last = min(last, film.Start)
	}
	return first, last
}

// endFlaws finds a track that ends at the wrong time, because it was cut or shifted, or a gap was
// closed.
func (c Comparison) endFlaws(p plan.StreamPair) []flaw {
	const padding = 4096 // samples that encoders add and remove at both ends
	in, exact := c.In.TimesOf(p.In)
	out, counted := c.Out.TimesOf(p.Out)
	if in.End == 0 || out.End == 0 && !counted || exact && in.Packets < 2 {
		return nil
	}
	first, last := c.origins()
	want, got, sound := c.Plan.Trimmed(in.End-first), out.End-c.Shift, p.In.Type == "audio"
	slack := in.Tail + out.Tail
	if sound {
		slack += MaxUneven + padding/float64(min(p.In.SampleRate, 44100))
	} else {
		slack += ffmpeg.SlackSeconds + in.Longest + out.Longest
	}
	if c.Plan.From != 0 || c.Plan.To != 0 { // the range may begin or end in a gap
		slack += 2 * in.Longest
	}
	slack += max(c.Cuts, damage.ClosedUp(c.Damage.Spots...))
	off := want - (last - first) - got
	if exact {
		off = max(off, got-want)
	} else {
		slack += ffmpeg.SlackSeconds + ffmpeg.SlackShare*want
	}
	if off <= slack {
		return nil
	}
	n := note.WrongEnd.With(p.Name, note.Decimal(got, 1), note.Decimal(want, 1))
	return []flaw{{note: n, of: p.In, grave: sound && exact && off > slack+ffmpeg.SlackSeconds}}
}

// cueFlaws finds subtitles of the requested range for which the output shows nothing. Formats split
// and merge subtitles that overlap, so their numbers cannot be compared.
func (c Comparison) cueFlaws(p plan.StreamPair) []flaw {
	const slack = 0.15 // seconds, for the delay of the audio encoder
	in, _ := c.In.TimesOf(p.In)
	out, exact := c.Out.TimesOf(p.Out)
	if !exact {
		return nil
	}
	shown := joinPeriods(out.Cues)
	first, last := c.origins()
	missing, all := 0, 0
	for _, cue := range in.Cues {
		if c.Plan.From != 0 && cue.From-last < c.Plan.From || c.Plan.To != 0 && cue.To-first > c.Plan.To {
			continue
		}
		all++
		at := cue.From - c.Plan.From + c.Shift
		i, _ := slices.BinarySearchFunc(shown, at-last-slack, func(s media.Period, t float64) int { return cmp.Compare(s.To, t) })
		if i == len(shown) || shown[i].From > at-first+slack {
			missing++
		}
	}
	if missing == 0 || len(out.Cues) >= media.MaxTimedCues {
		return nil
	}
	return []flaw{{note: note.CuesMissing.With(p.Name, strconv.Itoa(missing), strconv.Itoa(all))}}
}

// joinPeriods sorts periods and merges those that overlap.
func joinPeriods(all []media.Period) (joined []media.Period) {
	for _, p := range slices.SortedFunc(slices.Values(all), func(a, b media.Period) int { return cmp.Compare(a.From, b.From) }) {
		if n := len(joined) - 1; n >= 0 && p.From <= joined[n].To {
			joined[n].To = max(joined[n].To, p.To)
		} else {
			joined = append(joined, p)
		}
	}
	return joined
}
