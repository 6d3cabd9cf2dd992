package state

import (
	"encoding"
	"encoding/json"
	"reflect"
	"strconv"
	"strings"
	"sync"
	"time"
	"unicode/utf8"
)

// This file has a fast path for decoding JSON. A starting node reads millions of records, and
// encoding/json would take half of that time. The input is nearly always the output of
// [json.Marshal], with fields in order and no spaces. The fast path handles only that form and
// falls back to encoding/json.

// unmarshal is like [json.Unmarshal]. *to must be the zero value.
func unmarshal[T any](text []byte, to *T) error {
	from := cursor{text}
	if readerOf(reflect.TypeFor[T]())(&from, reflect.ValueOf(to).Elem()) && len(from.rest) == 0 {
		return nil
	}
	*to = *new(T)
	return json.Unmarshal(text, to)
}

// A reader decodes the value at the cursor into x, which must be zero. It returns false if the
// input is invalid or not in the form that [json.Marshal] writes.
type reader func(from *cursor, x reflect.Value) bool

// A cursor is a position in JSON input.
type cursor struct{ rest []byte }

// consume consumes text if the input starts with it, and reports whether it did.
func (from *cursor) consume(text string) bool {
	if len(from.rest) < len(text) || string(from.rest[:len(text)]) != text {
		return false
	}
	from.rest = from.rest[len(text):]
	return true
}

// text consumes a string without escapes and returns its contents.
func (from *cursor) text() (inner []byte, ok bool) {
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
func (from *cursor) number() []byte {
	n := 0
	for n < len(from.rest) && strings.IndexByte("+-.0123456789Ee", from.rest[n]) >= 0 {
		n++
	}
	number := from.rest[:n]
	from.rest = from.rest[n:]
	return number
}

// integer consumes an integer.
func (from *cursor) integer() (n uint64, negative, ok bool) {
	negative = from.consume("-")
	digits := 0
	for ; digits < len(from.rest) && from.rest[digits]-'0' < 10; digits++ {
		n = 10*n + uint64(from.rest[digits]-'0')
	}
	ok = digits > 0 && digits < 19 && (digits == 1 || from.rest[0] != '0') // more digits could overflow 64 bits
	from.rest = from.rest[digits:]
	return n, negative, ok && (len(from.rest) == 0 || strings.IndexByte(".eE", from.rest[0]) < 0)
}

// value consumes any value and returns its text, without validating it.
func (from *cursor) value() []byte {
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

var readers sync.Map // type -> its reader

// readerOf returns the cached reader for a type, building it by reflection if necessary.
func readerOf(t reflect.Type) reader {
	if known, there := readers.Load(t); there {
		return known.(reader)
	}
	made := newReader(t)
	readers.Store(t, made)
	return made
}

func newReader(t reflect.Type) reader {
	switch t {
	case reflect.TypeFor[time.Time]():
		return readBy[*time.Time]
	case reflect.TypeFor[Recorded]():
		return readRecorded
	case reflect.TypeFor[Tags]():
		return readTags
	case reflect.TypeFor[Streams]():
		return readStreams
	}
	switch to := reflect.PointerTo(t); {
	case to.Implements(reflect.TypeFor[json.Unmarshaler]()):
		return readOther
	case to.Implements(reflect.TypeFor[encoding.TextUnmarshaler]()):
		return readText
	}
	switch t.Kind() {
	case reflect.String:
		return readString
	case reflect.Bool:
		return readBool
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return readInt
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		return readUint
	case reflect.Float64:
		return readFloat
	case reflect.Pointer:
		return pointerReader(t)
	case reflect.Slice:
		if t.Elem().Kind() != reflect.Uint8 {
			return listReader(t)
		}
	case reflect.Struct:
		return structReader(t)
	}
	return readOther
}

// readOther decodes the value with encoding/json.
func readOther(from *cursor, x reflect.Value) bool {
	return json.Unmarshal(from.value(), x.Addr().Interface()) == nil
}

// readBy decodes a string with the type's UnmarshalJSON method.
func readBy[T json.Unmarshaler](from *cursor, x reflect.Value) bool {
	text := from.rest
	if _, ok := from.text(); !ok {
		return false
	}
	return x.Addr().Interface().(T).UnmarshalJSON(text[:len(text)-len(from.rest)]) == nil
}

// readRecorded does not validate the text first, because decoding does.
func readRecorded(from *cursor, x reflect.Value) bool {
	return x.Addr().Interface().(json.Unmarshaler).UnmarshalJSON(from.value()) == nil
}

func readText(from *cursor, x reflect.Value) bool {
	text, ok := from.text()
	return ok && x.Addr().Interface().(encoding.TextUnmarshaler).UnmarshalText(text) == nil
}

func readString(from *cursor, x reflect.Value) bool {
	text, ok := from.text()
	x.SetString(string(text))
	return ok
}

func readBool(from *cursor, x reflect.Value) bool {
	x.SetBool(from.consume("true"))
	return x.Bool() || from.consume("false")
}

func readInt(from *cursor, x reflect.Value) bool {
	n, negative, ok := from.integer()
	signed := int64(n)
	if negative {
		signed = -signed
	}
	if !ok || x.OverflowInt(signed) {
		return false
	}
	x.SetInt(signed)
	return true
}

func readUint(from *cursor, x reflect.Value) bool {
	n, negative, ok := from.integer()
	if !ok || negative || x.OverflowUint(n) {
		return false
	}
	x.SetUint(n)
	return true
}

func readFloat(from *cursor, x reflect.Value) bool {
	text := from.number()
	n, err := strconv.ParseFloat(string(text), 64)
	x.SetFloat(n)
	return err == nil && json.Valid(text) // rejects "+1"
}

func pointerReader(t reflect.Type) reader {
	read := readerOf(t.Elem())
	return func(from *cursor, x reflect.Value) bool {
		if from.consume("null") {
			return true
		}
		x.Set(reflect.New(t.Elem()))
		return read(from, x.Elem())
	}
}

func listReader(t reflect.Type) reader {
	read, none := readerOf(t.Elem()), reflect.Zero(t.Elem())
	return func(from *cursor, x reflect.Value) bool {
		if from.consume("null") {
			return true
		}
		if !from.consume("[") {
			return false
		}
		if x.Cap() == 0 {
			x.Set(reflect.MakeSlice(t, 0, 0))
		}
		for n := 0; !from.consume("]"); n++ {
			if n > 0 && !from.consume(",") {
				return false
			}
			x.Set(reflect.Append(x, none))
			if !read(from, x.Index(n)) {
				return false
			}
		}
		return true
	}
}

func structReader(t reflect.Type) reader {
	type field struct {
		place int
		begin string // key and colon before the value
		read  reader
	}
	var fields []field
	for i := range t.NumField() {
		f := t.Field(i)
		name, more, _ := strings.Cut(f.Tag.Get("json"), ",")
		if f.Anonymous || strings.Contains(more, "string") {
			return readOther // embedded or quoted fields need encoding/json
		}
		if !f.IsExported() || name == "-" {
			continue
		}
		if name == "" {
			name = f.Name
		}
		fields = append(fields, field{i, strconv.Quote(name) + ":", readerOf(f.Type)})
	}
	return func(from *cursor, x reflect.Value) bool {
		if !from.consume("{") {
			return false
		}
		if from.consume("}") {
			return true
		}
		for _, f := range fields {
			if !from.consume(f.begin) {
				continue
			}
			if !f.read(from, x.Field(f.place)) {
				return false
			}
			if from.consume("}") {
				return true
			}
			if !from.consume(",") {
				return false
			}
		}
		return false
	}
}

func readStreams(from *cursor, x reflect.Value) bool {
	room := streamPool.Get().(*[]Stream)
	defer streamPool.Put(room)
	*room = (*room)[:0]
	if !readerOf(reflect.TypeFor[[]Stream]())(from, reflect.ValueOf(room).Elem()) {
		return false
	}
	x.Set(reflect.ValueOf(StreamsOf(*room...)))
	return true
}

// readTags uses the input unchanged if it is in the form that [TagsOf] writes.
func readTags(from *cursor, x reflect.Value) bool {
	text := from.value()
	if areTags(text) {
		x.SetString(string(text))
		return true
	}
	return json.Unmarshal(text, x.Addr().Interface()) == nil
}
