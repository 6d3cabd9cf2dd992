package api

import (
	"encoding/json"
	"time"

	"malla/cluster/state"
)

// Values of Job.Status.
const (
	Pending    = "pending"
	Processing = "processing"
	Completed  = "completed"
	Failed     = "failed" // includes canceled jobs
)

// Values of Task.Phase and Job.Phase.
const (
	PhaseRead  = "read"  // the input is fetched, or searched before it is converted
	PhaseCheck = "check" // the output is compared with the input
	PhaseStore = "store"
)

// Values of Job.Step. If several apply, the job has the latest that is not StepAudio.
const (
	StepUpload   = "upload"   // it waits for more of its input
	StepFetch    = "fetch"    // nodes fetch the input
	StepAnalysis = "analysis" // samples or a first pass
	StepEncode   = "encode"
	StepAudio    = "audio"    // only the audio of a split video is being encoded
	StepAssembly = "assembly" // the parts are joined, checked and stored
)

// Job is a conversion. Fields that are not known yet are omitted.
type Job struct {
	ID             string          `json:"job_id"`
	Owner          string          `json:"owner"`
	InputFile      string          `json:"input_file"`
	InputID        string          `json:"input_id,omitempty"`
	OutputFormat   string          `json:"output_format"`
	Options        json.RawMessage `json:"options"`
	Status         string          `json:"status"`
	Canceled       bool            `json:"canceled,omitempty"` // the job failed because it was canceled
	Progress       float64         `json:"progress"`           // 0 to 100
	CreatedAt      time.Time       `json:"created_at"`
	StartedAt      time.Time       `json:"started_at,omitzero"`
	CompletedAt    time.Time       `json:"completed_at,omitzero"`
	AssignedWorker string          `json:"assigned_worker,omitempty"` // name of a node
	WorkerID       string          `json:"worker_id,omitempty"`       // name of a node
	OutputFile     string          `json:"output_file,omitempty"`
	OutputID       string          `json:"output_id,omitempty"`
	Error          string          `json:"error,omitempty"`
	ErrorCode      string          `json:"error_code,omitempty"` // such as disk_full; the manual lists them. Older failures may have none
	Duration       *float64        `json:"duration_seconds,omitempty"`
	InputSize      int64           `json:"input_size_bytes"`
	OutputSize     int64           `json:"output_size_bytes,omitzero"`
	SizeReduction  *float64        `json:"size_reduction_percent,omitempty"` // negative where the output is larger
	Attempt        int             `json:"attempt,omitzero"`                 // highest attempt number of its tasks
	Priority       string          `json:"priority"`                         // low, normal, high
	QueuePosition  int             `json:"queue_position,omitzero"`          // position of a pending job, starting at 1
	Waiting        string          `json:"waiting_reason,omitempty"`         // why no node can run the job, and what to do; it then has no queue position
	Speed          float64         `json:"speed,omitzero"`                   // seconds of media converted per second, by all nodes together
	ETA            *float64        `json:"eta_seconds,omitempty"`            // of all steps; omitted while nothing advances or the node has no majority
	Segments       int             `json:"segments,omitzero"`                // number of segments that the video is split into
	SegmentsDone   int             `json:"segments_done,omitzero"`
	Whole          string          `json:"whole_reason,omitempty"`  // why the video is not split into segments
	Redone         string          `json:"redone_reason,omitempty"` // why the job was restarted without segments
	Reused         bool            `json:"reused,omitempty"`        // an existing output was reused
	Notes          []string        `json:"notes,omitempty"`         // what the output could not preserve from the input
	Tasks          []Task          `json:"tasks,omitempty"`         // included only when a single job is requested

	Encoder       string `json:"encoder,omitempty"`        // with the option encoder hardware or auto: that of a card, such as hevc_nvenc, or software
	EncoderReason string `json:"encoder_reason,omitempty"` // why the job has started over with that encoder

	FPS          float64 `json:"fps,omitzero"`                 // frames converted per second, by all nodes together, while the job runs
	ExpectedSize int64   `json:"expected_size_bytes,omitzero"` // of the output, while the job runs, from the part that is converted
	TimeSaved    float64 `json:"time_saved_seconds,omitzero"`  // by a completed job that ran on several nodes, against the fastest of them alone; an estimate

	Step          string   `json:"step,omitempty"`            // what a running job is doing: upload, fetch, analysis, encode, audio or assembly
	Phase         string   `json:"phase,omitempty"`           // of the task that the job waits for, unless that encodes or copies
	PhaseProgress float64  `json:"phase_progress,omitzero"`   // 0 to 100
	Uploaded      *float64 `json:"upload_progress,omitempty"` // 0 to 100, while the input is still being uploaded

	Temporary   bool      `json:"temporary,omitempty"`    // the output is not added to the library, unless you keep it
	InputSHA256 string    `json:"input_sha256,omitempty"` // of a temporary job
	Result      *TempFile `json:"result,omitempty"`       // the output of a temporary job, until it is deleted or expires
	Recipe      string    `json:"recipe,omitempty"`       // of a temporary job: the same input and recipe give the same result

	CRF      float64   `json:"crf,omitzero"`       // that malla chose for a target quality; the mean if parts of the film differ
	SSIM     float64   `json:"ssim,omitzero"`      // measured on the result, with target_ssim
	Metric   string    `json:"metric,omitempty"`   // of the target quality: ssim, vmaf, xpsnr or visual
	Score    float64   `json:"score,omitzero"`     // measured on the result, in that metric
	Scenes   []Scene   `json:"scenes,omitempty"`   // with per_scene, those that are finished; included only when a single job is requested
	Estimate bool      `json:"estimate,omitempty"` // the job encodes only samples, and has no output
	Expected *Expected `json:"expected,omitempty"` // the answer of a completed estimate

	Metadata json.RawMessage `json:"metadata,omitempty"` // the object from the request
	RuleID   string          `json:"rule_id,omitempty"`  // the rule that has started the job
	Batch    string          `json:"batch,omitempty"`    // from the request

	NoteDetails []JobNote `json:"note_details,omitempty"` // the notes in a form for programs, in the same order
	Flaws       []string  `json:"flaws,omitempty"`        // codes of the notes that say that the output is incomplete or damaged, such as ends_early

	IdleNodes []IdleNode `json:"idle_nodes,omitempty"` // connected nodes without work, until the job ends

	Proved    bool   `json:"proved,omitempty"`    // the output was compared with the input, and may replace it
	Objection string `json:"objection,omitempty"` // why a completed job has kept no output to replace its input
}

// Scene is a part of a video that has its own CRF.
type Scene struct {
	Start  float64 `json:"start_seconds"` // in the result
	Frames int64   `json:"frames"`
	CRF    float64 `json:"crf"`
	Size   int64   `json:"size_bytes"`
	Score  float64 `json:"score"` // in the job's metric
}

// JobNote says what a conversion lost, changed or copied.
type JobNote struct {
	Code string            `json:"code,omitempty"` // such as mixed_down; missing if an earlier release wrote the note
	Args map[string]string `json:"args,omitempty"` // the values in its text, by name
	Lost bool              `json:"lost"`           // the result lacks or has changed something of the original, or that could not be ruled out
	Text string            `json:"text"`           // in English; it may change
}

// Expected is the prediction for a conversion.
type Expected struct {
	Size    int64   `json:"size_bytes"`
	Seconds float64 `json:"duration_seconds"` // of the conversion; that of a job is for nodes without other work
	CRF     float64 `json:"crf,omitzero"`
	SSIM    float64 `json:"ssim,omitzero"`  // of the video samples; 1 equals the original
	Score   float64 `json:"score,omitzero"` // of those samples, in the job's metric
}

// Ended reports whether the job has completed or failed.
func (j Job) Ended() bool { return j.Status == Completed || j.Status == Failed }

// LacksSpace reports whether the job has failed because the disk of a node was full.
func (j Job) LacksSpace() bool { return j.failureCode() == state.FailedDiskFull }

// CanceledByUser reports whether a user has canceled the job, and not the mesh itself.
func (j Job) CanceledByUser() bool { return j.Canceled && j.failureCode() == state.FailedCanceled }

func (j Job) failureCode() state.FailureCode {
	return state.FailureCode(j.ErrorCode).OrInferred(j.Error)
}

// RemovedNode stands in a job for the name of any node that is no longer in the mesh.
const RemovedNode = "removed node"

// Task is the part of a job that runs on one node.
type Task struct {
	ID         string    `json:"task_id"`
	Seq        int       `json:"seq"`            // position among the job's tasks, starting at 0; segments are in playback order
	Kind       string    `json:"kind"`           // convert, segment, extract, audio_piece, audio, assembly, first_pass, sample, estimate
	State      string    `json:"state"`          // blocked, waiting, assigned, finished, given_up, dropped
	Attempt    int       `json:"attempt"`        // number of the current or last attempt; 0 before the first
	Node       string    `json:"node,omitempty"` // node name
	Progress   float64   `json:"progress"`       // 0 to 100
	AssignedAt time.Time `json:"assigned_at,omitzero"`
	FinishedAt time.Time `json:"finished_at,omitzero"`
	Took       float64   `json:"took_seconds,omitzero"` // duration of the successful attempt
	CPU        float64   `json:"cpu_seconds,omitzero"`  // CPU time of all threads
	Memory     int64     `json:"memory_bytes,omitzero"` // peak memory use
	Speed      float64   `json:"speed,omitzero"`        // seconds of media converted per second, while it runs
	CRF        float64   `json:"crf,omitzero"`          // of a finished segment, if malla chose it; the mean of its scenes
	Size       int64     `json:"size_bytes,omitzero"`   // of a finished segment
	Score      float64   `json:"score,omitzero"`        // of a finished segment, in the job's metric
	Attempts   []Attempt `json:"attempts"`              // unsuccessful attempts

	Segment int     `json:"segment,omitzero"`        // number among the job's segments, starting at 1
	Start   float64 `json:"start_seconds,omitzero"`  // of a segment, in the result; omitted if 0
	Length  float64 `json:"length_seconds,omitzero"` // of a segment; omitted if an earlier release has queued the job

	Fetching bool `json:"fetching,omitempty"` // its node is fetching the input

	Phase         string  `json:"phase,omitempty"`         // read, check or store; omitted while it encodes or copies
	PhaseProgress float64 `json:"phase_progress,omitzero"` // 0 to 100
}

// KindName returns what people call the task's kind.
func (t Task) KindName() string {
	if t.Kind == string(state.Assembly) {
		return "merge"
	}
	return t.Kind
}

// Attempt is an unsuccessful attempt to run a task.
type Attempt struct {
	Number int       `json:"number"`
	Node   string    `json:"node"`           // node name
	Cause  string    `json:"cause"`          // failed, crashed, lost, stalled, moved
	Code   string    `json:"code,omitempty"` // like error_code of a job
	Reason string    `json:"reason"`
	Began  time.Time `json:"began_at,omitzero"`
	Ended  time.Time `json:"ended_at,omitzero"`
}

// AwaitedUpload is the reason of an [Attempt] that was put off until the upload was complete. Nothing has failed.
const AwaitedUpload = state.AwaitedUpload

// MaxConversions is the number of jobs that one ConvertRequest may ask for.
const MaxConversions = 500

// ConvertRequest is a request to convert one file, or several files in the same way.
type ConvertRequest struct {
	InputFile    string          `json:"input_file,omitempty"`    // name, path or id
	InputFiles   []string        `json:"input_files,omitempty"`   // names, paths or ids, instead of input_file
	OutputFormat string          `json:"output_format,omitempty"` // optional if preset is set
	OutputName   string          `json:"output_name,omitempty"`   // file name of the result, only with input_file; default: NAME_converted.FORMAT
	Purpose      string          `json:"purpose,omitempty"`       // another name for preset
	Options      json.RawMessage `json:"options,omitempty"`       // an object; overrides the options of the preset
	Priority     string          `json:"priority,omitempty"`      // low, normal (default), high (administrators)

	Temporary bool   `json:"temporary,omitempty"` // the result is a temporary file, and the input may be one; repeating the request resumes the job
	Key       string `json:"key,omitempty"`       // with temporary: up to 64 bytes; requests with different keys get different jobs
	Estimate  bool   `json:"estimate,omitempty"`  // encode only samples: the job has no output, and reports the expected size, time and quality

	Preset   string          `json:"preset,omitempty"`   // such as phone, web or podcast; see GET /presets
	Outputs  []Output        `json:"outputs,omitempty"`  // up to 10, instead of output_format, preset, options and output_name; each becomes a job
	Metadata json.RawMessage `json:"metadata,omitempty"` // an object of up to 2048 bytes, which returns in the jobs and their events
	Repeated bool            `json:"repeated,omitempty"` // fail if the mesh cannot remember the Idempotency-Key yet, instead of ignoring it
	Batch    string          `json:"batch,omitempty"`    // up to 64 letters, digits, - and _; see GET /batches

	Subtitles []SubtitleFile `json:"subtitles,omitempty"` // text subtitles to add to the video, up to 8 MiB in all; only with input_file

	ExternalSubtitles bool `json:"external_subtitles,omitempty"` // add the subtitle files that each video has in the library; audio formats ignore it

	Replace *Replace `json:"replace,omitempty"` // with temporary: make a result only if it is proved able to replace its input

	IdempotencyKey string `json:"-"` // for the header; empty: a random one
	KeepParts      bool   `json:"-"` // for the query parameter keep_parts, which older nodes ignore
	OneOfMany      bool   `json:"-"` // likewise for one_of_many
}

// OriginalKept begins the objection of a job, and the detail of a refused request whose result could not replace its input.
const OriginalKept = state.OriginalKept

// Replace has the terms on which the result of a ConvertRequest may replace its input. The client does the replacing.
type Replace struct {
	MinSaving        *int `json:"min_saving_percent,omitempty"` // 0 to 99; default: 20, or any size if the video is copied
	AllowConvertOnly bool `json:"allow_convert_only,omitempty"` // convert-only nodes may encode too
}

// SubtitleFile is a subtitle file in a ConvertRequest.
type SubtitleFile struct {
	Name string `json:"name"` // such as Film.en.forced.srt; it gives the track its language and its flags
	Data []byte `json:"data"` // the file in Base64
}

// MaxSubtitleBytes is the most data that the subtitle files of a ConvertRequest may have.
const MaxSubtitleBytes = 8 << 20

// Output is one result that a ConvertRequest asks for.
type Output struct {
	OutputFormat string          `json:"output_format,omitempty"` // optional if preset is set
	Preset       string          `json:"preset,omitempty"`
	Options      json.RawMessage `json:"options,omitempty"`     // an object; overrides the options of the preset
	OutputName   string          `json:"output_name,omitempty"` // only with input_file
}

// Converting is the response to a ConvertRequest.
type Converting struct {
	OK             bool    `json:"ok"`
	JobID          string  `json:"job_id"`
	OutputName     string  `json:"output_name,omitempty"` // expected name of the result; output_file of the completed job has the final one
	AssignedWorker *string `json:"assigned_worker"`       // name of a node; null if none is assigned yet

	Jobs []Queueing `json:"jobs,omitempty"` // one result for each file and each of its outputs, in order

	Incomplete bool `json:"incomplete,omitempty"` // the mesh failed before all `jobs` were queued: repeat the request with the same Idempotency-Key
}

// JobChange updates an unfinished job.
type JobChange struct {
	Priority string `json:"priority"` // low, normal, high (administrators)
}

// Queueing is the result for one file of a batch. A file that cannot be converted does not affect
// the others.
type Queueing struct {
	InputFile  string `json:"input_file"`
	JobID      string `json:"job_id,omitempty"`
	OutputName string `json:"output_name,omitempty"` // expected name of the result; output_file of the completed job has the final one
	Error      string `json:"error,omitempty"`
}

// QueueStats counts the caller's jobs.
type QueueStats struct {
	QueueLength int `json:"queue_length"` // pending and processing
	Stats       struct {
		Pending    int `json:"pending"`
		Processing int `json:"processing"`
		Completed  int `json:"completed"`
		Failed     int `json:"failed"`
	} `json:"stats"`
	TotalJobs int `json:"total_jobs"`
	Canceled  int `json:"canceled,omitzero"` // how many of the failed jobs were canceled
}

// JobList is a page of jobs, newest first. Next is the cursor of the next page, and empty on the
// last.
type JobList struct {
	Jobs []Job  `json:"jobs"`
	Next string `json:"next,omitempty"`
}

// Conversions lists the supported input and output formats. It is the response to GET /formats.
// Older versions omit some fields.
type Conversions struct {
	Formats    []Format     `json:"formats"`
	Purposes   []Purpose    `json:"purposes"`
	Extensions []string     `json:"extensions"` // readable file extensions, in lower case without the dot
	Options    []OptionText `json:"options"`    // descriptions of the options of all formats
}

// Format is one output format.
type Format struct {
	Name    string         `json:"name"`
	Kind    string         `json:"kind"` // audio or video
	Options []FormatOption `json:"options"`
	Text    string         `json:"text,omitempty"` // short description

	Codecs []FormatCodec `json:"codecs,omitempty"` // if there is a choice; the default first
}

// FormatCodec is a codec that a format offers.
type FormatCodec struct {
	Name    string         `json:"name"`    // the value for video_codec or audio_codec
	Label   string         `json:"label"`   // its common name
	Options []FormatOption `json:"options"` // replace those of the format
}

// Purpose is a preset: a name for a format and its options.
type Purpose struct {
	Name    string          `json:"name"`
	Kind    string          `json:"kind"` // audio or video
	Format  string          `json:"format"`
	Options json.RawMessage `json:"options"`         // an object, as in POST /convert
	Text    string          `json:"text"`            // description
	Label   string          `json:"label,omitempty"` // short description
}

// FormatOption is an option of a format. Values lists its choices, if it has any. Min and Max are
// the bounds of a number, unless they are equal.
type FormatOption struct {
	Name    string   `json:"name"`
	Type    string   `json:"type"` // bitrate, integer, number, choice, switch (true or false), list (of strings) or time; any other is a string
	Default string   `json:"default"`
	Min     float64  `json:"min,omitzero"`
	Max     float64  `json:"max,omitzero"`
	Values  []string `json:"values,omitempty"`
}

// OptionText describes an option in English, for all formats that have it.
type OptionText struct {
	Name    string            `json:"name"`
	Type    string            `json:"type"`            // as in [FormatOption]
	Group   string            `json:"group,omitempty"` // video, picture, audio, subtitles, trim or expert
	Label   string            `json:"label"`
	Hint    string            `json:"hint,omitempty"`    // what the option is for
	Unit    string            `json:"unit,omitempty"`    // unit of a numeric value
	Example string            `json:"example"`           // an example value
	Meaning map[string]string `json:"meaning,omitempty"` // explanations of values that are not obvious

	Conflicts []string `json:"conflicts,omitempty"` // options that cannot be set together with it
}
