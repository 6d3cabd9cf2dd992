package library

import (
	"malla/cluster/state"
	"malla/node/library/catalog"
	"malla/node/library/sidecar"
)

// NFOOf returns the .nfo file that describes an item, or its album, artist, series or season. Without a
// local one, it returns the description from TMDB.
func NFOOf(v *state.View, m *state.Media, of string) (state.Media, bool) {
	if f := catalog.SidecarsOf(v, m).Description(of); f != nil && f.Content.Blob.Size <= sidecar.MaxNFO {
		return *f, true
	}
	return catalog.OnlineNFO(v, v.ParentOf(m), of)
}
