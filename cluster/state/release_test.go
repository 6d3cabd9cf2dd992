package state

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"malla/cluster/spill"
	"malla/node/nodetest/suite"
)

// The last release that knows a level less than this version, and that level.
const (
	lastRelease = "7303834"
	lastLevel   = 10
)

// A release is the state as an older version keeps it, in a process of its own.
type release struct {
	t    *testing.T
	in   *json.Encoder
	out  *json.Decoder
	stop func()
}

// buildRelease compiles testdata/release with the packages of that commit.
func buildRelease(t *testing.T, commit string) (program string) {
	t.Helper()
	suite.Commit(t, commit)
	dir := t.TempDir()
	archive := exec.Command("sh", "-c", `git -C "$(git rev-parse --show-toplevel)" archive "$0" | tar -x -C "$1"`, commit, dir)
	if said, err := archive.CombinedOutput(); err != nil {
		t.Fatalf("the source of %s: %v\n%s", commit, err, said)
	}
	if err := errors.Join(
		os.CopyFS(filepath.Join(dir, "release"), os.DirFS("testdata/release")),
		os.Rename(filepath.Join(dir, "release", "state", "recode.go"), filepath.Join(dir, "cluster", "state", "recode.go")),
	); err != nil {
		t.Fatal(err)
	}
	program = filepath.Join(dir, "release", "release")
	build := exec.Command("go", "build", "-buildvcs=false", suite.FastCompile, "-ldflags=-s -w", "-o", program, "./release")
	build.Dir, build.Env = dir, append(os.Environ(), "CGO_ENABLED=0")
	if said, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build: %v\n%s", err, said)
	}
	return program
}

func startRelease(t *testing.T, program string) *release {
	t.Helper()
	cmd := exec.Command(program)
	cmd.Stderr = os.Stderr
	in, err := cmd.StdinPipe()
	out, err2 := cmd.StdoutPipe()
	if err := errors.Join(err, err2, cmd.Start()); err != nil {
		t.Fatal(err)
	}
	return &release{t, json.NewEncoder(in), json.NewDecoder(out), func() {
		in.Close()
		if err := cmd.Wait(); err != nil {
			t.Error(err)
		}
	}}
}

// apply has it apply an entry, to the state of a snapshot if there is one, and returns what
// became of the commands, and the snapshot of its state then.
func (r *release) apply(restore []byte, index uint64, entry []byte) ([]Outcome, []byte) {
	r.t.Helper()
	var answer struct {
		Outcomes []Outcome
		Snapshot []byte
		Error    string
	}
	order := map[string]any{"Restore": restore, "Index": index, "Entry": entry}
	if err := errors.Join(r.in.Encode(order), r.out.Decode(&answer)); err != nil {
		r.t.Fatal(err)
	}
	if answer.Error != "" {
		r.t.Fatalf("the older version at %d: %s, want none", index, answer.Error)
	}
	return answer.Outcomes, answer.Snapshot
}

// TestReleaseLastReachesTheSameState applies the same random commands with the code of the last
// release and with today's, as in a mesh that is upgraded. What they answer, and the snapshots
// after each entry, must be the same; now and then each goes on from the snapshot of the other.
func TestReleaseLastReachesTheSameState(t *testing.T) { compareRelease(t, lastRelease, lastLevel) }

// TestReleaseBeforeLastReachesTheSameState does the same for a mesh that skips releases. Each takes long to build, so the seed
// chooses one of the oldest.
func TestReleaseBeforeLastReachesTheSameState(t *testing.T) {
	suite.Long(t)
	compareRelease(t, "9d09797", 9)
	if suite.Rand(t).IntN(2) == 0 {
		compareRelease(t, "9fdd3fb", 8)
	} else {
		compareRelease(t, "6828c17", 7)
	}
}

func compareRelease(t *testing.T, commit string, level int) {
	t.Helper()
	smallBlocks(t)
	program, r, logs := buildRelease(t, commit), suite.Rand(t), suite.Size(5, 100)
	if level == lastLevel { // the levels of older fields are released, and cannot change
		compareFields(t, program, level)
	}
	done := map[string]int{}
	for range logs {
		compareWith(t, program, level, r.Uint64(), done)
	}
	if t.Logf("%d of %d commands worked: %v", len(done), len(decoders), done); len(done) < 30 {
		t.Errorf("most were refused: then little is tried: got length %d, want at least 30", len(done))
	}
}

func compareWith(t *testing.T, program string, level int, seed uint64, done map[string]int) {
	t.Helper()
	disk, err := spill.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer disk.Close()
	begin := func() *State {
		s := New()
		s.Spill(disk.Keep, func(err error) { t.Error(err) })
		return s
	}
	old, s, c := startRelease(t, program), begin(), chance{rand.New(rand.NewPCG(seed, 1))}
	defer old.stop()
	last := written(t, s.Snapshot())
	for index := uint64(1); index <= 300; index++ {
		var cmd Command
		switch {
		case index == 1:
			cmd = RegisterNode{ID: "n1", Name: "node1", Level: level, At: now}
		case index == 2:
			cmd = RaiseLevel{To: level}
		case index < 6:
			cmd = AddUser{ID: UserID(fmt.Sprint("u", index-2)), Name: fmt.Sprint("user", index-2), Password: "phc", At: now}
		default:
			cmd = c.ofLevel(s.View(), level)
		}
		entry, err := Encode(fmt.Sprint("request ", index), cmd)
		if err != nil {
			t.Fatal(err)
		}
		var restore []byte
		if index%50 == 0 {
			restore = last
			s = begin()
			if err := s.Restore(bytes.NewReader(last)); err != nil {
				t.Fatal(err)
			}
		}
		want, snapshot := old.apply(restore, index, entry)
		got, err := s.ApplyAll(index, entry)
		if err != nil {
			t.Fatal(err)
		}
		name := reflect.TypeOf(cmd).Name()
		last = written(t, s.Snapshot())
		refused, wanted := got[0].Refusal, want[0].Refusal
		if !bytes.Equal(last, snapshot) || got[0].Result != want[0].Result || (refused == nil) != (wanted == nil) || refused != nil && refused.Kind != wanted.Kind {
			t.Fatalf("%s %s at %d: %+v (%v), in the last release %+v (%v); the states differ in:%s", name, entry[checksumSize:], index, got[0].Result, refused, want[0].Result, wanted, difference(last, snapshot))
		}
		if refused == nil {
			done[name]++
		}
	}
}

// difference lists the lines that only one of two snapshots has.
func difference(today, before []byte) string {
	var said strings.Builder
	old := map[string]bool{}
	for line := range strings.Lines(string(before)) {
		old[line] = true
	}
	for line := range strings.Lines(string(today)) {
		if !old[line] {
			said.WriteString("\ntoday: " + line)
		}
		delete(old, line)
	}
	for _, line := range slices.Sorted(maps.Keys(old)) {
		said.WriteString("\nbefore: " + line)
	}
	return said.String()
}

// ofLevel makes a command that a node of today proposes while the mesh is at that level.
// Most mean something that is there.
func (c chance) ofLevel(v *View, level int) Command {
	for {
		cmd := c.command(v)
		if _, is := cmd.(RaiseLevel); is {
			continue // then the older version stops
		}
		if levelOf(cmd) > level && c.IntN(8) > 0 {
			continue // some, to see them refused
		}
		x := reflect.New(reflect.TypeOf(cmd)).Elem()
		x.Set(reflect.ValueOf(cmd))
		if c.IntN(5) > 0 {
			makes := strings.HasPrefix(x.Type().Name(), "Add") || strings.HasPrefix(x.Type().Name(), "Make")
			c.aim(v.records, x, makes)
		}
		if restore, is := x.Interface().(RestoreMedia); is && media.Get(v.records, "id", key(string(restore.ID))) != nil {
			continue // only these random commands give a new item the ID of one in the trash
		}
		if copying, is := x.Interface().(CopyFiles); is && slices.ContainsFunc(copying.Files, func(f Copy) bool { return f.ID == "" }) {
			continue // nodes give every copy a random ID
		}
		return x.Interface().(Command)
	}
}

// aim has the ids in x be those of records that are there, and what stands beside them fit;
// but the id of what a command makes stays.
func (c chance) aim(r *records, x reflect.Value, makes bool) {
	set := func(name string, to any) {
		if f := x.FieldByName(name); f.IsValid() && f.Type() == reflect.TypeOf(to) {
			f.Set(reflect.ValueOf(to))
		}
	}
	for i := range x.NumField() {
		f, name := x.Field(i), x.Type().Field(i).Name
		if !x.Type().Field(i).IsExported() || makes && name == "ID" {
			continue
		}
		switch f.Interface().(type) {
		case MediaID:
			m := anyOf(c, &media, r)
			if gone := anyOf(c, &trash, r); gone != nil && c.IntN(3) == 0 {
				m = &gone.Media
			}
			if m != nil && x.Type() != reflect.TypeFor[FinishTask]() {
				set(name, m.ID)
				set("Owner", m.Owner)
				set("Blob", m.Content.Blob.Ref)
			}
		case JobID:
			if j := anyOf(c, &jobs, r); j != nil {
				set(name, j.ID)
				set("Owner", j.Owner)
			}
		case TaskID:
			if k := anyOf(c, &tasks, r); k != nil {
				set(name, k.ID)
				set("Attempt", k.Attempt)
			}
		case ShareID:
			if s := anyOf(c, &shares, r); s != nil {
				set(name, s.ID)
				set("Owner", s.Owner)
			}
		default:
			if f.Kind() == reflect.Slice && f.Type().Elem().Kind() == reflect.Struct {
				for i := range f.Len() {
					c.aim(r, f.Index(i), false)
				}
			}
		}
	}
}

// anyOf returns a record of the table, or nil.
func anyOf[T any](c chance, tb *table[T], r *records) *T {
	all := collect(tb.Each(r, "id", ""))
	if len(all) == 0 {
		return nil
	}
	return all[c.IntN(len(all))]
}
