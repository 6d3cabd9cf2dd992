package state

import (
	"time"

	"malla/blobs"
	"malla/cluster/memdb"
)

// A MultipartUpload is an S3 multipart upload. Its parts may arrive at any node, concurrently and in any
// order. It ends when it is completed or aborted, or some time after the last part arrived. Until
// then the parts count against the owner's quota.
type MultipartUpload struct {
	ID    string    `json:"id"`
	Owner UserID    `json:"owner"`
	Place string    `json:"place"` // path of the file
	Marks Tags      `json:"marks,omitempty"`
	Begun time.Time `json:"begun"`
	Moved time.Time `json:"moved"` // when the last part arrived

	Hashed blobs.PartialHash `json:"hashed,omitzero"` // hash of the parts from number 1 on, as far as a node has read them
}

// A UploadPart is a part of a multipart upload. A new part with the same number replaces it.
type UploadPart struct {
	Of     string     `json:"of"`
	Number int        `json:"number"`
	Owner  UserID     `json:"owner"`
	Blob   blobs.Blob `json:"blob"`
	MD5    string     `json:"md5"` // in hex
	At     time.Time  `json:"at"`
}

const (
	multipartExpiry     = 24 * time.Hour // expiry after the last part
	maxMultipartUploads = 1000           // per user
	// MaxUploadParts is the highest part number.
	MaxUploadParts = 10_000
)

var multipartUploads = table[MultipartUpload]{Table: memdb.Table[MultipartUpload]{
	Name: "deliveries",
	Indexes: memdb.Indexes[MultipartUpload]{
		"id":    memdb.Unique(func(d *MultipartUpload) string { return key(d.ID) }),
		"place": memdb.Sorted(func(d *MultipartUpload) string { return key(string(d.Owner), d.Place) }),
		"moved": memdb.Sorted(func(d *MultipartUpload) string { return key(uint64(d.Moved.Unix())) }),
	},
	Counts: map[string]func(*MultipartUpload) string{
		"owner": func(d *MultipartUpload) string { return key(string(d.Owner)) },
	},
}}

var multipartParts = table[UploadPart]{
	Table: memdb.Table[UploadPart]{
		Name: "pieces",
		Indexes: memdb.Indexes[UploadPart]{
			"id": memdb.Unique(func(p *UploadPart) string { return key(p.Of, uint64(p.Number)) }),
		},
		Sums: map[string]func(*UploadPart) (string, int64){
			"bytes": func(p *UploadPart) (string, int64) { return key(string(p.Owner)), p.Blob.Size },
		},
	},
	blobsOf: func(p *UploadPart) blobRefs { return blobRefs{p.Blob.Ref} },
}

// BeginDelivery starts a multipart upload.
type BeginDelivery struct{ MultipartUpload }

func (BeginDelivery) level() int { return PlaceLevel }

func (c BeginDelivery) apply(t *tx) (string, error) {
	if err := CheckPath(c.Place); err != nil {
		return "", err
	}
	switch {
	case c.ID == "" || multipartUploads.Get(t.records, "id", key(c.ID)) != nil:
		return "", Errorf(Invalid, "a multipart upload needs a unique id")
	case users.Get(t.records, "id", key(string(c.Owner))) == nil:
		return "", Errorf(NotFound, "no such user")
	case len(c.Marks) > maxMarks:
		return "", c.Marks.tooLong()
	case multipartUploads.Count(t.records, "owner", key(string(c.Owner))) >= maxMultipartUploads:
		return "", Errorf(Full, "you may have at most %d unfinished multipart uploads: finish or cancel one", maxMultipartUploads)
	}
	d := c.MultipartUpload
	d.Moved, d.Hashed = d.Begun, blobs.PartialHash{}
	multipartUploads.put(t, &d)
	return d.ID, nil
}

// AddPiece adds a stored blob as a part to a multipart upload of the same owner.
type AddPiece struct {
	UploadPart
	Uploads []string `json:"uploads,omitempty"` // whose reserved space it takes over: see [BeginUpload]

	Hashed blobs.PartialHash `json:"hashed,omitzero"` // replaces the upload's hash, unless it is zero
}

func (c AddPiece) level() int {
	if c.Hashed.Size > 0 {
		return ArrivalLevel
	}
	return PlaceLevel
}

func (c AddPiece) apply(t *tx) (string, error) {
	old := multipartUploads.Get(t.records, "id", key(c.Of))
	switch {
	case old == nil || old.Owner != c.Owner:
		return "", errNoUpload
	case c.Number < 1 || c.Number > MaxUploadParts:
		return "", InvalidField("partNumber", "must be from 1 to %d", MaxUploadParts)
	case c.Blob.Ref.IsZero():
		return "", Errorf(Invalid, "a part needs content")
	}
	t.endUploads(c.Uploads)
	more := c.Blob.Size
	if before := multipartParts.Get(t.records, "id", key(c.Of, uint64(c.Number))); before != nil {
		more -= before.Blob.Size
	}
	if err := t.checkByteQuota(c.Owner, more); err != nil {
		return "", err
	}
	p, d := c.UploadPart, *old
	multipartParts.put(t, &p)
	d.Moved = c.At
	if c.Hashed.Size > 0 {
		d.Hashed = c.Hashed
	}
	multipartUploads.put(t, &d)
	return d.ID, nil
}

// EndDelivery aborts a multipart upload. If the upload was already aborted or completed, it returns
// the earlier result: "" or the ID of the file.
type EndDelivery struct {
	ID    string `json:"id"`
	Owner UserID `json:"owner"`
}

func (EndDelivery) level() int { return PlaceLevel }

// request returns the request ID of the [AddMedia] that completes the upload. So an upload ends
// only once, and a second attempt learns which file it became, if any.
func (c EndDelivery) request() string { return AddMedia{Upload: c.ID}.request() }

func (c EndDelivery) apply(t *tx) (string, error) {
	d := multipartUploads.Get(t.records, "id", key(c.ID))
	if d == nil || d.Owner != c.Owner {
		return "", errNoUpload
	}
	t.removeMultipart(d, MaxUploadParts+1)
	return "", nil
}

// removeMultipart removes at most limit records: the parts, and then the upload itself. It returns the
// unused rest of limit.
func (t *tx) removeMultipart(d *MultipartUpload, limit int) int {
	for _, p := range first(limit, multipartParts.Each(t.records, "id", key(d.ID)), always[UploadPart]) {
		multipartParts.drop(t, p)
		limit--
	}
	if limit > 0 {
		multipartUploads.drop(t, d)
		limit--
	}
	return limit
}

// expired reports whether the upload has expired because no part arrived for too long.
func (d *MultipartUpload) expired(now time.Time) bool {
	return d.Moved.Before(now.Add(-multipartExpiry))
}

// MultipartUpload returns the owner's multipart upload with the given ID.
func (v *View) MultipartUpload(owner UserID, id string) (MultipartUpload, error) {
	d := multipartUploads.Get(v.records, "id", key(id))
	if d == nil || d.Owner != owner {
		return MultipartUpload{}, errNoUpload
	}
	return *d, nil
}

// MultipartUploadsOf yields the owner's multipart uploads, sorted by path.
func (v *View) MultipartUploadsOf(owner UserID) func(yield func(*MultipartUpload) bool) {
	return multipartUploads.Each(v.records, "place", key(string(owner)))
}

// UploadParts yields the parts of a multipart upload with numbers greater than after, in order.
func (v *View) UploadParts(id string, after int) func(yield func(*UploadPart) bool) {
	return multipartParts.From(v.records, "id", key(id), key(id, uint64(max(0, after)+1)))
}
