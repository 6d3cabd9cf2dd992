package subtitle

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"malla/node/media"
)

// An assEvent is a line of dialogue that can be changed.
type assEvent struct {
	script *assScript
	values []string // of script.eventFields
}

func (e assEvent) get(name string) media.Text {
	if i := slices.Index(e.script.eventFields, name); i >= 0 && i < len(e.values) {
		return media.Text(strings.TrimSpace(e.values[i]))
	}
	return ""
}

func (e assEvent) set(name, value string) {
	if i := slices.Index(e.script.eventFields, name); i >= 0 && i < len(e.values) {
		e.values[i] = value
	}
}

func (e assEvent) setTime(name string, at time.Duration) {
	n := at.Milliseconds() / 10
	e.set(name, fmt.Sprintf("%d:%02d:%02d.%02d", n/360_000, n/6000%60, n/100%60, n%100))
}

// editASS returns a script with the events that edit keeps, as it leaves them.
func editASS(text string, edit func(assEvent) (keep bool)) string {
	var b strings.Builder
	s := newASSScript()
	for line := range strings.Lines(text) {
		if values, isEvent := s.read(line); !isEvent {
			b.WriteString(line)
		} else if e := (assEvent{s, strings.SplitN(values, ",", len(s.eventFields))}); edit(e) {
			b.WriteString("Dialogue: " + strings.Join(e.values, ",") + "\n")
		}
	}
	return b.String()
}

// ASSFrame returns the size of the frame that the positions in a script refer to.
func ASSFrame(script []byte) (width, height float64) {
	const header = 16 << 10
	s := newASSScript()
	for line := range bytes.Lines(script[:min(len(script), header)]) {
		s.read(string(line))
	}
	return s.frame()
}

// ClipASS returns a script without what it shows after a time, and the number of events that are left.
func ClipASS(text string, end time.Duration) (clipped string, events int) {
	return editASS(text, func(e assEvent) bool {
		if assTime(e.get("start")) >= end {
			return false
		}
		if events++; assTime(e.get("end")) > end {
			e.setTime("end", end)
		}
		return true
	}), events
}

// FitASS moves the text of a script into the picture that is left after cropping these shares of the top, bottom, left and
// right. Text that is inside already, drawings and moving signs stay where they are.
func FitASS(text string, cropped [4]float64) string {
	if cropped == [4]float64{} {
		return text
	}
	return editASS(text, func(e assEvent) bool {
		const usualMargin = 10.0 / 288
		width, height := e.script.frame()
		style, raw := e.script.styleOf(e.get("style")), string(e.get("text"))
		row := (alignmentIn(raw, style.alignment.or(bottomCentre)) - 1) / 3 // from the bottom
		if at := assPosition.FindStringSubmatchIndex(raw); at != nil {
			tall := style.size * float64(1+strings.Count(raw, `\N`))
			y, above := media.Text(raw[at[4]:at[5]]).Number(), tall*[]float64{1, 0.5, 0}[row]
			inside := max(min(y, (1-cropped[1])*height-tall+above), cropped[0]*height+above)
			cut := inside < y && cropped[1] > 0 || inside > y && cropped[0] > 0
			if cut && y >= 0 && y <= height && strings.HasPrefix(raw[at[0]:], `\pos`) && !assShape.MatchString(raw) {
				e.set("text", raw[:at[4]]+strconv.FormatFloat(inside, 'f', 1, 64)+raw[at[5]:])
			}
			return true
		}
		for i, cut := range []float64{cropped[2] * width, cropped[3] * width, []float64{cropped[1], 0, cropped[0]}[row] * height} {
			if own := cmp.Or(e.get(assMargins[i]).Number(), style.margins[i]); own < cut {
				e.set(assMargins[i], strconv.Itoa(int(math.Ceil(cut+min(own, usualMargin*height)))))
			}
		}
		return true
	})
}

// SampleASS returns a script that shows each wanted character of a period in each of its styles, and its length in seconds.
// Every event lasts one second.
func SampleASS(text string, during media.Period, wanted func(rune) bool) (sample string, seconds int) {
	const most = 5000
	type use struct {
		style media.Text
		char  rune
	}
	seen := map[use]bool{}
	return editASS(text, func(e assEvent) (isNew bool) {
		if assTime(e.get("end")).Seconds() <= during.From || assTime(e.get("start")).Seconds() > during.To || seconds == most {
			return false
		}
		style := e.get("style")
		for _, r := range (assStyle{}).markUp(string(e.get("text"))) {
			if r > unicode.MaxASCII && !seen[use{style, r}] {
				seen[use{style, r}] = true
				isNew = isNew || unicode.IsGraphic(r) && wanted(r)
			}
		}
		if isNew {
			e.setTime("start", time.Duration(seconds)*time.Second)
			seconds++
			e.setTime("end", time.Duration(seconds)*time.Second)
		}
		return isNew
	}), seconds
}
