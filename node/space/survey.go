package space

import (
	"cmp"
	"slices"
	"sync"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/library"
	"malla/node/media"
)

// A survey collects the videos of a folder and its subfolders.
type survey struct {
	Reporter
	query   Query
	level   int
	rules   map[state.FolderID][]*rule // the owner's that replace videos; the paused ones are last
	targets map[string]bool            // of those rules
	served  map[state.SourceID]servedFolder
	guesses guesser
	trashed func() map[state.MediaID]*state.Trashed // replaced item -> its original

	videos []*video
	below  []api.FolderRule
}

type servedFolder struct{ isReadOnly, isOffline bool }

type rule struct {
	library.Selection
	preset state.Preset
}

// A video is what a survey has found out about an item.
type video struct {
	item   *state.Media
	codec  string
	preset *state.Preset
	status

	expected  int64 // bytes; 0: it will probably stay
	unchecked bool
	hasRule   bool
}

func newSurvey(r Reporter, q Query) *survey {
	s := &survey{Reporter: r, query: q, level: r.View.Level(), rules: map[state.FolderID][]*rule{}, targets: map[string]bool{}, guesses: newGuesser()}
	s.trashed = sync.OnceValue(func() map[state.MediaID]*state.Trashed { return trashedOriginals(r.View, q.Owner) })
	s.served = map[state.SourceID]servedFolder{}
	for source := range r.View.Sources() {
		s.served[source.ID] = servedFolder{isReadOnly: !source.AllowsReplace, isOffline: !source.AwayAt.IsZero() || !r.Alive(source.Node)}
	}

	for _, paused := range []bool{false, true} {
		for stored := range r.View.RulesOf(q.Owner) {
			replacesVideos := stored.Replace && stored.Preset.Kind == "video" && !stored.Removed
			if folder := r.View.RuleFolder(stored); replacesVideos && stored.Paused == paused {
				s.rules[folder] = append(s.rules[folder], &rule{library.Selection{Rule: *stored}, r.View.UpgradedPreset(stored)})
				s.targets[stored.Target] = true
			}
		}
	}
	return s
}

// rulesAbove returns the rules of the folders that contain one, the nearest first.
func (s *survey) rulesAbove(id state.FolderID) (all []*rule) {
	for f, ok := s.View.Folder(id); ok; f, ok = s.View.Folder(f.Parent) {
		all = append(all, s.rules[f.Parent]...)
	}
	return all
}

func (s *survey) withRulesOf(id state.FolderID, above []*rule) []*rule {
	if own := s.rules[id]; own != nil {
		return slices.Concat(own, above)
	}
	return above
}

func (s *survey) walk(id state.FolderID, above []*rule) {
	covering := s.withRulesOf(id, above)
	if own := s.rules[id]; own != nil && id != s.query.Folder {
		s.below = append(s.below, api.FolderRule{Folder: s.View.PathOfFolder(id), Paused: !slices.ContainsFunc(covering, isActive)})
	}
	for m := range s.View.VideosLike(s.query.Owner, id, "") {
		if !m.Content.ByRule {
			s.videos = append(s.videos, s.examine(m, covering))
		}
	}
	for f := range s.View.FoldersIn(s.query.Owner, id) {
		s.walk(f.ID, covering)
	}
}

// examine returns the state of an item, and what it will probably become.
func (s *survey) examine(m *state.Media, covering []*rule) *video {
	film := videoTrack(m)
	one := &video{item: m, codec: film.Codec, preset: &s.query.Preset}
	taker, isDue := s.ruleFor(m, covering)
	if taker != nil {
		one.preset, one.hasRule = &taker.preset, true
	}
	guess := s.guesses.of(m, film, one.preset)
	check, checked := s.View.FileCheck(m)
	isMissing := m.MissingAt != 0 || !s.View.LostSince(m).IsZero()
	one.unchecked = !checked && !isMissing && !s.served[m.Source].isOffline

	one.status = s.statusOf(m, facts{check: check, objection: guess.objection, rule: taker, isDue: isDue, isCovered: len(covering) > 0, isMissing: isMissing})
	if one.state == api.SpaceConverting || one.state == api.SpaceWaiting {
		one.expected = cmp.Or(one.result, guess.bytes)
	}
	return one
}

// ruleFor returns the rule that takes an item, or nil. One that is not paused comes first.
func (s *survey) ruleFor(m *state.Media, covering []*rule) (found *rule, isDue bool) {
	for _, r := range covering {
		has, from := r.Meets(m, s.Now)
		switch {
		case has && !r.Rule.Paused:
			return r, true
		case found == nil && (has || !from.IsZero()):
			found, isDue = r, has
		}
	}
	return found, isDue
}

func videoTrack(m *state.Media) state.Stream {
	for track := range m.Content.Streams.All() {
		if track.Type == "video" && media.DecodeTraits(track.Traits).Unused == "" {
			return track
		}
	}
	return state.Stream{}
}
