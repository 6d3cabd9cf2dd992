package node

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	"malla/cluster/state"
	"malla/httpapi"
	"malla/node/ffmpeg"
)

// settings returns the flags that apply to all nodes as mesh settings.
func (c Config) settings() state.Settings {
	return state.Settings{
		Signup: state.Signup(c.Signup), PublicURL: c.PublicURL, Copies: c.Copies, Ack: string(c.Ack), Voters: c.Voters,
		TrashKeep: max(0, c.TrashKeep), JobsKeep: c.JobsKeep, MaxDuration: min(c.MaxDuration, state.MaxMaxDuration),
	}
}

// settings returns the mesh settings, or this node's flags if the mesh has none. That is the case
// while some node runs an older version, or just after the first node has started.
func (n *Node) settings() state.Settings {
	if s, agreed := n.state.View().Settings(); agreed {
		return s
	}
	return n.cfg.settings()
}

// commitFirstSettings commits this node's flags as the mesh settings if there are none yet, once all
// nodes support settings. It runs on the leader.
func (n *Node) commitFirstSettings(ctx context.Context) {
	first := n.cfg.settings()
	first.CutOff = state.DefaultCutOff
	for {
		view := n.state.View()
		if _, agreed := view.Settings(); agreed {
			return
		}
		var again <-chan time.Time
		if view.Level() >= state.SettingsLevel {
			if _, err := n.cluster.Propose(ctx, state.SetSettings{Settings: first, At: time.Now().UTC()}); err == nil {
				n.log.Info("initial mesh settings saved; use malla settings to show or change them",
					"signup", first.Signup, "copies", first.Copies, "voters", first.Voters)
				return
			}
			again = time.After(time.Second)
		}
		select {
		case <-view.Changed():
		case <-again:
		case <-ctx.Done():
			return
		}
	}
}

// followSettings applies the mesh settings to this node's components whenever they change.
func (n *Node) followSettings(ctx context.Context) error {
	for known := uint64(0); ; {
		view := n.state.View()
		if s, agreed := view.Settings(); agreed && s.Changed != known {
			known = s.Changed
			n.replica.SetCopies(s.Copies, Ack(s.Ack))
			if n.ffmpeg != nil {
				n.ffmpeg.Allow(ffmpeg.Policy{MaxDuration: s.MaxDuration})
			}
			for _, o := range n.overruled() {
				n.log.Warn("a flag of this node differs from the mesh setting and is ignored: remove the flag, or change the setting with malla settings",
					"setting", o.Setting, "flag", o.Value, "mesh", o.Holds)
			}
		}
		if !waitFor(ctx, view.Changed()) {
			return ctx.Err()
		}
	}
}

// settingFlags lists the settings that also have a flag: the flag's name without dashes, the setting's
// name, and a function that formats the value.
var settingFlags = []struct {
	flag, setting string
	text          func(state.Settings) string
}{
	{"signup", "signup", func(s state.Settings) string { return string(s.Signup) }},
	{"public-url", "public_url", func(s state.Settings) string { return s.PublicURL }},
	{"copies", "copies", func(s state.Settings) string { return strconv.Itoa(s.Copies) }},
	{"ack", "ack", func(s state.Settings) string { return s.Ack }},
	{"voters", "voters", func(s state.Settings) string { return strconv.Itoa(s.Voters) }},
	{"trash-keep", "trash_keep", func(s state.Settings) string { return httpapi.ShortTime(s.TrashKeep) }},
	{"jobs-keep", "jobs_keep", func(s state.Settings) string { return httpapi.ShortTime(s.JobsKeep) }},
	{"max-duration", "max_duration", func(s state.Settings) string { return httpapi.ShortTime(s.MaxDuration) }},
}

// overruled returns this node's explicitly set flags that the mesh settings override.
func (n *Node) overruled() []httpapi.Overruled {
	agreed, there := n.state.View().Settings()
	if !there {
		return nil
	}
	var all []httpapi.Overruled
	mine, usual := n.cfg.settings(), Defaults().settings()
	for _, f := range settingFlags {
		given := slices.Contains(n.cfg.Given, f.flag)
		if n.cfg.Given == nil {
			given = f.text(mine) != f.text(usual)
		}
		if holds := f.text(agreed); given && f.text(mine) != holds {
			all = append(all, httpapi.Overruled{Node: n.name, Setting: f.setting, Flag: "--" + f.flag, Value: f.text(mine), Holds: holds})
		}
	}
	return all
}

const overruledPath = "/overruled"

// serveOverruled sends this node's overridden flags to another node.
func (n *Node) serveOverruled(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	json.NewEncoder(w).Encode(n.overruled())
}

// allOverruled returns the overridden flags of all live nodes. Nodes that do not answer in time are
// left out.
func (n *Node) allOverruled(ctx context.Context) []httpapi.Overruled {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	var nodes []nodeInfo
	for _, k := range n.peers.nodeInfos() {
		if k.record.ID == n.id || k.alive() {
			nodes = append(nodes, k)
		}
	}
	answers := make([][]httpapi.Overruled, len(nodes))
	var asking sync.WaitGroup
	for i, k := range nodes {
		asking.Go(func() { answers[i] = n.overruledAt(ctx, k.record.ID) })
	}
	asking.Wait()
	return slices.Concat(answers...)
}

func (n *Node) overruledAt(ctx context.Context, id state.NodeID) []httpapi.Overruled {
	if id == n.id {
		return n.overruled()
	}
	var theirs []httpapi.Overruled
	if n.link.GetJSON(ctx, string(id), overruledPath, 1<<16, &theirs) != nil {
		return nil
	}
	return theirs
}
