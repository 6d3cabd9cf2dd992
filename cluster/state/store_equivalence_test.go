package state

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"malla/cluster/memdb/memdbtest"
	"malla/cluster/spill"
	"malla/node/nodetest/suite"
)

// both are two states of the same log, of which one keeps its tables in plain maps, and the
// other one finished jobs on disk.
type both struct {
	quick, plain *State
	index        uint64
}

func newBoth(t *testing.T) *both {
	disk, err := spill.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { disk.Close() })
	b := &both{quick: New(), plain: New()}
	b.quick.Spill(disk.Keep, func(err error) { t.Error(err) })
	b.plain.view.records = newRecords(memdbtest.NewPlain)
	return b
}

// do applies commands as one entry, and returns what became of them.
func (b *both) do(t *testing.T, cmds ...Command) []Outcome {
	t.Helper()
	b.index++
	var entries [][]byte
	for i, cmd := range cmds {
		e, err := Encode(fmt.Sprint("request ", b.index, " ", i), cmd)
		if err != nil {
			t.Fatal(err)
		}
		entries = append(entries, e)
	}
	said, err := b.quick.ApplyAll(b.index, Join(entries))
	want, fails := b.plain.ApplyAll(b.index, Join(entries))
	if fmt.Sprint(err) != fmt.Sprint(fails) || !reflect.DeepEqual(said, want) {
		t.Fatalf("entry %d of %+v: %+v (%v), and with plain maps %+v (%v)", b.index, cmds, said, err, want, fails)
	}
	return said
}

// TestTablesAnswerAsPlainMapsDo: random commands, refused ones among them, make the same
// of both, in every answer and in the snapshot. MALLA_TEST_SEED tries others.
func TestTablesAnswerAsPlainMapsDo(t *testing.T) {
	suite.Slow(t)
	smallBlocks(t)
	first := suite.Seed(t)
	done := map[string]int{}
	for seed := first; seed < first+4; seed++ { // with two, chance decides whether half of the commands are tried
		c := chance{rand.New(rand.NewPCG(seed, 35))}
		b := newBoth(t)
		b.do(t, RegisterNode{ID: "n1", Name: "node1", Level: Level, At: now})
		b.do(t, RaiseLevel{To: Level})
		for u := 1; u <= 3; u++ {
			b.do(t, AddUser{ID: UserID(fmt.Sprint("u", u)), Name: fmt.Sprint("user", u), Password: "phc", At: now})
		}
		for range 400 {
			cmds := make([]Command, 1+c.IntN(4))
			for i := range cmds {
				cmds[i] = c.command(b.quick.View())
			}
			for i, x := range b.do(t, cmds...) {
				if x.Refusal == nil {
					done[reflect.TypeOf(cmds[i]).Name()]++
				}
			}
			if b.index%10 > 0 {
				continue
			}
			snapshot := written(t, b.quick.Snapshot())
			if !bytes.Equal(snapshot, written(t, b.plain.Snapshot())) {
				t.Fatalf("seed %d: the snapshots at %d differ", seed, b.index)
			}
			anew := New()
			if err := anew.Restore(bytes.NewReader(snapshot)); err != nil {
				t.Fatal(err)
			}
			if found(anew) != found(b.quick) {
				t.Fatalf("seed %d at %d: records are found by other keys after a start", seed, b.index)
			}
			again := c.Uint64()
			want := chance{rand.New(rand.NewPCG(again, 1))}.answers(b.plain.View())
			for question, said := range (chance{rand.New(rand.NewPCG(again, 1))}).answers(b.quick.View()) {
				if said != want[question] {
					t.Errorf("seed %d at %d: %s is\n%s\nand with plain maps\n%s", seed, b.index, question, said, want[question])
				}
			}
		}
	}
	if t.Logf("%d of %d commands worked: %v", len(done), len(decoders), done); len(done) < len(decoders)/2 {
		t.Error("most were refused: then little is tried")
	}
}
