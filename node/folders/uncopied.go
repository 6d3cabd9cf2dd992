package folders

import (
	"context"
	"maps"
	"slices"

	"malla/blobs"
	"malla/cluster/state"
)

// markUncopied commits which of the files have left the folder before their copies were made, so
// that neither the trash nor a backup expects their data.
func (l *scan) markUncopied(ctx context.Context, files []*state.Media) error {
	view := l.cfg.State.View()
	files = slices.DeleteFunc(files, func(m *state.Media) bool { return m.Stored || !view.ExpectsCopies(m) })
	if len(files) == 0 || view.Level() < state.DurableLevel {
		return nil
	}
	absent := map[blobs.Blob][]state.FileVersion{}
	for _, m := range files {
		absent[m.Content.Blob] = append(absent[m.Content.Blob], m.Version())
	}
	for _, k := range l.cache.Files {
		delete(absent, k.blob)
	}
	var uncopied []state.FileVersion
	for _, b := range l.cfg.Nowhere(ctx, slices.Collect(maps.Keys(absent))) {
		uncopied = append(uncopied, absent[b]...)
	}
	for some := range slices.Chunk(uncopied, filesPerEntry) {
		if _, err := l.cfg.Proposer.Propose(ctx, state.MarkUncopied{Source: l.source.ID, Files: some, At: l.cfg.Now().UTC()}); err != nil {
			return err
		}
	}
	return nil
}

// departed returns the folder's missing items and its entries in the trash, as far as this scan
// covers them.
func (l *scan) departed() []*state.Media {
	all := slices.Clone(l.gone)
	for x := range l.view.TrashOf(l.source.Owner) {
		if x.OnlyFrom(l.source.ID) && !l.hidden(x.Media.In) {
			all = append(all, &x.Media)
		}
	}
	return all
}
