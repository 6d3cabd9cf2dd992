// Package space reports what replacing the videos of a folder saves, and how far the rules are with each. It reads only the
// state. Package rules does the work.
package space

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/rules"
)

// A Query selects a page of a report.
type Query struct {
	Owner  state.UserID
	Folder state.FolderID
	Preset state.Preset // for the videos that no rule is for

	State     api.SpaceState // only the files in this state; empty: all
	Unchecked bool           // only those that have yet to be checked for damage
	Cursor    string
	Limit     int
}

// A Reporter makes reports from one view.
type Reporter struct {
	View  *state.View
	Alive func(state.NodeID) bool
	Now   time.Time
}

// Report returns a page without the rule and the progress of jobs. rule is the ID of the former, or "".
func (r Reporter) Report(q Query) (_ api.SpaceReport, rule state.RuleID, _ error) {
	after, err := parseCursor(q.Cursor)
	if err != nil {
		return api.SpaceReport{}, "", err
	}
	s := newSurvey(r, q)
	above := s.rulesAbove(q.Folder)
	s.walk(q.Folder, above)
	covering := s.withRulesOf(q.Folder, above)
	if len(covering) > 0 {
		rule = covering[max(0, slices.IndexFunc(covering, isActive))].Rule.ID // one that runs counts, however far above it is
	}

	report := s.totals()
	report.RulesBelow = s.below
	report.Folder = cmp.Or(r.View.PathOfFolder(q.Folder), "/")
	var page []*video
	page, report.Next = pageOf(s.videos, q, after)
	report.Files = make([]api.SpaceFile, len(page))
	for i, one := range page {
		report.Files[i] = s.fileOf(one)
	}
	return report, rule, nil
}

func isActive(r *rule) bool { return !r.Rule.Paused }

// totals sums up all videos.
func (s *survey) totals() api.SpaceReport {
	report := api.SpaceReport{Videos: len(s.videos), Codecs: []api.CodecShare{}}
	counts := map[api.SpaceState]*int{
		api.SpaceConverting: &report.Counts.Converting,
		api.SpaceWaiting:    &report.Counts.Waiting,
		api.SpaceReplaced:   &report.Counts.Replaced,
		api.SpaceDamaged:    &report.Counts.Damaged,
		api.SpaceStays:      &report.Counts.Stays,
	}
	codecs, readOnly := map[string]api.CodecShare{}, map[state.SourceID]int{}
	for _, one := range s.videos {
		size := one.item.Size()
		*counts[one.state]++
		report.Bytes += size
		report.Expected += cmp.Or(one.expected, size)
		if one.original > 0 {
			report.Saved += one.original - size
		}
		if !one.undoUntil.IsZero() {
			report.Kept += one.original
		}
		if one.state == api.SpaceWaiting && !one.hasRule {
			report.WithoutRule++
		}
		if one.unchecked {
			report.Unchecked++
		}
		if one.reason == api.SpaceNotAllowed {
			readOnly[one.item.Source]++
		}
		share := codecs[one.codec]
		codecs[one.codec] = api.CodecShare{Codec: one.codec, Videos: share.Videos + 1, Bytes: share.Bytes + size}
	}

	report.Codecs = slices.AppendSeq(report.Codecs, maps.Values(codecs))
	slices.SortFunc(report.Codecs, func(a, b api.CodecShare) int {
		return cmp.Or(cmp.Compare(b.Bytes, a.Bytes), cmp.Compare(a.Codec, b.Codec))
	})
	report.ReadOnly = s.readOnlyFolders(readOnly)
	return report
}

// readOnlyFolders describes served folders, with the number of videos that wait for each. Only administrators learn where they are.
func (s *survey) readOnlyFolders(waiting map[state.SourceID]int) (all []api.ReadOnlyFolder) {
	owner, _ := s.View.User(s.query.Owner)
	for _, id := range slices.Sorted(maps.Keys(waiting)) {
		source, _ := s.View.Source(id)
		folder := api.ReadOnlyFolder{Path: cmp.Or(source.As, "/"), Videos: waiting[id]}
		if owner.Role == state.Admin {
			folder.ID, folder.Dir = string(id), source.Dir
		}
		all = append(all, folder)
	}
	return all
}

// fileOf returns a video in API form. Only here is its whole conversion planned, because that takes too long for all.
func (s *survey) fileOf(one *video) api.SpaceFile {
	m := one.item
	file := api.SpaceFile{
		ID: string(m.ID), Path: s.View.PathOf(m), Codec: one.codec, Bytes: m.Size(), Duration: m.Content.Duration,
		State: one.state, Reason: one.reason, Details: one.details, Expected: one.expected, Job: string(one.job),
		Original: one.original, UndoUntil: api.WireTime(one.undoUntil), DamageAt: one.damageAt,
	}
	if check, ok := s.View.FileCheck(m); ok {
		file.CheckedAt, file.Damaged = api.WireTime(check.At), check.Damaged
	}
	if one.state != api.SpaceWaiting && one.state != api.SpaceConverting {
		return file
	}
	if ask, objection, err := rules.Replacing(*one.preset, m); objection == "" && err == nil {
		file.Sample = &api.SampleRecipe{InputFile: file.ID, OutputFormat: ask.Format, Options: ask.Options}
	}
	return file
}
