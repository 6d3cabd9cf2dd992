// Package api has the requests and responses of malla's HTTP API, and [Client], which calls it.
// It contains no server: that is package httpapi.
//
// The comments on types and fields are also their descriptions in /openapi.json.
package api

// Headers specific to malla.
const (
	// IndexHeader is the index of the replicated state that a response reflects. A request with
	// this header is served from a state at least that new.
	IndexHeader = "X-Malla-Index"
	// StaleHeader explains why a node cannot tell whether its state is the newest.
	StaleHeader = "X-Malla-Stale"
	// NodesHeader lists the other nodes of the mesh, in the response to any request that has it.
	// Clients continue at one of them when this node is gone.
	NodesHeader = "X-Malla-Nodes"
	// MediaIDHeader is the id of the item that a finished resumable upload became.
	MediaIDHeader = "Malla-Media-Id"
	// MediaNameHeader is the name of that item, percent-encoded.
	MediaNameHeader = "Malla-Media-Name"
)

// Names used by uploads.
const (
	FilePart   = "file"                            // the part of a form that has the file
	FilesPath  = "/files/"                         // where resumable uploads (tus) are created
	OffsetType = "application/offset+octet-stream" // the content type of their bytes
	FolderMeta = "relativePath"                    // metadata key for the file's path, starting at the uploaded folder
)

// Limits of requests.
const (
	MaxJSON = 64 << 10 // bytes of a body that is not a file
	MaxPage = 1000     // items in one page of a list
)

// MeshHeader comes with [NodesHeader], and has the id of the mesh, as in GET /version.
const MeshHeader = "X-Malla-Mesh"
