package folders

import (
	"context"
	"slices"

	"malla/cluster/state"
)

// trashOverdue moves items to the trash that have been missing for long, if their owner wants that. It
// only considers files that this scan did not find.
func (l *scan) trashOverdue(ctx context.Context) error {
	now, view := l.cfg.Now().UTC(), l.cfg.State.View()
	source, there := view.Source(l.source.ID)
	settings, agreed := view.Settings()
	if !there || !agreed || !source.MayTrashMissing(now) {
		return nil
	}
	var overdue []state.MediaID
	for _, old := range l.gone {
		if m, ok := view.File(old.ID); ok && m.Overdue(now) {
			overdue = append(overdue, m.ID)
		}
	}
	for some := range slices.Chunk(overdue, filesPerEntry) {
		done, err := l.cfg.Proposer.Propose(ctx, state.TrashMissing{
			Source: l.source.ID,
			Files:  some,
			Keep:   max(settings.TrashKeep, state.MinReplacedRetention),
			At:     now,
		})
		if err != nil {
			return err
		}
		if done.ID == "0" {
			return nil // nothing was moved: someone has changed their mind
		}
		l.log.Info("moved long-missing files of a served folder to the trash", "files", done.ID)
	}
	return nil
}
