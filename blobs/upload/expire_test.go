package upload

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"malla/blobs"
	"malla/blobs/blobstest"
)

const day = 24 * time.Hour

// age makes the steps in the journal that much older, as where its node was off.
func age(t *testing.T, path string, by time.Duration) {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	var entries []entry
	readJournal(bytes.NewReader(data), func(e entry) error {
		e.At = e.At.Add(-by)
		entries = append(entries, e)
		return nil
	})
	old, err := encode(entries...)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, old, 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestExpire(t *testing.T) {
	d, dir := newFolder(t), t.TempDir()
	s := openStore(t, d, dir)
	unfinished := create(t, s, 2*blobs.ChunkSize)
	appendAll(t, s, unfinished, 0, blobstest.Bytes(blobs.ChunkSize+100, 1))
	finished := create(t, s, 100)
	appendAll(t, s, finished, 0, blobstest.Bytes(100, 2))
	blob, err := s.Finish(t.Context(), finished)
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range []struct {
		after time.Duration
		want  int
	}{{day - time.Hour, 0}, {day + time.Hour, 1}, {30*day - time.Hour, 0}, {30*day + time.Hour, 1}} {
		if n := s.Expire(time.Now().Add(row.after), row.after); n != row.want {
			t.Errorf("%d uploads expired after %v, want %d", n, row.after, row.want)
		}
	}
	wantEmpty(t, dir)
	if got := d.content(t, blob); len(got) != 100 {
		t.Errorf("the finished blob has %d bytes, want 100", len(got))
	}
	if len(d.discarded) != 0 {
		t.Errorf("discarded %v, which another node may have made a film of, want none", d.discarded)
	}
}

func TestExpiryAfterTheMeshWasOff(t *testing.T) {
	for _, row := range []struct {
		name string
		sent int // of 1000 bytes
		off  time.Duration
		want bool // whether it is there still, to be named
	}{
		{"an upload that was cut off goes after two days", 900, 2 * day, false},
		{"a complete one stays after two days", 1000, 2 * day, true},
		{"a complete one stays after a year", 1000, 365 * day, true},
	} {
		t.Run(row.name, func(t *testing.T) {
			d, dir := newFolder(t), t.TempDir()
			s := openStore(t, d, dir)
			id := create(t, s, 1000)
			appendAll(t, s, id, 0, make([]byte, row.sent))
			age(t, s.journal(id), row.off)
			s, err := Open(s.cfg)
			if err != nil {
				t.Fatal(err)
			}
			s.Expire(time.Now().Add(time.Hour), time.Hour)
			if got := len(s.Resumables()) == 1; got != row.want {
				t.Errorf("it can be named: %v, want %v", got, row.want)
			}
		})
	}
}

func TestExpiryDependsOnProgressAndUptime(t *testing.T) {
	for _, row := range []struct {
		name         string
		info         Info
		idle, uptime time.Duration // the longest that it survives
	}{
		{"an unfinished upload stays for a day", Info{Owner: "ana", Size: 9, Offset: 8}, day, 0},
		{"so does one of unknown length", Info{Owner: "ana", Size: -1, Offset: 8}, day, 0},
		{"so does a complete part of a file", Info{Owner: "ana", Size: 9, Offset: 9, Concat: Partial}, day, 0},
		{"so does one without an owner", Info{Size: 9, Offset: 9}, day, 0},
		{"an imported one stays for an hour", Info{Owner: "ana", Size: 9, Offset: 9, Named: Named{Media: "m1"}}, time.Hour, 0},
		{"a complete one stays for 30 days, and a day of uptime", Info{Owner: "ana", Size: 9, Offset: 9}, 30 * day, day},
		{"so does one that was joined from parts", Info{Owner: "ana", Size: 9, Offset: 9, Concat: Final}, 30 * day, day},
	} {
		i := row.info
		i.Created = time.Unix(1_800_000_000, 0)
		i.Updated = i.Created.Add(5 * day)
		end := i.Updated.Add(row.idle)
		if i.Expired(end, 365*day) || row.uptime > 0 && i.Expired(end.Add(365*day), row.uptime) {
			t.Errorf("%s: got expired at the limit, want kept", row.name)
		}
		if !i.Expired(end.Add(time.Second), row.uptime+time.Second) {
			t.Errorf("%s: got kept after the limit, want expired", row.name)
		}
	}
}

func TestExpiryRunsADayAfterALongOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openStore(t, newFolder(t), t.TempDir())
		id := create(t, s, 100)
		appendAll(t, s, id, 0, make([]byte, 100))
		if err := os.Chtimes(s.journal(id), time.Now(), time.Now()); err != nil {
			t.Fatal(err)
		}
		time.Sleep(40 * day)
		go s.Run(t.Context())
		time.Sleep(day - time.Minute)
		if _, err := os.Stat(s.journal(id)); err != nil {
			t.Errorf("got %v, want the journal of a complete upload", err)
		}
		time.Sleep(time.Hour)
		wantEmpty(t, s.cfg.Dir)
	})
}

func TestExpiryKeepsUnknownFilesForThirtyDays(t *testing.T) {
	s := openStore(t, newFolder(t), t.TempDir())
	path := filepath.Join(s.cfg.Dir, NewID()+".unknown")
	if err := os.WriteFile(path, []byte("data"), 0o600); err != nil {
		t.Fatal(err)
	}
	s.Expire(time.Now().Add(30*day-time.Hour), 365*day)
	if _, err := os.Stat(path); err != nil {
		t.Errorf("got %v, want the file", err)
	}
	s.Expire(time.Now().Add(30*day+time.Hour), 365*day)
	wantEmpty(t, s.cfg.Dir)
}
