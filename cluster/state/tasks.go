package state

import (
	"fmt"
	"slices"
	"time"

	"malla/cluster/memdb"
)

// TaskID identifies a task.
type TaskID string

// A TaskKind is what a task does.
type TaskKind string

const (
	Convert  TaskKind = "convert"  // converts the whole input
	Segment  TaskKind = "segment"  // encodes a time range of the video
	Audio    TaskKind = "audio"    // produces everything except the video
	Assembly TaskKind = "assembly" // joins the outputs of the other tasks and verifies the result

	// Since [DurableLevel].
	FirstPass TaskKind = "first_pass" // measures the complexity of a segment
	Sample    TaskKind = "sample"     // measures the size and quality of a few seconds
	Estimate  TaskKind = "estimate"   // predicts the result from the samples, and ends the job without output

	// Since [FilmLevel]. They come before [Audio], in this order.
	Extract    TaskKind = "extract"     // copies all of the input but the video
	AudioPiece TaskKind = "audio_piece" // encodes a time range of one audio track
)

// A TaskState is the stage of a task: Waiting, then Assigned to a node, then Finished. A task
// returns to Waiting if the attempt fails or its node dies, and is GivenUp if its job ends first.
// It is Blocked until the job's earlier stages are finished. A task is Dropped when its job
// starts over in another way.
type TaskState string

const (
	Blocked  TaskState = "blocked"
	Waiting  TaskState = "waiting"
	Assigned TaskState = "assigned"
	Finished TaskState = "finished"
	GivenUp  TaskState = "given_up"
	Dropped  TaskState = "dropped"
)

// Limits on the attempts of a task before its job fails.
const (
	MaxAttempts = 5  // in total
	MaxCrashes  = 2  // in which the converter crashed; keeps such an input from reaching every node
	MaxLost     = 3  // during which the node died
	MaxForgiven = 10 // in which the node died, but that do not count towards the other limits: somebody may be killing nodes
)

// A Task is the part of a job that one node runs.
type Task struct {
	ID         TaskID    `json:"id"`
	Job        JobID     `json:"job"`
	Owner      UserID    `json:"owner"`              // of the job
	Priority   Priority  `json:"priority,omitempty"` // of the job
	Kind       TaskKind  `json:"kind"`
	Seq        int       `json:"seq"`            // position among the job's tasks; segments are in playback order
	From       int       `json:"from,omitempty"` // first frame of a segment
	To         int       `json:"to,omitempty"`   // frame after its last
	Cost       float64   `json:"cost,omitempty"` // expected CPU seconds; 0 if unknown
	Class      string    `json:"class,omitempty"`
	Needs      uint64    `json:"needs,omitempty"` // bit set of the encoders that its node must have
	Video      bool      `json:"video,omitempty"` // it converts a whole video; since DurableLevel
	State      TaskState `json:"state"`
	Attempt    int       `json:"attempt"` // number of the current or last attempt, from 1; reports for other attempts are stale
	Node       NodeID    `json:"node,omitempty"`
	NotBefore  time.Time `json:"not_before"` // earliest time to assign it
	AssignedAt time.Time `json:"assigned_at,omitzero"`
	BeganAt    time.Time `json:"began_at,omitzero"` // when the converter of the successful attempt started
	FinishedAt time.Time `json:"finished_at,omitzero"`
	Tries      []Attempt `json:"tries,omitempty"`  // earlier, failed attempts
	Output     *Content  `json:"output,omitempty"` // kept until the job is done
	Usage      Usage     `json:"usage,omitzero"`   // of the successful attempt
	Log        string    `json:"log,omitempty"`    // FFmpeg's warnings from the successful attempt
	Created    uint64    `json:"created"`          // log index

	// Since [DurableLevel].
	Stage    int         `json:"stage,omitempty"`   // it waits for the tasks of earlier stages
	Start    float64     `json:"start,omitempty"`   // of a sample or a segment, in seconds of the output; From and To are set too if there is an index
	Seconds  float64     `json:"seconds,omitempty"` // its length
	Slots    int         `json:"slots,omitempty"`   // of an estimate: how many would share the conversion
	Measured Measurement `json:"measured,omitzero"`

	// Since [FilmLevel].
	Memory int64 `json:"memory,omitempty"` // expected peak bytes, 0 if unknown
	Track  int   `json:"track,omitempty"`  // stream index of an audio piece, whose From and To are audio frames
	Awaits int64 `json:"awaits,omitempty"` // bytes of an [EarlyInput] that must have arrived

	Scenes []Scene `json:"scenes,omitempty"` // of a finished segment

	Damage []DamagedSpot `json:"damage,omitempty"` // that a finished part has found in the input
	Proof  *Proof        `json:"proof,omitempty"`  // of a finished segment or sample

	// Since [PreserveLevel].
	Duplicate *Duplicate `json:"duplicate,omitempty"`
	Reads     int64      `json:"reads,omitempty"`  // bytes of the input that a segment needs besides Head; 0 if unknown
	Head      int64      `json:"head,omitempty"`   // bytes of the input that all segments need
	Writes    int64      `json:"writes,omitempty"` // likely bytes of the output of an audio task; 0 if unknown
	Rungs     []int64    `json:"rungs,omitempty"`  // bytes that a finished sample of a ladder has taken in each rung
}

// A Usage is the resource usage of an attempt.
type Usage struct {
	CPU    int64 `json:"cpu,omitempty"`    // nanoseconds, over all threads
	Memory int64 `json:"memory,omitempty"` // peak bytes
	Units  int64 `json:"units,omitempty"`  // work done, as the converter counts it
}

// A Cause is the reason why an attempt failed.
type Cause string

const (
	Errored Cause = "failed"  // the worker reported an error
	Crashed Cause = "crashed" // the converter crashed, or had to be killed
	Lost    Cause = "lost"    // the node died
	Stalled Cause = "stalled" // no progress for too long
	Moved   Cause = "moved"   // the mesh withdrew the task from the node; does not count
)

// An Attempt records a failed attempt at a task.
type Attempt struct {
	Number int       `json:"number"`
	Node   NodeID    `json:"node"`
	Cause  Cause     `json:"cause,omitempty"`
	Reason string    `json:"reason"`        // written by malla, safe to show
	Log    string    `json:"log,omitempty"` // FFmpeg's last lines, for the owner
	Began  time.Time `json:"began"`
	Ended  time.Time `json:"ended"`

	Forgiven      bool `json:"forgiven,omitempty"`       // see [MaxForgiven]
	WrongPictures bool `json:"wrong_pictures,omitempty"` // see [FailTask]

	Code FailureCode `json:"code,omitempty"`
}

// NewTask describes a task to create.
type NewTask struct {
	ID    TaskID   `json:"id"`
	Kind  TaskKind `json:"kind"`
	From  int      `json:"from,omitempty"`
	To    int      `json:"to,omitempty"`
	Cost  float64  `json:"cost,omitempty"`
	Class string   `json:"class,omitempty"`
	Needs uint64   `json:"needs,omitempty"`

	Stage   int     `json:"stage,omitempty"` // see [Task]
	Start   float64 `json:"start,omitempty"`
	Seconds float64 `json:"seconds,omitempty"`
	Slots   int     `json:"slots,omitempty"`
	Memory  int64   `json:"memory,omitempty"`
	Track   int     `json:"track,omitempty"`
	Awaits  int64   `json:"awaits,omitempty"`
	Reads   int64   `json:"reads,omitempty"`
	Head    int64   `json:"head,omitempty"`
	Writes  int64   `json:"writes,omitempty"`
}

func (n NewTask) countsBytes() bool { return n.Reads != 0 || n.Head != 0 || n.Writes != 0 }

func (n NewTask) preparesAudio() bool { return n.Kind.PreparesAudio() }

func (n NewTask) needsFilmLevel() bool {
	return n.Memory != 0 || n.Track != 0 || n.Awaits != 0 || n.preparesAudio()
}

func (n NewTask) task(j *Job, seq int, at time.Time) *Task {
	k := &Task{
		ID: n.ID, Job: j.ID, Owner: j.Owner, Priority: j.Priority, Kind: n.Kind, Seq: seq, From: n.From, To: n.To,
		Cost: n.Cost, Class: n.Class, Needs: n.Needs, State: Waiting, Created: j.Created, NotBefore: at,
		Stage: n.Stage, Start: n.Start, Seconds: n.Seconds, Slots: n.Slots, Memory: n.Memory, Track: n.Track, Awaits: n.Awaits,
		Reads: n.Reads, Head: n.Head, Writes: n.Writes,
	}
	if n.Kind == Assembly || n.Stage > 0 {
		k.State = Blocked
	}
	return k
}

var tasks = table[Task]{
	Table: memdb.Table[Task]{
		Name: "tasks",
		Indexes: memdb.Indexes[Task]{
			"id":  memdb.Unique(func(k *Task) string { return key(string(k.ID)) }),
			"job": memdb.Sorted(func(k *Task) string { return key(string(k.Job), uint64(k.Seq)) }),
			"waiting": memdb.Sorted(func(k *Task) string {
				if k.State != Waiting {
					return ""
				}
				return waitingKey(k.Priority, k.Queue(), string(k.Owner), k.Created, uint64(k.Seq))
			}),
			"node": memdb.Sorted(func(k *Task) string {
				if k.State != Assigned {
					return ""
				}
				return key(string(k.Node))
			}),
			"duplicate": memdb.Sorted(func(k *Task) string {
				if !k.IsDuplicated() {
					return ""
				}
				return key(string(k.Duplicate.Node))
			}),
			"output": memdb.Sorted(func(k *Task) string {
				if k.Output == nil {
					return ""
				}
				return key(string(k.ID))
			}),
		},
		ShouldPack: func(k *Task) bool { return k.State == Finished || k.State == GivenUp || k.State == Dropped },
		Strings:    (*Task).texts,
	},
	blobsOf: func(k *Task) blobRefs {
		if k.Output == nil {
			return blobRefs{}
		}
		return k.Output.referencedBlobs()
	},
}

// with returns a copy of k, modified by change.
func (k *Task) with(change func(*Task)) *Task {
	c := *k
	change(&c)
	return &c
}

// currentAttempt returns the task and its job if attempt is in progress. Otherwise it returns an error,
// because the reporting node's attempt was abandoned.
func (t *tx) currentAttempt(id TaskID, attempt int) (*Task, *Job, error) {
	k := tasks.Get(t.records, "id", key(string(id)))
	if k == nil {
		return nil, nil, Errorf(NotFound, "no such task")
	}
	if k = k.AsAttempt(attempt); k.State != Assigned || k.Attempt != attempt {
		return nil, nil, Errorf(Stale, "attempt %d of task %s was abandoned", attempt, id)
	}
	j := jobs.Get(t.records, "id", key(string(k.Job)))
	if j == nil || j.Ended() {
		return nil, nil, Errorf(Stale, "the job of task %s has ended", id)
	}
	return k, j, nil
}

// AssignTasks assigns waiting tasks to nodes, which starts an attempt for each. It skips tasks that
// are no longer waiting, because the plan may be based on an older view.
type AssignTasks struct {
	Assignments []Assignment `json:"assignments"`
	At          time.Time    `json:"at"`
}

// An Assignment assigns a task to a node.
type Assignment struct {
	Task   TaskID `json:"task"`
	Node   NodeID `json:"node"`
	Beside int    `json:"beside,omitempty"` // the running attempt that it is a [Duplicate] of
}

func (c AssignTasks) level() int {
	if slices.ContainsFunc(c.Assignments, func(a Assignment) bool { return a.Beside != 0 }) {
		return PreserveLevel
	}
	return 1
}

func (c AssignTasks) apply(t *tx) (string, error) {
	for _, a := range c.Assignments {
		k := tasks.Get(t.records, "id", key(string(a.Task)))
		if k != nil && a.Beside != 0 {
			t.duplicate(k, a, c.At)
			continue
		}
		if k == nil || k.State != Waiting || t.failIfNoQuota(k, c.At) {
			continue
		}
		tasks.put(t, k.with(func(k *Task) {
			k.State, k.Node, k.AssignedAt = Assigned, a.Node, c.At
			k.Attempt, k.Duplicate = k.nextAttempt(), nil
		}))
		j := *jobs.Get(t.records, "id", key(string(k.Job)))
		if j.State == Queued {
			j.State, j.StartedAt = Running, c.At
		}
		j.Assigned, j.Modified = a.Node, t.index
		jobs.put(t, &j)
	}
	return "", nil
}

// FinishTask reports the output of an attempt. It fails with Stale if the attempt was abandoned. A
// Convert or Assembly task completes the job and adds the output to the owner's library with the ID
// Media, unless the input is no longer shared with the owner.
type FinishTask struct {
	Task    TaskID    `json:"task"`
	Attempt int       `json:"attempt"`
	Output  Content   `json:"output"`
	Media   MediaID   `json:"media,omitempty"`
	Began   time.Time `json:"began,omitzero"` // when the converter was started
	Usage   Usage     `json:"usage,omitzero"`
	Notes   []string  `json:"notes,omitempty"` // findings of the conversion; new ones are added to the job's notes
	Log     string    `json:"log,omitempty"`
	Album   string    `json:"album,omitempty"` // from [View.SharedAlbumRef]
	At      time.Time `json:"at"`

	Measured Measurement `json:"measured,omitzero"` // that of a job's last task describes the whole result

	NoteDetails []Note `json:"note_details,omitempty"` // of Notes; since [FilmLevel]

	Verdict *Verdict `json:"verdict,omitempty"` // for a job that replaces its input

	Faulty []NodeID `json:"faulty,omitempty"` // nodes that made wrong pictures for this task; see [Node].Faulty

	Scenes []Scene `json:"scenes,omitempty"` // of a segment; since [FilmLevel]

	Damage []DamagedSpot `json:"damage,omitempty"` // of a part; since [PreserveLevel]
	Proof  *Proof        `json:"proof,omitempty"`  // likewise
	Rungs  []int64       `json:"rungs,omitempty"`  // of a sample; likewise
}

// A DamagedSpot is a damaged part of a job's input, in seconds.
type DamagedSpot struct {
	From    float64 `json:"from"`
	To      float64 `json:"to"`
	Missing float64 `json:"missing,omitempty"`
}

func (c FinishTask) level() int {
	if len(c.Damage) > 0 || c.Proof != nil || len(c.Rungs) > 0 || c.Output.Kind == Ladder {
		return PreserveLevel
	}
	if len(c.Faulty) > 0 || len(c.NoteDetails) > 0 || c.Verdict != nil || len(c.Scenes) > 0 || c.Measured.Score != 0 {
		return FilmLevel
	}
	if c.Measured != (Measurement{}) {
		return DurableLevel
	}
	return max(c.Output.level(), albumLevel(c.Album))
}

func (c FinishTask) request() string { return fmt.Sprint("finish ", c.Task, " ", c.Attempt) }

func (c FinishTask) apply(t *tx) (string, error) {
	k, old, err := t.currentAttempt(c.Task, c.Attempt)
	if err != nil {
		return "", err
	}
	t.updateNode(k.Node, func(n *Node) { n.recordSuccess(c.At) })
	t.updateRate(k.Class, c.Usage)
	t.renewTempFile(old.Owner, old.Input.Media, c.At)
	j := *old
	j.Modified = t.index
	j.addNotes(c.Notes, c.NoteDetails)
	if k.IsDuplicated() {
		j.Assigned = k.Node
	}
	done := k.with(func(k *Task) {
		t.endDuplicate(k, c.At)
		k.State, k.BeganAt, k.FinishedAt, k.Usage, k.Log, k.Scenes = Finished, c.Began, c.At, c.Usage, c.Log, c.Scenes
		k.Damage, k.Proof, k.Rungs = c.Damage, c.Proof, c.Rungs
		if k.Measured = c.Measured; !k.Kind.Measures() {
			k.Output = &c.Output
		}
	})
	if !k.Kind.Completes() {
		tasks.put(t, done)
		jobs.put(t, &j)
		if k.Kind == Audio && t.view().Level() >= PreserveLevel {
			t.dropAudioInputs(j.ID)
		}
		if !t.failIfOverQuota(&j, c.At) {
			t.openStage(j.ID)
		}
		for _, id := range c.Faulty {
			t.pauseFaultyNode(id, c.At)
		}
		return string(k.ID), nil
	}
	defer t.placeResult(&j, k, c.Media)
	done.Output = nil // the item references the output from now on
	tasks.put(t, done)
	j.Measured, j.Verdict = c.Measured, c.Verdict
	if !t.inputReadable(&j, c.Album) {
		t.endJob(&j, Failed, notShared, c.At)
	} else if k.Kind == Estimate {
		t.endJob(&j, Done, failure{}, c.At)
	} else if err := t.completeJob(&j, c.Output, c.Media, c.At); err != nil {
		t.endJob(&j, Failed, refusedOutput(err), c.At)
	}
	return string(k.ID), nil
}

// dropParts releases the outputs of a job's tasks.
func (t *tx) dropParts(id JobID) {
	for _, k := range collect(tasks.Each(t.records, "job", key(string(id)))) {
		if k.Output != nil {
			tasks.put(t, k.with(func(k *Task) { k.Output = nil }))
		}
	}
}

// dropAudioInputs releases the extract and the pieces of a job whose audio is finished. Should that be lost, its task works without them.
func (t *tx) dropAudioInputs(id JobID) {
	for _, k := range collect(tasks.Each(t.records, "job", key(string(id)))) {
		if k.Output != nil && k.Kind.PreparesAudio() {
			tasks.put(t, k.with(func(k *Task) { k.Output = nil }))
		}
	}
}

// ConvertWhole reports that the joined segments of a job do not match the input. They are dropped,
// and the task New converts the whole input again. Samples of stages before that of New are kept.
// It fails with Stale if the attempt was abandoned.
type ConvertWhole struct {
	Task    TaskID    `json:"task"` // that found the problem
	Attempt int       `json:"attempt"`
	Reason  string    `json:"reason"` // written by malla, safe to show
	Log     string    `json:"log,omitempty"`
	New     NewTask   `json:"new"`
	At      time.Time `json:"at"`
}

func (c ConvertWhole) level() int {
	if c.New.countsBytes() {
		return PreserveLevel
	}
	if c.New.needsFilmLevel() {
		return FilmLevel
	}
	if c.New.needsStages() {
		return DurableLevel
	}
	return 1
}

func (c ConvertWhole) apply(t *tx) (string, error) {
	k, old, err := t.currentAttempt(c.Task, c.Attempt)
	if err != nil {
		return "", err
	}
	if c.New.ID == "" || c.New.Kind != Convert || k.Kind == Convert {
		return "", Errorf(Invalid, "only a segmented job can be redone in one piece, and it needs a conversion task with an id")
	}
	seq := 0
	for _, other := range collect(tasks.Each(t.records, "job", key(string(k.Job)))) {
		seq = max(seq, other.Seq+1)
		if other.Kind == Sample && other.Stage < c.New.Stage && other.ID != k.ID {
			continue
		}
		tasks.put(t, other.with(func(o *Task) {
			if o.ID == k.ID {
				o.Tries = o.appendAttempt(Attempt{k.Attempt, k.Node, Errored, c.Reason, c.Log, k.AssignedAt, c.At, false, false, t.storableCode(FailedOther)})
			}
			o.State, o.Output = Dropped, nil
		}))
	}
	j := *old
	j.Whole, j.Redone, j.Modified = c.Reason, c.Reason, t.index
	jobs.put(t, &j)
	tasks.put(t, c.New.task(&j, seq, c.At))
	t.openStage(j.ID)
	return string(c.New.ID), nil
}

// Task returns the task with the given ID.
func (v *View) Task(id TaskID) (Task, bool) {
	return deref(tasks.Get(v.records, "id", key(string(id))))
}

// TasksOf yields the tasks of a job in their order.
func (v *View) TasksOf(job JobID) func(yield func(*Task) bool) {
	return tasks.Each(v.records, "job", key(string(job)))
}

// TasksOn yields the tasks that are assigned to that node, each as its attempt sees it.
func (v *View) TasksOn(node NodeID) func(yield func(*Task) bool) {
	return v.attemptsOf(key(string(node)))
}

// TasksAssigned yields every assigned task. It yields a duplicated one for each of its attempts.
func (v *View) TasksAssigned() func(yield func(*Task) bool) {
	return v.attemptsOf("")
}
