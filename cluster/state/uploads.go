package state

import (
	"fmt"
	"slices"
	"time"

	"malla/blobs"
	"malla/cluster/memdb"
)

// An Upload is a file that is being sent. It counts towards the limits of its owner.
type Upload struct {
	ID    string    `json:"id"` // assigned by package upload
	Owner UserID    `json:"owner"`
	Size  int64     `json:"size"` // reserved bytes, including those received; 0 if unknown
	Begun time.Time `json:"begun"`
	Node  NodeID    `json:"node,omitempty"` // that made the reservation; since DurableLevel

	Resumable *Resumable `json:"resumable,omitempty"` // nil if it is sent in one request, and before ArrivalLevel
	Released  bool       `json:"released,omitempty"`  // no longer counts, and is kept only so that its client can query it

	Early *EarlyInput `json:"early,omitempty"` // nil unless jobs may begin on it
}

// Resumable is what a node needs to continue an upload.
type Resumable struct {
	Node       NodeID    `json:"node"`       // that handles it
	Generation uint64    `json:"generation"` // starts at 1 and increases with each takeover
	Updated    time.Time `json:"updated"`
	Length     int64     `json:"length"`           // in bytes; -1 if unknown
	Meta       Tags      `json:"meta,omitempty"`   // from the client, including name and path
	Concat     string    `json:"concat,omitempty"` // role in a tus concatenation
	Parts      []string  `json:"parts,omitempty"`  // uploads that it is made of

	Chunks  []blobs.Ref `json:"chunks,omitempty"`
	Stored  int64       `json:"stored,omitempty"`  // bytes at the start of Chunks that Hash covers
	Hash    []byte      `json:"hash,omitempty"`    // state of their SHA-256
	Arrived bool        `json:"arrived,omitempty"` // the handler has all bytes, though perhaps not all are stored
	Blob    blobs.Blob  `json:"blob,omitzero"`     // once all bytes are stored
	Media   MediaID     `json:"media,omitempty"`   // once it is in the library
}

var uploads = table[Upload]{Table: memdb.Table[Upload]{
	Name: "uploads",
	Indexes: memdb.Indexes[Upload]{
		"id": memdb.Unique(func(u *Upload) string { return key(u.ID) }),
	},
	Counts: map[string]func(*Upload) string{
		"owner": func(u *Upload) string {
			if u.Released {
				return ""
			}
			return key(string(u.Owner))
		},
	},
	Sums: map[string]func(*Upload) (string, int64){
		"bytes": func(u *Upload) (string, int64) { return key(string(u.Owner)), u.Size },
	},
}, blobsOf: (*Upload).referencedBlobs}

// An Arrival is stored content that is about to be imported as a file.
type Arrival struct {
	ID MediaID // for a new item; empty: any

	Upload  string // ID of the upload that sent it
	Owner   UserID
	Name    string
	Blob    blobs.Blob
	Replace bool      // replace an existing file with that name
	Uploads []string  // whose reserved space it takes over
	Guest   bool      // sent by somebody other than the owner
	Path    string    // in the library; may be empty
	Written int64     // see [Media]
	Seen    blobs.Ref // SHA-256 of the version at Path that this one is based on; zero if unknown
	Source  SourceID  // served folder that has the file; empty if it was uploaded
	In      string    // path relative to the served folder; since ArrivalLevel
	Album   string    // path from which to derive the album if the tags have none; may be empty
	Beside  bool      // it is a sidecar file: see [Sidecar]
	Put     *Put      // with Path: accept any file, and store non-media as a sidecar file
	Place   bool      // without Path: give it its default path at once, not in the next batch

	Temporary bool      // it becomes a [TempFile], for which only Name, Written and Held count
	Held      bool      // see [TempFile]
	Recording uint64    // of a file in a served folder: see [Media]
	Extends   blobs.Ref // SHA-256 of the earlier version of that file, if data was only appended to it

	Replaces *Predecessor // of a file in a served folder; may be nil
}

// A Predecessor is the served file that another one is a new encoding of, or the original of. See [ReplaceServedFile].
type Predecessor struct {
	ServedVersion
	Presumed bool // only names and dates say so
}

// BeginUpload reserves quota for an upload before its first byte. It fails with Full if the owner
// does not have enough left. Repeating it with the same ID changes the size.
type BeginUpload struct {
	ID    string    `json:"id"`
	Owner UserID    `json:"owner"`
	Size  int64     `json:"size"`
	At    time.Time `json:"at"`
	Node  NodeID    `json:"node,omitempty"` // that receives it; since DurableLevel
}

func (c BeginUpload) level() int {
	if c.Node != "" {
		return DurableLevel
	}
	return SettingsLevel
}

func (c BeginUpload) apply(t *tx) (string, error) {
	if c.ID == "" || c.Size < 0 || users.Get(t.records, "id", key(string(c.Owner))) == nil {
		return "", Errorf(Invalid, "an upload needs an id, an owner and a size")
	}
	u := Upload{ID: c.ID, Owner: c.Owner, Size: c.Size, Begun: c.At, Node: c.Node}
	old := uploads.Get(t.records, "id", key(c.ID))
	switch {
	case old != nil && old.Owner != c.Owner:
		return "", Errorf(Conflict, "another user has an upload with that id")
	case old != nil:
		u.Begun, u.Resumable, u.Early = old.Begun, old.Resumable, old.Early
		if err := t.checkByteQuota(c.Owner, c.Size-old.Size); err != nil {
			return "", err
		}
	default:
		now := uploads.Count(t.records, "owner", key(string(c.Owner)))
		if most, limited := t.view().LimitsOf(c.Owner).Uploads.Max(); limited && int64(now) >= most {
			return "", Errorf(Full, "you have reached your limit of unfinished uploads (%d): finish or cancel one", most)
		}
		if err := t.checkByteQuota(c.Owner, c.Size); err != nil {
			return "", err
		}
	}
	uploads.put(t, &u)
	return c.ID, nil
}

// SaveUpload records the progress of a resumable upload. With the next generation it is a takeover.
// It fails with Conflict if another node handles the upload, and with NotFound if the upload has
// ended.
type SaveUpload struct {
	ID    string    `json:"id"`
	Owner UserID    `json:"owner"`
	Begun time.Time `json:"begun,omitzero"` // only in the first command, which also sets Meta, Concat and Parts
	Keep  int       `json:"keep,omitempty"` // how many of the recorded chunks stay; Chunks follow them
	Resumable
}

func (SaveUpload) level() int { return ArrivalLevel }

func (c SaveUpload) apply(t *tx) (string, error) {
	u, known := t.view().Upload(c.ID)
	if !known {
		u = Upload{ID: c.ID, Owner: c.Owner, Begun: c.Begun}
	}
	was, now := u.Resumable, c.Resumable
	if was == nil {
		if c.Begun.IsZero() || c.ID == "" || users.Get(t.records, "id", key(string(c.Owner))) == nil {
			return "", errNoUpload
		}
		was = &Resumable{Meta: c.Meta, Concat: c.Concat, Parts: c.Parts}
	}
	takesOver := now.Generation == was.Generation+1 && was.Media == "" && (was.Blob.Ref.IsZero() || was.Blob == now.Blob)
	if u.Owner != c.Owner || !takesOver && !was.handledBy(now.Node, now.Generation) {
		return "", errUploadMoved
	}
	if was.Media != "" || !was.Blob.Ref.IsZero() && was.Blob != now.Blob {
		return c.ID, nil // a later command has overtaken this one
	}
	if c.Keep < 0 || c.Keep > len(was.Chunks) || now.Stored < 0 || now.Stored > int64(c.Keep+len(now.Chunks))*blobs.ChunkSize {
		return "", Errorf(Invalid, "chunks of the upload are missing in its record")
	}
	now.Meta, now.Concat, now.Parts, now.Chunks = was.Meta, was.Concat, was.Parts, slices.Concat(was.Chunks[:c.Keep], now.Chunks)
	if now.Media != "" {
		now.Chunks, now.Stored, now.Hash, u.Size, u.Released = nil, 0, nil, 0, true
	}
	u.Resumable = &now
	if now.Stored < was.Stored || int64(c.Keep) < was.Stored/blobs.ChunkSize { // other bytes may take the place of those that were read
		t.dropEarlyInput(&u, uploadDiffers)
	}
	uploads.put(t, &u)
	t.advanceEarlyJobs(&u)
	return c.ID, nil
}

func (r *Resumable) handledBy(node NodeID, generation uint64) bool {
	return r.Node == node && r.Generation == generation
}

var (
	errNoUpload    = Errorf(NotFound, "there is no such upload: it was finished, was canceled, or expired after a day of inactivity")
	errUploadMoved = Errorf(Conflict, "another node has taken over this upload")
)

// RemoveUpload removes the record of a resumable upload. It fails with Conflict if the record has
// another node or generation.
type RemoveUpload struct {
	ID         string `json:"id"`
	Node       NodeID `json:"node"`
	Generation uint64 `json:"generation"`
}

func (RemoveUpload) level() int { return ArrivalLevel }

func (c RemoveUpload) apply(t *tx) (string, error) {
	switch u := uploads.Get(t.records, "id", key(c.ID)); {
	case u == nil || u.Resumable == nil:
		return "", errNoUpload
	case !u.Resumable.handledBy(c.Node, c.Generation):
		return "", errUploadMoved
	default:
		t.dropEarlyInput(new(*u), uploadEnded)
		uploads.drop(t, u)
		return "", nil
	}
}

// EndUploads releases the reserved quota of uploads that will not become files. It also aborts
// multipart uploads with these IDs. The record of a resumable upload stays until [RemoveUpload].
type EndUploads struct {
	IDs []string `json:"ids"`
}

func (EndUploads) level() int { return SettingsLevel }

func (c EndUploads) apply(t *tx) (string, error) {
	t.endUploads(c.IDs)
	return "", nil
}

func (t *tx) endUploads(ids []string) {
	for _, id := range ids {
		if u, known := t.view().Upload(id); u.Resumable != nil {
			u.Size, u.Released = 0, true
			t.dropEarlyInput(&u, uploadEnded)
			uploads.put(t, &u)
		} else if known {
			uploads.drop(t, &u)
		}
		if d := multipartUploads.Get(t.records, "id", key(id)); d != nil {
			t.removeMultipart(d, MaxUploadParts+1)
		}
	}
}

// Upload returns the upload with the given ID.
func (v *View) Upload(id string) (Upload, bool) {
	return deref(uploads.Get(v.records, "id", key(id)))
}

// Uploads yields all uploads.
func (v *View) Uploads() func(yield func(*Upload) bool) { return uploads.Each(v.records, "id", "") }

// UploadedChunks yields the chunks that resumable uploads have stored. Garbage collection must keep
// them.
func (v *View) UploadedChunks(yield func(blobs.Ref) bool) {
	for u := range v.Uploads() {
		r := u.Resumable
		if r == nil || r.Media != "" {
			continue
		}
		for _, ref := range r.Chunks {
			if !yield(ref) {
				return
			}
		}
		if !r.Blob.Ref.IsZero() && !yield(r.Blob.Ref) {
			return
		}
	}
}

// sizeText formats a size for users, identically on every node.
func sizeText(n int64) string {
	for _, unit := range []struct {
		name string
		of   int64
	}{{"TB", 1e12}, {"GB", 1e9}, {"MB", 1e6}, {"KB", 1e3}} {
		if n >= unit.of {
			return fmt.Sprintf("%.1f %s", float64(n)/float64(unit.of), unit.name)
		}
	}
	return fmt.Sprintf("%d bytes", n)
}
