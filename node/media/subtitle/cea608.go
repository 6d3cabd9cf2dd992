package subtitle

import (
	"strings"
	"time"

	"malla/node/media"
)

const captionRows, captionColumns = 15, 32

// A captionScreen holds a character or 0 for each cell.
type captionScreen [captionRows][captionColumns]rune

// A captionDecoder turns one channel of CEA-608 into subtitles (47 CFR 79.101). It ignores colours
// and styles. A line that a TV shows letter by letter appears at once.
type captionDecoder struct {
	shown, hidden captionScreen
	row, column   int
	popOn         bool // characters go to the hidden screen
	rolled        int  // rows of roll-up captions, or 0
	textMode      bool // the channel carries text that is not captions

	now, since time.Duration // since: start of what is shown
	typing     bool          // characters were added to the shown screen after since
	all        []Cue
}

// decodeCaptions returns the captions of a channel. The pairs must be in the order of their times.
func decodeCaptions(pairs []captionPair, field, channel byte) []Cue {
	const repeatsWithin, lastShown = 100 * time.Millisecond, 5 * time.Second
	d, selected := &captionDecoder{row: captionRows - 1}, false
	var last captionPair
	for _, p := range pairs {
		if p.field != field || len(d.all) >= media.MaxTimedCues {
			continue
		}
		switch a, b := p.data[0], p.data[1]; {
		case a == 0 || a >= 0x20:
			if selected {
				d.now = p.at
				d.put(basicCaption(a))
				d.put(basicCaption(b))
			}
		case a < 0x10: // programme information follows
			selected = false
		case p.data == last.data && p.at-last.at < repeatsWithin: // commands are sent twice
			p = captionPair{}
		default:
			selected = a>>3&1 == channel
			if selected && b >= 0x20 {
				d.now = p.at
				d.control(a&7, b)
			}
		}
		last = p
	}
	d.now += lastShown
	d.flush()
	return d.all
}

// The characters that are not ASCII.
var (
	basicCaptions    = map[byte]rune{0x2a: 'á', 0x5c: 'é', 0x5e: 'í', 0x5f: 'ó', 0x60: 'ú', 0x7b: 'ç', 0x7c: '÷', 0x7d: 'Ñ', 0x7e: 'ñ', 0x7f: '█'}
	specialCaptions  = []rune("®°½¿™¢£♪à èâêîôû")
	extendedCaptions = []rune(`ÁÉÓÚÜü‘¡*'—©℠•“”ÀÂÇÈÊËëÎÏïÔÙùÛ«»` + `ÃãÍÌìÒòÕõ{}\^_|~ÄäÖöß¥¤¦ÅåØø┌┐└┘`)
)

func basicCaption(b byte) rune {
	if r, ok := basicCaptions[b]; ok {
		return r
	}
	return rune(b)
}

// control handles a control code: the low three bits of its first byte, and its second byte.
func (d *captionDecoder) control(a, b byte) {
	switch {
	case (a == 4 || a == 5) && b < 0x30:
		d.command(b)
	case d.textMode:
	case b >= 0x40:
		d.moveTo([]int{10, 0, 2, 11, 13, 4, 6, 8}[a]+int(b>>5&1), int(b>>4&1)*int(b&0xe)*2)
	case a == 1 && b >= 0x30:
		d.put(specialCaptions[b-0x30])
	case a == 1: // a change of style
		d.put(' ')
	case a == 2 || a == 3: // replaces the character that was sent for older TVs
		d.column = max(0, d.column-1)
		d.put(extendedCaptions[(a-2)*32+b-0x20])
	case a == 7 && b <= 0x23:
		d.column = min(d.column+int(b&3), captionColumns)
	}
}

func (d *captionDecoder) moveTo(row, column int) {
	if d.rolled > 0 && row != d.row { // the rows above move too
		old := d.shown
		d.shown = captionScreen{}
		for i := range min(d.rolled, row+1, d.row+1) {
			d.shown[row-i] = old[d.row-i]
		}
	}
	d.row, d.column, d.typing = row, column, false
}

func (d *captionDecoder) command(code byte) {
	const (
		popOn, backspace, eraseToEnd, rollUp2, rollUp3, rollUp4, paintOn = 0x20, 0x21, 0x24, 0x25, 0x26, 0x27, 0x29
		restartText, resumeText, eraseShown, newLine, eraseHidden, swap  = 0x2a, 0x2b, 0x2c, 0x2d, 0x2e, 0x2f
	)
	switch code {
	case popOn, paintOn:
		d.popOn, d.rolled, d.textMode = code == popOn, 0, false
	case rollUp2, rollUp3, rollUp4:
		if d.rolled == 0 {
			d.command(eraseShown)
			d.row, d.column = captionRows-1, 0
		}
		d.popOn, d.rolled, d.textMode = false, int(code-rollUp2)+2, false
	case restartText, resumeText:
		d.textMode = true
	case backspace:
		if !d.textMode && d.column > 0 {
			d.column--
			d.line()[d.column] = 0
		}
	case eraseToEnd:
		if !d.textMode {
			clear(d.line()[d.column:])
		}
	case eraseShown:
		d.flush()
		d.shown = captionScreen{}
	case eraseHidden:
		d.hidden = captionScreen{}
	case swap:
		d.flush()
		d.shown, d.hidden = d.hidden, d.shown
		d.command(popOn)
	case newLine:
		if !d.textMode && d.rolled > 0 {
			d.flush()
			copy(d.shown[:], d.shown[1:d.row+1])
			clear(d.shown[:max(0, d.row+1-d.rolled)])
			clear(d.line())
			d.column = 0
		}
	}
}

// line returns the row that characters go to.
func (d *captionDecoder) line() []rune {
	if d.popOn {
		return d.hidden[d.row][:]
	}
	return d.shown[d.row][:]
}

func (d *captionDecoder) put(r rune) {
	const shortest = 500 * time.Millisecond // a shorter subtitle would flicker
	if r < ' ' || d.textMode {
		return
	}
	if !d.popOn && !d.typing && (d.now-d.since > shortest || d.shown == captionScreen{}) {
		d.flush()
	}
	d.typing, d.column = !d.popOn, min(d.column+1, captionColumns)
	d.line()[d.column-1] = r
}

// flush ends the subtitle that is shown.
func (d *captionDecoder) flush() {
	var lines []string
	place := Top
	for i, row := range d.shown {
		if words := strings.FieldsFunc(string(row[:]), func(r rune) bool { return r <= ' ' }); len(words) > 0 {
			lines = append(lines, strings.Join(words, " "))
			if i > captionRows/2 {
				place = ""
			}
		}
	}
	if len(lines) > 0 && d.now > d.since {
		d.all = append(d.all, Cue{From: d.since, To: d.now, Text: strings.Join(lines, "\n"), Place: place})
	}
	d.since, d.typing = d.now, false
}
