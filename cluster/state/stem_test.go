package state

import (
	"errors"
	"fmt"
	"testing"
)

// A name whose last dot begins no extension keeps its words wherever the state
// makes another name of it.
func TestNamesKeepTheirWords(t *testing.T) {
	const name = "Vol. 2 - Intro"
	st := begin(t)
	if got := st.s.View().Stem(name, name); got != "" {
		t.Errorf("old nodes are told of the stem %q, want none", got)
	}
	for _, early := range []Command{AddMedia{Stem: name}, AddJob{Stem: name}, RestoreMedia{Stem: name}} {
		if _, err := st.do(early); !errors.Is(err, ErrBusy) {
			t.Errorf("%T before the mesh agreed on it: %v", early, err)
		}
	}
	for _, node := range []NodeID{"n1", "n2"} {
		st.ok(RegisterNode{ID: node, Name: "node" + string(node[1:]), Level: Level, At: now})
	}
	st.ok(RaiseLevel{To: Level})
	stem := st.s.View().Stem(name, name)
	if other := st.s.View().Stem("song.mp3", "song"); stem != name || other != "" {
		t.Errorf("the stem is %q, that of a song %q, want stem %q and other empty", stem, other, name)
	}
	for name, want := range map[string]string{"Song.m4p": "", "SONG.M4P": "", "Dr.Who": "Dr.Who", "R.E.M": "R.E.M", "AC.DC": "AC.DC", "No.5": "No.5"} {
		if got := st.s.View().Stem(name, name); got != want {
			t.Errorf("malla does not know an extension of %q: the stem is %q, want %q", name, got, want)
		}
	}
	add := func(id, text string) string {
		m := song(id, name, text)
		m.Stem = stem
		made := st.ok(m)
		added, _ := st.s.View().Media(MediaID(made))
		return added.Name
	}
	if first, second := add("m1", "one"), add("m2", "two"); first != name || second != name+" (2)" {
		t.Errorf("they are called %q and %q, want first %q and second %q", first, second, name, name+" (2)")
	}
	for i, want := range []string{"In/" + name, "In/" + name + " (2)", "In/" + name + " (3)"} {
		m := song(fmt.Sprint("p", i), fmt.Sprint(name, i), fmt.Sprint("placed ", i))
		m.Place = "In/" + name
		id := st.ok(m)
		made, _ := st.s.View().Media(MediaID(id))
		if got := st.s.View().PathOf(&made); got != want {
			t.Errorf("in the folder it is %q, want %q", got, want)
		}
	}
	st.ok(RemoveMedia{ID: "m1", Owner: "u1", Keep: 1, At: now})
	add("m3", "three")
	st.ok(RestoreMedia{ID: "m1", Owner: "u1", Stem: stem})
	if m, _ := st.s.View().Media("m1"); m.Name != name+" (3)" {
		t.Errorf("restored as %q, want %q", m.Name, name+" (3)")
	}
	job := convert("j1")
	job.Media, job.Stem = "m3", stem
	st.ok(job)
	st.ok(AssignTasks{Assignments: []Assignment{{Task: "j1-t", Node: "n1"}}, At: now})
	st.ok(FinishTask{Task: "j1-t", Attempt: 1, Output: content("out"), Media: "m9", At: now})
	if j, _ := st.s.View().Job("j1"); j.OutputName != name+"_converted.flac" {
		t.Errorf("converted as %q, want %q", j.OutputName, name+"_converted.flac")
	}
}
