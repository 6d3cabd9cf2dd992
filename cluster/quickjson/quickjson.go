// Package quickjson decodes JSON like encoding/json, but faster if the input is what [json.Marshal] writes: fields
// in order, and no spaces. Any other input falls back to encoding/json.
//
// A starting node reads millions of records, and encoding/json would take half of that time.
package quickjson

import (
	"cmp"
	"encoding"
	"encoding/json"
	"reflect"
	"strconv"
	"strings"
	"sync"
	"time"
)

// Unmarshal is like [json.Unmarshal]. *to must be the zero value.
func Unmarshal[T any](text []byte, to *T) error {
	if Try(text, to) {
		return nil
	}
	*to = *new(T)
	return json.Unmarshal(text, to)
}

// Try is like Unmarshal without the fallback. If it returns false, *to may be partly set.
func Try[T any](text []byte, to *T) bool {
	from := Cursor{text}
	return Read(&from, to) && len(from.rest) == 0
}

// Read decodes the value at the cursor into *to, which must be zero or an empty slice. It returns false if the
// input is invalid or not in the form that [json.Marshal] writes.
func Read[T any](from *Cursor, to *T) bool {
	return readerOf(reflect.TypeFor[T]())(from, reflect.ValueOf(to).Elem())
}

// A Decoder is a type that decodes itself faster than its UnmarshalJSON method does, with the same result.
type Decoder interface {
	// DecodeQuickly is like [Read].
	DecodeQuickly(from *Cursor) bool
}

// A reader decodes the value at the cursor into x, which must be zero. It returns false if the
// input is invalid or not in the form that [json.Marshal] writes.
type reader func(from *Cursor, x reflect.Value) bool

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
	if t == reflect.TypeFor[time.Time]() {
		return readBy[*time.Time]
	}
	switch to := reflect.PointerTo(t); {
	case to.Implements(reflect.TypeFor[Decoder]()):
		return readDecoder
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
func readOther(from *Cursor, x reflect.Value) bool {
	return json.Unmarshal(from.Value(), x.Addr().Interface()) == nil
}

// readBy decodes a string with the type's UnmarshalJSON method.
func readBy[T json.Unmarshaler](from *Cursor, x reflect.Value) bool {
	text := from.rest
	if _, ok := from.text(); !ok {
		return false
	}
	return x.Addr().Interface().(T).UnmarshalJSON(text[:len(text)-len(from.rest)]) == nil
}

func readDecoder(from *Cursor, x reflect.Value) bool {
	return x.Addr().Interface().(Decoder).DecodeQuickly(from)
}

func readText(from *Cursor, x reflect.Value) bool {
	text, ok := from.text()
	return ok && x.Addr().Interface().(encoding.TextUnmarshaler).UnmarshalText(text) == nil
}

func readString(from *Cursor, x reflect.Value) bool {
	text, ok := from.text()
	x.SetString(string(text))
	return ok
}

func readBool(from *Cursor, x reflect.Value) bool {
	x.SetBool(from.consume("true"))
	return x.Bool() || from.consume("false")
}

func readInt(from *Cursor, x reflect.Value) bool {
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

func readUint(from *Cursor, x reflect.Value) bool {
	n, negative, ok := from.integer()
	if !ok || negative || x.OverflowUint(n) {
		return false
	}
	x.SetUint(n)
	return true
}

func readFloat(from *Cursor, x reflect.Value) bool {
	text := from.number()
	n, err := strconv.ParseFloat(string(text), 64)
	x.SetFloat(n)
	return err == nil && json.Valid(text) // rejects "+1"
}

func pointerReader(t reflect.Type) reader {
	read := readerOf(t.Elem())
	return func(from *Cursor, x reflect.Value) bool {
		if from.consume("null") {
			return true
		}
		x.Set(reflect.New(t.Elem()))
		return read(from, x.Elem())
	}
}

func listReader(t reflect.Type) reader {
	read, none := readerOf(t.Elem()), reflect.Zero(t.Elem())
	return func(from *Cursor, x reflect.Value) bool {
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
		name = cmp.Or(name, f.Name)
		fields = append(fields, field{i, strconv.Quote(name) + ":", readerOf(f.Type)})
	}
	return func(from *Cursor, x reflect.Value) bool {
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
