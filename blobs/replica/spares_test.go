package replica_test

import (
	"slices"
	"testing"
	"time"

	"malla/blobs"
)

func TestCanSpareANodeOnlyIfNothingDependsOnIt(t *testing.T) {
	for _, row := range []struct {
		name    string
		prepare func(m *mesh, chunk blobs.Ref)
		want    bool
	}{
		{"this disk has everything", func(*mesh, blobs.Ref) {}, true},
		{"the state may be stale", func(m *mesh, _ blobs.Ref) { m.loseLeader() }, false},
		{"a chunk is missing", func(m *mesh, chunk blobs.Ref) { m.nodes[0].local.Delete(m.t.Context(), chunk) }, false},
		{"a manifest is unreadable", func(m *mesh, _ blobs.Ref) {
			ref := blobs.RefOf([]byte("a manifest of another holder"))
			for slices.Contains(m.holders(ref, 3), "n0") {
				ref = blobs.RefOf(ref[:])
			}
			m.name(ref)
		}, false},
	} {
		simulate(t, 5, unhurried, func(t *testing.T, m *mesh) {
			m.nodes[4].die()
			data := []byte("a file")
			for !slices.Contains(m.holders(blobs.RefOf(data), 3), "n0") {
				data = append(data, '.')
			}
			ref, refs := m.nodes[0].store(data)
			m.name(ref)
			time.Sleep(time.Hour)
			for _, nd := range m.nodes[1:4] {
				nd.failQueries("")
			}
			row.prepare(m, refs[0])
			m.nodes[0].run()
			time.Sleep(15 * time.Minute)
			if offline, holder := m.nodes[0].CanSpare("n4"), m.nodes[0].CanSpare("n1"); offline != row.want || holder {
				t.Errorf("%s: got %t for the offline node and %t for a holder, want %t and false", row.name, offline, holder, row.want)
			}
		})
	}
}
