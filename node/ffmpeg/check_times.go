package ffmpeg

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"malla/node/media"
)

// maxUneven is how many seconds the timestamps of audio may get from the time that its samples take
// to play. Many players count only samples, so they lose sync by that much.
const maxUneven = 0.04

// isUneven reports whether an audio track has gaps or overlaps, which only encoding mends.
func (d description) isUneven(sound media.Stream) bool {
	const longestPacket = 1.5 // seconds, of any codec that is copied
	t, _ := d.timesOf(sound)
	return t.Drift > maxUneven || t.Longest > max(longestPacket, t.Tail)
}

// timedByHeader lists the containers of films in which ffprobe finds the end of each track. In
// others it repeats the duration of the file.
var timedByHeader = []media.Container{media.MPEGTS, media.MPEGPS, media.MXF}

// strayAfter is how many seconds after the end of a file a timestamp counts as damaged.
const strayAfter = 2

// timesOf returns the times of a stream. If they are not exact, only End and Tail are set. End
// is 0 if it is unknown.
func (d description) timesOf(s media.Stream) (t media.TrackTimes, exact bool) {
	switch {
	case s.Index < len(d.tracks):
		t = d.tracks[s.Index]
		if t.Longest > strayAfter && t.End > d.StartTime()+d.Duration+strayAfter { // a damaged timestamp
			t.End = 0
		}
		return t, true
	case d.Estimated:
	case d.Kind == media.Audio && countAudioTracks(d.Info) == 1:
		t.End = s.Start + fullLength(d.Info, media.Audio)
	case s.Duration > 0 && slices.Contains(timedByHeader, d.Container):
		t.End, t.Tail = s.Start+s.Duration, slackSeconds
	}
	return t, false
}

// withAudioTimes corrects the audio tracks of an input by their times. ffprobe gives a Matroska track
// that begins after the probed seconds the times of the file. And a track that ends before the
// requested range would be empty, so it is left out, with a note.
func (s Conversion) withAudioTimes(in description) (_ media.Info, notes []string) {
	info := in.Info
	info.Streams = slices.Clone(info.Streams)
	for i, sound := range info.Streams {
		switch t, exact := in.timesOf(sound); {
		case !sound.IsAudio() || !exact || t.End == 0:
		case !s.isTrimmed() && t.Start > sound.Start+slackSeconds:
			info.Streams[i].Start, info.Streams[i].Duration = t.Start, t.End-t.Start
		case s.format.Kind == media.Video && s.from > 0 && t.End <= s.from+min(0, in.StartTime()):
			info.Streams[i].Unused = media.Empty
			notes = []string{"Audio tracks that end before the selected range were left out."}
		}
	}
	return info, notes
}

// A flaw is a track of the output that does not play as in the input.
type flaw struct {
	text  string       // a sentence for users
	of    media.Stream // of the input; zero for subtitles
	grave bool         // the output is of no use, unless damage in the input explains the flaw
}

// flaws compares the channels and the times of the tracks.
func (c comparison) flaws() []flaw {
	var all []flaw
	for _, pair := range c.pairs() {
		switch pair.in.Type {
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
func (c comparison) audioFlaws(p streamPair) (all []flaw) {
	in, _ := c.in.timesOf(p.in)
	t, _ := c.out.timesOf(p.out)
	inherited := c.to.mustCopyAudio() && (c.joined || math.Abs(t.Drift-in.Drift) <= maxUneven) // [Runner.Audio] has judged what is joined
	if t.Drift > maxUneven && !c.to.verbatim && !inherited {
		text := fmt.Sprintf("%s has gaps or overlaps of %.2f s, so some players lose sync.", p.name, t.Drift)
		all = append(all, flaw{text: text, of: p.in})
	}
	// With more than two channels, the encoder may lack the layout, and mixes the others in.
	if got, want := p.out.Channels, c.to.channelsOf(p.in); got > 0 && got <= 2 && got*2 <= want {
		text := fmt.Sprintf("%s has %d of %d channels.", p.name, got, want)
		all = append(all, flaw{text: text, of: p.in, grave: true})
	}
	return all
}

// origins returns the earliest and the latest time of the input that may become the output's 0.
// FFmpeg counts from the first stream of the file, or from the first that it uses.
func (c comparison) origins() (first, last float64) {
	first, last = math.Inf(1), math.Inf(1)
	for _, s := range c.in.Streams {
		if s.Type != "attachment" && !s.Cover && s.Unused != media.OtherProgramme {
			first = min(first, s.Start)
		}
	}
	for _, s := range c.kept.Sounds {
		last = min(last, s.Start)
	}
	if film, ok := c.in.Video(); ok && c.to.format.Kind == media.Video {
		last = min(last, film.Start)
	}
	return first, last
}

// endFlaws finds a track that ends at the wrong time, because it was cut or shifted, or a gap was
// closed.
func (c comparison) endFlaws(p streamPair) []flaw {
	const padding = 4096 // samples that encoders add and remove at both ends
	in, exact := c.in.timesOf(p.in)
	out, counted := c.out.timesOf(p.out)
	if in.End == 0 || out.End == 0 && !counted || exact && in.Packets < 2 {
		return nil
	}
	first, last := c.origins()
	want, got, sound := c.to.trimmed(in.End-first), out.End-c.shift, p.in.Type == "audio"
	slack := in.Tail + out.Tail
	if sound {
		slack += maxUneven + padding/float64(min(p.in.SampleRate, 44100))
	} else {
		slack += slackSeconds + in.Longest + out.Longest
	}
	if c.to.from != 0 || c.to.to != 0 { // the range may begin or end in a gap
		slack += 2 * in.Longest
	}
	off := want - (last - first) - got
	if exact {
		off = max(off, got-want)
	} else {
		slack += slackSeconds + slackShare*want
	}
	if off <= slack {
		return nil
	}
	text := fmt.Sprintf("%s ends at %.1f s instead of %.1f s.", p.name, got, want)
	return []flaw{{text: text, of: p.in, grave: sound && exact && off > slack+slackSeconds}}
}

// cueFlaws finds subtitles of the requested range for which the output shows nothing. Formats split
// and merge subtitles that overlap, so their numbers cannot be compared.
func (c comparison) cueFlaws(p streamPair) []flaw {
	const slack = 0.15 // seconds, for the delay of the audio encoder
	in, _ := c.in.timesOf(p.in)
	out, exact := c.out.timesOf(p.out)
	if !exact {
		return nil
	}
	shown := joinPeriods(out.Cues)
	first, last := c.origins()
	missing, all := 0, 0
	for _, cue := range in.Cues {
		if c.to.from != 0 && cue.From-last < c.to.from || c.to.to != 0 && cue.To-first > c.to.to {
			continue
		}
		all++
		at := cue.From - c.to.from + c.shift
		i, _ := slices.BinarySearchFunc(shown, at-last-slack, func(s media.Period, t float64) int { return cmp.Compare(s.To, t) })
		if i == len(shown) || shown[i].From > at-first+slack {
			missing++
		}
	}
	if missing == 0 || len(out.Cues) >= media.MaxTimedCues {
		return nil
	}
	return []flaw{{text: fmt.Sprintf("%s lacks %d of its %d entries.", p.name, missing, all)}}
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
