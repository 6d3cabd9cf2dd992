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

// isOtherEncoding reports whether two files are as long as each other, but were encoded differently. That excludes two clips
// of a camera without a clock, which can have the same name, date and length.
func isOtherEncoding(a, b state.Content) bool {
	sameCodec := func(x, y state.Stream) bool { return x.Codec == y.Codec }
	sameCodecs := slices.EqualFunc(slices.Collect(a.Streams.All()), slices.Collect(b.Streams.All()), sameCodec)
	return state.SameLength(a.Duration, b.Duration) && (a.Container != b.Container || !sameCodecs || isShrunk(a) != isShrunk(b))
}

func isShrunk(c state.Content) bool {
	film, _ := probe.InfoOf(c).Video()
	return film.Shrunk
}

// replaceItem gives the predecessor of a served file that file's content.
func (l *Importer) replaceItem(ctx context.Context, one state.Arrival, content state.Content) (state.Media, uint64, error) {
	made, err := l.cfg.Proposer.Propose(ctx, state.ReplaceServedFile{
		Source:    one.Source,
		Old:       one.Replaces.ServedVersion,
		In:        one.In,
		Content:   content,
		Recording: one.Recording,
		Written:   one.Written,
		TrashID:   state.MediaID(rand.Text()),
		At:        l.cfg.Now().UTC(),
	})
	if err != nil {
		return state.Media{}, 0, err
	}
	return l.added(made)
}
