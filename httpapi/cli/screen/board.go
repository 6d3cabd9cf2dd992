package screen

import (
	"slices"
	"time"

	"malla/httpapi/api"
)

// A Board is the state of one or more conversions, and of the nodes that run them. The zero value is empty.
type Board struct {
	Transfers bool  // each file is uploaded, and its result downloaded
	Batch     Batch // of all files, also those that are not on the board

	Step   string  // if not empty, it is shown instead of conversions
	Checks *Checks // if not nil, it is shown instead of conversions

	files  []*File // oldest first
	lanes  []*lane
	roster roster
	voters struct{ up, all int }
	speed  float64  // of the last transfer, in bytes per second
	events []string // that nobody has taken yet
}

// A Batch holds the totals of a command.
type Batch struct {
	Began                 time.Time
	Files, Ended, Failed  int   // Ended includes Failed
	Incomplete            int   // results
	Bytes                 int64 // of the sources, without those that were skipped or failed
	InputSize, OutputSize int64 // of the converted files
	Replaces              bool  // the results replace their sources
}

// A File is one conversion on a board.
type File struct {
	Upload, Download Transfer
	Read             float64 // percent of the file that a node has read before its job exists

	id, name string
	size     int64
	job      api.Job
	updated  time.Time // when the job was last set
}

// File returns the file with an ID, which it adds if necessary.
func (b *Board) File(id, name string, size int64) *File {
	at := slices.IndexFunc(b.files, func(f *File) bool { return f.id == id })
	if at < 0 {
		at, b.files = len(b.files), append(b.files, &File{id: id, name: name, size: size})
	}
	return b.files[at]
}

// Remove takes a file off the board. The nodes keep the credit for it, if it was converted.
func (b *Board) Remove(id string) {
	at := slices.IndexFunc(b.files, func(f *File) bool { return f.id == id })
	if at < 0 {
		return
	}
	f := b.files[at]
	b.files, b.speed = slices.Delete(b.files, at, at+1), b.downloadSpeed(f)
	if f.job.Status == api.Completed {
		for node, done := range SharesOf(f.job) {
			b.lane(node).done += done
		}
	}
}

// SetJob records the state of a file's job, with its tasks.
func (b *Board) SetJob(f *File, job api.Job, now time.Time) {
	old := f.job
	f.job, f.updated = job, now
	if !job.Ended() { // its result was lost during the download
		f.Download = Transfer{}
	}
	b.updateLanes(f)
	b.events = append(b.events, b.roster.noteJob(job)...)
	if old.ID != job.ID { // all that it has is old news
		return
	}
	if job.Redone != old.Redone && job.Redone != "" {
		b.events = append(b.events, "Starting "+f.name+" again: "+job.Redone)
	}
	if job.EncoderReason != old.EncoderReason && old.Progress > 0 {
		b.events = append(b.events, "Starting "+f.name+" again with "+job.Encoder+", as "+job.EncoderReason+".")
	}
	for _, task := range NewAttempts(old, job) {
		if text := Takeover(task, b.taskName(f, task)); text != "" && task.State != "waiting" {
			b.events = append(b.events, text+".")
		}
	}
}

// TakeEvents returns what has happened since the last call, such as the failure of a node.
func (b *Board) TakeEvents() (events []string) {
	events, b.events = b.events, nil
	return events
}

func (b *Board) isBatch() bool { return b.Batch.Files > 1 }

// taskName names a task, in a batch with its file.
func (b *Board) taskName(f *File, task api.Task) string {
	switch {
	case !b.isBatch():
		return TaskName(f.job, task)
	case task.Kind == "convert":
		return shorten(f.name, 24)
	}
	return TaskName(f.job, task) + " of " + shorten(f.name, 16)
}
