package state

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// batches is a story in a mesh whose nodes all know entries that were joined.
func batches(t *testing.T) *story {
	st := begin(t)
	for _, n := range []NodeID{"n1", "n2"} {
		st.ok(RegisterNode{ID: n, Name: "node" + string(n[1:]), Level: batchLevel, At: now})
	}
	st.ok(RaiseLevel{To: batchLevel})
	if !st.s.View().SupportsBatches() {
		t.Fatal("no batches")
	}
	return st
}

// join applies commands as one entry. Their request ids are given.
func (st *story) join(requests []string, commands ...Command) []Outcome {
	st.t.Helper()
	var entries [][]byte
	for i, cmd := range commands {
		data, err := Encode(requests[i], cmd)
		if err != nil {
			st.t.Fatal(err)
		}
		entries = append(entries, data)
	}
	st.index++
	data := Join(entries)
	st.log = append(st.log, data)
	outcomes, err := st.s.ApplyAll(st.index, data)
	if err != nil {
		st.t.Fatal(err)
	}
	if len(outcomes) != len(commands) {
		st.t.Fatalf("%d outcomes of %d commands", len(outcomes), len(commands))
	}
	return outcomes
}

// told is what the callers get to hear, in order.
func told(outcomes []Outcome) string {
	var all []string
	for _, o := range outcomes {
		if o.Refusal != nil {
			all = append(all, string(o.Refusal.Kind))
		} else {
			all = append(all, o.ID)
		}
	}
	return strings.Join(all, " ")
}

func signup(id, name string) AddUser {
	return AddUser{ID: UserID(id), Name: name, Password: "phc", At: now}
}

func TestCommandsOfABatchGoTheirOwnWays(t *testing.T) {
	st := batches(t)
	outcomes := st.join([]string{"a", "b", "c", "b"}, signup("u3", "cleo"), signup("u4", "CLEO"), signup("u5", "dan"), signup("u5", "dan"))
	if got := told(outcomes); got != "u3 conflict u5 u5" && got != "u3 conflict u5 conflict" {
		t.Errorf("told %q", got)
	}
	for _, o := range outcomes {
		if o.Index != st.index {
			t.Errorf("%+v at %d", o, st.index)
		}
	}
	if _, ok := st.s.View().User("u4"); ok || st.s.Index() != st.index {
		t.Error("what was refused is there")
	}
	// Tried again, joined otherwise, behind something new that is refused.
	again := st.join([]string{"x", "c", "a"}, signup("u6", "dan"), signup("u5", "dan"), signup("u3", "cleo"))
	if got, want := told(again), "conflict u5 u3"; got != want {
		t.Errorf("tried again: %q, want %q", got, want)
	}
	replayed := New()
	for i, data := range st.log {
		if _, err := replayed.ApplyAll(uint64(i+1), data); err != nil {
			t.Fatal(err)
		}
	}
	if !bytes.Equal(dump(t, replayed), dump(t, st.s)) {
		t.Error("replayed, the state is another one")
	}
}

// A scribble writes before it is refused.
type scribble struct{ name string }

func (c scribble) apply(t *tx) (string, error) {
	users.put(t, &User{ID: UserID(c.name), Name: c.name})
	return "", Errorf(Conflict, "no")
}

func TestBatchRefusalLeavesNoTrace(t *testing.T) {
	st := batches(t)
	proposed := func(cmd Command, request string) decodedCommand {
		return decodedCommand{envelope{Level: 1, Request: request}, cmd}
	}
	after, outcomes, err := applyEntry(st.s.View().records, st.index+1, []decodedCommand{
		proposed(signup("u3", "cleo"), "a"), proposed(scribble{"eve"}, "b"), proposed(signup("u4", "Eve"), "c"), proposed(scribble{"fay"}, "d"), proposed(signup("u5", "Cleo"), "e"),
	})
	if err != nil {
		t.Fatal(err)
	}
	if got, want := told(outcomes), "u3 conflict u4 conflict conflict"; got != want {
		t.Errorf("told %q, want %q", got, want)
	}
	var names []string
	for u := range users.Each(after, "id", "") {
		names = append(names, u.Name)
	}
	if got, want := fmt.Sprint(names), "[ana bob cleo Eve]"; got != want {
		t.Errorf("users are %s, want %q", got, want)
	}
}

func TestBatchWaitsForAllNodes(t *testing.T) {
	st := begin(t)
	if st.s.View().SupportsBatches() {
		t.Error("nodes that say nothing know batches")
	}
	before := dump(t, st.s)
	if got, want := told(st.join([]string{"a", "b"}, signup("u3", "cleo"), signup("u4", "dan"))), "busy busy"; got != want {
		t.Errorf("told %q, want %q", got, want)
	}
	if !bytes.Equal(before, dump(t, st.s)) {
		t.Error("it left a trace")
	}
}

func TestBatchThatIsDamagedIsNotAppliedInPart(t *testing.T) {
	st := batches(t)
	good, _ := Encode("a", signup("u3", "cleo"))
	for name, data := range map[string][]byte{
		"a flipped bit":       flip(Join([][]byte{good, good})),
		"an entry of nothing": Join(nil),
		"not a command":       Join([][]byte{good, frame([]byte(`{"v":1,"cmd":"AddUser","body":7}`))}),
	} {
		before := dump(t, st.s)
		if _, err := st.s.ApplyAll(st.index+1, data); !errors.Is(err, ErrDamaged) {
			t.Errorf("%s: %v, want %v", name, err, ErrDamaged)
		}
		if !bytes.Equal(before, dump(t, st.s)) || st.s.Index() != st.index {
			t.Errorf("%s: applied in part", name)
		}
	}
	late := Join([][]byte{good, frame([]byte(`{"v":1,"cmd":"Never","body":{}}`))})
	if _, err := st.s.ApplyAll(st.index+1, late); !errors.Is(err, ErrTooOld) || st.s.Index() != st.index {
		t.Errorf("a command that nobody knows: %v", err)
	}
}

func flip(data []byte) []byte {
	data[len(data)/2] ^= 4
	return data
}

// TestSplitReadsEveryForm compares commands that are cut with the same ones that
// a decoder for any JSON reads, also where a byte of them is another one.
func TestSplitReadsEveryForm(t *testing.T) {
	one, _ := EncodeSince(41, "r-1", AddUser{ID: "u1", Name: `a"n\a{é}`, Password: "phc"})
	other, _ := Encode("", RemoveShare{ID: "s", Owner: "u"})
	body, ok := cutBatch(Join([][]byte{one, other, one})[checksumSize:])
	if all, cut := cutEnvelopes(body); !ok || !cut || len(all) != 3 || all[0].Request != "r-1" || all[0].Since != 41 || all[1].Name != "RemoveShare" {
		t.Fatalf("%+v of %s", all, body)
	}
	same := 0
	for i := range body {
		for _, b := range []byte("\"\\{}[],:9 \xff") {
			text := slices.Clone(body)
			text[i] = b
			var want []envelope
			if json.Unmarshal(text, &want) != nil {
				continue // the checksum was wrong before anybody read it
			}
			if got, ok := cutEnvelopes(text); ok {
				same++
				if !reflect.DeepEqual(got, want) {
					t.Errorf("%s\nis  %+v\nnot %+v", text, want, got)
				}
			}
		}
	}
	if same == 0 {
		t.Error("none of them was cut")
	}
	spaced := bytes.ReplaceAll(body, []byte(`,"cmd"`), []byte(`, "cmd"`))
	if items, err := split(spaced); err != nil || len(items) != 3 || items[2].cmd.(AddUser).Name != `a"n\a{é}` {
		t.Errorf("written in another way: %+v, %v", items, err)
	}
}

// BenchmarkApplyBatch is a command as one of 64 in an entry.
func BenchmarkApplyBatch(b *testing.B) {
	s := New()
	r := s.View().records.next()
	levelRecords.put(&tx{records: r}, &levelRecord{batchLevel})
	s.publish(r, 0, nil)
	data, _ := Encode("", AddUser{ID: "u1", Name: "ana", Password: "phc"})
	s.Apply(1, data)
	index, n := uint64(1), 0
	var entries [][]byte
	for b.Loop() {
		n++
		data, _ := Encode(fmt.Sprint(n), song(fmt.Sprint("m", n), fmt.Sprint(n, ".mp3"), fmt.Sprint(n)))
		if entries = append(entries, data); len(entries) == 64 {
			index++
			outcomes, err := s.ApplyAll(index, Join(entries))
			if err != nil || outcomes[63].Refusal != nil {
				b.Fatal(err, outcomes[63].Refusal)
			}
			entries = entries[:0]
		}
	}
}
