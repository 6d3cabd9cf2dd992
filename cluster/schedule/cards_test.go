package schedule

import (
	"fmt"
	"testing"
	"time"

	"malla/cluster/state"
)

// Bits of encoders.
const onProcessor, onCard = 1, 2

// withCards returns a mesh whose nodes have their group of cards in Cards. Each encodes two videos at once.
func withCards(nodes ...Node) Mesh {
	return Mesh{Nodes: nodes, Cards: onCard, CardGroup: func(cards, _ uint64) (uint64, int) { return cards, 2 }}
}

func cardNode(id state.NodeID, group uint64) Node {
	return Node{ID: id, Slots: 8, Encoders: onProcessor | onCard, Cards: group}
}

func plainNode(id state.NodeID) Node { return Node{ID: id, Slots: 2, Encoders: onProcessor} }

// filmWith queues a film of ten segments that has an encoder.
func (m *mesh) filmWith(job, encoder string) {
	var tasks []state.NewTask
	for i := range 10 {
		needs := map[string]uint64{"card": onCard, "software": onProcessor}[encoder]
		tasks = append(tasks, state.NewTask{ID: state.TaskID(fmt.Sprint(job, "-", i+1)), Kind: state.Segment, Cost: 60, Needs: needs})
	}
	m.do(state.AddJob{ID: state.JobID(job), Owner: "ana", Media: "of-ana", Format: "mp4", Encoder: encoder, Tasks: tasks, At: m.at})
}

func TestCardsShareAFilmOnlyWithinTheirGroupAndSlots(t *testing.T) {
	nodes := withCards(cardNode("n1", 7), cardNode("n2", 7), cardNode("n3", 9), plainNode("n4"))
	m := upgraded(t)
	planned := func(needs uint64) string {
		counts := map[state.NodeID]int{}
		for _, a := range Plan(m.s.View(), nodes, now) {
			if k, _ := m.s.View().Task(a.Task); k.Needs == needs {
				counts[a.Node]++
			}
		}
		return fmt.Sprint(counts)
	}
	for _, row := range [][2]string{{"f", "map[n1:2 n2:2]"}, {"g", "map[n1:2 n2:2 n3:2]"}} {
		m.filmWith(row[0], "card")
		if got := planned(onCard); got != row[1] {
			t.Errorf("with %s: got %v on the cards, want %s", row[0], got, row[1])
		}
	}
	m.filmWith("h", "software")
	if got := planned(onProcessor); got != "map[n4:2]" {
		t.Errorf("got %v in software, want only the node without a card, although older segments wait", got)
	}
}

func TestCardsWithoutWorkLeaveTheirNodeToFilmsInSoftware(t *testing.T) {
	m := upgraded(t)
	m.filmWith("f", "software")
	if plan := Plan(m.s.View(), withCards(cardNode("n1", 7), plainNode("n2")), now); len(plan) != 10 {
		t.Errorf("got %v, want all ten segments on both nodes", plan)
	}
}

// choices implements [Encoders].
type choices struct{ insists, gone bool }

func (c choices) IsGone(uint64) bool { return c.gone }

func (c choices) Alternatives(*state.Job) []Alternative {
	return []Alternative{{Encoder: "card", Needs: onCard, Cost: 60}, {Encoder: "software", Needs: onProcessor, Cost: 600, Fallback: c.insists}}
}

func TestEncoderBalancerMovesOnlyWhatGains(t *testing.T) {
	both, cardless := withCards(cardNode("n1", 7), plainNode("n2")), withCards(plainNode("n2"))
	twoOnCards := func(m *mesh) {
		m.filmWith("f", "card")
		m.filmWith("g", "card")
		m.assign(now, "f-1", "n1", "f-2", "n1")
	}
	begunOnCard := func(m *mesh) { m.filmWith("f", "card"); m.assign(now, "f-1", "n1") }
	for _, row := range []struct {
		name    string
		before  func(*mesh)
		mesh    Mesh
		choices choices
		after   time.Duration
		want    string
	}{
		{"a processor takes the film that waits", twoOnCards, both, choices{}, 5 * time.Second, "g software"},
		{"unless the user insists", twoOnCards, both, choices{insists: true}, time.Hour, ""},
		{"or it is that of the card", twoOnCards, withCards(cardNode("n1", 7)), choices{}, time.Hour, ""},
		{"a film stays on its card", begunOnCard, both, choices{}, time.Hour, ""},
		{"also after its node has restarted", func(m *mesh) { m.filmWith("f", "card"); m.moved("f-1") }, both, choices{}, time.Minute, ""},
		{"also if that is away for a moment", begunOnCard, cardless, choices{}, 30 * time.Second, ""},
		{"but not for long", begunOnCard, cardless, choices{}, 2 * time.Minute, "f software"},
		{"unless the user insists on it", begunOnCard, cardless, choices{insists: true}, time.Hour, ""},
		{"and it may come back", begunOnCard, cardless, choices{insists: true, gone: true}, 2 * time.Minute, "f software"},
		{"an idle card takes over", func(m *mesh) { m.filmWith("f", "software"); m.assign(now, "f-1", "n2") },
			withCards(Node{ID: "n1", Slots: 2, Encoders: onProcessor | onCard}, plainNode("n2")), choices{}, time.Minute, "f card"},
	} {
		m, got := upgraded(t), ""
		row.before(m)
		var b EncoderBalancer
		b.Moves(m.s.View(), row.mesh, row.choices, now)
		for _, move := range b.Moves(m.s.View(), row.mesh, row.choices, now.Add(row.after)) {
			got += fmt.Sprint(move.Job, " ", move.To)
		}
		if got != row.want {
			t.Errorf("%s: got %q, want %q", row.name, got, row.want)
		}
	}
}

func TestEncoderBalancerDoesNotWaitForAHelperThatAJobForbids(t *testing.T) {
	m, laptop := upgraded(t), cardNode("pc", 7)
	laptop.Helper = true
	m.do(state.AddJob{ID: "f", Owner: "ana", Media: "of-ana", Format: "mp4", Encoder: "card", Temporary: true, Replacement: &state.Replacement{},
		Tasks: []state.NewTask{{ID: "f-1", Kind: state.Convert, Cost: 60, Needs: onCard}}, At: now})
	moves := new(EncoderBalancer).Moves(m.s.View(), withCards(plainNode("n1"), laptop), choices{}, now)
	if len(moves) != 1 || moves[0].To != "software" {
		t.Errorf("got %+v, want a move to software", moves)
	}
}
