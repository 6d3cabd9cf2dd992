package api

import (
	"time"
)

// Worker is the conversion load and health of a node.
type Worker struct {
	ID             string    `json:"worker_id"` // name of the node
	Status         string    `json:"status"`    // available, busy, offline
	CPULoad        float64   `json:"cpu_load"`  // 0 to 1
	MemoryMB       float64   `json:"memory_mb"`
	JobsInProgress int       `json:"jobs_in_progress"`    // running tasks; each segment of a film is one
	LoadScore      int       `json:"load_score"`          // 0 to 100
	Success        uint64    `json:"conversions_success"` // tasks that it has finished
	Failed         uint64    `json:"conversions_failed"`  // attempts at tasks that failed on it
	UpdatedAt      time.Time `json:"updated_at"`

	Role        string  `json:"role,omitempty"` // leader, voter, nonvoter
	Slots       int     `json:"slots,omitzero"`
	MemoryTotal float64 `json:"memory_total_mb,omitzero"`
	DiskFree    uint64  `json:"disk_free_bytes,omitzero"`
	DiskTotal   uint64  `json:"disk_total_bytes,omitzero"`
	Disk        string  `json:"disk,omitempty"` // full or broken: the disk accepts no files; empty: healthy
	// state of the Raft log. low: little space is left, and the node should not vote; halted: it cannot be written, and the node takes no part in consensus
	Log     string `json:"log,omitempty"`
	Damaged uint64 `json:"damaged_chunks,omitzero"` // corrupt chunks found on its disk since it started

	Availability

	// it gets no tasks: it is not responding, draining, paused or outside its hours, has no FFmpeg or no slots, or its disk accepts no files
	CannotConvert bool `json:"cannot_convert,omitempty"`

	Idle *Idle `json:"idle,omitempty"` // set if it has no work although the mesh is converting

	Draining Draining `json:"draining,omitempty"` // set if the node is draining or drained
	Waits    Waits    `json:"waits,omitempty"`    // what a draining node is waiting for
	Repair   *Repair  `json:"repair,omitempty"`   // data it still has to copy

	AsideUntil time.Time `json:"aside_until,omitzero"` // it gets no tasks until this time, because tasks failed on it but not on other nodes
}

// WorkerStats is the conversion load of all nodes, sorted by name. The summary counts whole
// conversions, as far back as the setting jobs_keep; canceled ones are left out.
type WorkerStats struct {
	Summary struct {
		Active     int     `json:"active_workers"` // nodes that are online
		Total      int     `json:"total_workers"`
		Processing int     `json:"total_jobs_processing"`
		CPULoad    float64 `json:"average_cpu_load"` // 0 to 1
		Success    uint64  `json:"total_conversions_success"`
		Failed     uint64  `json:"total_conversions_failed"`
		Queued     int     `json:"queue_length"` // jobs that wait for a node
	} `json:"summary"`
	Workers  []Worker  `json:"workers"`
	Strength Strength  `json:"strength"`
	Findings []Finding `json:"findings"` // problems and notices, most severe first; empty if the mesh is healthy
	Storage  Storage   `json:"storage"`

	OfflineMode bool `json:"offline_mode,omitempty"` // the setting offline is on

	Format FormatLevel `json:"format,omitzero"`
}

// FormatLevel says which format the stored data has. It rises once all nodes support a newer one.
type FormatLevel struct {
	Level  int  `json:"level"`          // of the mesh
	Newest int  `json:"newest"`         // that the answering node supports
	Held   bool `json:"held,omitempty"` // the setting upgrade keeps the level from rising
}

// VersionInfo describes the node that responded.
type VersionInfo struct {
	Version    string `json:"version"`
	Node       string `json:"node"`         // node name
	Mesh       string `json:"mesh"`         // mesh id; the same on all nodes, and not secret
	SignupOpen bool   `json:"signup_open"`  // people can sign up without an invitation
	Signup     string `json:"signup"`       // who may make an account: open, approval, invite or closed
	SetupNeed  bool   `json:"setup_needed"` // there is no administrator yet

	Provider string `json:"provider,omitempty"` // display name of the single sign-on provider
}

// Strength is the fault tolerance of the mesh.
type Strength struct {
	Nodes    int    `json:"nodes"`    // number of nodes, including dead ones, but not convert-only ones
	Voters   int    `json:"voters"`   // number of voting nodes
	Alive    int    `json:"alive"`    // number of reachable voters
	Survives int    `json:"survives"` // how many more voters can fail without losing quorum; negative if quorum is lost
	Text     string `json:"text"`     // summary and advice in English
}

// Unreachable says who cannot reach a node.
type Unreachable struct {
	From []string `json:"from"` // names of the nodes that hear it but cannot connect to it
	// it and the leader cannot reach each other, so its vote does not count and it gets no conversions
	Isolated bool `json:"isolated,omitempty"`
}

// NodeStatus is a node in GET /nodes. Users who are not administrators get only the fields before
// zone.
type NodeStatus struct {
	ID    string `json:"id"`
	Name  string `json:"name"`
	Role  string `json:"role"`  // leader, voter, nonvoter
	State string `json:"state"` // alive, suspect, dead, left
	URL   string `json:"url"`   // URL of its API: scheme://host:port; empty for a convert-only node
	Self  bool   `json:"self,omitempty"`

	InternalURL string `json:"internal_url,omitempty"` // URL of its API in the network of the nodes; set only if it runs with --node-url

	Draining Draining `json:"draining,omitempty"` // set if the node is draining or drained

	AsideUntil time.Time `json:"aside_until,omitzero"` // it gets no tasks until this time, because tasks failed on it but not on other nodes

	Availability

	Idle *Idle `json:"idle,omitempty"` // set if it has no work although the mesh is converting

	ClockOff bool `json:"clock_off,omitempty"` // its clock differs too much from the leader's

	Unreachable *Unreachable `json:"unreachable,omitempty"` // set if it runs, but other nodes cannot connect to it
	NoNetwork   bool         `json:"no_network,omitempty"`  // it has no route to any other node; only the node that answers can say so
	Moved       bool         `json:"moved,omitempty"`       // it has found no other node since its address changed; only the node that answers can say so

	NoFFmpeg bool `json:"no_ffmpeg,omitempty"` // it can neither convert nor accept uploads
	Unjailed bool `json:"unjailed,omitempty"`  // FFmpeg is not sandboxed: it can open every file that the node can

	HardwareEncoders []string `json:"hardware_encoders,omitempty"` // that have passed their tests on its graphics cards

	CertificateEnds time.Time `json:"certificate_ends,omitzero"` // expiry of its HTTPS certificate; set only if renewal is overdue

	Since time.Time `json:"since,omitzero"` // when it entered this state, as seen by the responding node

	Zone        string  `json:"zone,omitempty"`
	Version     string  `json:"version,omitempty"`
	CPU         float64 `json:"cpu,omitzero"`          // 0 to 1
	MemoryUsed  uint64  `json:"memory_used,omitzero"`  // bytes
	MemoryTotal uint64  `json:"memory_total,omitzero"` // bytes
	DiskFree    uint64  `json:"disk_free,omitzero"`    // bytes
	DiskTotal   uint64  `json:"disk_total,omitzero"`   // bytes
	Disk        string  `json:"disk,omitempty"`        // full or broken: the disk accepts no files; empty: healthy
	// state of the Raft log. low: little space is left, and the node should not vote; halted: it cannot be written, and the node takes no part in consensus
	Log       string    `json:"log,omitempty"`
	Capacity  uint64    `json:"capacity,omitzero"`   // bytes; its weight when chunks are distributed
	Stored    uint64    `json:"stored,omitzero"`     // bytes of the chunks on its disk
	Repair    *Repair   `json:"repair,omitempty"`    // data it still has to copy; omitted if there is none
	Freeing   uint64    `json:"freeing,omitzero"`    // if the disk is full: unused bytes that will be deleted
	FreeIn    uint64    `json:"free_in,omitzero"`    // maximum seconds until they are deleted
	Waits     Waits     `json:"waits,omitempty"`     // what a draining node is waiting for
	Damaged   uint64    `json:"damaged,omitzero"`    // chunks found corrupt on its disk since it started
	NetRx     uint64    `json:"net_rx,omitzero"`     // bytes per second
	NetTx     uint64    `json:"net_tx,omitzero"`     // bytes per second
	Latency   float64   `json:"latency,omitzero"`    // round trip from the node that answers, in seconds
	Loss      float64   `json:"loss,omitzero"`       // share of that node's recent pings without an answer, 0 to 1
	Line      uint64    `json:"line,omitzero"`       // of a convert-only node: bytes of input per second that its line carries
	Tasks     int       `json:"tasks,omitzero"`      // running tasks
	Slots     int       `json:"slots,omitzero"`      // maximum number of concurrent tasks
	LoadScore int       `json:"load_score,omitzero"` // 0 idle to 100 full
	Converted uint64    `json:"converted,omitzero"`  // finished tasks
	Failed    uint64    `json:"failed,omitzero"`     // failed attempts
	UpdatedAt time.Time `json:"updated_at,omitzero"` // time of its last report

	WaitingUploads uint64 `json:"waiting_uploads,omitzero"` // uploads that only it has, according to its last report
	RefusedUploads uint64 `json:"refused_uploads,omitzero"` // how many of them need a person
	WaitingChanges uint64 `json:"waiting_changes,omitzero"` // favourites, ratings, plays, positions and playlist edits that only it has

}

// Draining is the progress of draining a node.
type Draining string

const (
	IsDraining Draining = "draining" // its chunks are moving to other nodes, and it gets no tasks
	IsEmpty    Draining = "empty"    // it holds nothing that is still needed, and can be stopped
)

// Waits is what a draining node is waiting for.
type Waits string

const (
	WaitsCopies   Waits = "copies"   // other nodes are copying its data
	WaitsRoom     Waits = "room"     // other nodes have no space, or too few of them accept files
	WaitsTasks    Waits = "tasks"    // conversions are still running on it
	WaitsDisk     Waits = "disk"     // its disk is failing or read-only, so nothing can be moved
	WaitsNode     Waits = "node"     // it is not responding
	WaitsReplaced Waits = "replaced" // another node replaced it; it is removed once the others have copied its data
	WaitsFolders  Waits = "folders"  // other nodes are copying its served folders, or it is checking their copies
	WaitsUploads  Waits = "uploads"  // it has the only copy of waiting uploads
	WaitsLook     Waits = "look"     // it is checking whether any data is left
)

// Repair is the data that a node still has to fetch, or to hand over if it is draining.
type Repair struct {
	Chunks  uint64 `json:"chunks"`
	Bytes   uint64 `json:"bytes"`
	Rate    uint64 `json:"rate,omitzero"`    // bytes per second; 0 while nothing is copied
	Seconds uint64 `json:"seconds,omitzero"` // estimated time remaining; 0 if unknown
}

// A TargetGroup is a node in the response to GET /sd, in the format of Prometheus HTTP service
// discovery.
type TargetGroup struct {
	Targets []string          `json:"targets"` // host:port
	Labels  map[string]string `json:"labels"`
}

// A Moment is a sample of the mesh's metrics.
type Moment struct {
	At      time.Time `json:"at"`
	CPU     float64   `json:"cpu"`           // 0 to 1, across all reachable nodes
	Busiest float64   `json:"cpu_busiest"`   // 0 to 1, of the busiest node
	Running float64   `json:"running"`       // running tasks
	Waiting float64   `json:"waiting"`       // waiting conversions
	Files   int64     `json:"files_bytes"`   // size of all libraries, including the trash
	Room    int64     `json:"room_bytes"`    // space left for new files; 0 if unknown
	Sent    int64     `json:"sent"`          // bytes per second, from all nodes
	Gone    int       `json:"gone,omitzero"` // number of unreachable nodes
}

// Storage is the used and free space of the mesh.
type Storage struct {
	Files  int64 `json:"files_bytes"`              // size of all libraries, including the trash
	Room   int64 `json:"room_bytes"`               // space left for new files; 0 if unknown
	FullIn int64 `json:"full_in_seconds,omitzero"` // estimate from the growth of the last hours; 0: not soon, or unknown
}

// MomentList is the response to GET /workers/history.
type MomentList struct {
	Moments []Moment `json:"moments"`
}

// A LostFile is a file of which parts are missing from all disks. It is repaired when they
// reappear, from the original, a backup or an old disk.
type LostFile struct {
	ID     string    `json:"id"`
	Name   string    `json:"name"`
	Owner  string    `json:"owner"` // name of the account
	Size   int64     `json:"size"`  // bytes
	SHA256 string    `json:"sha256"`
	LostAt time.Time `json:"lost_at"` // when the loss was detected
}

// LostFiles lists the first lost files, with totals.
type LostFiles struct {
	Files []LostFile `json:"files"`
	Total int        `json:"total"`
	Bytes int64      `json:"bytes"` // total size
}

// Values of Worker.Status.
const (
	Available = "available"
	Busy      = "busy"
	Offline   = "offline"
)

// NodeList lists all nodes of the mesh, sorted by name.
type NodeList struct {
	Nodes    []NodeStatus `json:"nodes"`
	Strength Strength     `json:"strength"`
}

// Values of RotateRequest.Sessions: what happens to user sessions when the secret is rotated.
const (
	KeepSessions = "keep" // sessions last until they expire
	EndSessions  = "end"  // sessions end with the old secret, and users sign in again
)

// RotateRequest is a request to rotate the mesh secret.
type RotateRequest struct {
	Without  []string `json:"without,omitempty"`  // names or ids of nodes not to wait for
	Sessions string   `json:"sessions,omitempty"` // keep (default) or end; required if a removed node knows the secret
}

// SecretStatus is the status of the rotation of the mesh secret.
type SecretStatus struct {
	Phase    string       `json:"phase"` // settled, preparing, switching
	Nodes    []SecretNode `json:"nodes"`
	Began    time.Time    `json:"began_at,omitzero"` // start of the last rotation
	Switched time.Time    `json:"switched_at,omitzero"`
	Ended    time.Time    `json:"ended_at,omitzero"`
	Canceled string       `json:"canceled,omitempty"` // why the last rotation was canceled
	Sessions time.Time    `json:"old_sessions_until,omitzero"`
	KnownTo  []string     `json:"known_to,omitempty"` // removed nodes that know the current secret
}

// SecretNode is the progress of one node in a rotation.
type SecretNode struct {
	Name     string `json:"name"`
	Prepared bool   `json:"prepared"`         // it has the new secret
	Switched bool   `json:"switched"`         // it uses the new secret
	Excused  bool   `json:"excused,omitzero"` // the rotation does not wait for it
}

// UserWork is the current activity of a user.
type UserWork struct {
	Username string `json:"username"`
	Running  int    `json:"running"` // running conversions
	Waiting  int    `json:"waiting"` // waiting conversions
	Uploads  int    `json:"uploads"` // uploads in progress
}

// WorkList is the response to GET /cluster/work.
type WorkList struct {
	Users []UserWork `json:"users"`
}

// BackupStatus describes the last backup that was downloaded completely.
type BackupStatus struct {
	LastAt    time.Time `json:"last_at,omitzero"`     // omitted if the audit log has none
	WithFiles bool      `json:"with_files,omitempty"` // it included the files
	Overdue   bool      `json:"overdue"`              // there has been none for 14 days, and the mesh is older than that
}
