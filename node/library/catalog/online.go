package catalog

import (
	"strings"

	"malla/cluster/state"
)

// OnlineNFO returns the description from TMDB of an item, or of its series or season. It looks like an
// .nfo file that is in no folder.
func OnlineNFO(v *state.View, m *state.Media, of string) (state.Media, bool) {
	link := v.LookupLinkOf(v.MainVersion(m).ID)
	part := link.Part
	switch {
	case link.Key == "", of != "" && (part == "" || of != OfSeries && of != OfSeason):
		return state.Media{}, false
	case of == OfSeries:
		part = ""
	case of == OfSeason:
		part, _, _ = strings.Cut(part, "/")
	}
	l, _ := v.Lookup(link.Key, part)
	content := state.Content{Blob: l.NFO, Kind: state.Sidecar, Tags: l.Tags}
	return state.Media{Owner: m.Owner, Name: "online.nfo", Content: content}, !l.NFO.Ref.IsZero()
}

// onlineTags returns the short fields of the result of [OnlineNFO].
func onlineTags(v *state.View, m *state.Media, of string) state.Tags {
	nfo, _ := OnlineNFO(v, m, of)
	return nfo.Content.Tags
}
