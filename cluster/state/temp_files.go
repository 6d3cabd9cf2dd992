package state

import (
	"iter"
	"time"

	"malla/blobs"
	"malla/cluster/memdb"
)

// TempFileRetention is how long a temporary file stays after its last use.
const TempFileRetention = 24 * time.Hour

// A TempFile is the input or the output of a conversion for a client that keeps the files itself.
// It counts towards its owner's quota, but is in no library, and only its owner can read it.
type TempFile struct {
	ID        MediaID   `json:"id"`
	Owner     UserID    `json:"owner"`
	Name      string    `json:"name"` // only a label
	Content   Content   `json:"content"`
	From      JobID     `json:"from,omitempty"` // the job that made it
	CreatedAt time.Time `json:"created_at"`
	ExpiresAt time.Time `json:"expires_at"`

	// Since [FilmLevel].
	Node   NodeID `json:"node,omitempty"`   // that received or made it, and keeps a copy
	Home   NodeID `json:"home,omitempty"`   // see [Job]; it has the second copy
	Single bool   `json:"single,omitempty"` // it has one copy, and its job keeps the parts

	Written int64 `json:"written,omitempty"` // see [Media]; since [FilmLevel]
	Held    bool  `json:"held,omitempty"`    // a person will come back to it, so other clients must not delete it; since [FilmLevel]
}

// AsMedia returns the file in the form that conversions and downloads read.
func (f *TempFile) AsMedia() Media {
	return Media{ID: f.ID, Owner: f.Owner, Name: f.Name, Content: f.Content, From: f.From, CreatedAt: f.CreatedAt}
}

var tempFiles = table[TempFile]{
	Table: memdb.Table[TempFile]{
		Name: "temp_files",
		Indexes: memdb.Indexes[TempFile]{
			"id":      memdb.Unique(func(f *TempFile) string { return key(string(f.ID)) }),
			"owner":   memdb.Sorted(func(f *TempFile) string { return key(string(f.Owner)) }),
			"expires": memdb.Sorted(func(f *TempFile) string { return key(uint64(f.ExpiresAt.Unix())) }),
		},
		Sums: map[string]func(*TempFile) (string, int64){
			"bytes": func(f *TempFile) (string, int64) { return key(string(f.Owner)), f.Content.Blob.Size },
		},
	},
	blobsOf: func(f *TempFile) blobRefs { return f.Content.referencedBlobs() },
}

// ErrNoTempFile is the error for a temporary file that its caller does not have.
var ErrNoTempFile = Errorf(NotFound, "no such temporary file: it was deleted, or has expired")

// AddTempFile records an upload as a temporary file, and returns its ID.
type AddTempFile struct {
	ID      MediaID   `json:"id"`
	Owner   UserID    `json:"owner"`
	Name    string    `json:"name"`
	Content Content   `json:"content"`
	Uploads []string  `json:"uploads,omitempty"` // whose reserved space it takes over
	Upload  string    `json:"-"`                 // ID of the upload, which yields only one file
	At      time.Time `json:"at"`

	// Since [FilmLevel].
	Node     NodeID    `json:"node,omitempty"`    // that received it
	Confirms blobs.Ref `json:"confirms,omitzero"` // the provisional blob of an [EarlyInput] that has proved right
	Written  int64     `json:"written,omitempty"`
	Held     bool      `json:"held,omitempty"`
}

func (c AddTempFile) level() int {
	if c.Node != "" || c.Written != 0 || c.Held || !c.Confirms.IsZero() || c.Content.Blob.Ref.IsProvisional() {
		return FilmLevel
	}
	return DurableLevel
}

func (c AddTempFile) request() string { return AddMedia{Upload: c.Upload}.request() }

func (c AddTempFile) apply(t *tx) (string, error) {
	for _, id := range c.Uploads {
		if u, _ := t.view().Upload(id); u.Early != nil {
			if u.Early.Content.Blob.Ref == c.Confirms {
				t.completeEarlyJobs(&u, c.ID, c.Content)
			}
			t.dropEarlyInput(&u, uploadDiffers)
			uploads.put(t, &u)
		}
	}
	t.endUploads(c.Uploads)
	if err := t.checkByteQuota(c.Owner, c.Content.Blob.Size); err != nil {
		return "", err
	}
	f := TempFile{ID: c.ID, Owner: c.Owner, Name: c.Name, Content: c.Content, CreatedAt: c.At, Node: c.Node, Written: c.Written, Held: c.Held}
	return string(c.ID), t.addTempFile(f)
}

func (t *tx) addTempFile(f TempFile) error {
	if err := CheckMediaName(f.Name); err != nil {
		return err
	}
	if err := t.checkMayAddFiles(f.Owner); err != nil {
		return err
	}
	if f.ID == "" || f.Content.Blob.Ref.IsZero() || tempFiles.Get(t.records, "id", key(string(f.ID))) != nil {
		return Errorf(Invalid, "a temporary file needs a new id and bytes")
	}
	f.ExpiresAt = f.CreatedAt.Add(TempFileRetention)
	tempFiles.put(t, &f)
	return nil
}

// RemoveTempFiles deletes those of the files that Owner has. Unfinished jobs keep their input.
type RemoveTempFiles struct {
	Owner UserID    `json:"owner"`
	IDs   []MediaID `json:"ids"`
}

func (RemoveTempFiles) level() int { return DurableLevel }

func (c RemoveTempFiles) apply(t *tx) (string, error) {
	for _, id := range c.IDs {
		if f := tempFiles.Get(t.records, "id", key(string(id))); f != nil && f.Owner == c.Owner {
			t.dropTempFile(f)
		}
	}
	return "", nil
}

// dropTempFile also drops the parts that it was joined from, and those of its failed jobs, which cannot be retried without it.
func (t *tx) dropTempFile(f *TempFile) {
	if f.Single {
		t.dropParts(f.From)
	}
	for j := range jobs.Each(t.records, "temporary", tempInputKey(f.Owner, f.Content.Blob)) {
		if j.State == Failed && j.Input.Media == f.ID {
			t.dropParts(j.ID)
		}
	}
	tempFiles.drop(t, f)
}

// renewTempFile postpones the expiry of a file that was used, and reports whether it exists.
func (t *tx) renewTempFile(owner UserID, id MediaID, at time.Time) bool {
	f, ok := t.view().TempFile(owner, id)
	if until := at.Add(TempFileRetention); ok && until.After(f.ExpiresAt) {
		f.ExpiresAt = until
		tempFiles.put(t, &f)
	}
	return ok
}

// tempInputKey is the key of the owner's temporary jobs that have this input.
func tempInputKey(owner UserID, input blobs.Blob) string {
	return recipeKey(input.SHA256, string(owner))
}

// cancelReplacedJobs cancels the jobs with the input and key of c, but other options, or drops their
// results. They would run first or use up the quota, and nobody waits for them.
func (t *tx) cancelReplacedJobs(c AddJob, input blobs.Blob) {
	if c.Key == "" || c.Tasks[len(c.Tasks)-1].Kind == Estimate {
		return
	}
	for _, j := range collect(jobs.Each(t.records, "temporary", tempInputKey(c.Owner, input))) {
		switch result, kept := t.view().TempFile(j.Owner, j.Output); {
		case !j.isReplacedBy(c.Key, c.Recipe):
		case !j.Ended():
			t.endJob(j, Canceled, withdrawn("replaced by a request with other options"), c.At)
		case kept:
			t.dropTempFile(&result)
		}
	}
}

func (j *Job) isReplacedBy(key, recipe string) bool {
	return key != "" && j.Key == key && j.Recipe != recipe
}

// dropTemporary removes all references to temporary data.
func (t *tx) dropTemporary() {
	tempFiles.create(t.records)
	for _, j := range collect(jobs.Each(t.records, "temporary", "")) {
		if !j.Ended() {
			t.endJob(j, Canceled, withdrawn("backups have no temporary files"), j.CreatedAt)
		}
		t.dropParts(j.ID)
	}
	for _, old := range collect(t.view().Uploads()) {
		if u := *old; u.Early != nil {
			u.Early = nil
			uploads.put(t, &u)
		}
	}
}

// resumeJob returns the ID of an earlier temporary job that c repeats, or "". It retries one that has
// failed, so that its finished segments are used.
func (t *tx) resumeJob(c AddJob, input blobs.Blob) (string, error) {
	var failed *Job
	for j := range jobs.Each(t.records, "temporary", tempInputKey(c.Owner, input)) {
		switch {
		case j.Recipe != c.Recipe || j.Key != c.Key || j.Batch != c.Batch || string(j.Metadata) != string(c.Metadata):
		case !j.Ended(), j.State == Done && t.renewTempFile(j.Owner, j.Output, c.At):
			return string(j.ID), nil
		case j.State == Failed && j.Input.Media == c.Media:
			failed = j
		}
	}
	if failed == nil {
		return "", nil
	}
	return RetryJob{ID: failed.ID, Owner: c.Owner, Album: c.Album, At: c.At}.apply(t)
}

// HasTempJob reports whether a request for a temporary conversion would probably continue an earlier job, or get its result.
func (v *View) HasTempJob(owner UserID, input blobs.Blob, key, recipe string) bool {
	for j := range jobs.Each(v.records, "temporary", tempInputKey(owner, input)) {
		_, hasResult := v.TempFile(owner, j.Output)
		isSame := j.Key == key && j.Recipe == recipe
		continues := !j.Ended() || j.State == Failed || hasResult
		if isSame && continues {
			return true
		}
	}
	return false
}

// ReplacedBytes returns the size of the parts and results that a request for a temporary conversion would drop: see [tx.cancelReplacedJobs].
func (v *View) ReplacedBytes(owner UserID, input blobs.Blob, key, recipe string) (bytes int64) {
	for j := range jobs.Each(v.records, "temporary", tempInputKey(owner, input)) {
		if !j.isReplacedBy(key, recipe) {
			continue
		}
		if result, kept := v.TempFile(owner, j.Output); kept {
			bytes += result.Content.Blob.Size
		}
		for k := range v.TasksOf(j.ID) {
			if k.Output != nil && j.State != Failed {
				bytes += k.Output.Blob.Size
			}
		}
	}
	return bytes
}

// TempFile returns the owner's temporary file with the given ID.
func (v *View) TempFile(owner UserID, id MediaID) (TempFile, bool) {
	if f := tempFiles.Get(v.records, "id", key(string(id))); f != nil && f.Owner == owner {
		return *f, true
	}
	return TempFile{}, false
}

// TempFilesOf yields the owner's temporary files.
func (v *View) TempFilesOf(owner UserID) iter.Seq[*TempFile] {
	return tempFiles.Each(v.records, "owner", key(string(owner)))
}

// CheckTempFiles returns an error if the mesh cannot have temporary files yet.
func (v *View) CheckTempFiles() error {
	if v.Level() < DurableLevel {
		return Errorf(Conflict, "temporary conversions work once all nodes are upgraded: until then, use malla put and malla convert")
	}
	return nil
}

// LastingBlobs is like [View.Blobs] without temporary data, which its clients can send again.
func (v *View) LastingBlobs() iter.Seq[blobs.Blob] {
	return func(yield func(blobs.Blob) bool) {
		for blob, copies := range v.Blobs() {
			if !copies.Temporary && !yield(blob) {
				return
			}
		}
	}
}
