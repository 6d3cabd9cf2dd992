package subtitles

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// WebVTT formats cues as the part of a WebVTT file that follows its header.
func WebVTT(cues []Cue) string {
	var b strings.Builder
	for _, c := range cues {
		fmt.Fprintf(&b, "\n%s --> %s%s\n%s\n", cueTime(c.From, "."), cueTime(c.To, "."), c.Place, c.Text)
	}
	return b.String()
}

// SubRip formats cues as a SubRip file. markUp converts their text.
func SubRip(cues []Cue, markUp func(string) string) string {
	var b strings.Builder
	for i, c := range cues {
		if c.Place.Above() {
			c.Text = `{\an8}` + c.Text
		}
		fmt.Fprintf(&b, "%d\n%s --> %s\n%s\n\n", i+1, cueTime(c.From, ","), cueTime(c.To, ","), markUp(c.Text))
	}
	return b.String()
}

func cueTime(at time.Duration, point string) string {
	ms := at.Milliseconds()
	return fmt.Sprintf("%02d:%02d:%02d%s%03d", ms/3_600_000, ms/60_000%60, ms/1000%60, point, ms%1000)
}

// OneAtATime returns cues that do not overlap, for MP4. Each has the texts of all that are shown
// during its time, those from the top first. The cues must be sorted.
func OneAtATime(cues []Cue) (joined []Cue) {
	const mostShown, mostBytes = 12, 2000 // more would cover the picture; FFmpeg refuses 2 KiB
	var times []time.Duration
	for _, c := range cues {
		times = append(times, c.From, c.To)
	}
	slices.Sort(times)
	times = slices.Compact(times)
	var shown []Cue
	for i := 1; i < len(times); i++ {
		now := Cue{From: times[i-1], To: times[i]}
		shown = slices.DeleteFunc(shown, func(c Cue) bool { return c.To <= now.From })
		for ; len(cues) > 0 && cues[0].From <= now.From; cues = cues[1:] {
			shown = append(shown, cues[0])
			if len(shown) > mostShown { // dialogue matters more than signs
				drop := max(0, slices.IndexFunc(shown, func(c Cue) bool { return c.Place != "" }))
				shown = slices.Delete(shown, drop, drop+1)
			}
		}
		var above, below []string
		for _, c := range shown {
			switch {
			case slices.Contains(above, c.Text) || slices.Contains(below, c.Text):
			case c.Place.Above():
				above = append(above, c.Text[:min(len(c.Text), mostBytes)])
			default:
				below = append(below, c.Text[:min(len(c.Text), mostBytes)])
			}
		}
		text := strings.Join(append(above, below...), "\n")
		now.Text = strings.ToValidUTF8(text[:min(len(text), mostBytes)], "")
		if n := len(joined) - 1; n >= 0 && joined[n].To == now.From && joined[n].Text == now.Text {
			joined[n].To = now.To
		} else if now.Text != "" {
			joined = append(joined, now)
		}
	}
	return joined
}
