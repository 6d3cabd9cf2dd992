package media

import (
	"encoding/json"
	"math"
	"strconv"
	"strings"
	"unicode"
)

// A Text is a JSON string, number or boolean, as a string. Any other JSON value gives an empty
// Text.
type Text string

// UnmarshalJSON implements [json.Unmarshaler].
func (t *Text) UnmarshalJSON(b []byte) error {
	*t = ""
	switch {
	case len(b) == 0 || b[0] == '{' || b[0] == '[' || b[0] == 'n':
	case b[0] == '"':
		var s string
		if err := json.Unmarshal(b, &s); err != nil {
			return err
		}
		*t = Text(s)
	default:
		*t = Text(b)
	}
	return nil
}

// Line returns t as one line of valid UTF-8 without control characters, at most max bytes long.
func (t Text) Line(max int) string {
	s := strings.ToValidUTF8(string(t), "\uFFFD")
	s = strings.Map(func(r rune) rune {
		switch {
		case r == '\n' || r == '\t':
			return ' '
		case unicode.IsControl(r):
			return -1
		}
		return r
	}, s)
	if len(s) > max {
		s = strings.ToValidUTF8(s[:max], "")
	}
	return strings.TrimSpace(s)
}

// Word returns t as one of ffmpeg's own identifiers, or "" for "unknown".
func (t Text) Word() string {
	s := t.Line(32)
	if s == "unknown" {
		return ""
	}
	return s
}

// Number returns t as a finite number, or zero.
func (t Text) Number() float64 {
	f, err := strconv.ParseFloat(string(t), 64)
	if err != nil || math.IsNaN(f) || math.IsInf(f, 0) {
		return 0
	}
	return f
}

// Seconds returns t as a duration, or zero if it is negative or too large for safe arithmetic.
func (t Text) Seconds() float64 {
	if f := t.Number(); f > 0 && f < 1e12 {
		return f
	}
	return 0
}

// Count returns t as an integer from 0 to max, or zero.
func (t Text) Count(max int64) int64 {
	n, err := strconv.ParseInt(string(t), 10, 64)
	if err != nil || n < 0 || n > max {
		return 0
	}
	return n
}

// Ratio parses a fraction such as 30000/1001. It returns zero if t is not one.
func (t Text) Ratio(sep string) float64 {
	a, b, ok := strings.Cut(string(t), sep)
	if !ok {
		return 0
	}
	n, d := Text(a).Number(), Text(b).Number()
	if n <= 0 || d <= 0 || math.IsInf(n/d, 0) {
		return 0
	}
	return n / d
}

// Clock parses a time such as 00:04:05.123, as in Matroska's statistics tags.
func (t Text) Clock() float64 {
	parts := strings.Split(string(t), ":")
	if len(parts) != 3 {
		return 0
	}
	h, m, s := Text(parts[0]).Seconds(), Text(parts[1]).Seconds(), Text(parts[2]).Seconds()
	return Text(strconv.FormatFloat(h*3600+m*60+s, 'f', -1, 64)).Seconds()
}
