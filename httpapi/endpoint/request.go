package endpoint

import (
	"io"
	"net/http"
	"net/url"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/transfer"
	"malla/node/library"
	"malla/node/library/sidecar"
)

// A Request is one request to a route.
type Request interface {
	Core
	Downloads
	Uploads
}

// Core is the part of a request that httpapi implements itself. The packages playback and uploads build the rest on it.
type Core interface {
	Exchange
	Session
	State
}

// Exchange reads the HTTP request and writes the response.
type Exchange interface {
	W() http.ResponseWriter
	R() *http.Request
	ID() string // request ID, as logged
	Param(name string) string
	Query(name string) string
	Limit() (int, error) // ?limit=, or 0
	SameOrigin() bool    // false for requests from another site's page
	Network() string     // of the client, behind trusted proxies
	BaseURL() string     // public URL of the mesh
	DeviceURL() string   // like BaseURL, but never localhost
	Sent() int64         // bytes of the response body so far
	Status() int         // 0 until the response has started

	Body() io.Reader                      // for [Uploads]: its errors are blamed on the client
	ReadBody(limit int64) ([]byte, error) // for JSON, see [ReadJSONText]
	ReadJSON(v any) error                 // rejects unknown fields
	ReadLongJSON(v any, limit int64) error
	SendJSON(v any) error
	SendText(kind string, body []byte) // compressed if worthwhile
	SendContent(data []byte)           // supports range and conditional requests
	// Problem returns the part of an error that is safe to show to the client.
	Problem(err error) *api.Problem
	// Refuse lets the route write p in its own protocol's format, and reports whether it did.
	Refuse(p *api.Problem) bool

	RequestBody() *transfer.Body // nil if there is none
	// PacedWriter returns the writer for a long response. It fails once allowed returns false. The caller releases it.
	PacedWriter(allowed func(*state.View) bool) *transfer.Writer

	Forwarded() bool // the request comes from another node
	// ActAsCaller gives a request to another node the caller's credential.
	ActAsCaller(*http.Request)
	// Repeat also sends the request to another node, with only the given headers. Failures are
	// ignored.
	Repeat(node string, headers ...string)
}

// Session authenticates the caller and applies their limits.
type Session interface {
	// SignIn authenticates the app that find returns. tried is the secret that the client sent;
	// clients that try many different secrets are throttled.
	SignIn(tried string, find func(*state.View) (state.Token, bool)) (bool, error)
	// Admit must follow SignIn. It applies the user's request limit, and aborts an upload if the
	// app is removed.
	Admit() error
	// TrySecret checks a generated secret, TryPassword a password, and Try anything else. All
	// throttle failed attempts.
	TrySecret(secret string, good func() bool) (bool, error)
	TryPassword(g Guess, hash, password string, check func() (bool, error)) (bool, error)
	Try(g Guess, recalled func() bool, check func() (bool, error)) (bool, error)
	// AsGuest applies the limits of a public link to the rest of the request.
	AsGuest(link *state.Share)

	Caller() auth.Caller
	UserID() state.UserID
	CurrentSession() state.Session
	StillSignedIn() bool // false once the credential of a long request has ended
	MayChange() error    // fails if the app is read-only
}

// State reads and changes the replicated state.
type State interface {
	View() *state.View // the state that the response is based on
	Library() library.User
	LibraryOf(state.UserID) library.User // for an administrator
	Settings() state.Settings
	TrashKeep() (time.Duration, error) // how long deleted files can be restored

	// ReleaseView lets go of the state during a long request. View must not be used until back is called.
	ReleaseView() (back func())
	// Refresh brings View up to date. CatchUp does so only if the mesh has a leader.
	Refresh() error
	CatchUp()
	// Frozen reports whether no node can commit changes at present, so that View cannot fall behind.
	Frozen() bool
	// Propose commits a command, and adds an audit entry if it changes rights. Afterwards View
	// includes the change. Agreed updates View for a change that was committed in another way.
	Propose(state.Command) (state.Result, error)
	Agreed(index uint64)
	// Audit adds an audit entry for an action of the caller that is not a command.
	Audit(kind state.AuditAction, what string)
}

// Downloads reads and sends files. The protocol must have checked the caller's access.
type Downloads interface {
	SendFile(m state.Media, how SendOptions) error
	// SendBlob sends content that is not in the library under the name of file. how must have Allowed.
	SendBlob(file state.Media, body blobs.Reader, how SendOptions) error
	// OpenAudio transcodes an item's audio as it is read. It sets format to MP3 if this node cannot
	// encode another. SendAudio sends the result.
	OpenAudio(m state.Media, format *string, kilobits int, from float64) (blobs.Reader, error)
	SendAudio(m state.Media, audio blobs.Reader, how SendOptions) error
	// SendStream sends a part of an HLS stream. query is appended to every URL in a playlist.
	SendStream(m state.Media, part string, query url.Values, how SendOptions) error
	SendArchive(name string, items []library.ExportItem, may ArchiveAccess) error
	SendPoster(m state.Media, size string) error
	SendThumbs(m state.Media, page string) error // sends the index if page is empty
	SendWaveform(m state.Media) error
	ReadPoster(m *state.Media, size string) ([]byte, error)
	ReadPreview(m *state.Media, part string) ([]byte, error) // a file of m's preview pack
	ReadCaptions(m state.Media, part string) ([]byte, error) // a WebVTT part of m's stream
	// Describe reads the description of an item, or of its series, season, album or artist.
	Describe(m *state.Media, of string) (sidecar.Description, error)
	Lyrics(m *state.Media) (lines []sidecar.Line, timed bool, err error)
	Open(ref blobs.Ref) (blobs.Reader, error)
	// TakeTurn waits until a guest may start CPU-heavy work.
	TakeTurn() (done func(), err error)
}

// Uploads adds files to a library.
type Uploads interface {
	Free() int64 // free storage of the mesh, in bytes
	// CheckUpload checks a file before its first byte is read. size is negative if unknown.
	CheckUpload(one state.Arrival, size int64) error
	// Receive stores src as a new file. marks may be nil.
	Receive(one state.Arrival, size int64, src io.Reader, marks Marks) (state.Media, error)
	// AddStored adds a file whose bytes the mesh already has.
	AddStored(one state.Arrival) (state.Media, error)
	// Hashed returns the file with its hash. A served file that has none yet is hashed first.
	Hashed(m state.Media) (state.Media, error)
	// ReceivePart stores one part of a multipart upload, and Join assembles the parts into a file.
	// Join calls progress periodically while it runs.
	ReceivePart(size int64, src io.Reader, part func(blobs.Blob) state.UploadPart) error
	Join(one state.Arrival, parts []blobs.Blob, hashed blobs.PartialHash, progress func(), marks Marks) (state.Media, error)
}

// Marks returns the tags that a protocol stores with a file once its content is known.
type Marks func(blobs.Blob) state.Tags

// SendOptions holds the options for sending an item.
type SendOptions struct {
	Embed   bool        // pages of any origin may embed it
	Changed time.Time   // for Last-Modified; defaults to when the item was added
	ETag    string      // defaults to the content hash
	Header  http.Header // overrides the headers derived from the item
	// Allowed is rechecked while the response is sent. For a protocol, nil checks that the app
	// still exists and that its user may read the item.
	Allowed func(*state.View) bool

	Temporary bool // it is a [state.TempFile]

	Public time.Duration // how long shared caches may keep the segments of a ladder; 0: they may not

	Only *StreamChoice // for a master playlist; nil offers everything, with the defaults in the request's query
}

// A StreamChoice narrows an HLS stream for a device that cannot be trusted to choose.
type StreamChoice struct {
	Sound     string // the only audio track, such as a2; empty for the default one
	Surround  string // aac or ac3 for 5.1 channels; empty for stereo
	Subtitles bool   // offer the text subtitles
	Captions  string // the default ones, such as s3
	Burn      string // number of an image-based subtitle track
	Encode    bool   // do not offer the original video
	TS        bool   // offer one quality with its sound in MPEG-TS, instead of fragmented MP4

	// Limits, or 0. The smallest quality is offered even if it exceeds them.
	Bitrate       int64 // bits per second
	Width, Height int
}

// ArchiveAccess rechecks access while an archive is sent: Any for the whole archive, One for each
// item.
type ArchiveAccess struct {
	Any func(*state.View) bool
	One func(*state.View, *state.Media) bool
}

// AppByName returns a function for [Session.SignIn] that finds the user's app whose password
// satisfies passes.
func (e Env) AppByName(user string, passes func(password string) bool) func(*state.View) (state.Token, bool) {
	return func(view *state.View) (state.Token, bool) {
		u, _ := view.UserByName(user) // an unknown user has no apps
		return auth.FindApp(view, u.ID, e.Keys(), passes)
	}
}

// A Guess is an attempt at a secret.
type Guess struct {
	auth.Guess
	Way  string // protocol; clients repeat the same attempt, which counts once per protocol
	Cure string // advice for a throttled client, other than waiting
}

// Commit proposes the command of a request, and answers with [api.Done].
func Commit(c Core, cmd state.Command) error {
	if _, err := c.Propose(cmd); err != nil {
		return err
	}
	return c.SendJSON(api.Done{OK: true})
}
