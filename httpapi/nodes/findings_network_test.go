package nodes

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"malla/httpapi/api"
)

func TestFindingsNameTheSimplestCure(t *testing.T) {
	now := time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)
	node := func(name, state string, since time.Duration, unreachableFrom ...string) api.NodeStatus {
		n := api.NodeStatus{Name: name, Role: "voter", State: state, Since: now.Add(-since), Slots: 1}
		if unreachableFrom != nil {
			n.Unreachable = &api.Unreachable{From: unreachableFrom, Isolated: true}
		}
		return n
	}
	const day = 24 * time.Hour
	desktop, unplugged := node("desktop", "alive", day), node("desktop", "alive", day)
	unplugged.NoNetwork = true
	for _, c := range []struct {
		name      string
		nodes     []api.NodeStatus
		says, not string // not: words, separated by commas
	}{
		{"two are off for a minute", []api.NodeStatus{desktop, node("nas", "dead", time.Minute), node("pi", "dead", day)}, "start nas, pi", "recover,forget"},
		{"two were stopped", []api.NodeStatus{desktop, node("nas", "left", day), node("pi", "left", day)}, "start nas, pi", "recover,forget"},
		{"two are dead for a day", []api.NodeStatus{desktop, node("nas", "dead", day), node("pi", "dead", day)},
			"start them again, or see malla recover", "forget"},
		{"this one has no network", []api.NodeStatus{unplugged, node("nas", "dead", day), node("pi", "dead", day)}, "desktop has no network", "recover,start"},
		{"one runs behind a firewall", []api.NodeStatus{desktop, node("nas", "alive", day), node("pi", "dead", day, "desktop", "nas")},
			"desktop, nas cannot reach pi", "start,forget"},
		{"one is off, and one runs behind a firewall", []api.NodeStatus{desktop, node("nas", "dead", time.Minute), node("pi", "alive", day, "desktop")},
			"read-only: start nas again", "recover,forget"},
		{"two do", []api.NodeStatus{desktop, node("nas", "dead", day, "desktop"), node("pi", "dead", day, "desktop")},
			"desktop cannot reach nas, pi", "recover,start"},
	} {
		text := fmt.Sprint(healthInput{nodes: c.nodes, copies: 3, now: now}.findings())
		if !strings.Contains(text, c.says) {
			t.Errorf("%s: got %s, want %q", c.name, text, c.says)
		}
		for word := range strings.SplitSeq(c.not, ",") {
			if strings.Contains(text, word) {
				t.Errorf("%s: got %s, want no %q", c.name, text, word)
			}
		}
	}
}
