package state

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"
)

// VersionsFolder is the folder for the versions that rules make. It has a subfolder for each preset.
const VersionsFolder = "Versions"

const (
	// OriginalKept begins each reason why a file was not replaced.
	OriginalKept = "The original was kept: "
	// ObjectionChanged is one of those reasons, and ObjectionNameTaken begins another.
	ObjectionChanged   = "it has changed or moved"
	ObjectionNameTaken = "its folder already has a file named "
	// MinReplacedKeep is how long a replaced original stays in the trash at least, whatever the settings say.
	MinReplacedKeep = 7 * 24 * time.Hour

	resultNotKept = "result_not_kept" // the code of a note
)

// completeRuleJob stores the output of a job, a private copy, as its rule says. If it must not, the job gets a note instead.
func (t *tx) completeRuleJob(j *Job, out Content, id MediaID, at time.Time) error {
	f, waits := t.view().fileOfJob(j)
	r, err := t.ruleOf(j.Owner, f.Rule)
	m := t.view().Item(j.Input.Media)
	if !waits || err != nil || m == nil || m.Owner != j.Owner || !m.Had(f.Input) {
		return Errorf(Conflict, "the file has changed during the conversion")
	}
	if err := t.checkMayAddFiles(j.Owner); err != nil {
		return err
	}
	j.OutputSize, f.At = out.Blob.Size, at
	if r.Replace {
		f.Reason = t.whyNotReplace(&r, m, j, &out)
	} else if r.Full = r.MaxBytes > 0 && t.view().RuleBytes(r.ID)+out.Blob.Size > r.MaxBytes; r.Full {
		conversionRules.put(t, &r)
		f.Needs, f.Reason = out.Blob.Size, "The result does not fit within the rule's storage limit."
	}
	if f.Reason != "" {
		f.State, j.Notes = ConversionSkipped, append(slices.Clip(j.Notes), f.Reason)
		if t.view().Level() >= FilmLevel {
			j.addNotes(nil, []Note{{Code: resultNotKept, Text: f.Reason}})
		}
		t.putRuleFile(f)
		return nil
	}
	if r.Replace && m.Source != "" {
		f.State, f.Result = AwaitsFolder, &WaitingResult{out.Blob, j.Format}
		t.putRuleFile(f)
		j.Output, j.OutputName = m.ID, m.ResultName(j.Format)
		return nil
	}
	if err := t.view().CheckOutputQuota(j.Owner, out.Blob.Size); err != nil {
		t.awaitRoom(j, t.view().RoomOf(j.Owner), at)
		return err
	}
	t.markFound(out.Blob.Ref)
	if r.Replace {
		m = t.replaceOriginal(r, f, m, out, id)
	} else {
		m = t.addVersion(&r, f, m, j, out, id)
	}
	j.Output, j.OutputName, j.OutputRef = m.ID, m.Name, out.Blob.Ref
	return nil
}

// addVersion adds the output of a job to the library, below [VersionsFolder].
func (t *tx) addVersion(r *ConversionRule, f RuleFile, of *Media, j *Job, out Content, id MediaID) *Media {
	out.ByRule = true
	m := &Media{ID: id, Owner: r.Owner, Content: out, CreatedAt: f.At, Created: t.index, Modified: t.index, From: j.ID, Shelved: true}
	m.Derived = t.derivedFrom(out.Blob.Ref)
	m.Original = t.records.firstOriginal(of.ID, out)
	tail := "_" + r.Preset.DisplayName() + "." + r.Preset.Format
	name := truncateUTF8(stemOf(j.Input.Name, j.Input.Stem), MaxNameLen-len(tail)) + tail
	t.nameAfterFile(m, name)
	dir, _ := cutPath(t.view().PathOf(t.view().ParentOf(of)))
	if where := path.Join(VersionsFolder, r.Preset.DisplayName(), dir, name); CheckPath(where) == nil {
		_ = t.place(m, where, true) // without a path, it is placed like any other conversion
	}
	f.State, f.Version, f.Output, f.Size, f.Failures = HasVersion, m.ID, out.Blob.Ref, out.Blob.Size, 0
	t.putRuleFile(f)
	media.put(t, m)
	return m
}

// isReplaceable reports whether an item is an uploaded file of its own. A cue sheet names its file.
func (m *Media) isReplaceable() bool {
	return m.Source == "" && m.Within == nil && !m.HasCueTracks() && !m.Guest
}

const maxExtension = len(".webm")

// extensionOf returns the extension of a file with its dot, or "" if what follows the last dot is part of its title.
func extensionOf(name string) string {
	if ext := path.Ext(name); len(ext) <= maxExtension && !strings.Contains(ext, " ") {
		return ext
	}
	return ""
}

func withExtension(name, ext string) string {
	return truncateUTF8(strings.TrimSuffix(name, extensionOf(name)), MaxNameLen-maxExtension) + ext
}

// isNameTaken reports whether an item cannot get an extension, because of another file in its folder.
func (t *tx) isNameTaken(m *Media, ext string) bool {
	return m.Folder != "" && t.taken(m, m.Folder, withExtension(m.FileName(), ext))
}

// A Verdict says whether the output of a job may replace its input. Since [FilmLevel].
type Verdict struct {
	For       FileVersion `json:"for"`
	Objection string      `json:"objection,omitempty"` // why it may not; safe to show
}

// whyNotReplace returns why the output of a job must not replace an item, or "".
func (t *tx) whyNotReplace(r *ConversionRule, m *Media, j *Job, out *Content) string {
	ext := "." + r.Preset.Format
	if m.Source != "" {
		ext = extensionOf(m.ResultName(j.Format))
	}
	switch v := t.view(); {
	case v.Level() < FilmLevel:
		return t.judgeAtLevel9(r, m, j, out)
	case j.Verdict == nil:
		return OriginalKept + "the result was not compared with it."
	case j.Verdict.For != m.Version() || !v.MayTake(r, m) || !v.IsBelow(m, v.RuleFolder(r)):
		return OriginalKept + ObjectionChanged + "."
	case m.Unhashed():
		return OriginalKept + "it has not been hashed yet."
	case j.Verdict.Objection == "" && t.isNameTaken(m, ext):
		return OriginalKept + ObjectionNameTaken + withExtension(m.FileName(), ext) + "."
	}
	return j.Verdict.Objection
}

// Final returns the record of an item that a rule has replaced once, even if that was undone or the item was retagged since.
func (v *View) Final(m *Media) (RuleFile, bool) { return v.RuleFile(m.ID, finalTarget) }

// replaceOriginal gives an item the output of a job as its content. The original goes to the trash under the given ID.
func (t *tx) replaceOriginal(r ConversionRule, f RuleFile, old *Media, out Content, id MediaID) *Media {
	settings, _ := t.view().Settings()
	ruleFiles.drop(t, &f)
	next := Media{Content: out, Derived: t.derivedFrom(out.Blob.Ref)}
	m := t.swapContent(old, &next, "."+r.Preset.Format, Trashed{Media: Media{ID: id}, At: f.At, Goes: f.At.Add(max(settings.TrashKeep, MinReplacedKeep))})
	t.putRuleFile(RuleFile{
		Media:      id,
		Target:     finalTarget,
		Owner:      m.Owner,
		State:      Final,
		Input:      old.Content.Blob.Ref,
		At:         f.At,
		Level:      f.Level,
		ReplacedIn: m.ID,
		ReplacedBy: r.ID,
	})
	if final, _ := t.view().Final(m); t.view().Level() >= FilmLevel {
		final.Replaced = new(old.Content.Blob)
		t.putRuleFile(final)
	}
	r.Replaced, r.Saved = r.Replaced+1, r.Saved+old.Content.Blob.Size-out.Blob.Size
	conversionRules.put(t, &r)
	return m
}

// RestoreOriginal is like [RestoreMedia], but only for an original that a rule has replaced. After that, its ID in the trash is that of the
// smaller file, which a second request must not restore.
type RestoreOriginal RestoreMedia

func (RestoreOriginal) level() int { return PreserveLevel }

func (c RestoreOriginal) apply(t *tx) (string, error) {
	if f, _ := t.view().RuleFile(c.ID, finalTarget); f.ReplacedBy == "" {
		return "", ErrNoOriginal
	}
	return RestoreMedia(c).apply(t)
}

// ErrNoOriginal refuses to compare a file with its original, or to restore that.
var ErrNoOriginal = Errorf(Conflict, "this file has no original that is still kept")

// undoReplacement is called before a file is restored. If it is a replaced original, it becomes the content of its item again, and
// the smaller file takes its place in the trash. It returns that item, or nil if x, a private copy, must be restored like any other file.
func (t *tx) undoReplacement(x *Trashed) *Media {
	f, _ := t.view().RuleFile(x.Media.ID, finalTarget)
	if f.ReplacedIn == "" {
		return nil
	}
	m, ext := t.view().Item(f.ReplacedIn), extensionOf(cmp.Or(x.Media.Path, x.Media.Name))
	made, _ := t.view().RuleFile(f.ReplacedIn, finalTarget)
	if m == nil || f.ReplacedBy == "" || m.Owner != f.Owner || m.Content.Blob.Ref != made.Output || !m.isReplaceable() || t.isNameTaken(m, ext) {
		t.markFinal(&x.Media, x.At)
		t.view().renewEdits(&x.Media, f.ReplacedIn)
		return nil
	}
	if r, ok := t.view().Rule(f.ReplacedBy); ok {
		r.Replaced, r.Saved = r.Replaced-1, r.Saved-x.Media.Size()+m.Size()
		conversionRules.put(t, &r)
	}
	f.Input, f.Output, f.ReplacedBy = made.Output, made.Output, ""
	t.putRuleFile(f)
	return t.swapContent(m, &x.Media, ext, *x)
}

// renewEdits gives a former content of an item the item's edits, because the owner may have corrected its age rating since. If
// the item is gone for good, the edited rating no longer counts.
func (v *View) renewEdits(former *Media, of MediaID) {
	item := v.Item(of)
	if x, ok := v.Trashed(of); ok {
		item = &x.Media
	}
	if item != nil && item.Owner == former.Owner {
		former.Edited = item.Edited
		return
	}
	edits := former.Edited.Map()
	delete(edits, AgeRatingTag)
	former.Edited = TagsOf(edits)
}

// markFinal keeps rules from replacing an item, or another one with its content.
func (t *tx) markFinal(m *Media, at time.Time) {
	ref := m.Content.Blob.Ref
	t.putRuleFile(RuleFile{Media: m.ID, Target: finalTarget, Owner: m.Owner, State: Final, Input: ref, Output: ref, At: at})
}

// swapContent gives an item the content of next, and another extension. It keeps its ID, and with that its links, playlists and
// positions. Its old content goes to the trash, with the ID and the times of x.
func (t *tx) swapContent(old, next *Media, ext string, x Trashed) *Media {
	id := x.Media.ID
	x.Media, x.Index, x.Held = *old, t.index, false
	t.detachFromFolder(&x.Media)
	x.Media.ID = id
	trash.put(t, &x)
	return t.setContent(old, *old, next, ext, x.At)
}

// setContent saves m, a copy of the item old, with the content of next and an extension. No rule replaces it afterwards.
func (t *tx) setContent(old *Media, m Media, next *Media, ext string, at time.Time) *Media {
	m.Content, m.Modified, m.Marks, m.Recording, m.Irregular, m.Looks = next.Content, t.index, next.Marks, next.Recording, next.Irregular, next.Looks
	t.nameAfterFile(&m, withExtension(old.Name, ext))
	if name := withExtension(old.FileName(), ext); m.Folder != "" && name != m.Name {
		m.File = name
	} else {
		m.File = ""
	}
	media.put(t, &m)
	t.moveRatings(old, &m)
	for _, other := range slices.Collect(t.view().RuleFilesOf(m.ID)) { // its versions are as good as before
		if same := *other; old.Had(same.Input) {
			same.Input = m.Content.Blob.Ref
			t.putRuleFile(same)
		}
	}
	t.markFinal(&m, at)
	return &m
}
