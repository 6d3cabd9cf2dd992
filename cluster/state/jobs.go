package state

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"malla/blobs"
	"malla/cluster/memdb"
)

// JobID identifies a job.
type JobID string

// A JobState is the stage of a job:
//
//	            AddJob ---------------------------> Done, if the mesh already has the output
//	              |
//	+--------> Queued --------------------+
//	|             | AssignTasks (first)   | CancelJob
//	|          Running -------------------+----> Canceled
//	|    last    |         |                        |
//	| FinishTask |         | FailTask, ReleaseTasks |
//	|            |         | with no attempts left  |
//	|          Done      Failed                     |
//	+----------------------+------------------------+
//	                   RetryJob
//
// If its segments do not fit together, a job continues as one task: see ConvertWhole.
type JobState string

const (
	Queued   JobState = "queued"
	Running  JobState = "running"
	Done     JobState = "done"
	Failed   JobState = "failed"
	Canceled JobState = "canceled"
)

// A Priority is the first criterion for ordering jobs. Higher priorities run first.
type Priority int

const (
	Idle   Priority = -2 // of the jobs of rules, which give way to all others
	Low    Priority = -1
	Normal Priority = 0
	High   Priority = 1
)

// A Conversion is a user's request to convert a file.
type Conversion struct {
	For      UserID          // owner of the output; empty means the file's owner
	Purpose  string          // name of a preset of format and options; may be empty
	Format   string          // may be empty if Purpose implies one
	Options  json.RawMessage // for the format; they override those of Purpose
	Priority Priority
	Name     string // of the output; empty: derived from the input's

	Temporary  bool // see [Job]
	Key        string
	Estimate   bool
	KeepsParts bool
	OneOfMany  bool // other files will keep the machines busy
	Subtitles  []SubtitleFile

	TakesExternal bool           // the subtitle files beside the input are wanted
	External      []SubtitleFile // those files; one that cannot be used is left out, with a note

	Replaces      bool // the client of a temporary job wants to replace its input; see [Replacement]
	MinSaving     *int // percent; nil: the default
	AllowsHelpers bool

	Preset      *Preset         // saved by a user; instead of Purpose
	Metadata    json.RawMessage // see [Job]
	Idempotency *IdempotencyKey
	Rule        RuleID
	Batch       BatchID
}

// A Job is a conversion that a user requested. Its tasks do the work.
type Job struct {
	ID         JobID           `json:"id"`
	Owner      UserID          `json:"owner"`
	Priority   Priority        `json:"priority,omitempty"`
	Input      Input           `json:"input"`
	Format     string          `json:"format"`
	Options    json.RawMessage `json:"options,omitempty"` // validated; only node/convert reads them
	Recipe     string          `json:"recipe"`            // canonical form of the format and the options
	Whole      string          `json:"whole,omitempty"`   // why it is not split into segments, for users; empty if it is
	Notes      []string        `json:"notes,omitempty"`   // what the output cannot preserve, for users
	Redone     string          `json:"redone,omitempty"`  // why its segments were discarded and it was converted again as a whole
	Reused     bool            `json:"reused,omitempty"`  // the owner already had the output
	State      JobState        `json:"state"`
	Error      string          `json:"error,omitempty"` // written by malla, safe to show
	Assigned   NodeID          `json:"assigned,omitempty"`
	CreatedAt  time.Time       `json:"created_at"`
	RetriedAt  time.Time       `json:"retried_at,omitzero"` // earlier attempts no longer count
	StartedAt  time.Time       `json:"started_at,omitzero"`
	FinishedAt time.Time       `json:"finished_at,omitzero"`
	Name       string          `json:"name,omitempty"` // requested for the output; since [DurableLevel]
	Output     MediaID         `json:"output,omitempty"`
	OutputName string          `json:"output_name,omitempty"`
	OutputSize int64           `json:"output_size,omitempty"` // bytes
	OutputRef  blobs.Ref       `json:"output_ref,omitzero"`
	Least      int64           `json:"least,omitempty"`   // minimum size of the output in bytes, if known
	Request    string          `json:"request,omitempty"` // ID of the request that created it, as in the nodes' logs
	Created    uint64          `json:"created"`           // log index
	Modified   uint64          `json:"modified"`          // log index of the last change

	// Since [DurableLevel].
	Temporary bool   `json:"temporary,omitempty"` // the output is a [TempFile], and the input may be one
	Key       string `json:"key,omitempty"`       // chosen by the client: a temporary job is only resumed with the same key

	Estimate bool        `json:"estimate,omitempty"` // it has no output, and Measured is a prediction
	Measured Measurement `json:"measured,omitzero"`  // of the result
	Refits   int         `json:"refits,omitempty"`   // see [RefitSegments]

	// Since [AutomationLevel].
	Metadata json.RawMessage `json:"metadata,omitempty"` // an object that the client gets back
	Rule     RuleID          `json:"rule,omitempty"`     // that has started it
	Replaces bool            `json:"replaces,omitempty"` // its output may replace the input, so it needs a Verdict

	NoteDetails []Note `json:"note_details,omitempty"` // of Notes; since [FilmLevel]

	Verdict *Verdict `json:"verdict,omitempty"` // of its last task

	Avoid []NodeID `json:"avoid,omitempty"` // nodes that get its segments only if there are no others; since [FilmLevel]

	Batch BatchID `json:"batch,omitempty"` // since [FilmLevel]

	// Of temporary jobs, since [FilmLevel].
	Home       NodeID `json:"home,omitempty"`        // the node that the client talks to; it gets the parts, and joins them
	KeepsParts bool   `json:"keeps_parts,omitempty"` // until its result is deleted, instead of a second copy of that
	Kept       bool   `json:"kept,omitempty"`        // Output is an item now: see [KeepTempFile]

	ErrorCode FailureCode `json:"error_code,omitempty"` // of Error

	Replacement *Replacement `json:"replacement,omitempty"`

	// Of a job that allows graphics cards, since [PreserveLevel].
	Encoder        string          `json:"encoder,omitempty"` // that of a vendor, or "software"
	EncoderChanges []EncoderChange `json:"encoder_changes,omitempty"`
}

// Input is a copy of the item that a job reads, because the item may be renamed or removed while
// the job waits.
type Input struct {
	Media   MediaID  `json:"media"`
	Name    string   `json:"name"`
	Stem    string   `json:"stem,omitempty"` // Name without its extension, if the command specified it
	Content *Content `json:"content"`        // often shared with the item; never nil, never modified
	Edited  Tags     `json:"edited,omitempty"`
	Owner   UserID   `json:"owner,omitempty"` // of the item, if it differs from the job's; since [RevokeLevel]

	Subtitles *Content `json:"subtitles,omitempty"` // files that came with the request, as further streams; since [FilmLevel]
	Written   int64    `json:"written,omitempty"`   // of the item, for the output; since [FilmLevel]
}

// A SubtitleFile is a file that a [Conversion] adds to its input.
type SubtitleFile struct {
	Name string
	Data []byte
}

// AsInput returns the item as a job reads it. A temporary job ignores tags that only the library has,
// so that its result is the same as for an upload of that file.
func (m *Media) AsInput(temporary bool) Media {
	file := m.AsFile()
	if temporary && m.Within == nil {
		file.Edited, file.Guessed = "", ""
	}
	return file
}

// Ended reports whether the job is in a final state. Only a retry can change it.
func (j Job) Ended() bool { return j.State == Done || j.State == Failed || j.State == Canceled }

var jobs = table[Job]{
	Table: memdb.Table[Job]{
		Name: "jobs",
		Indexes: memdb.Indexes[Job]{
			"id":       memdb.Unique(func(j *Job) string { return key(string(j.ID)) }),
			"created":  memdb.Sorted(func(j *Job) string { return key(j.Created) }),
			"owner":    memdb.Sorted(func(j *Job) string { return key(numberOf(j.Owner), varUint(j.Created)) }),
			"modified": memdb.Sorted(func(j *Job) string { return key(numberOf(j.Owner), varUint(j.Modified)) }),
			"state": memdb.Sorted(func(j *Job) string {
				if j.Ended() {
					return "" // ended jobs are only counted by state, and found by owner
				}
				return key(string(j.State), j.Created)
			}),
			"ended": memdb.Sorted(func(j *Job) string {
				if !j.Ended() {
					return ""
				}
				return key(uint64(j.FinishedAt.Unix()))
			}),
			"temporary": memdb.Sorted(func(j *Job) string {
				if !j.Temporary {
					return ""
				}
				return tempInputKey(j.Owner, j.Input.Content.Blob)
			}),
			"batch": memdb.Sorted((*Job).batchKey),
			"rule": memdb.Sorted(func(j *Job) string {
				if j.Rule == "" {
					return ""
				}
				return key(string(j.Rule), j.Created)
			}),
			"recipe": memdb.Sorted(func(j *Job) string {
				if j.State != Done || j.Recipe == "" || j.OutputRef.IsZero() || j.Input.Content.Blob.Ref.IsProvisional() {
					return ""
				}
				return recipeKey(j.Input.Content.Blob.SHA256, j.Recipe)
			}),
		},
		Counts: map[string]func(*Job) string{
			"state": func(j *Job) string { return key(string(j.State)) },
			"owner": func(j *Job) string { return key(string(j.Owner), string(j.State)) },
			"of rules": func(j *Job) string {
				if j.Rule == "" || j.Ended() {
					return ""
				}
				return key(string(j.Owner))
			},
		},
		Sums: map[string]func(*Job) (string, int64){
			"least": func(j *Job) (string, int64) { return key(string(j.Owner), string(j.State)), j.Least },
		},
		Prepare:    (*Job).shareInput,
		ShouldPack: func(j *Job) bool { return j.Ended() },
		Strings:    (*Job).texts,
	},
	blobsOf: func(j *Job) blobRefs {
		if j.Ended() {
			return blobRefs{}
		}
		refs := j.Input.Content.referencedBlobs()
		if j.Input.Subtitles != nil {
			refs[2] = j.Input.Subtitles.Blob.Ref
		}
		return refs
	},
}

// recipeKey hashes input and recipe, so that keys differ in their first bytes even for jobs with
// the same input. Then comparisons rarely need a full key.
func recipeKey(input blobs.Ref, recipe string) string {
	return key(blobs.RefOf(append(input[:], recipe...)))
}

// AddJob queues a conversion of an item that Owner owns or may read, and creates its tasks. If the
// mesh still has the output for the same input and recipe, and Output is set, the job is done at
// once. A temporary job that was requested before is resumed instead.
type AddJob struct {
	ID       JobID           `json:"id"`
	Owner    UserID          `json:"owner"`
	Media    MediaID         `json:"media"`
	Priority Priority        `json:"priority,omitempty"`
	Format   string          `json:"format"`
	Options  json.RawMessage `json:"options,omitempty"`
	Recipe   string          `json:"recipe"`
	Whole    string          `json:"whole,omitempty"`
	Notes    []string        `json:"notes,omitempty"`
	Tasks    []NewTask       `json:"tasks"`
	Output   MediaID         `json:"output"`            // ID of the output item, if the job is done at once
	Stem     string          `json:"stem,omitempty"`    // of the item's name, from [View.Stem]
	Request  string          `json:"request,omitempty"` // since [RequestLevel]
	Album    string          `json:"album,omitempty"`   // from [View.SharedAlbumRef]
	Least    int64           `json:"least,omitempty"`   // minimum size of the output in bytes; since [OutputLevel]
	Name     string          `json:"name,omitempty"`    // of the output; since [DurableLevel]
	At       time.Time       `json:"at"`

	Temporary bool   `json:"temporary,omitempty"` // see [Job]
	Key       string `json:"key,omitempty"`

	NoteDetails []Note `json:"note_details,omitempty"` // of Notes; since [FilmLevel]
	Home        NodeID `json:"home,omitempty"`
	KeepsParts  bool   `json:"keeps_parts,omitempty"`

	Subtitles *Content `json:"subtitles,omitempty"` // see [Input]
	Written   int64    `json:"written,omitempty"`
	Batch     BatchID  `json:"batch,omitempty"`

	// Since [AutomationLevel].
	Metadata    json.RawMessage `json:"metadata,omitempty"`
	Idempotency *IdempotencyKey `json:"idempotency,omitempty"`
	Rule        RuleID          `json:"rule,omitempty"`

	Replacement *Replacement `json:"replacement,omitempty"`
	Encoder     string       `json:"encoder,omitempty"` // see [Job]
}

// RequestLevel is the first format level at which jobs record the ID of the request that created
// them.
const RequestLevel = 6

func (c AddJob) level() int {
	if c.Replacement != nil || c.Encoder != "" || slices.ContainsFunc(c.Tasks, NewTask.countsBytes) {
		return PreserveLevel
	}
	if slices.ContainsFunc(c.Tasks, NewTask.needsFilmLevel) || len(c.NoteDetails) > 0 || c.Home != "" || c.KeepsParts || c.Subtitles != nil ||
		c.Written != 0 || c.Batch != "" {
		return FilmLevel
	}
	if c.Metadata != nil || c.Idempotency != nil || c.Rule != "" {
		return AutomationLevel
	}
	if c.Name != "" || c.Temporary || c.Key != "" || slices.ContainsFunc(c.Tasks, NewTask.needsStages) {
		return DurableLevel
	}
	if c.Least != 0 {
		return OutputLevel
	}
	if c.Request != "" {
		return max(RequestLevel, albumLevel(c.Album))
	}
	return max(stemLevel(c.Stem), albumLevel(c.Album))
}

func (c AddJob) apply(t *tx) (string, error) { return t.once(c.Owner, c.Idempotency, c.At, c.add) }

func (c AddJob) add(t *tx) (string, error) {
	m, err := t.convertible(c.Owner, c.Media, c.Album)
	if f, ok := t.view().TempFile(c.Owner, c.Media); ok && c.Temporary {
		m, err = new(f.AsMedia()), nil
	}
	early, begunEarly := t.view().EarlyInput(c.Owner, c.Media)
	if begunEarly && c.Temporary {
		m, err = &early, nil
	}
	if err != nil {
		return "", err
	}
	if c.ID == "" || c.Format == "" || len(c.Tasks) == 0 {
		return "", Errorf(Invalid, "a job needs an id, a format and tasks")
	}
	if c.Replacement != nil && (!c.Temporary || c.Rule != "") {
		return "", Errorf(Invalid, "only the client of a temporary job can replace its input")
	}
	if jobs.Get(t.records, "id", key(string(c.ID))) != nil {
		return "", Errorf(Conflict, "job %s already exists", c.ID)
	}
	if err := CheckMediaName(c.Name); c.Name != "" && err != nil {
		return "", err
	}
	file := m.AsInput(c.Temporary)
	t.wantHash(file.Content.Blob.Ref)
	if c.Temporary {
		t.renewTempFile(c.Owner, c.Media, c.At)
		t.cancelReplacedJobs(c, file.Content.Blob)
		t.cancelAbandonedJobs(c)
		if id, err := t.resumeJob(c, file.Content.Blob); id != "" || err != nil {
			return id, err
		}
	}
	j := &Job{
		ID: c.ID, Owner: c.Owner, Priority: c.Priority, Format: c.Format, Options: c.Options, Recipe: c.Recipe, Whole: c.Whole, Notes: c.Notes,
		State: Queued, CreatedAt: c.At, Input: Input{Media: m.ID, Name: m.Name, Stem: c.Stem, Content: &file.Content, Edited: file.Changes()},
		Request: c.Request, Least: c.Least, Name: c.Name, Temporary: c.Temporary, Key: c.Key, Created: t.index, Modified: t.index,
		Estimate: c.Tasks[len(c.Tasks)-1].Kind == Estimate, Metadata: c.Metadata, Rule: c.Rule, NoteDetails: c.NoteDetails,
		Home: c.Home, KeepsParts: c.KeepsParts, Batch: c.Batch, Replaces: c.Replacement != nil, Replacement: c.Replacement,
	}
	j.Input.Subtitles, j.Input.Written, j.Encoder = c.Subtitles, c.Written, c.Encoder
	if c.Rule != "" {
		if err := t.startRuleJob(j, m); err != nil {
			return "", err
		}
		if j.Replaces && t.view().Level() >= FilmLevel {
			j.Input.Edited = "" // the item keeps its edits, and they can still be undone
		}
	}
	if m.Owner != c.Owner && t.view().Level() >= RevokeLevel {
		j.Input.Owner = m.Owner
	}
	if made, there := t.versionOfCopy(j, m); there && c.Output != "" {
		j.StartedAt, j.Reused = c.At, true
		return string(c.ID), t.completeJob(j, made, c.Output, c.At)
	}
	if made, by, there := t.reusableOutput(m.Content.Blob.SHA256, c.Recipe); there && c.Output != "" && !j.Replaces {
		// Do not reveal that another user has the same file.
		j.StartedAt, j.Reused, j.Measured = c.At, by.Owner == c.Owner, by.Measured
		j.addNotes(by.Notes, by.NoteDetails)
		jobs.put(t, j)
		return string(c.ID), t.completeJob(j, made, c.Output, c.At)
	}
	if err := t.checkJobQuota(j); err != nil {
		return "", err
	}
	jobs.put(t, j)
	t.addTasks(j, c.Tasks, c.At)
	if begunEarly || slices.ContainsFunc(c.Tasks, NewTask.preparesAudio) {
		t.openStage(j.ID)
	}
	return string(c.ID), nil
}

func (t *tx) addTasks(j *Job, all []NewTask, at time.Time) {
	for i, n := range all {
		k := n.task(j, i, at)
		k.Video = n.Kind == Convert && j.Input.Content.Kind == "video" && t.view().Level() >= DurableLevel
		tasks.put(t, k)
	}
}

// reusableOutput returns the output of a finished job with this input and recipe, and that job. The output
// must still belong to an item and must not be lost.
func (t *tx) reusableOutput(input blobs.Ref, recipe string) (Content, *Job, bool) {
	if recipe == "" {
		return Content{}, nil, false
	}
	for j := range jobs.Each(t.records, "recipe", recipeKey(input, recipe)) {
		if m := media.Get(t.records, "blob", key(j.OutputRef)); m != nil && t.view().LostSince(m).IsZero() {
			return m.Content, j, true
		}
	}
	return Content{}, nil, false
}

// CancelJob cancels a job. Its workers notice that their tasks were withdrawn, and stop. It fails
// with Conflict if the job has already ended.
type CancelJob struct {
	ID    JobID     `json:"id"`
	Owner UserID    `json:"owner"`
	At    time.Time `json:"at"`
}

func (c CancelJob) apply(t *tx) (string, error) {
	j, err := t.jobOf(c.Owner, c.ID)
	if err != nil {
		return "", err
	}
	if j.Ended() {
		return "", Errorf(Conflict, "the job has ended already")
	}
	t.endJob(j, Canceled, canceledByUser, c.At)
	return string(j.ID), nil
}

func (t *tx) jobOf(owner UserID, id JobID) (*Job, error) {
	j := jobs.Get(t.records, "id", key(string(id)))
	if j == nil || j.Owner != owner {
		return nil, Errorf(NotFound, "no such job")
	}
	return j, nil
}

// RetryJob queues a failed or canceled job again. Finished tasks are not repeated if their output
// is still stored. It fails with Conflict if the job is in another state, or if its input is gone
// or no longer shared with Owner. A finished job that has kept its parts joins them again.
type RetryJob struct {
	ID    JobID     `json:"id"`
	Owner UserID    `json:"owner"`
	Album string    `json:"album,omitempty"` // from [View.SharedAlbumRef]
	At    time.Time `json:"at"`
}

func (c RetryJob) level() int { return albumLevel(c.Album) }

func (c RetryJob) apply(t *tx) (string, error) {
	old, err := t.jobOf(c.Owner, c.ID)
	if err != nil {
		return "", err
	}
	rejoins := old.State == Done
	if old = t.reopen(old); old.State != Failed && old.State != Canceled {
		return "", Errorf(Conflict, "only a job that failed or was canceled can be tried again")
	}
	if old.Rule != "" {
		return "", Errorf(Conflict, "this job belongs to a rule: retry the rule instead")
	}
	if !t.inputReadable(old, c.Album) {
		return "", errNotShared
	}
	m := media.Get(t.records, "id", key(string(old.Input.Media)))
	switch {
	case t.renewTempFile(c.Owner, old.Input.Media, c.At):
	case m == nil && old.Temporary:
		return "", Errorf(Conflict, "the temporary input is gone: upload it again, or run malla transcode again")
	case m == nil || !m.Had(old.Input.Content.Blob.Ref) && !m.isRelisted(old.Input.Content.Blob):
		return "", Errorf(Conflict, "the file is not in the library any more: restore it from the trash, or upload it again and convert that")
	}
	if err := t.checkJobQuota(old); err != nil {
		return "", err
	}
	j := *old
	j.State, j.RetriedAt, j.Modified = Queued, c.At, t.index
	j.Error, j.ErrorCode = "", ""
	j.StartedAt, j.FinishedAt, j.Assigned, j.Avoid = time.Time{}, time.Time{}, "", nil
	if m != nil && j.Input.Content.Blob.Ref.IsProvisional() {
		j.Input.setBlob(m.Content.Blob)
	}
	if u := users.Get(t.records, "id", key(string(j.Owner))); t.view().Level() >= RevokeLevel && (u == nil || u.Role != Admin) {
		j.Priority = min(j.Priority, Normal) // the owner may have been an administrator
	}
	jobs.put(t, &j)
	all := collect(tasks.Each(t.records, "job", key(string(j.ID))))
	hasAudio := t.view().Level() >= PreserveLevel && slices.ContainsFunc(all, func(k *Task) bool { return k.Kind == Audio && k.Output != nil })
	for _, k := range all {
		stays := k.State == Finished && (k.Output != nil || k.Kind == FirstPass || k.Kind == Sample)
		needless := k.Kind.PreparesAudio() && (rejoins || hasAudio)
		if stays || needless || k.State == Dropped {
			continue
		}
		tasks.put(t, k.with(func(k *Task) { k.State, k.Node, k.NotBefore, k.Priority = Waiting, "", c.At, j.Priority }))
	}
	t.openStage(j.ID)
	return string(j.ID), nil
}

// SetPriority changes the priority of a job that has not ended.
type SetPriority struct {
	ID       JobID    `json:"id"`
	Owner    UserID   `json:"owner"`
	Priority Priority `json:"priority"`
}

func (c SetPriority) apply(t *tx) (string, error) {
	old, err := t.jobOf(c.Owner, c.ID)
	if err != nil {
		return "", err
	}
	if old.Ended() {
		return "", Errorf(Conflict, "the job has ended already")
	}
	if c.Priority < Low || c.Priority > High {
		return "", InvalidField("priority", "must be low, normal or high")
	}
	j := *old
	j.Priority, j.Modified = c.Priority, t.index
	jobs.put(t, &j)
	for _, k := range collect(tasks.Each(t.records, "job", key(string(j.ID)))) {
		tasks.put(t, k.with(func(k *Task) { k.Priority = c.Priority }))
	}
	return string(j.ID), nil
}

// endJob ends a job without output and abandons its unfinished tasks. The outputs of finished tasks
// are kept for a retry if the job failed, and released if it was canceled.
func (t *tx) endJob(old *Job, to JobState, why failure, at time.Time) {
	j := *old
	j.State, j.FinishedAt, j.Modified = to, at, t.index
	j.Error, j.ErrorCode = why.reason, t.storableCode(why.code)
	jobs.put(t, &j)
	for _, task := range collect(tasks.Each(t.records, "job", key(string(j.ID)))) {
		switch {
		case task.State == Finished && to == Canceled:
			task = task.with(func(k *Task) { k.Output = nil })
		case task.State != Finished && task.State != Dropped:
			task = task.with(func(k *Task) { k.State = GivenUp })
		}
		tasks.put(t, task)
	}
	t.jobEnded(&j)
}

// jobEnded tells the job's rule and the owner's webhooks.
func (t *tx) jobEnded(j *Job) {
	if j.Rule != "" {
		t.ruleJobEnded(j)
	}
	if j.Rule == "" || j.State != Canceled {
		t.emitJobEnded(j)
	}
}

// completeJob adds the output and marks the job as done.
func (t *tx) completeJob(old *Job, out Content, id MediaID, at time.Time) error {
	j := *old
	if j.Rule != "" {
		if err := t.completeRuleJob(&j, out, id, at); err != nil {
			return err
		}
	} else {
		m, err := t.addOutput(old, out, id, at)
		if err != nil {
			return err
		}
		j.Output, j.OutputName, j.OutputSize, j.OutputRef = m.ID, m.Name, m.Content.Blob.Size, m.Content.Blob.Ref
	}
	j.State, j.FinishedAt, j.Modified = Done, at, t.index
	jobs.put(t, &j)
	t.jobEnded(&j)
	return nil
}

// addOutput adds a job's output to the owner's library, or to their temporary files.
func (t *tx) addOutput(j *Job, out Content, id MediaID, at time.Time) (*Media, error) {
	if !j.Temporary {
		add := AddMedia{ID: id, Owner: j.Owner, Name: j.wantedName(), Stem: j.wantedStem(), Content: out, At: at, Written: j.Input.Written, from: j.ID}
		made, err := add.apply(t)
		return media.Get(t.records, "id", key(made)), err
	}
	if err := t.view().CheckOutputQuota(j.Owner, out.Blob.Size); err != nil {
		return nil, err
	}
	f := TempFile{ID: id, Owner: j.Owner, Name: j.wantedName(), Content: out, From: j.ID, CreatedAt: at, Written: t.writtenOf(j)}
	return new(f.AsMedia()), t.addTempFile(f)
}

func (j Job) wantedName() string { return cmp.Or(j.Name, convertedName(j.Input, j.Format)) }

// ExpectedName returns the name of a job's output, or the one that it would get now.
func (v *View) ExpectedName(j Job) string {
	if j.State == Done || j.Estimate {
		return j.OutputName
	}
	name := j.wantedName()
	for n := 2; ; n++ {
		if there := v.records.findByName(j.Owner, name); j.Temporary || there == nil || there.From == j.ID {
			return name
		}
		name = numbered(j.wantedName(), j.wantedStem(), n)
	}
}

// Job returns the job with the given ID.
func (v *View) Job(id JobID) (Job, bool) { return deref(jobs.Get(v.records, "id", key(string(id)))) }

// Jobs yields all jobs, newest first.
func (v *View) Jobs() func(yield func(*Job) bool) { return jobs.EachBackward(v.records, "created", "") }

// JobsOf yields the owner's jobs, newest first.
func (v *View) JobsOf(owner UserID) func(yield func(*Job) bool) {
	return jobs.EachBackward(v.records, "owner", key(numberOf(owner)))
}

// JobsIn yields the jobs in state s, oldest first. s must be Queued or Running.
func (v *View) JobsIn(s JobState) func(yield func(*Job) bool) {
	return jobs.Each(v.records, "state", key(string(s)))
}

// CountJobs returns the number of the owner's jobs in state s. An empty owner matches all. It reads
// a counter and does not scan the jobs.
func (v *View) CountJobs(owner UserID, s JobState) int {
	if owner == "" {
		return jobs.Count(v.records, "state", key(string(s)))
	}
	return jobs.Count(v.records, "owner", key(string(owner), string(s)))
}

// CountRuleJobs returns the number of the owner's jobs for rules that have not ended.
func (v *View) CountRuleJobs(owner UserID) int {
	return jobs.Count(v.records, "of rules", key(string(owner)))
}

// JobsSince yields the owner's jobs that changed after index, oldest change first.
func (v *View) JobsSince(owner UserID, index uint64) func(yield func(*Job) bool) {
	return jobs.From(v.records, "modified", key(numberOf(owner)), key(numberOf(owner), varUint(index+1)))
}

// QueuePositions returns the position of each queued job, starting at 1: higher priorities first,
// then older jobs. It ignores that the scheduler alternates between users.
func (v *View) QueuePositions() map[JobID]int {
	places := make(map[JobID]int, v.CountJobs("", Queued))
	for p := High; p >= Idle; p-- {
		for j := range v.JobsIn(Queued) {
			if j.Priority == p {
				places[j.ID] = len(places) + 1
			}
		}
	}
	return places
}
