package ingest

import (
	"context"
	"crypto/rand"
	"slices"

	"malla/cluster/state"
	"malla/node/probe"
)

// replacesItem reports whether a served file takes over the item of its predecessor.
func replacesItem(view *state.View, one state.Arrival, content state.Content) bool {
	if one.Replaces == nil {
		return false
	}
	old, ok := view.ItemOfVersion(one.Source, one.Replaces.ServedVersion)
	return ok && old.Content.Kind == content.Kind && (!one.Replaces.Presumed || isOtherEncoding(old.Content, content))
}

// isOtherEncoding reports whether a film is what malla shrink makes of an old one, or undoes. A name, a date and a length are not
// enough, because the film gets the links and the age rating of the old one.
func isOtherEncoding(old, film state.Content) bool {
	a, _ := probe.InfoOf(old).Video()
	b, hasVideo := probe.InfoOf(film).Video()
	width, height := a.Size()
	newWidth, newHeight := b.Size()
	if !hasVideo || !state.SameLength(old.Duration, film.Duration) || width != newWidth || height != newHeight {
		return false
	}
	return a.Shrunk != b.Shrunk || differsOnlyInTracks(old, film)
}

func differsOnlyInTracks(a, b state.Content) bool {
	return isShrunk(a) == isShrunk(b) && (hasFewerTracks(a, b) || hasFewerTracks(b, a))
}

// hasFewerTracks reports whether one file has only some of the tracks of another, and no others.
func hasFewerTracks(some, all state.Content) bool {
	left := slices.Collect(all.Streams.All())
	for s := range some.Streams.All() {
		i := slices.IndexFunc(left, func(t state.Stream) bool {
			return s.Type == t.Type && s.Codec == t.Codec && s.Profile == t.Profile && s.Channels == t.Channels && s.Language == t.Language
		})
		if i < 0 {
			return false
		}
		left = slices.Delete(left, i, i+1)
	}
	return len(left) > 0
}

func isShrunk(c state.Content) bool {
	film, _ := probe.InfoOf(c).Video()
	return film.Shrunk
}

// replaceItem gives the predecessor of a served file that file's content.
func (l *Importer) replaceItem(ctx context.Context, one state.Arrival, content state.Content) (state.Media, uint64, error) {
	old, _ := l.cfg.State.View().ItemOfVersion(one.Source, one.Replaces.ServedVersion)
	made, err := l.cfg.Proposer.Propose(ctx, state.ReplaceServedFile{
		Source:    one.Source,
		Old:       one.Replaces.ServedVersion,
		In:        one.In,
		Content:   content,
		Recording: one.Recording,
		Written:   one.Written,
		SameVideo: differsOnlyInTracks(old.Content, content),
		TrashID:   state.MediaID(rand.Text()),
		At:        l.cfg.Now().UTC(),
	})
	if err != nil {
		return state.Media{}, 0, err
	}
	return l.added(made)
}
