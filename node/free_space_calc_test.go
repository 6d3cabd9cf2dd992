package node

import (
	"math"
	"testing"

	"malla/blobs/replica"
	"malla/httpapi"
)

func TestRoomOfAMesh(t *testing.T) {
	const gb = 1_000_000_000
	nodes := func(free ...uint64) []httpapi.NodeStatus {
		var all []httpapi.NodeStatus
		for _, f := range free {
			all = append(all, httpapi.NodeStatus{State: "alive", DiskFree: f * gb, DiskTotal: 9000 * gb})
		}
		return all
	}
	changed := func(all []httpapi.NodeStatus, change func(n *httpapi.NodeStatus)) []httpapi.NodeStatus {
		change(&all[0])
		return all
	}
	for _, row := range []struct {
		name  string
		nodes []httpapi.NodeStatus
		ack   Ack
		want  uint64
	}{
		{"one node", nodes(73), replica.AckMajority, 68 * gb},
		{"less than the reserve", nodes(3), replica.AckMajority, 0},
		{"two copies on three alike", nodes(105, 105, 105), replica.AckMajority, 150 * gb},
		{"three copies on three alike", nodes(105, 105, 105), replica.AckAll, 100 * gb},
		{"a large one beside small ones", nodes(1005, 15, 25), replica.AckMajority, 30 * gb},
		{"three copies on five", nodes(1005, 1005, 15, 15, 15), replica.AckAll, 30 * gb},
		{"a full disk", changed(nodes(500, 15, 15), func(n *httpapi.NodeStatus) { n.Disk = "full" }), replica.AckMajority, 10 * gb},
		{"one that is emptied", changed(nodes(500, 15, 15), func(n *httpapi.NodeStatus) { n.Draining = httpapi.IsDraining }), replica.AckMajority, 10 * gb},
		{"a dead one", changed(nodes(500, 15), func(n *httpapi.NodeStatus) { n.State = "dead" }), replica.AckMajority, 10 * gb},
		{"a disk of which nothing is known", changed(nodes(500, 15), func(n *httpapi.NodeStatus) { n.DiskTotal = 0 }), replica.AckMajority, math.MaxUint64},
		{"nobody takes files", changed(nodes(500), func(n *httpapi.NodeStatus) { n.Disk = "broken" }), replica.AckMajority, math.MaxUint64},
	} {
		if got := meshFreeSpace(row.nodes, 3, row.ack, 5*gb); got != row.want {
			t.Errorf("%s: %d, want %d", row.name, got, row.want)
		}
	}
}

func TestSmallDisksTakeFiles(t *testing.T) {
	const gb = 1_000_000_000
	for _, c := range []struct{ disk, given, want uint64 }{
		{3 * gb, 0, gb * 3 / 10}, {50 * gb, 0, 5 * gb}, {4000 * gb, 0, 5 * gb}, {3 * gb, 1, 1}, {20 * gb, 5 * gb, 5 * gb},
	} {
		if got := reserveOn(c.disk, c.given); got != c.want {
			t.Errorf("of %d stay %d free where %d is given, want %d", c.disk, got, c.given, c.want)
		}
	}
	mesh := []httpapi.NodeStatus{{State: "alive", DiskFree: 3 * gb, DiskTotal: 3 * gb}, {State: "alive", DiskFree: 100 * gb, DiskTotal: 100 * gb}}
	if got := meshFreeSpace(mesh, 2, replica.AckAll, 0); got != gb*27/10 {
		t.Errorf("a small disk beside a large one has room for %d, want %v", got, gb*27/10)
	}
}
