package state

import (
	"slices"
	"time"
)

// trashVersions moves the rules' versions of a served file to the trash, before its item goes for good. Nobody knows whether the
// file still exists. Since [FilmLevel].
func (t *tx) trashVersions(m *Media, at time.Time) {
	if t.view().Level() < FilmLevel {
		return
	}
	settings, _ := t.view().Settings()
	for _, item := range append(t.cueTracksOf(m), m) {
		for _, f := range slices.Collect(t.view().RuleFilesOf(item.ID)) {
			if f.State == HasVersion && !t.passToCopy(*f, item, at) {
				t.releaseToTrash(f, max(settings.TrashKeep, MinReplacedKeep), at)
			}
		}
	}
}

// noteTrashedVersion lets a version in the trash remember its record.
func (t *tx) noteTrashedVersion(f RuleFile) {
	if x, ok := t.view().Trashed(f.Version); ok {
		x.RuleFile = &f
		trash.put(t, &x)
	}
}

// restoreVersions returns the versions that went to the trash with a restored item to their rules, if those still exist.
func (t *tx) restoreVersions(original *Trashed) error {
	m := &original.Media
	for _, x := range collect(trash.Each(t.records, "owner", key(string(m.Owner), original.Index))) {
		f, ok := deref(x.RuleFile)
		if !ok || f.Media != m.ID || !m.Had(f.Input) {
			continue
		}
		_, known := t.view().RuleFile(m.ID, f.Target)
		if _, err := t.ruleOf(m.Owner, f.Rule); err != nil || known {
			continue
		}
		if err := t.restore(x, ""); err != nil {
			return err
		}
		t.putRuleFile(f)
	}
	return nil
}
