package api

import "time"

const (
	// RespondAsync is the value of the header Prefer (RFC 7240) with which a client allows its
	// upload to wait on an offline node. The answer is then 202 and an [OfflineUpload].
	RespondAsync = "respond-async"
	// WaitingIDHeader is the id of the waiting upload in an answer with status 202.
	WaitingIDHeader = "Malla-Waiting-Id"
	// WaitingPath lists the waiting uploads.
	WaitingPath = "/waiting-uploads"
)

// Values of [OfflineUpload].State.
const (
	UploadWaits   = "waiting" // it syncs by itself as soon as possible
	UploadRefused = "refused" // it stays until somebody removes the reason, retries or discards it
	UploadDone    = "done"    // it is in the library
)

// An OfflineUpload is a complete upload that only one node has, and that is not in the library yet.
type OfflineUpload struct {
	ID     string    `json:"id"`
	Name   string    `json:"name"`
	Path   string    `json:"path,omitempty"` // that it gets in the library
	Size   int64     `json:"size"`           // bytes
	SHA256 string    `json:"sha256"`
	Owner  string    `json:"owner"` // user name; empty if the account was erased
	Node   string    `json:"node"`  // name of the node that has it
	Since  time.Time `json:"since"`
	State  string    `json:"state"` // waiting, refused or done
	// why it waits or was refused: offline, unavailable, full, quota, account, role, credential or invalid; empty while it syncs
	Reason string `json:"reason,omitempty"`
	Detail string `json:"detail,omitempty"` // the reason and what to do, in English
	Media  string `json:"media,omitempty"`  // id of the file, once it is done
}

// OfflineUploads is the response to GET /waiting-uploads.
type OfflineUploads struct {
	Uploads     []OfflineUpload `json:"uploads"`               // oldest first
	Unreachable []string        `json:"unreachable,omitempty"` // names of nodes that may have more
}
