package state

import (
	"bytes"
	"encoding/json"
	"errors"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
)

// compareFields sets each field of each command alone. If the command is then allowed at the level of a release, that release must know
// the field. Otherwise only the newer nodes of a mesh would apply it. Random commands find this only by luck.
func compareFields(t *testing.T, program string, level int) {
	t.Helper()
	old, c, compared := startRelease(t, program), chance{rand.New(rand.NewPCG(1, 1))}, 0
	defer old.stop()
	for _, name := range slices.Sorted(maps.Keys(decoders)) {
		empty, _ := decoders[name](json.RawMessage("{}"))
		for _, f := range c.fieldsOf(reflect.TypeOf(empty), name) {
			cmd := f.value.Interface().(Command)
			if f.unset {
				t.Errorf("%s cannot be set: give fieldsOf a value for its type", f.path)
			}
			if levelOf(cmd) > level {
				continue
			}
			body, err := json.Marshal(cmd)
			if err != nil {
				t.Fatalf("%s: %v", f.path, err)
			}
			compared++
			if known := old.recode(name, body); !bytes.Equal(known, body) {
				t.Errorf("%s is allowed at level %d, but its release does not know it: got %s, want %s", f.path, level, known, body)
			}
		}
	}
	if compared < 1000 {
		t.Errorf("got %d fields to compare, want at least 1000", compared)
	}
}

// recode returns what the release understands of a command.
func (r *release) recode(name string, body []byte) []byte {
	r.t.Helper()
	var answer struct {
		Body  []byte
		Error string
	}
	if err := errors.Join(r.in.Encode(map[string]any{"Command": name, "Body": body}), r.out.Decode(&answer)); err != nil {
		r.t.Fatal(err)
	}
	if answer.Error != "" {
		r.t.Errorf("the older version reads %s %s: %s, want no error", name, body, answer.Error)
	}
	return answer.Body
}

// A loneField is a value in which only the field at path is set.
type loneField struct {
	path  string
	value reflect.Value
	unset bool // no value was found for it
}

// fieldsOf returns a value of the type for each field in it, however deep.
func (c chance) fieldsOf(t reflect.Type, path string) (all []loneField) {
	wrap := func(inner reflect.Type, path string, put func(outer, inner reflect.Value)) {
		for _, f := range c.fieldsOf(inner, path) {
			outer := reflect.New(t).Elem()
			put(outer, f.value)
			all = append(all, loneField{f.path, outer, f.unset})
		}
	}
	switch {
	case t.Kind() == reflect.Func || t.Kind() == reflect.Interface: // a command in another one has its own turn
		return nil
	case t == reflect.TypeFor[Limit]():
		return []loneField{{path: path, value: reflect.ValueOf(AtMost(1))}}
	case t == reflect.TypeFor[Streams]():
		wrap(reflect.TypeFor[Stream](), path, func(outer, s reflect.Value) {
			outer.Set(reflect.ValueOf(StreamsOf(s.Interface().(Stream))))
		})
	case t.Kind() == reflect.Pointer:
		wrap(t.Elem(), path, func(outer, x reflect.Value) {
			outer.Set(reflect.New(t.Elem()))
			outer.Elem().Set(x)
		})
	case t.Kind() == reflect.Slice && t != reflect.TypeFor[json.RawMessage]():
		wrap(t.Elem(), path, func(outer, x reflect.Value) { outer.Set(reflect.Append(outer, x)) })
	case t.Kind() == reflect.Struct:
		for _, field := range reflect.VisibleFields(t) {
			if field.IsExported() && field.Tag.Get("json") != "-" {
				wrap(field.Type, path+"."+field.Name, func(outer, x reflect.Value) {
					for i := range outer.NumField() {
						if t.Field(i).Type == reflect.TypeFor[Command]() {
							outer.Field(i).Set(reflect.ValueOf(RaiseLevel{}))
						}
					}
					outer.FieldByIndex(field.Index).Set(x)
				})
			}
		}
	}
	if all != nil {
		return all
	}
	x := reflect.New(t).Elem()
	for try := 0; try < 100 && x.IsZero(); try++ {
		c.fill(x, "")
	}
	if x.IsZero() && t.Kind() == reflect.String { // its choices are all empty
		x.SetString("x")
	}
	return []loneField{{path, x, x.IsZero()}}
}
