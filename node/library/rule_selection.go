package library

import (
	"iter"
	"slices"
	"time"

	"malla/cluster/state"
	"malla/node/library/catalog"
)

// A Selection decides which files a rule is for. It does not keep a view.
type Selection struct {
	Rule   state.ConversionRule
	listed map[state.MediaID]bool // nil for a folder
}

// Select returns the selection of one of the user's rules. That of a playlist or of episodes is for the current view only.
func (u User) Select(r state.ConversionRule) Selection {
	s := Selection{Rule: r}
	if r.Folder != "" {
		return s
	}
	s.listed = map[state.MediaID]bool{}
	files := u.nextEpisodes(r.NextEpisodes)
	if p, ok := u.View().Playlist(r.Playlist); ok && p.Owner == u.ID && p.Rules == nil {
		files = u.entries(&p)
	}
	for m := range files {
		s.listed[u.View().MainVersion(m).ID] = true
	}
	return s
}

// nextEpisodes yields the next n episodes of each series that the user is watching, with the one that they have begun.
func (u User) nextEpisodes(n int) iter.Seq[*state.Media] {
	return func(yield func(*state.Media) bool) {
		if n == 0 {
			return
		}
		videos, seen := u.Videos(state.All), map[*catalog.Entry]bool{nil: true}
		for _, p := range u.positionsSince(u.Now().Add(-maxNextUpAge)) {
			e := videos.Catalog.EntryOf(p.Media)
			if e == nil || seen[e.Series] {
				continue
			}
			seen[e.Series] = true
			s := u.SeriesOf(videos.SeriesOf(e))
			if s == nil || s.Next == nil || s.Last.IsZero() {
				continue
			}
			next := s.Episodes[max(0, slices.IndexFunc(s.Episodes, func(e *catalog.Entry) bool { return e.Main().ID == s.Next.ID })):]
			for _, episode := range next[:min(n, len(next))] {
				if m := u.File(episode.Main()); m != nil && !yield(m) {
					return
				}
			}
		}
	}
}

// Listed returns the items of a playlist or of episodes, in no order. A folder has none.
func (s Selection) Listed() map[state.MediaID]bool { return s.listed }

// Has reports whether the rule is for an item. If the item is only too young, from is when it will be.
func (s Selection) Has(v *state.View, m *state.Media, now time.Time) (has bool, from time.Time) {
	r := &s.Rule
	switch {
	case r.Removed, m.Owner != r.Owner, m.Content.Kind != r.Preset.Kind, m.Guest, m.HasCueTracks(), v.MainVersion(m) != m:
		return false, time.Time{}
	case s.listed != nil && !s.listed[m.ID], s.listed == nil && !v.IsBelow(m, v.RuleFolder(r)):
		return false, time.Time{}
	}
	return s.Meets(m, now)
}

// Meets is like [Selection.Has], but looks only at the conditions of the rule.
func (s Selection) Meets(m *state.Media, now time.Time) (has bool, from time.Time) {
	r := &s.Rule
	if !meets(m, &r.If) {
		return false, time.Time{}
	}
	born := m.CreatedAt
	if m.Written != 0 {
		born = time.UnixMilli(m.Written)
	}
	if from = born.AddDate(0, 0, r.If.MinAgeDays); r.If.MinAgeDays > 0 && from.After(now) {
		return false, from
	}
	return true, time.Time{}
}

func meets(m *state.Media, c *state.Conditions) bool {
	codec := ""
	for s := range Tracks(m) {
		if s.Type == m.Content.Kind {
			codec = s.Codec
			break
		}
	}
	height := heightOf(m)
	return (c.Codecs == nil || slices.Contains(c.Codecs, codec)) && !slices.Contains(c.NotCodecs, codec) &&
		height >= c.MinHeight && (c.MaxHeight == 0 || height <= c.MaxHeight) && m.Content.BitRate >= c.MinBitRate
}
