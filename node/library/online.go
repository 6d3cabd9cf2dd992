package library

import (
	"malla/cluster/state"
)

// Results from online services are presented like sidecar files, but are in no folder.

// lookupOf returns the lookup of an item's film, series or album. It is zero if there is none.
func lookupOf(v *state.View, m *state.Media) (l state.Lookup) {
	if link := v.LookupLinkOf(v.MainVersion(m).ID); link.Key != "" {
		l, _ = v.Lookup(link.Key, "")
	}
	return l
}

// imageOr returns an image file with the given name and previews, or else fallback.
func imageOr(name string, previews state.Previews, fallback *state.Media) *state.Media {
	if !previews.Has(state.Poster) {
		return fallback
	}
	return &state.Media{Owner: fallback.Owner, Name: name, Content: state.Content{Kind: state.Sidecar}, Derived: state.Derived{Looks: previews}}
}

// orOnlinePoster returns local if it is an image file, or else the online poster of the episode's
// series, if there is one.
func orOnlinePoster(v *state.View, episode, local *state.Media) *state.Media {
	if local != episode {
		return local
	}
	return imageOr("poster.jpg", lookupOf(v, episode).Poster, local)
}
