package memdb

import (
	"encoding/binary"
	"encoding/json"
	"math"
	"reflect"
	"time"
)

// A PackedReader reads the bytes of a packed record.
type PackedReader struct{ rest string }

func (from *PackedReader) take(n int) string {
	taken := from.rest[:n]
	from.rest = from.rest[n:]
	return taken
}

func (from *PackedReader) number() uint64 {
	n, shift := uint64(0), 0
	for i := range len(from.rest) {
		b := from.rest[i]
		n |= uint64(b&0x7f) << shift
		if shift += 7; b < 0x80 {
			from.take(i + 1)
			break
		}
	}
	return n
}

func (from *PackedReader) signed() int64 {
	n := from.number()
	return int64(n>>1) ^ -int64(n&1)
}

// A typeCodec encodes and decodes values of one type in the packed format.
type typeCodec struct {
	write func(to []byte, x reflect.Value) []byte   // appends x
	read  func(from *PackedReader, x reflect.Value) // decodes into x, which must be zero
}

// A Packer is a type that packs itself, usually by way of the [Codec] of another type.
type Packer interface {
	AppendPacked(to []byte) []byte
	ReadPacked(from *PackedReader)
}

// A Codec packs values of type V.
type Codec[V any] struct{ codec typeCodec }

// NewCodec returns the codec of a type.
func NewCodec[V any]() Codec[V] { return Codec[V]{codecFor(reflect.TypeFor[V]())} }

// Append appends *v in its packed form.
func (c Codec[V]) Append(to []byte, v *V) []byte { return c.codec.write(to, reflect.ValueOf(v).Elem()) }

// Read decodes the result of Append into *v, which must be zero or a slice to reuse.
func (c Codec[V]) Read(from *PackedReader, v *V) { c.codec.read(from, reflect.ValueOf(v).Elem()) }

// codecFor builds the codec for a type by reflection, so that no field can be forgotten.
func codecFor(t reflect.Type) typeCodec {
	switch {
	case t == reflect.TypeFor[time.Time]():
		return typeCodec{writeTime, readTime}
	case t.Kind() != reflect.Pointer && reflect.PointerTo(t).Implements(reflect.TypeFor[Packer]()):
		return typeCodec{
			func(to []byte, x reflect.Value) []byte { return x.Addr().Interface().(Packer).AppendPacked(to) },
			func(from *PackedReader, x reflect.Value) { x.Addr().Interface().(Packer).ReadPacked(from) },
		}
	}
	switch t.Kind() {
	case reflect.String:
		return typeCodec{
			func(to []byte, x reflect.Value) []byte {
				return append(binary.AppendUvarint(to, uint64(x.Len())), x.String()...)
			},
			func(from *PackedReader, x reflect.Value) { x.SetString(from.take(int(from.number()))) },
		}
	case reflect.Bool:
		// False is not written.
		return typeCodec{func(to []byte, _ reflect.Value) []byte { return to }, func(_ *PackedReader, x reflect.Value) { x.SetBool(true) }}
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return typeCodec{
			func(to []byte, x reflect.Value) []byte { return binary.AppendVarint(to, x.Int()) },
			func(from *PackedReader, x reflect.Value) { x.SetInt(from.signed()) },
		}
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		return typeCodec{
			func(to []byte, x reflect.Value) []byte { return binary.AppendUvarint(to, x.Uint()) },
			func(from *PackedReader, x reflect.Value) { x.SetUint(from.number()) },
		}
	case reflect.Float32, reflect.Float64:
		return typeCodec{
			func(to []byte, x reflect.Value) []byte {
				return binary.LittleEndian.AppendUint64(to, math.Float64bits(x.Float()))
			},
			func(from *PackedReader, x reflect.Value) {
				x.SetFloat(math.Float64frombits(binary.LittleEndian.Uint64([]byte(from.take(8)))))
			},
		}
	case reflect.Array:
		if t.Elem().Kind() == reflect.Uint8 {
			return typeCodec{
				func(to []byte, x reflect.Value) []byte { return append(to, x.Bytes()...) },
				func(from *PackedReader, x reflect.Value) { copy(x.Bytes(), from.take(x.Len())) },
			}
		}
	case reflect.Pointer:
		return pointerCodec(t)
	case reflect.Slice:
		if !t.Implements(reflect.TypeFor[json.Marshaler]()) || t.Elem().Kind() == reflect.Uint8 {
			return sliceCodec(t)
		}
	case reflect.Struct:
		if !t.Implements(reflect.TypeFor[json.Marshaler]()) {
			return structCodec(t)
		}
	}
	return typeCodec{writeJSON, readJSON}
}

func writeTime(to []byte, x reflect.Value) []byte {
	at := x.Interface().(time.Time)
	_, east := at.Zone()
	to = binary.AppendVarint(to, at.Unix())
	to = binary.AppendUvarint(to, uint64(at.Nanosecond()))
	return binary.AppendVarint(to, int64(east))
}

func readTime(from *PackedReader, x reflect.Value) {
	at := time.Unix(from.signed(), int64(from.number())).UTC()
	if east := from.signed(); east != 0 {
		at = at.In(time.FixedZone("", int(east)))
	}
	x.Set(reflect.ValueOf(at))
}

// writeJSON is the fallback for rare types.
func writeJSON(to []byte, x reflect.Value) []byte {
	text, err := json.Marshal(x.Interface())
	if err != nil {
		panic("cannot encode a record: " + err.Error()) // a bug in the caller: the record was decoded from JSON
	}
	return append(binary.AppendUvarint(to, uint64(len(text))), text...)
}

func readJSON(from *PackedReader, x reflect.Value) {
	if err := json.Unmarshal([]byte(from.take(int(from.number()))), x.Addr().Interface()); err != nil {
		panic("cannot decode a packed record: " + err.Error()) // writeJSON wrote it
	}
}

// pointerCodec returns the codec for non-nil pointers. Nil pointers are zero values and are not
// written.
func pointerCodec(t reflect.Type) typeCodec {
	one := codecFor(t.Elem())
	return typeCodec{
		func(to []byte, x reflect.Value) []byte { return one.write(to, x.Elem()) },
		func(from *PackedReader, x reflect.Value) {
			x.Set(reflect.New(t.Elem()))
			one.read(from, x.Elem())
		},
	}
}

func sliceCodec(t reflect.Type) typeCodec {
	one := codecFor(t.Elem())
	if k := t.Elem().Kind(); k == reflect.Bool || k == reflect.Pointer { // their codecs cannot write false and nil
		one = typeCodec{writeJSON, readJSON}
	}
	return typeCodec{
		func(to []byte, x reflect.Value) []byte {
			to = binary.AppendUvarint(to, uint64(x.Len()))
			for i := range x.Len() {
				to = one.write(to, x.Index(i))
			}
			return to
		},
		func(from *PackedReader, x reflect.Value) {
			n := int(from.number())
			if x.Cap() < n || n == 0 {
				x.Set(reflect.MakeSlice(t, n, n))
			} else { // reuse the slice
				x.SetLen(n)
				x.Clear()
			}
			for i := range n {
				one.read(from, x.Index(i))
			}
		},
	}
}

// structCodec returns a codec that writes the number and value of each non-zero field, followed by
// 0.
func structCodec(t reflect.Type) typeCodec {
	fields := make([]typeCodec, t.NumField())
	for i := range fields {
		if !t.Field(i).IsExported() {
			panic(t.String() + " has an unexported field, " + t.Field(i).Name + ": it cannot be packed") // a bug in the caller that any test finds
		}
		fields[i] = codecFor(t.Field(i).Type)
	}
	return typeCodec{
		func(to []byte, x reflect.Value) []byte {
			for i, f := range fields {
				if field := x.Field(i); !field.IsZero() {
					to = f.write(binary.AppendUvarint(to, uint64(i+1)), field)
				}
			}
			return append(to, 0)
		},
		func(from *PackedReader, x reflect.Value) {
			for i := from.number(); i > 0; i = from.number() {
				fields[i-1].read(from, x.Field(int(i-1)))
			}
		},
	}
}
