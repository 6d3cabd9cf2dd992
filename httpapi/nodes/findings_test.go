package nodes

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
)

func TestFindings(t *testing.T) {
	now := time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)
	// mesh is so many nodes that are well, the first of which leads, with changes.
	mesh := func(n int, changes ...func(nodes []api.NodeStatus)) healthInput {
		s := healthInput{copies: 3, now: now}
		for i := range n {
			node := api.NodeStatus{Name: fmt.Sprint("n", i+1), Role: "nonvoter", State: "alive", Slots: 2, Version: "1"}
			if i < 5 && (i < 3 || n >= 5) || n == 2 {
				node.Role = "voter"
			}
			s.nodes = append(s.nodes, node)
		}
		s.nodes[0].Role = "leader"
		for _, change := range changes {
			change(s.nodes)
		}
		return s
	}
	becomes := func(state string, ago time.Duration, which ...int) func([]api.NodeStatus) {
		return func(nodes []api.NodeStatus) {
			for _, i := range which {
				nodes[i-1].State, nodes[i-1].Since = state, now.Add(-ago)
			}
		}
	}
	first := func(change func(n *api.NodeStatus)) func([]api.NodeStatus) {
		return func(nodes []api.NodeStatus) { change(&nodes[0]) }
	}
	with := func(s healthInput, change func(*healthInput)) healthInput {
		change(&s)
		return s
	}
	for _, test := range []struct {
		name string
		healthInput
		want string // kind, level and what matters of each
	}{
		{"three nodes are well", mesh(3), ""},
		{"uploads and changes wait", mesh(3, func(n []api.NodeStatus) { n[0].WaitingUploads, n[1].WaitingUploads, n[1].WaitingChanges = 1, 2, 7 }), "waiting risk n1 n2 3, changes note n2 7"},
		{"a refused upload counts once", mesh(3, first(func(n *api.NodeStatus) { n.WaitingUploads, n.RefusedUploads = 3, 1 })), "refused risk n1 1, waiting risk n1 2"},
		{"the uploads of a dead node are not safe", mesh(5, becomes("dead", time.Minute, 2), func(n []api.NodeStatus) { n[1].WaitingUploads = 1 }), "gone bad n2 for 60 away, waiting risk n2 1"},
		{"uploads hold up draining", mesh(3, first(func(n *api.NodeStatus) { n.Draining, n.Waits = api.IsDraining, api.WaitsUploads })), "stuck risk n1"},
		{"several zones without offline mode", mesh(3, first(func(n *api.NodeStatus) { n.Zone = "Lima" })), "zones note"},
		{"several zones in offline mode", with(mesh(3, first(func(n *api.NodeStatus) { n.Zone = "Lima" })), func(s *healthInput) { s.offline = true }), ""},
		{"two folders have no copies", with(mesh(3, first(func(n *api.NodeStatus) { n.ID = "a" })), func(s *healthInput) {
			s.unreplicated = []state.NodeID{"a", "a"}
		}), "external note n1 2"},
		{"a hundred nodes are well", mesh(100), ""},
		{"one node is alone", mesh(1), "alone note"},
		{"two nodes bear no loss", mesh(2), "pair note"},
		{"of three nodes one is gone", mesh(3, becomes("dead", 42*time.Second, 3)), "gone bad n3 for 42 safe edge"},
		{"of five nodes one is gone", mesh(5, becomes("dead", time.Second, 5)), "gone bad n5 for 1 safe"},
		{"a node was stopped", mesh(5, becomes("left", 5*time.Second, 2)), "off risk n2 for 5 safe"},
		{"a node does not answer just now", mesh(3, becomes("suspect", 2*time.Second, 2)), "silent risk n2 for 2 safe edge"},
		{"too few voters answer", mesh(3, becomes("dead", time.Minute, 2, 3)), "stopped bad n2 n3 1 of 3, gone bad n2 n3 for 60"},
		{"one of two is gone", mesh(2, becomes("dead", time.Minute, 2)), "stopped bad n2 1 of 2, gone bad n2 for 60 safe"},
		{"as many are gone as there are copies", mesh(20, becomes("dead", time.Minute, 10, 11, 12)), "gone bad n10 n11 n12 for 60 away"},
		{"long ago, and all was copied since", mesh(20, becomes("dead", time.Hour, 10, 11)), "gone bad n10 n11 for 3600 safe"},
		{"the only copies are on a node that is gone", with(mesh(20, becomes("dead", time.Minute, 10)), func(s *healthInput) { s.copies = 1 }), "gone bad n10 for 60 away"},
		{"another node took the place of one", mesh(20, becomes("dead", time.Minute, 10), func(n []api.NodeStatus) { n[9].Draining, n[9].Waits = api.IsDraining, api.WaitsReplaced }), ""},
		{"a node was emptied and stopped", mesh(20, becomes("left", time.Minute, 10), func(n []api.NodeStatus) { n[9].Draining = api.IsEmpty }), "empty note n10"},
		{"a disk is broken", mesh(5, first(func(n *api.NodeStatus) { n.Disk = "broken" })), "disk bad n1"},
		{"a log cannot be written", mesh(3, first(func(n *api.NodeStatus) { n.Log = "halted" })), "halted bad n1, edge risk"},
		{"little room is left for a log", mesh(3, first(func(n *api.NodeStatus) { n.Log = "low" })), "low risk n1"},
		{"a disk is full", mesh(3, first(func(n *api.NodeStatus) { n.Disk = "full" })), "full risk n1"},
		{"all disks are full", mesh(3, func(nodes []api.NodeStatus) {
			for i := range nodes {
				nodes[i].Disk = "full"
			}
		}), "noroom bad n1 n2 n3"},
		{"files are lost", with(mesh(3), func(s *healthInput) { s.lost = 7 }), "lost bad 7"},
		{"a full disk will have room", mesh(3, first(func(n *api.NodeStatus) { n.Disk, n.Freeing, n.FreeIn = "full", 1e9, 240 })), "full risk n1 left 240 1000000000 B"},
		{"a recovered mesh waits for a node", with(mesh(3), func(s *healthInput) {
			s.recovery = state.Recovery{Until: now.Add(time.Hour), Away: []state.AbsentNode{{Name: "n9"}}}
		}), "awaits note n9 left 3600"},
		{"a recovered mesh misses files that a node may have", with(mesh(3, first(func(n *api.NodeStatus) { n.Repair = &api.Repair{Bytes: 5} })), func(s *healthInput) {
			s.recovery = state.Recovery{Until: now.Add(time.Hour), Away: []state.AbsentNode{{Name: "n9"}}}
		}), "copies risk 5 B, awaits risk n9 left 3600"},
		{"the disks fill", with(mesh(3), func(s *healthInput) { s.fullIn = 24 * time.Hour }), "filling risk left 86400"},
		{"the disks fill, but slowly", with(mesh(3), func(s *healthInput) { s.fullIn = 90 * 24 * time.Hour }), ""},
		{"copies are made", mesh(3, func(n []api.NodeStatus) {
			n[0].Repair, n[1].Repair = &api.Repair{Chunks: 1, Bytes: 8, Seconds: 9}, &api.Repair{Chunks: 1, Bytes: 4}
		}), "copies risk left 9 12 B"},
		{"conversions wait for their turn", with(mesh(3), func(s *healthInput) { s.queued = 7 }), ""},
		{"conversions wait, and nobody converts", with(mesh(1, first(func(n *api.NodeStatus) { n.Slots = 0 })), func(s *healthInput) { s.queued = 7 }), "idle bad 7, alone note"},
		{"conversions wait, and the only disk is full", with(mesh(1, first(func(n *api.NodeStatus) { n.Disk = "full" })), func(s *healthInput) { s.queued = 1 }), "idle bad 1, noroom bad n1, alone note"},
		{"no node has FFmpeg", mesh(1, first(func(n *api.NodeStatus) { n.NoFFmpeg = true })), "noffmpeg bad n1, alone note"},
		{"one node has no FFmpeg", mesh(3, first(func(n *api.NodeStatus) { n.NoFFmpeg = true })), "noffmpeg risk n1"},
		{"a clock is off", mesh(3, first(func(n *api.NodeStatus) { n.ClockOff = true })), "clock risk n1"},
		{"a certificate has ended", mesh(3, first(func(n *api.NodeStatus) { n.CertificateEnds = now.Add(-time.Hour) })), "expired bad n1 for 3600"},
		{"certificates end before long", mesh(3, func(n []api.NodeStatus) {
			n[0].CertificateEnds, n[2].CertificateEnds = now.Add(48*time.Hour), now.Add(24*time.Hour)
		}), "expiring risk n1 n3 left 86400"},
		{"an upgrade is under way", mesh(3, first(func(n *api.NodeStatus) { n.Version = "2" })), "versions note 1 2"},
		{"a node is emptied", mesh(4, first(func(n *api.NodeStatus) {
			n.Draining, n.Waits, n.Repair = api.IsDraining, api.WaitsCopies, &api.Repair{Bytes: 5}
		})), "draining note n1 5 B"},
		{"a node cannot be emptied", mesh(4, first(func(n *api.NodeStatus) { n.Draining, n.Waits = api.IsDraining, api.WaitsRoom })), "stuck risk n1"},
		{"a node is empty", mesh(4, first(func(n *api.NodeStatus) { n.Draining = api.IsEmpty })), "empty note n1"},
		{"conversions failed on a node", mesh(4, first(func(n *api.NodeStatus) { n.AsideUntil = now })), "aside note n1"},
		{"the worst comes first", mesh(5, first(func(n *api.NodeStatus) { n.Version, n.ClockOff = "2", true }), becomes("dead", time.Second, 4)), "gone bad n4 for 1 safe, clock risk n1, versions note 1 2"},
	} {
		t.Run(test.name, func(t *testing.T) {
			var all []string
			for _, f := range test.findings() {
				all = append(all, shortly(f))
				if text := f.String(); text == f.Kind+" "+strings.Join(f.Nodes, ", ") || strings.Contains(text, "%!") {
					t.Errorf("%s is told as %q", f.Kind, text)
				}
			}
			if got := strings.Join(all, ", "); got != test.want {
				t.Errorf("found %q, want %q", got, test.want)
			}
		})
	}
}

// shortly is a finding on a line.
func shortly(f api.Finding) string {
	words := append([]string{f.Kind, f.Level}, append(f.Nodes, f.Versions...)...)
	if f.For > 0 {
		words = append(words, fmt.Sprint("for ", f.For))
	}
	if f.Left > 0 {
		words = append(words, fmt.Sprint("left ", f.Left))
	}
	if f.Bytes > 0 {
		words = append(words, fmt.Sprint(f.Bytes, " B"))
	}
	if f.Of > 0 {
		words = append(words, fmt.Sprint(f.Count, " of ", f.Of))
	} else if f.Count > 0 {
		words = append(words, fmt.Sprint(f.Count))
	}
	if f.Files != "" {
		words = append(words, f.Files)
	}
	if f.Edge {
		words = append(words, "edge")
	}
	return strings.Join(words, " ")
}

func TestFindingsAboutSeveralNodesUseThePlural(t *testing.T) {
	for _, kind := range []string{api.FoundGone, api.FoundOff, api.FoundSilent, api.FoundDisk, api.FoundHalted, api.FoundFull, api.FoundLow, api.FoundClock, api.FoundAside, api.FoundEmpty, api.FoundNoFFmpeg} {
		text := api.Finding{Kind: kind, Nodes: []string{"a", "b"}, For: 5}.String()
		for _, singular := range []string{"b is ", "b has ", " it ", " its "} {
			if strings.Contains(text+" ", singular) {
				t.Errorf("got %q, want no %q", text, singular)
			}
		}
	}
}
