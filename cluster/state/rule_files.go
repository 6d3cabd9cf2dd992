package state

import (
	"cmp"
	"iter"
	"slices"
	"strings"
	"time"

	"malla/blobs"
	"malla/cluster/memdb"
)

// A RuleFileState says what a rule has done with a file.
type RuleFileState string

const (
	Converting        RuleFileState = "converting"
	HasVersion        RuleFileState = "done"
	ConversionFailed  RuleFileState = "failed"  // it is tried again until it has failed MaxRuleFailures times
	ConversionSkipped RuleFileState = "skipped" // the job was canceled, or its result was not kept
	AwaitsRoom        RuleFileState = "no_room" // its result did not fit within the owner's quota; since FilmLevel
	AwaitsFolder      RuleFileState = "writing" // the node of a served file has yet to write its result; since PreserveLevel
	Final             RuleFileState = "final"   // it has replaced an original, or is one that was replaced: no rule replaces it
)

// MaxRuleFailures is how often rules try to convert a file.
const MaxRuleFailures = 3

// keptRuleJobs is how many ended jobs of a rule stay in the state.
const keptRuleJobs = 5

// finalTarget is the target of files in the state [Final], which belong to no rule.
const finalTarget = "final"

// A RuleFile records the conversion of one item for one [ConversionRule.Target]. As long as it exists, no rule starts that
// conversion again. Rules with the same target share it, and it belongs to one of them.
type RuleFile struct {
	Media  MediaID   `json:"media"`
	Target string    `json:"target"`
	Rule   RuleID    `json:"rule,omitempty"`
	Owner  UserID    `json:"owner"`
	Input  blobs.Ref `json:"input"` // the content of the item that it is about

	State    RuleFileState `json:"state"`
	Job      JobID         `json:"job,omitempty"` // which may be gone once it has ended
	Version  MediaID       `json:"version,omitempty"`
	Output   blobs.Ref     `json:"output,omitzero"`
	Size     int64         `json:"size,omitempty"`   // bytes of the version
	Reason   string        `json:"reason,omitempty"` // why there is no result; safe to show
	Failures int           `json:"failures,omitempty"`
	Needs    int64         `json:"needs,omitempty"` // bytes of a result that did not fit within the storage limit
	At       time.Time     `json:"at"`
	Modified uint64        `json:"modified"`        // log index
	Level    int           `json:"level,omitempty"` // format level at which the attempt began; 0: below FilmLevel

	// Since FilmLevel.
	Room     int64       `json:"room,omitempty"`     // bytes that the owner had left when it began to await room
	Replaced *blobs.Blob `json:"replaced,omitempty"` // the original of an item that is Final

	Result *WaitingResult `json:"result,omitempty"` // in the state AwaitsFolder

	// Of a file in the trash.
	ReplacedIn MediaID `json:"replaced_in,omitempty"` // the item that had it as its content
	ReplacedBy RuleID  `json:"replaced_by,omitempty"` // only for an original, or for a served item
}

var ruleFiles = table[RuleFile]{Table: memdb.Table[RuleFile]{
	Name: "rule_files",
	Indexes: memdb.Indexes[RuleFile]{
		"id":      memdb.Unique(func(f *RuleFile) string { return key(string(f.Media), f.Target) }),
		"rule":    memdb.Sorted(func(f *RuleFile) string { return key(string(f.Rule), string(f.State), f.Modified) }),
		"version": memdb.Sorted(func(f *RuleFile) string { return f.Version.indexKey() }),
		"output": memdb.Sorted(func(f *RuleFile) string {
			if f.Output.IsZero() {
				return ""
			}
			return key(f.Output)
		}),
	},
	Counts: map[string]func(*RuleFile) string{
		"state": func(f *RuleFile) string { return key(string(f.Rule), string(f.State)) },
	},
	Sums: map[string]func(*RuleFile) (string, int64){
		"bytes": func(f *RuleFile) (string, int64) { return key(string(f.Rule)), f.Size },
	},
}, blobsOf: (*RuleFile).referencedBlobs}

func (t *tx) putRuleFile(f RuleFile) {
	f.Modified = t.index
	ruleFiles.put(t, &f)
}

// nextAttempt returns the record with which a rule tries an item. It fails with Conflict if it must not.
func (t *tx) nextAttempt(id RuleID, m *Media, at time.Time) (RuleFile, error) {
	r, err := t.ruleOf(m.Owner, id)
	if err != nil {
		return RuleFile{}, err
	}
	old, known := t.view().RuleFile(m.ID, r.Target)
	if r.Paused || !t.view().MayTake(&r, m) || known && !t.view().MayRepeat(&r, &old) {
		return RuleFile{}, Errorf(Conflict, "the rule has nothing to do for this file")
	}
	f := RuleFile{Media: m.ID, Target: r.Target, Rule: r.ID, Owner: r.Owner, Input: m.Content.Blob.Ref, Failures: old.Failures, At: at}
	if level := t.view().Level(); level >= FilmLevel {
		f.Level = level
	}
	return f, nil
}

// MayRepeat reports whether a rule may start again on the item of a record.
func (v *View) MayRepeat(r *ConversionRule, f *RuleFile) bool {
	if f.Needs > 0 {
		return r.MaxBytes == 0 || v.RuleBytes(r.ID)+f.Needs <= r.MaxBytes
	}
	return f.State == AwaitsRoom || f.State == ConversionFailed && f.Failures < MaxRuleFailures
}

// MayTake reports whether a rule may start on an item that it selects. It never takes the result of a rule, nor a copy of one, except
// that a file that has replaced its original gets versions.
func (v *View) MayTake(r *ConversionRule, m *Media) bool {
	for f := range ruleFiles.Each(v.records, "output", key(m.Content.Blob.Ref)) {
		if f.Owner == m.Owner && (r.Replace || f.State != Final) {
			return false
		}
	}
	final, _ := v.RuleFile(m.ID, finalTarget)
	replaceable := (m.isReplaceable() && final.Input != m.Content.Blob.Ref) || v.MayReplaceInFolder(m)
	return !m.Content.ByRule && (!r.Replace || replaceable)
}

// IsCopyOfResult reports whether an item has the content of a rule's result, or of a restored original. No rule replaces it.
func (v *View) IsCopyOfResult(m *Media) bool {
	for f := range ruleFiles.Each(v.records, "output", key(m.Content.Blob.Ref)) {
		if f.Owner == m.Owner {
			return true
		}
	}
	return false
}

// startRuleJob records that a new job converts an item for its rule.
func (t *tx) startRuleJob(j *Job, m *Media) error {
	f, err := t.nextAttempt(j.Rule, m, j.CreatedAt)
	if err != nil {
		return err
	}
	r, _ := t.view().Rule(j.Rule)
	f.State, f.Job, j.Priority, j.Replaces = Converting, j.ID, Idle, r.Replace
	t.putRuleFile(f)
	return nil
}

// versionOfCopy returns the version that another item with the same content has for the rule of a job.
func (t *tx) versionOfCopy(j *Job, m *Media) (Content, bool) {
	r, ok := t.view().Rule(j.Rule)
	if !ok || m.Within != nil {
		return Content{}, false
	}
	for other := range t.view().ItemsWithContent(m.Content.Blob.Ref) {
		f, _ := t.view().RuleFile(other.ID, r.Target)
		if f.Level < FilmLevel && t.view().Level() >= FilmLevel {
			continue // it would count as made at this level
		}
		if f.PredatesPreset(&r) {
			continue // likewise
		}
		version := t.view().VersionOf(&f)
		if version != nil && other.Owner == m.Owner && other.Within == nil && other.Had(f.Input) &&
			other.Edited == m.Edited && t.view().LostSince(version).IsZero() {
			return version.Content, true
		}
	}
	return Content{}, false
}

// NoteRuleFailure records that a rule cannot queue a job for an item.
type NoteRuleFailure struct {
	Rule   RuleID    `json:"rule"`
	Media  MediaID   `json:"media"`
	Blob   blobs.Ref `json:"blob"`
	Reason string    `json:"reason"`
	At     time.Time `json:"at"`

	State RuleFileState `json:"state,omitempty"` // ConversionSkipped or AwaitsRoom if it is no failure; since FilmLevel
	Room  int64         `json:"room,omitempty"`  // for AwaitsRoom: bytes that were left before the attempt
}

func (c NoteRuleFailure) level() int {
	if c.State != "" || c.Room != 0 {
		return FilmLevel
	}
	return AutomationLevel
}

func (c NoteRuleFailure) apply(t *tx) (string, error) {
	m := t.view().Item(c.Media)
	if m == nil || !m.Had(c.Blob) {
		return "", Errorf(Stale, "the file was removed or replaced")
	}
	f, err := t.nextAttempt(c.Rule, m, c.At)
	if err != nil {
		return "", err
	}
	f.State, f.Reason = c.State, c.Reason
	switch c.State {
	case ConversionSkipped:
	case AwaitsRoom:
		f.Room = min(c.Room, t.view().RoomOf(m.Owner))
	default:
		f.State, f.Failures = ConversionFailed, f.Failures+1
	}
	t.putRuleFile(f)
	return "", nil
}

// awaitRoom is called before a job fails for its owner's quota. That costs the file of a rule no attempt.
func (t *tx) awaitRoom(j *Job, room int64, at time.Time) {
	if f, ok := t.view().fileOfJob(j); ok && t.view().Level() >= FilmLevel {
		f.State, f.Room, f.At = AwaitsRoom, min(room, t.view().RoomOf(j.Owner)), at
		t.putRuleFile(f)
	}
}

// fileOfJob returns the record that waits for a job.
func (v *View) fileOfJob(j *Job) (RuleFile, bool) {
	for f := range v.RuleFilesOf(j.Input.Media) {
		if f.Job == j.ID && f.State == Converting {
			return *f, true
		}
	}
	return RuleFile{}, false
}

// ruleJobEnded records the end of a job that has no result, and deletes the older ended jobs of its rule.
func (t *tx) ruleJobEnded(j *Job) {
	if f, ok := t.view().fileOfJob(j); ok {
		if f.State, f.Reason, f.At = ConversionSkipped, j.Error, j.FinishedAt; j.State == Failed {
			f.State, f.Failures = ConversionFailed, f.Failures+1
		}
		t.putRuleFile(f)
	}
	older := slices.DeleteFunc(collect(jobs.EachBackward(t.records, "rule", key(string(j.Rule)))),
		func(other *Job) bool { return !other.Ended() || other.ID == j.ID })
	for _, old := range older[min(len(older), keptRuleJobs-1):] {
		t.dropJob(old)
	}
}

// A RuleFileRelease names a record that its rule no longer needs.
type RuleFileRelease struct {
	Media    MediaID `json:"media"`
	Target   string  `json:"target"`
	Modified uint64  `json:"modified"`     // a record that has changed since is skipped
	To       RuleID  `json:"to,omitempty"` // another rule that needs it
}

// ReleaseRuleFiles passes records to other rules, or deletes them with their jobs and versions.
type ReleaseRuleFiles struct {
	Files []RuleFileRelease `json:"files"`
	At    time.Time         `json:"at"`
}

func (ReleaseRuleFiles) level() int { return AutomationLevel }

func (c ReleaseRuleFiles) apply(t *tx) (string, error) {
	for _, one := range c.Files {
		f, ok := t.view().RuleFile(one.Media, one.Target)
		if !ok || f.Modified != one.Modified {
			continue
		}
		to, err := t.ruleOf(f.Owner, one.To)
		if err != nil || to.Target != f.Target || f.State == Converting {
			t.releaseRuleFile(&f, c.At)
			continue
		}
		from := f.Rule
		f.Rule = to.ID
		t.putRuleFile(f)
		t.ruleLostFile(from, f.Size)
	}
	return "", nil
}

// releaseRuleFile deletes a record, cancels its job and deletes its version.
func (t *tx) releaseRuleFile(f *RuleFile, at time.Time) { t.releaseToTrash(f, 0, at) }

// releaseToTrash is like [tx.releaseRuleFile], but the version stays in the trash for keep.
func (t *tx) releaseToTrash(f *RuleFile, keep time.Duration, at time.Time) {
	ruleFiles.drop(t, f)
	if j := jobs.Get(t.records, "id", key(string(f.Job))); j != nil && !j.Ended() {
		t.endJob(j, Canceled, withdrawn("its rule no longer needs it"), at)
	}
	if version := t.view().VersionOf(f); version != nil && !t.view().isAdopted(version) && !t.view().mayBeLastCopy(f) {
		t.removeOne(version, keep, at)
		t.noteTrashedVersion(*f)
		t.removeEmptyFolders(version.Owner, version.Folder)
	}
	t.ruleLostFile(f.Rule, f.Size)
}

// mayBeLastCopy reports whether the original of a version is missing, damaged or on a disconnected disk.
func (v *View) mayBeLastCopy(f *RuleFile) bool {
	m := v.Item(f.Media)
	if m == nil || v.Level() < FilmLevel {
		return false
	}
	s, _ := v.Source(m.Source)
	_, stored := v.records.storedCopies(m)
	return !v.LostSince(m).IsZero() || !stored && (m.MissingAt != 0 || !s.AwayAt.IsZero())
}

// isAdopted reports whether the owner has moved a version or its folder, which makes it theirs.
func (v *View) isAdopted(version *Media) bool {
	return !version.Shelved || !strings.HasPrefix(v.PathOf(version), VersionsFolder+"/")
}

// adopt is called before the owner moves an item over another, which may be its original and would take it along.
func (t *tx) adopt(old *Media) {
	if m := *old; t.view().IsRuleVersion(old) {
		m.Shelved = false
		media.put(t, &m)
	}
}

func (t *tx) ruleLostFile(id RuleID, size int64) {
	if r, ok := t.view().Rule(id); ok && r.Full && size > 0 {
		r.Full = false
		t.reviseRule(r)
	}
	t.dropRuleIfReleased(id)
}

// leaveRules is called before an item is removed. Its versions go, unless a copy of it can take them: some programs rename a file by
// copying and deleting it. Below FilmLevel, versions skip the trash, and it reports whether the item is one.
func (t *tx) leaveRules(m *Media, keep time.Duration, at time.Time) (isVersion bool) {
	if ruleFiles.Len(t.records) == 0 {
		return false
	}
	noTrash := t.view().Level() < FilmLevel
	if noTrash {
		keep = 0
	}
	if f := ruleFiles.Get(t.records, "version", m.ID.indexKey()); f != nil {
		isVersion = noTrash && t.view().VersionOf(f) != nil && !t.view().isAdopted(m)
		ruleFiles.drop(t, f)
		t.ruleLostFile(f.Rule, f.Size)
	}
	for _, f := range slices.Collect(t.view().RuleFilesOf(m.ID)) {
		if f.State == Final {
			t.protectCopies(*f, m)
		} else if !t.passToCopy(*f, m, at) {
			t.releaseToTrash(f, keep, at)
		}
	}
	return isVersion
}

// protectCopies gives a record in the state [Final] to the owner's other items with the same content.
func (t *tx) protectCopies(f RuleFile, m *Media) {
	for _, other := range collect(t.view().ItemsWithContent(f.Input)) {
		if f.Media = other.ID; other.ID != m.ID && other.Owner == m.Owner {
			t.putRuleFile(f)
		}
	}
}

// passToCopy gives a record to another item with the same content, and reports whether there is one.
func (t *tx) passToCopy(f RuleFile, m *Media, at time.Time) bool {
	if f.State == Converting || f.State == AwaitsFolder || m.Within != nil || !m.Had(f.Input) {
		return false
	}
	copies := slices.DeleteFunc(collect(t.view().ItemsWithContent(m.Content.Blob.Ref)), func(other *Media) bool {
		own, known := t.view().RuleFile(other.ID, f.Target)
		return other.ID == m.ID || other.Owner != m.Owner || other.Original != "" || other.Within != nil || other.Guest || known && own.State != Converting
	})
	if len(copies) == 0 {
		return false
	}
	if own, known := t.view().RuleFile(copies[0].ID, f.Target); known {
		t.releaseRuleFile(&own, at)
	}
	ruleFiles.drop(t, &f)
	if version, ok := deref(t.view().VersionOf(&f)); ok {
		version.Original, version.Modified = copies[0].ID, t.index
		media.put(t, &version)
	}
	f.Media, f.Input = copies[0].ID, m.Content.Blob.Ref
	t.putRuleFile(f)
	return true
}

// forgetRuleFiles deletes the records of an item that is gone for good. Its versions stay.
func (t *tx) forgetRuleFiles(id MediaID) {
	for _, f := range slices.Collect(t.view().RuleFilesOf(id)) {
		ruleFiles.drop(t, f)
	}
}

// giveRuleFiles is called when an item passes to another user.
func (t *tx) giveRuleFiles(m *Media) {
	for _, old := range slices.Collect(t.view().RuleFilesOf(m.ID)) {
		f := *old
		f.Owner = m.Owner
		t.putRuleFile(f)
	}
}

// eraseRules removes at most limit records of each of a user's rules, and the rules that have none left.
func (t *tx) eraseRules(user UserID, limit int) {
	for _, r := range slices.Collect(t.view().RulesOf(user)) {
		dropWithPrefix(t, limit, &ruleFiles, "rule", key(string(r.ID)))
		if ruleFiles.Get(t.records, "rule", key(string(r.ID))) == nil {
			conversionRules.drop(t, r)
		}
	}
}

// VersionOf returns the version of a record, or nil if it is gone or was overwritten.
func (v *View) VersionOf(f *RuleFile) *Media {
	if m := v.Item(f.Version); m != nil && m.Owner == f.Owner && m.Content.Blob.Ref == f.Output {
		return m
	}
	return nil
}

// IsRuleVersion reports whether a rule has made an item as a version of another.
func (v *View) IsRuleVersion(m *Media) bool {
	f := ruleFiles.Get(v.records, "version", m.ID.indexKey())
	return f != nil && v.VersionOf(f) != nil
}

// RuleFile returns the record of an item for a target.
func (v *View) RuleFile(id MediaID, target string) (RuleFile, bool) {
	return deref(ruleFiles.Get(v.records, "id", key(string(id), target)))
}

// RuleFilesOf yields the records of an item.
func (v *View) RuleFilesOf(id MediaID) iter.Seq[*RuleFile] {
	return ruleFiles.Each(v.records, "id", key(string(id)))
}

// RuleFilesOfVersion yields the record that has an item as its version, if there is one.
func (v *View) RuleFilesOfVersion(id MediaID) iter.Seq[*RuleFile] {
	return ruleFiles.Each(v.records, "version", key(string(id)))
}

// RuleFilesIn yields the records of a rule in a state, oldest first.
func (v *View) RuleFilesIn(rule RuleID, s RuleFileState) iter.Seq[*RuleFile] {
	return ruleFiles.Each(v.records, "rule", key(string(rule), string(s)))
}

// RuleFilesAfter yields all records of a rule that follow one of them. With nil, it starts at the first.
func (v *View) RuleFilesAfter(rule RuleID, last *RuleFile) iter.Seq[*RuleFile] {
	from := ""
	if last != nil && last.Rule == rule {
		from = memdb.PrefixEnd(ruleFiles.Key("rule", last))
	}
	return ruleFiles.From(v.records, "rule", key(string(rule)), cmp.Or(from, key(string(rule))))
}

// CountRuleFiles returns the number of a rule's records in a state.
func (v *View) CountRuleFiles(rule RuleID, s RuleFileState) int {
	return ruleFiles.Count(v.records, "state", key(string(rule), string(s)))
}

// RuleBytes returns the size of a rule's versions.
func (v *View) RuleBytes(rule RuleID) int64 {
	return ruleFiles.Sum(v.records, "bytes", key(string(rule)))
}
