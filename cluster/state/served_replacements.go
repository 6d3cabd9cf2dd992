package state

import (
	"iter"
	"path"
	"slices"
	"strings"
	"time"

	"malla/blobs"
)

// A served file is replaced on its disk: by its node for a rule, or by another program. The next scan reports that with
// [ReplaceServedFile], whoever did it. All of this is since [PreserveLevel].

// MayReplaceInFolder reports whether an item is a served file that rules may replace.
func (v *View) MayReplaceInFolder(m *Media) bool {
	s, _ := v.Source(m.Source)
	_, final := v.Final(m)
	return s.AllowsReplace && s.Owner == m.Owner && m.IsOnlyServed() && !final
}

// IsOnlyServed reports whether an item is a file of its own in a served folder, and was not uploaded too.
func (m *Media) IsOnlyServed() bool {
	return m.External() && m.In != "" && m.Within == nil && !m.HasCueTracks() && m.Content.Kind != Sidecar
}

// ReplacingRefusal returns why rules do not replace the files of a folder, for its owner. Only administrators learn where it is.
func (v *View) ReplacingRefusal(s *Source) string {
	dir := "DIR"
	if owner, _ := v.User(s.Owner); owner.Role == Admin {
		dir = s.Dir
	}
	return "malla may not replace files in the external folder /" + s.As + ". An administrator can allow it: malla folders change " + dir + " --allow-replace"
}

// setAllowsReplace changes s, a private copy, and has the owner's replacing rules look at their files again.
func (t *tx) setAllowsReplace(s *Source, allows bool) {
	if s.AllowsReplace == allows {
		return
	}
	s.AllowsReplace = allows
	t.reviseReplacingRules(s.Owner)
}

// reviseReplacingRules has a user's replacing rules look at their files again.
func (t *tx) reviseReplacingRules(owner UserID) {
	for _, r := range slices.Collect(t.view().RulesOf(owner)) {
		if r.Replace {
			t.reviseRule(*r)
		}
	}
}

// ResultName returns the name that the file of a served item gets from a result in a format.
func (m *Media) ResultName(format string) string {
	name := path.Base(m.In)
	ext := path.Ext(name)
	if strings.EqualFold(ext, "."+format) || (strings.EqualFold(ext, ".m4v") && format == "mp4") {
		return name
	}
	return strings.TrimSuffix(name, ext) + "." + format
}

// A WaitingResult is the output of a job that has been proved, and that a node has yet to write to its folder.
type WaitingResult struct {
	Blob   blobs.Blob `json:"blob"`
	Format string     `json:"format"`
}

func (f *RuleFile) referencedBlobs() blobRefs {
	if f.Result == nil {
		return blobRefs{}
	}
	return blobRefs{f.Result.Blob.Ref}
}

// AwaitingFolders yields the records of all rules that are in the state [AwaitsFolder].
func (v *View) AwaitingFolders() iter.Seq[*RuleFile] {
	return func(yield func(*RuleFile) bool) {
		for r := range v.AllRules() {
			for f := range v.RuleFilesIn(r.ID, AwaitsFolder) {
				if !yield(f) {
					return
				}
			}
		}
	}
}

// NoteUnwritten records why a node has not written a result to its folder. It fails with Stale if that no longer waits.
type NoteUnwritten struct {
	Media   MediaID   `json:"media"`
	Target  string    `json:"target"`
	Result  blobs.Ref `json:"result"`
	Reason  string    `json:"reason"`             // safe to show
	GivesUp bool      `json:"gives_up,omitempty"` // the file is skipped, and the result is dropped
}

func (NoteUnwritten) level() int { return PreserveLevel }

func (c NoteUnwritten) apply(t *tx) (string, error) {
	f, _ := t.view().RuleFile(c.Media, c.Target)
	if f.Result == nil || f.Result.Blob.Ref != c.Result {
		return "", Errorf(Stale, "the result no longer waits for its folder")
	}
	if c.Reason == "" {
		return "", Errorf(Invalid, "a result that was not written needs a reason")
	}

	f.Reason = c.Reason
	if c.GivesUp {
		f.State, f.Result = ConversionSkipped, nil
	}
	t.putRuleFile(f)
	return string(c.Media), nil
}

// A ServedVersion is the content that an item had at a path in a served folder.
type ServedVersion struct {
	File FileVersion `json:"file"`
	In   string      `json:"in"`
}

// ItemOfVersion returns the item that still has a version, if another encoding may take its ID.
func (v *View) ItemOfVersion(source SourceID, old ServedVersion) (Media, bool) {
	m, ok := v.ItemOfFile(source, old.In)
	return m, ok && m.Version() == old.File && m.IsOnlyServed()
}

// ReplaceServedFile gives an item the file that has taken the place of its own: a smaller encoding of it, or its original again.
// The item keeps its ID, and usually no rule replaces it afterwards. It fails with Stale if the item has changed.
type ReplaceServedFile struct {
	Source    SourceID      `json:"source"`
	Old       ServedVersion `json:"old"`
	In        string        `json:"in"` // path of the new file
	Content   Content       `json:"content"`
	Recording uint64        `json:"recording,omitempty"`
	Written   int64         `json:"written,omitempty"`
	SameVideo bool          `json:"same_video,omitempty"` // only other tracks differ, so a rule may still replace it
	TrashID   MediaID       `json:"trash_id"`             // for the old content, if the mesh has copies of it
	At        time.Time     `json:"at"`
}

func (ReplaceServedFile) level() int { return PreserveLevel }

func (c ReplaceServedFile) apply(t *tx) (string, error) {
	old, ok := t.view().ItemOfVersion(c.Source, c.Old)
	if !ok {
		return "", Errorf(Stale, "the file that it replaces has changed")
	}
	if c.In == "" || c.TrashID == "" || c.Content.Blob.Ref.IsZero() || c.Content.Kind != old.Content.Kind {
		return "", Errorf(Invalid, "a replacement needs a path, an id for the trash, and content of the same kind")
	}

	if other := t.itemAt(c.Source, c.In); other != nil && other.ID != old.ID {
		t.displace(other, c.At)
	}
	t.trashOld(&old, AddMedia{ID: c.TrashID, At: c.At, durable: true})
	if _, trashed := t.view().Trashed(c.TrashID); trashed { // no rule replaces it if it is restored
		t.putRuleFile(RuleFile{Media: c.TrashID, Target: finalTarget, Owner: old.Owner, State: Final, Input: old.Content.Blob.Ref, At: c.At})
	}
	t.forgetFiles(old.ID) // other folders import what they have now
	t.dropFile(c.Source, c.In)
	t.markFound(c.Content.Blob.Ref)
	_, wasFinal := t.view().Final(&old)
	by := t.countReplacement(&old, c.Content.Blob.Size)

	moved := old
	moved.Source, moved.In, moved.Written, moved.FirstRef = c.Source, c.In, c.Written, 0
	moved.setPresent()
	ext := extensionOf(c.In)
	if t.isNameTaken(&old, ext) {
		ext = extensionOf(old.FileName())
	}
	next := Media{Content: c.Content, Recording: c.Recording, Derived: t.derivedFrom(c.Content.Blob.Ref)}
	m := t.setContent(&old, moved, &next, ext, c.At)
	t.takeSharesBack(m)
	t.records.blobsChanged = t.index

	if final, _ := t.view().Final(m); c.SameVideo && !wasFinal && by == "" {
		ruleFiles.drop(t, &final)
	} else if m.Size() < old.Size() {
		final.Replaced, final.ReplacedBy = new(old.Content.Blob), by
		t.putRuleFile(final)
	}
	return string(m.ID), nil
}

// countReplacement is called before a served item gets content of a size. It drops the results that wait for the item, and updates
// the figures of the rule whose replacement this is or undoes. It returns the rule that has made the content, or "".
func (t *tx) countReplacement(old *Media, size int64) (by RuleID) {
	count := func(id RuleID, files int) {
		if r, ok := t.view().Rule(id); ok {
			r.Replaced, r.Saved = r.Replaced+files, r.Saved+old.Size()-size
			conversionRules.put(t, &r)
		}
	}
	if final, _ := t.view().Final(old); final.Replaced != nil && final.Replaced.Size == size {
		count(final.ReplacedBy, -1)
	}

	for _, f := range slices.Collect(t.view().RuleFilesOf(old.ID)) {
		if f.Result == nil {
			continue
		}
		ruleFiles.drop(t, f)
		if by == "" && f.Result.Blob.Size == size { // the file may not be hashed yet
			by = f.Rule
			count(by, 1)
		}
	}
	return by
}
