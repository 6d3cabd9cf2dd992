package state

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"hash/crc32"
	"slices"
	"testing"
	"time"
)

// TestAnswersAreKeptByTheirNumber fills the memory of requests with entries of
// many commands.
func TestAnswersAreKeptByTheirNumber(t *testing.T) {
	st := batches(t)
	x := &tx{records: st.s.View().records.next(), index: 10}
	for i := range 50 {
		x.remember(fmt.Sprint("old", i), "") // at 10 to 59
	}
	x.index = 11
	x.remember("next", "") // at 60, though its entry is the 11th
	if r := x.requests.find("next"); r.Index != 60 || r.entry() != 11 {
		t.Errorf("the next one is at %d, of entry %d, want 60 and 11", r.Index, r.entry())
	}
	if x.mayHaveForgotten(1) {
		t.Error("nothing is forgotten yet")
	}
	x.index = keepBatchedRequests + 40
	for i := range 10 {
		x.remember(fmt.Sprint("new", i), "")
	}
	for id, want := range map[string]bool{"old0": false, "old38": false, "old39": true, "next": true, "new9": true} {
		if _, there := x.storedResult(id); there != want {
			t.Errorf("%s is remembered: %v, want %v", id, there, want)
		}
	}
	// Some of the tenth entry is forgotten: who proposed before it may have been in it.
	for since, want := range map[uint64]bool{8: true, 9: true, 10: false, 11: false} {
		if x.mayHaveForgotten(since) != want {
			t.Errorf("a request since %d may be forgotten: %v, want %v", since, !want, want)
		}
	}
}

// TestRequestsFromAnOlderVersion restores a snapshot that has the requests in the
// order of their ids.
func TestRequestsFromAnOlderVersion(t *testing.T) {
	st := batches(t)
	for _, id := range []string{"d", "a", "c", "b"} {
		st.join([]string{id}, AddUser{ID: UserID(id), Name: "user-" + id, Password: "phc"})
	}
	var whole bytes.Buffer
	if err := st.s.Snapshot().Write(&whole); err != nil {
		t.Fatal(err)
	}
	lines := bytes.SplitAfter(whole.Bytes(), []byte("\n"))
	lines = lines[:len(lines)-3] // without the empty one, the checksum, and what is behind
	isRequest := func(line []byte) bool { return bytes.Contains(line, []byte(`"t":"requests"`)) }
	first := slices.IndexFunc(lines, isRequest)
	end := first
	for end < len(lines) && isRequest(lines[end]) {
		end++
	}
	slices.SortFunc(lines[first:end], bytes.Compare)
	text := bytes.Join(lines, nil)
	old := New()
	if err := old.Restore(bytes.NewReader(fmt.Appendf(text, "\n%08x\n", crc32.Checksum(text, castagnoli)))); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(dump(t, old), dump(t, st.s)) {
		t.Errorf("%s\nis not\n%s", dump(t, old), dump(t, st.s))
	}
	x := &tx{records: old.View().records.next(), index: old.Index() + 1}
	for _, id := range []string{"a", "b", "c", "d"} {
		if answer, there := x.storedResult(id); !there || answer != id {
			t.Errorf("%s was answered %q, %v", id, answer, there)
		}
	}
}

// TestForgottenRequestsTakeNoRoom keeps the memory small while one after another
// comes and goes.
func TestForgottenRequestsTakeNoRoom(t *testing.T) {
	m := requestCache{positions: map[string]uint64{}}
	for i := range 50_000 {
		m.add(request{ID: fmt.Sprint(i), Index: uint64(i)})
		if len(m.kept) > 100 {
			m.drop(1)
		}
	}
	if len(m.positions) > 5000 || m.find("49999") == nil || m.find("49900") == nil || m.find("49899") != nil || m.find("0") != nil {
		t.Errorf("%d places for %d requests", len(m.positions), len(m.kept))
	}
}

// BenchmarkAddShare makes links beside 200,000 others, in entries of 1 and of 32.
func BenchmarkAddShare(b *testing.B) {
	for _, size := range []int{1, 32} {
		b.Run(fmt.Sprint(size), func(b *testing.B) {
			s, at := New(), time.Now()
			r := s.View().records.next()
			levelRecords.put(&tx{records: r}, &levelRecord{batchLevel})
			s.publish(r, 0, nil)
			apply := func(entry []byte) {
				outcomes, err := s.ApplyAll(s.Index()+1, entry)
				if err != nil || outcomes[0].Refusal != nil {
					b.Fatal(err, outcomes[0].Refusal)
				}
			}
			encode := func(cmd Command) []byte {
				entry, err := EncodeSince(s.Index(), rand.Text(), cmd)
				if err != nil {
					b.Fatal(err)
				}
				return entry
			}
			apply(encode(AddUser{ID: "u1", Name: "ana", Password: "phc", At: at}))
			apply(encode(song("m1", "a.mp3", "a")))
			links := func(n int) []byte {
				var entries [][]byte
				for range n {
					at = at.Add(time.Millisecond)
					entries = append(entries, encode(AddShare{ID: ShareID(rand.Text()), Owner: "u1", Media: "m1", For: time.Hour, At: at}))
				}
				return Join(entries)
			}
			for range 1000 {
				apply(links(200))
			}
			b.ReportAllocs()
			for b.Loop() {
				b.StopTimer()
				entry := links(size)
				b.StartTimer()
				apply(entry)
			}
		})
	}
}
