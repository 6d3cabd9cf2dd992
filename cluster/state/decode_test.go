package state

import (
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"testing"

	"malla/cluster/quickjson"
)

// readBoth reads text as encoding/json does and as a node that starts does.
func readBoth[T any](t *testing.T, text []byte) {
	var want, got T
	slow, quick := json.Unmarshal(text, &want), quickjson.Unmarshal(text, &got)
	if (slow == nil) != (quick == nil) {
		t.Fatalf("%s gives the error %v, want %v", text, quick, slow)
	}
	if slow == nil && !reflect.DeepEqual(got, want) {
		t.Fatalf("%s is read as\n%+v, want\n%+v", text, got, want)
	}
}

// readQuickly is like readBoth for a text that must not need encoding/json.
func readQuickly[T any](t *testing.T, text []byte) {
	if !quickjson.Try(text, new(T)) {
		t.Fatalf("%s is left to encoding/json", text)
	}
	readBoth[T](t, text)
}

// TestQuickReaders: what a snapshot or the log has is read as encoding/json reads it, and
// never by that, which would take ten times as long.
func TestQuickReaders(t *testing.T) {
	c := chance{rand.New(rand.NewPCG(2, 7))}
	for range 300 {
		var m Media
		var j Job
		var k Task
		for _, rec := range []any{&m, &j, &k} {
			c.fill(reflect.ValueOf(rec).Elem(), "")
			text, err := json.Marshal(rec)
			if err != nil {
				t.Fatal(err)
			}
			switch rec.(type) {
			case *Media:
				readQuickly[Media](t, text)
			case *Job:
				readQuickly[Job](t, text)
			case *Task:
				readQuickly[Task](t, text)
			}
		}
	}
}

func FuzzQuickReaders(f *testing.F) {
	for _, text := range []string{
		`{"id":"m1","owner":"u1","name":"a \u003c b","content":{"blob":{"ref":"","size":1},"type":"","kind":"","duration":-0.5e3,"streams":[{"type":"video","codec":"h264","fps":25}],"tags":{"a":"b","b":"ñ"}},"created_at":"2026-01-02T03:04:05.06Z","created":7}`,
		`{"name":"a","id":"b"}`, `{"id":"a","id":"b"}`, `{"ID":"a"}`, `{"id":null,"content":null,"looks":{"parts":null}}`,
		`{ "id" : "a" }`, `{"created":1.0}`, `{"created":01}`,
		`{"created":18446744073709551615}`, `{"created":-0}`, `{"content":{"tags":{"b":"","a":"<"},"duration":1e999}}`,
		`{"content":{"tags":{"a":"1","a":"2"}}}`, `{"content":{"tags":{}}}`,
		`{"id":"` + "\xff" + `"}`, `{"id":"` + "\u2028" + `"}`, `{"cut":{}}`, `{"guest":true,"path":"a"}`,
		`{"guest":truepath`, `{}x`, `[]`, `"`, ``, `{"created_at":null}`, `{"looks":{"parts":["a",]}}`,
	} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		readBoth[Media](t, text)
		readBoth[Job](t, text)
		readBoth[AddMedia](t, text)
	})
}
