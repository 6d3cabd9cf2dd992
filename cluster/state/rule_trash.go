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

// restoreVersions returns the versions that went to the trash with a restored file or its cue tracks to their rules, if those still exist.
func (t *tx) restoreVersions(original *Trashed) error {
	id := original.Media.ID
	for _, x := range collect(trash.Each(t.records, "owner", key(string(original.Media.Owner), original.Index))) {
		if x.RuleFile == nil {
			continue
		}
		f, m := *x.RuleFile, t.view().Item(x.RuleFile.Media)
		if m == nil || m.ID != id && (m.Within == nil || m.Within.Media != id) || !m.Had(f.Input) {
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
		t.setSuperseded(m.ID, nil)
	}
	return nil
}
