package state

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
)

const (
	oneChar  = "Caf\u00e9.mp3"  // as most machines write it
	twoChars = "Cafe\u0301.mp3" // as a Mac does
)

// agreed begins a story of a mesh that has agreed on this version's level.
func agreed(t *testing.T) *story {
	st := begin(t)
	st.raise()
	return st
}

func (st *story) raise() {
	st.t.Helper()
	st.ok(RegisterNode{ID: "n1", Name: "node1", Level: Level, At: now})
	st.ok(RegisterNode{ID: "n2", Name: "node2", Level: Level, At: now})
	st.ok(RaiseLevel{To: Level})
}

func (st *story) named(name string) (MediaID, string) {
	m, _ := st.s.View().MediaByName("u1", name)
	return m.ID, m.Name
}

func TestNamesMatchInTwoSpellings(t *testing.T) {
	for _, spelled := range [][2]string{{oneChar, twoChars}, {twoChars, oneChar}, {"o\u0302\u0323", "\u1ed9"}, {"o\u0302\u0323", "o\u0323\u0302"}} {
		st := agreed(t)
		first, second := spelled[0], spelled[1]
		st.ok(song("m1", first, "one"))
		if id, name := st.named(second); id != "m1" || name != first {
			t.Errorf("%+q finds %s, %+q, want id \"m1\" and name %q", second, id, name, first)
		}
		if id, want := st.ok(song("m2", second, "one")), "m1"; id != want {
			t.Errorf("the same bytes as %+q are %s, want %q", second, id, want)
		}
		st.ok(song("m3", second, "two"))
		if m, _ := st.s.View().Media("m3"); m.Name != numbered(second, "", 2) {
			t.Errorf("other bytes as %+q got the name %+q", second, m.Name)
		}
		replace := versionOf("one", song("m4", second, "three"))
		replace.Replace = true
		if id, want := st.ok(replace), "m1"; id != want {
			t.Errorf("%+q replaced %s, want %q", second, id, want)
		}
		if id, name := st.named(first); id != "m1" || name != first {
			t.Errorf("replaced it is %s, %+q, want id \"m1\" and name %q", id, name, first)
		}
		st.ok(RemoveMedia{ID: "m1", Owner: "u1", Keep: 1 << 40, At: now})
		st.ok(song("m5", second, "four"))
		st.ok(RestoreMedia{ID: "m1", Owner: "u1"})
		if m, _ := st.s.View().Media("m1"); m.Name != numbered(first, "", 3) {
			t.Errorf("it was restored as %+q", m.Name)
		}
		st.ok(song("m6", strings.ToUpper(first), "five"))
		if id, _ := st.named(strings.ToUpper(second)); id != "m6" {
			t.Errorf("in upper case it is %s, want \"m6\"", id)
		}
	}
}

// What an older mesh stored stays, each item under its own spelling, and what it
// logged means what it meant.
func TestNamesInTwoSpellingsFromAnOlderLevel(t *testing.T) {
	st := begin(t)
	st.ok(song("m1", oneChar, "one"))
	st.ok(song("m2", twoChars, "two"))
	st.raise()
	again := New()
	for i, entry := range st.log {
		again.Apply(uint64(i+1), entry)
	}
	if !bytes.Equal(dump(t, again), dump(t, st.s)) {
		t.Error("the same log gave another state")
	}
	var snapshot bytes.Buffer
	if err := st.s.Snapshot().Write(&snapshot); err != nil {
		t.Fatal(err)
	}
	if err := st.s.Restore(&snapshot); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]MediaID{oneChar: "m1", twoChars: "m2"} {
		if id, got := st.named(name); id != want || got != name {
			t.Errorf("%+q finds %s, %+q", name, id, got)
		}
	}
	st.ok(RemoveMedia{ID: "m1", Owner: "u1"})
	if id, _ := st.named(oneChar); id != "m2" {
		t.Errorf("alone, %+q finds %s, want \"m2\"", twoChars, id)
	}
}

// A character of a later Unicode has no settled form: nodes with other tables
// would not agree.
func TestUnsettledCharactersAreTakenAsTheyAre(t *testing.T) {
	if stableRunes == nil {
		t.Fatal("the library has lost the table of that version")
	}
	if late := twoChars + "\U000105d2\u0307"; nfcName(late) != late {
		t.Errorf("%+q became %+q", late, nfcName(late))
	}
}

func TestFolded(t *testing.T) {
	for text, want := range map[string]string{
		"Última": "ultima", "U\u0301ltima": "ultima", "STRASSE": "strasse", "Straße": "strasse", "Smørrebrød": "smorrebrod", "Łódź": "lodz",
		"ISTANBUL": "istanbul", "İstanbul": "istanbul", "ılık": "ilik", "Æon Œuvre": "aeon oeuvre", "Þórr": "thorr", "Điện": "dien", "ﬁn": "fin", "Ｗｉｄｅ": "wide",
		"ΟΔΌΣ": "οδοσ", "οδός": "οδοσ", "Ёлка": "елка", "שָׁלוֹם": "שלום", "がく": "がく", "か\u3099く": "がく", "한글": "한글", "हिन्दी": "हिन्दी", "plain 1.mp3": "plain 1.mp3",
	} {
		if got := Folded(text); got != want {
			t.Errorf("%q is %+q, want %+q", text, got, want)
		}
		if again := Folded(Folded(text)); again != want {
			t.Errorf("%q folded twice is %+q, want %q", text, again, want)
		}
	}
}

func TestManyFilesOfOneNameGetNumbersInARow(t *testing.T) {
	st := agreed(t)
	add := func(n int) Media {
		id := st.ok(songAt(fmt.Sprintf("Album %d/01.mp3", n), fmt.Sprint("song ", n)))
		m, _ := st.s.View().Media(MediaID(id))
		return m
	}
	add(1)
	for n := 2; n <= 200; n++ {
		if got, want := add(n).Name, fmt.Sprintf("01 (%d).mp3", n); got != want {
			t.Fatalf("it is called %q instead of %q", got, want)
		}
	}
}
