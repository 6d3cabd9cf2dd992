package id3

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"slices"
	"strings"
	"unicode/utf16"

	"malla/node/media/tagmap"
)

var (
	errSkipped = errors.New("FFmpeg skips this text")
	errUnclear = errors.New("FFmpeg may read this text differently")
)

// text reads a text frame.
func (t *Tag) text(name string, encoding byte, b []byte) error {
	language := ""
	if name[0] != 'T' {
		if len(b) < 3 {
			return nil
		}
		language, b = string(b[:3]), b[3:]
	}
	value, b, err := decodeText(encoding, b)
	if err != nil {
		return err
	}
	switch name {
	case "TXXX", "TXX":
		name = value
	case "COMM", "COM":
		name = value
		name = cmp.Or(name, "comment")
	case "USLT":
		name = "lyrics-"
		if value != "" {
			name += value + "-"
		}
		name += language
	case "TCON", "TCO":
		genre, ok := genreOf(value)
		value = genre
		if !ok {
			return errUnclear
		}
		fallthrough
	default:
		if value != "" {
			t.labels.SetIfAbsent(name, value)
		}
		return nil
	}
	value, _, err = decodeText(encoding, b)
	if err == nil {
		t.labels.SetIfAbsent(name, value)
	}
	return err
}

// decodeText decodes a string up to a NUL or the end of b, and also returns the remaining bytes.
func decodeText(encoding byte, b []byte) (value string, rest []byte, err error) {
	var order binary.ByteOrder = binary.BigEndian
	switch encoding {
	case 0: // ISO 8859-1
		line, rest, _ := bytes.Cut(b, []byte{0})
		runes := make([]rune, len(line))
		for i, c := range line {
			runes[i] = rune(c)
		}
		return string(runes), rest, nil
	case 3: // UTF-8
		line, rest, _ := bytes.Cut(b, []byte{0})
		return string(line), rest, nil
	case 1: // UTF-16 with a byte order mark
		switch {
		case bytes.HasPrefix(b, []byte{0xff, 0xfe}):
			order = binary.LittleEndian
		case !bytes.HasPrefix(b, []byte{0xfe, 0xff}):
			return "", nil, errSkipped
		}
		b = b[2:]
	case 2: // UTF-16
	default:
		return "", nil, errUnclear
	}
	var units []uint16
	for len(b) > 1 {
		unit := order.Uint16(b)
		b = b[2:]
		if unit == 0 {
			break
		}
		units = append(units, unit)
	}
	runes := utf16.Decode(units)
	if slices.Contains(runes, '\uFFFD') { // an unpaired surrogate
		return "", nil, errUnclear
	}
	return string(runes), b, nil
}

// dateOf combines the separate date frames of version 2.3: year, day and month, and time.
func dateOf(f *tagmap.Fields) string {
	part := func(names ...string) string {
		for _, name := range names {
			if v := f.Values[name]; len(v) == 4 && strings.Trim(v, "0123456789") == "" {
				return v
			}
		}
		return ""
	}
	date, day, hour := part("tyer", "tye"), part("tdat", "tda"), part("time", "tim")
	if date != "" && day != "" {
		date += "-" + day[2:] + "-" + day[:2]
		if hour != "" {
			date += " " + hour[:2] + ":" + hour[2:]
		}
	}
	return date
}

// A textReader iterates over the strings of a frame.
type textReader struct {
	encoding byte
	rest     []byte
	order    []byte // UTF-16 byte order mark; some programs write it for only one string, or never
}

// next returns the next NUL-terminated string. It does not decode ISO 8859-1, since such text is
// often in another charset.
func (t *textReader) next() string {
	if t.encoding == 0 || t.encoding == 3 {
		text, rest, _ := bytes.Cut(t.rest, []byte{0})
		t.rest = rest
		return string(text)
	}
	end := 0
	for end+1 < len(t.rest) && (t.rest[end] != 0 || t.rest[end+1] != 0) {
		end += 2
	}
	text := t.rest[:end]
	t.rest = t.rest[min(end+2, len(t.rest)):]
	if t.encoding == 1 && len(text) > 1 {
		if marked := text[0] == 0xff && text[1] == 0xfe || text[0] == 0xfe && text[1] == 0xff; marked {
			t.order = text[:2]
		} else {
			text = append(bytes.Clone(t.order), text...)
		}
	}
	value, _, err := decodeText(t.encoding, text)
	if err != nil {
		return ""
	}
	return value
}
