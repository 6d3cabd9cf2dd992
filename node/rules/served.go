package rules

import (
	"context"
	"fmt"
	"slices"

	"malla/cluster/state"
	"malla/node/originals"
)

// A rule replaces a served file only if its folder allows that. The result then waits in the mesh until the folder's node has
// written it: see package folders.

// maxWaitingResults is how many results may wait for one folder before rules start no more jobs for it.
const maxWaitingResults = 4

// ReplacingFormat returns the format of the result for an item. Other programs know a served file by its name, so that stays if it can.
func ReplacingFormat(preset state.Preset, m *state.Media) string {
	if m.Source == "" || m.Content.Kind != "video" {
		return preset.Format
	}
	_, format := originals.FilmName(m.In)
	return format
}

// objectionOfFolder asks the node of a served file whether a result could take its place, so that none is made for nothing.
func (cfg Config) objectionOfFolder(ctx context.Context, m *state.Media, format string) (objection string, err error) {
	why, err := cfg.Objection(ctx, m, format)
	if why != "" {
		objection = state.OriginalKept + why + "."
	}
	return objection, err
}

// congestedFolders returns the served folders that have too many results waiting, as when their disk is full.
func congestedFolders(v *state.View) (all []state.SourceID) {
	waiting := map[state.SourceID]int{}
	for f := range v.AwaitingFolders() {
		m := v.Item(f.Media)
		if m == nil || m.MissingAt != 0 {
			continue
		}
		waiting[m.Source]++
		if waiting[m.Source] == maxWaitingResults {
			all = append(all, m.Source)
		}
	}
	slices.Sort(all)
	return all
}

// whyFolderWaits returns why a served file cannot be replaced now, although it may have copies that can be read, or "".
func whyFolderWaits(v *state.View, m *state.Media, alive func(state.NodeID) bool) string {
	s, served := v.Source(m.Source)
	n, _ := v.Node(s.Node)
	switch {
	case !served:
		return ""
	case !alive(s.Node):
		return fmt.Sprintf("Some files are on the node %s, which is offline.", n.Name)
	case !s.AwayAt.IsZero():
		return fmt.Sprintf("Some files are on a disk of the node %s, which is disconnected.", n.Name)
	case m.MissingAt != 0:
		return "Some files are missing from their folder."
	case m.Unhashed(): // only a hash shows that the job and the node have read the same file
		return "Some files have not been hashed yet: see malla folders."
	}
	return ""
}

// hasLeftAllowedFolder reports whether a record of a replacing rule is for a served file that the rule may no longer replace.
func hasLeftAllowedFolder(v *state.View, f *state.RuleFile, m *state.Media) bool {
	return (m.Source != "" || f.State == state.AwaitsFolder) && !v.MayReplaceInFolder(m)
}

// whyResultsWait returns why the results of a rule have not been written to their folders, or "".
func whyResultsWait(v *state.View, id state.RuleID, alive func(state.NodeID) bool) string {
	for f := range v.RuleFilesIn(id, state.AwaitsFolder) {
		if m := v.Item(f.Media); m != nil && whyFolderWaits(v, m, alive) != "" {
			return whyFolderWaits(v, m, alive)
		}
		if f.Reason != "" {
			return f.Reason
		}
	}
	return ""
}

// refusalOfFolder returns why a replacing rule leaves out a served file that it selects, or "".
func refusalOfFolder(v *state.View, m *state.Media) string {
	switch s, served := v.Source(m.Source); {
	case served && !s.AllowsReplace:
		return v.ReplacingRefusal(&s)
	case served && m.Stored:
		return "Files that are in an external folder and were also uploaded are not replaced."
	}
	return ""
}
