package quickjson

import (
	"strings"
	"unicode/utf8"
)

// A Cursor is a position in JSON input.
type Cursor struct{ rest []byte }

// consume consumes text if the input starts with it, and reports whether it did.
func (from *Cursor) consume(text string) bool {
	if len(from.rest) < len(text) || string(from.rest[:len(text)]) != text {
		return false
	}
	from.rest = from.rest[len(text):]
	return true
}

// text consumes a string without escapes and returns its contents.
func (from *Cursor) text() (inner []byte, ok bool) {
	if len(from.rest) == 0 || from.rest[0] != '"' {
		return nil, false
	}
	ascii := true
	for i, c := range from.rest[1:] {
		switch {
		case c == '"':
			inner, from.rest = from.rest[1:i+1], from.rest[i+2:]
			return inner, ascii || utf8.Valid(inner)
		case c == '\\' || c < ' ':
			return nil, false
		case c >= utf8.RuneSelf:
			ascii = false
		}
	}
	return nil, false
}

// number consumes a number.
func (from *Cursor) number() []byte {
	n := 0
	for n < len(from.rest) && strings.IndexByte("+-.0123456789Ee", from.rest[n]) >= 0 {
		n++
	}
	number := from.rest[:n]
	from.rest = from.rest[n:]
	return number
}

// integer consumes an integer.
func (from *Cursor) integer() (n uint64, negative, ok bool) {
	negative = from.consume("-")
	digits := 0
	for ; digits < len(from.rest) && from.rest[digits]-'0' < 10; digits++ {
		n = 10*n + uint64(from.rest[digits]-'0')
	}
	ok = digits > 0 && digits < 19 && (digits == 1 || from.rest[0] != '0') // more digits could overflow 64 bits
	from.rest = from.rest[digits:]
	return n, negative, ok && (len(from.rest) == 0 || strings.IndexByte(".eE", from.rest[0]) < 0)
}

// Value consumes any value and returns its text, without validating it.
func (from *Cursor) Value() []byte {
	depth, i := 0, 0
	for ends := false; i < len(from.rest); i++ {
		switch from.rest[i] {
		case '"':
			for i++; i < len(from.rest) && from.rest[i] != '"'; i++ {
				if from.rest[i] == '\\' {
					i++
				}
			}
		case '{', '[':
			depth++
		case '}', ']':
			ends = depth == 0
			depth--
		case ',':
			ends = depth == 0
		}
		if ends {
			break
		}
	}
	i = min(i, len(from.rest))
	value := from.rest[:i]
	from.rest = from.rest[i:]
	return value
}

// EachString calls step for each member of an object. It returns false if text is not a compact JSON object of
// strings without escapes, or if step returns false.
func EachString(text []byte, step func(name, value []byte) bool) bool {
	from := Cursor{text}
	for n := 0; ; n++ {
		if n == 0 && !from.consume("{") || n > 0 && !from.consume(",") {
			return false
		}
		name, named := from.text()
		if !named || !from.consume(":") {
			return false
		}
		value, valued := from.text()
		if !valued || !step(name, value) {
			return false
		}
		if from.consume("}") {
			return len(from.rest) == 0
		}
	}
}
