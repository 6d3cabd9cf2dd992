// Package jobs queues conversions, shows their progress and their logs, and manages presets and rules.
package jobs

import (
	"context"
	"encoding/json"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/openapi"
)

// A Server serves the conversion routes.
type Server struct {
	Env       endpoint.Env
	Convert   func(ctx context.Context, item state.Media, ask state.Conversion) (state.Job, uint64, error)
	Check     func(state.Conversion) error // validates the format and the options; may be nil
	Progress  Progress                     // nil: running jobs show no progress
	Formats   api.Conversions
	Extension func(name string) string                               // of a media file, with the dot
	Queued    func()                                                 // counts a new job
	Ready     func() error                                           // why this node cannot commit changes
	WaitsFor  func(*state.View) func(*state.Job, *state.Task) string // replaces Missing; may be nil
	Missing   func(needs uint64) string                              // why no node takes a task with these needs; may be nil

	// These may be nil.
	AudioBytes  func(*state.Job) int64
	IdleNodes   func() []api.IdleNode
	Nodes       func() []api.NodeStatus
	Plan        func(context.Context, state.Media, state.Conversion) (api.ConversionPlan, error)
	Preview     func(context.Context, state.Media, state.Conversion, api.PreviewQuery) (api.Preview, error)
	Compare     func(ctx context.Context, job state.Job, input, result state.Media, q api.PreviewQuery) (api.Preview, error)
	Estimate    func(ctx context.Context, item state.Media, ask state.Conversion, cursor string) (api.QuickEstimate, error)
	Outcomes    func(*state.Media, []state.Conversion) (losses [][]api.JobNote, refusals []error)
	Text        func(context.Context, *state.Media) ([]byte, error) // reads a subtitle file
	Keep        func(context.Context, state.UserID, state.MediaID) (state.Media, uint64, error)
	AsPreset    func(state.Conversion) (state.Preset, error)
	CheckRule   func(*state.ConversionRule) error
	PreviewRule func(*state.View, state.ConversionRule) api.RulePreview
	Space       Space

	progress progressCache
	queue    queueCache
}

// Routes returns the routes of conversions.
func (s *Server) Routes() endpoint.Group {
	s.progress.source, s.progress.now, s.queue.now = s.Progress, s.Env.Now, s.Env.Now
	return endpoint.Group{Name: "Conversions", PathParams: pathParams, Routes: append([]endpoint.Route{
		{
			Method: "GET",
			Path:   "/formats",
			Right:  auth.Anyone,
			Scope:  auth.AnyScope,
			Handle: s.handle(call.formats),
			Doc: doc{
				ID:    "listFormats",
				Text:  "List formats and their options",
				More:  "Also returns `purposes`, the file `extensions` that malla accepts, and descriptions of the `options`.",
				Gives: api.Conversions{},
			},
		},
		{
			Method: "POST",
			Path:   "/convert",
			Right:  auth.User,
			Scope:  auth.Convert,
			Handle: s.handle(call.convert),
			Doc: doc{
				ID:   "convert",
				Text: "Convert one or more files",
				More: "Choose an `output_format` or a `preset`, or several `outputs`. " +
					"For several files or outputs, the response has `jobs`.",
				With: with{
					openapi.Header(api.IdempotencyHeader, "For 24 hours, the same request with this key returns the same jobs"),
					openapi.Query("keep_parts", "`true`, with `temporary`: a result that was merged from segments has one copy. If its node fails, retry the job", ""),
					openapi.Query("one_of_many", "`true`: other files will keep the machines busy, so a short video is not split. A `batch` implies that", ""),
				},
				Takes: api.ConvertRequest{InputFile: "song.wav", OutputFormat: "mp3", Options: json.RawMessage(`{"bitrate":"128k"}`)},
				Gives: api.Converting{},
			},
		},
		{
			Method: "GET",
			Path:   "/jobs",
			Right:  auth.Anyone,
			Scope:  auth.Read | auth.Convert,
			Handle: s.handle(call.listJobs), // others' jobs are masked
			Doc: doc{
				ID:   "listJobs",
				Text: "List conversions, newest first",
				More: "Without a token you see those of all users, with masked names.",
				With: with{
					openapi.Query("status", "Only `pending`, `processing`, `completed` or `failed`",
						[]string{api.Pending, api.Processing, api.Completed, api.Failed}),
					openapi.Query("canceled", "`true`: only canceled jobs, whose status is `failed`. `false`: none of them", false),
					endpoint.LimitParam,
					endpoint.CursorParam,
				},
				Gives: api.JobList{},
				Keys:  []string{"", "token", "cookie"},
			},
		},
		{
			Method: "GET",
			Path:   "/jobs/:id",
			Right:  auth.User,
			Scope:  auth.Read | auth.Convert,
			Handle: s.handle(call.showJob),
			Doc: doc{
				ID:    "getJob",
				Text:  "Get a conversion with its tasks",
				With:  with{openapi.Query("wait", "First wait up to this many seconds, at most 10, for it to end", 0)},
				Gives: api.Job{},
			},
		},
		{
			Method: "PATCH",
			Path:   "/jobs/:id",
			Right:  auth.User,
			Scope:  auth.Convert,
			Handle: s.handle(call.changeJob),
			Doc: doc{
				ID:    "changeJob",
				Text:  "Change the priority of a conversion",
				More:  "`low`, `normal`, or `high` for administrators.",
				Takes: api.JobChange{Priority: "low"},
			},
		},
		{
			Method: "DELETE",
			Path:   "/jobs/:id",
			Right:  auth.User,
			Scope:  auth.Convert,
			Handle: s.handle(call.cancelJob),
			Doc: doc{
				ID:   "cancelJob",
				Text: "Cancel a conversion",
			},
		},
		{
			Method: "POST",
			Path:   "/jobs/:id/retry",
			Right:  auth.User,
			Scope:  auth.Convert,
			Handle: s.handle(call.retryJob),
			Doc: doc{
				ID:   "retryJob",
				Text: "Retry a conversion",
				More: "Fails with 409 if the file belongs to another user and is no longer shared with you. " +
					"A completed conversion with `keep_parts` merges its segments again, and gets a new result.",
			},
		},
		{
			Method: "GET",
			Path:   "/jobs/:id/log",
			Right:  auth.User,
			Scope:  auth.Read | auth.Convert,
			Handle: s.handle(call.jobLog),
			Doc: doc{
				ID:    "getJobLog",
				Text:  "Get the log of a conversion as text",
				More:  "Administrators can read the logs of all users.",
				Gives: openapi.Body{Kind: "text/plain", Value: ""},
			},
		},
		{
			Method: "GET",
			Path:   "/jobs/:id/comparison",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(call.compareJob),
			Doc: doc{
				ID:    "compareJob",
				Text:  "Compare a frame of a finished conversion with its input",
				More:  "Fails with 409 unless the job is completed, and you can still read both files.",
				With:  with{openapi.Query("at", "Seconds from the start of the result", 0.0), motionParam},
				Gives: api.Preview{},
			},
		},
		{
			Method: "POST",
			Path:   "/convert/check",
			Right:  auth.User,
			Scope:  auth.Convert,
			Handle: s.handle(call.checkConversion),
			Doc: doc{
				ID:    "checkConversion",
				Text:  "Check a format and its options before you upload",
				More:  "Takes the same request as `/convert`, but needs no input and queues nothing.",
				Takes: api.ConvertRequest{OutputFormat: "mp3", Options: json.RawMessage(`{"bitrate":"128k"}`)},
			},
		},
		{
			Method: "POST",
			Path:   "/convert/plan",
			Right:  auth.User,
			Scope:  auth.Convert,
			Handle: s.handle(call.planConversion),
			Doc: doc{
				ID:    "planConversion",
				Text:  "See what a conversion would do with each track",
				More:  "Takes the same request as `/convert`, with one file and one output, and queues nothing.",
				Takes: api.ConvertRequest{InputFile: "song.wav", OutputFormat: "mp3"},
				Gives: api.ConversionPlan{},
			},
		},
		{
			Method: "POST",
			Path:   "/convert/outcomes",
			Right:  auth.User,
			Scope:  auth.Convert,
			Handle: s.handle(call.outcomes),
			Doc: doc{
				ID:    "listOutcomes",
				Text:  "See which outputs are possible for some files, and what each loses",
				More:  "Takes the same request as `/convert`, with up to 1000 `outputs`, and queues nothing. Without files, it checks only the options.",
				Takes: api.ConvertRequest{InputFiles: []string{"song.wav"}, Outputs: []api.Output{{OutputFormat: "aac"}}},
				Gives: api.Outcomes{},
			},
		},
		{
			Method: "POST",
			Path:   "/convert/preview",
			Right:  auth.User,
			Scope:  auth.Convert,
			Handle: s.handle(call.previewConversion),
			Doc: doc{
				ID:   "previewConversion",
				Text: "Compare a frame before and after a conversion",
				More: "Takes the same request as `/convert/plan`, and encodes a second of video. A token also needs the scope `read`.",
				With: with{
					openapi.Query("at", "Seconds from the start of the input", 0.0),
					openapi.Query("crf", "If the plan has `finds_crf`: the CRF from `/convert/estimate`. With `per_scene`, the node finds that of the scene", 0.0),
					openapi.Query("thumbnail", "`true`: only a small picture of the original, at the keyframe before `at`", ""),
					motionParam,
				},
				Takes: api.ConvertRequest{InputFile: "film.mkv", OutputFormat: "mp4", Options: json.RawMessage(`{"crf":28}`)},
				Gives: api.Preview{},
			},
		},
		{
			Method: "POST",
			Path:   "/convert/estimate",
			Right:  auth.User,
			Scope:  auth.Convert,
			Handle: s.handle(call.estimateConversion),
			Doc: doc{
				ID:    "estimateConversion",
				Text:  "Estimate the size and the time of a conversion",
				More:  "Takes the same request as `/convert/plan`, and encodes a few short samples. Repeat it with `next` to add more.",
				With:  with{endpoint.CursorParam},
				Takes: api.ConvertRequest{InputFile: "film.mkv", OutputFormat: "mp4", Options: json.RawMessage(`{"crf":28}`)},
				Gives: api.QuickEstimate{},
			},
		},
		{
			Method: "GET",
			Path:   "/convert/inputs/:id",
			Right:  auth.User,
			Scope:  auth.Convert,
			Handle: s.handle(call.inputProgress),
			Doc: doc{
				ID:    "getInputProgress",
				Text:  "See how far a large input has been read",
				More:  "The first request to convert a large film waits until its node has found all frames. Ask the same node meanwhile.",
				Gives: api.InputProgress{},
			},
		},
		{
			Method: "POST",
			Path:   "/convert/inputs",
			Right:  auth.User,
			Scope:  auth.Convert,
			Handle: s.handle(call.findInputs),
			Doc: doc{
				ID:    "findInputs",
				Text:  "Find your files by size",
				More:  "If the `sha256` also matches, convert that file instead of uploading yours.",
				With:  with{openapi.Query("served", "`true`: also files in external folders whose node is online", "")},
				Takes: api.InputSearch{Sizes: []int64{1764044}},
				Gives: api.KnownInputs{},
			},
		},
		{
			Method: "POST",
			Path:   "/temp-files",
			Right:  auth.User,
			Scope:  auth.Upload,
			Handle: s.handle(call.addTempFile),
			Doc: doc{
				ID:    "addTempFile",
				Text:  "Upload the input of a temporary conversion",
				More:  "The body is the file. To resume uploads, use tus with the metadata `temporary` set to `true`.",
				With:  with{openapi.Query("name", "File name to show in the list of conversions", "")},
				Takes: openapi.Body{Kind: "application/octet-stream"},
				Gives: api.TempFile{},
			},
		},
		{
			Method: "GET",
			Path:   "/temp-files",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(call.listTempFiles),
			Doc: doc{
				ID:    "listTempFiles",
				Text:  "List your temporary files",
				Gives: api.TempFileList{},
			},
		},
		{
			Method: "GET",
			Path:   "/temp-files/:id",
			Right:  auth.Link,
			Scope:  auth.Read,
			Handle: s.handle(call.sendTempFile),
			Doc: doc{
				ID:    "getTempFile",
				Text:  "Download a temporary file",
				With:  with{endpoint.RangeParam},
				Gives: openapi.Body{Kind: "*/*"},
			},
		},
		{
			Method: "POST",
			Path:   "/temp-files/:id/url",
			Right:  auth.User,
			Scope:  auth.Read,
			Handle: s.handle(call.signTempFile),
			Doc: doc{
				ID:    "signTempFile",
				Text:  "Create a signed address for a temporary file",
				More:  "It works without a token, until `expires_at` or until the session or token that created it ends.",
				Gives: api.SignedURL{},
			},
		},
		{
			Method: "POST",
			Path:   "/temp-files/:id/keep",
			Right:  auth.User,
			Scope:  auth.Upload,
			Handle: s.handle(call.keepTempFile),
			Doc: doc{
				ID:    "keepTempFile",
				Text:  "Move a temporary file into your library",
				More:  "Everybody with whom you share your library can then see it. Repeating the request returns the same file.",
				Gives: api.KeptFile{},
			},
		},
		{
			Method: "DELETE",
			Path:   "/temp-files/:id",
			Right:  auth.User,
			Scope:  auth.Convert,
			Handle: s.handle(call.deleteTempFile),
			Doc: doc{
				ID:   "deleteTempFile",
				Text: "Delete a temporary file",
				More: "Conversions that have not ended continue.",
			},
		},
		{
			Method: "GET",
			Path:   "/queue/stats",
			Right:  auth.User,
			Scope:  auth.Read | auth.Convert,
			Handle: s.handle(call.queueStats),
			Doc: doc{
				ID:    "getQueueStats",
				Text:  "Count your conversions",
				Gives: api.QueueStats{},
			},
		},
	}, s.batchRoutes()...)}
}

type (
	doc  = openapi.Operation
	with = []openapi.Parameter
)

var motionParam = openapi.Query("motion", "`true`: instead of two pictures, a clip of three seconds with the original above the result. "+
	"Each half has at most 1920×1080 pixels", "")

// A call is one request to a route of this package.
type call struct {
	endpoint.Request
	*Server
}

func (s *Server) handle(serve func(call) error) func(endpoint.Request) error {
	return func(c endpoint.Request) error { return serve(call{c, s}) }
}

// pathParams describes the path parameters of these routes: see [endpoint.Group].
var pathParams = map[string]string{
	"jobs":       "Id or id prefix of a conversion",
	"temp-files": "Id of a temporary file",
	"inputs":     "Id of a temporary file, or of a file in your library",
	"batches":    "The `batch` of a conversion request",
	"presets":    "Name of a preset",
	"rules":      "Id of a rule",
}
