package api

import (
	"context"
	"encoding/json"
	"net/http"

	"malla/blobs/files"
)

// ConversionPlan says what a conversion would do. If it then finds gaps in the audio, or a copy fails, it encodes more.
type ConversionPlan struct {
	OutputFormat string          `json:"output_format"`
	Options      json.RawMessage `json:"options"`                // with the choices that were left to malla, such as the crop
	Tracks       []PlannedTrack  `json:"tracks"`                 // all of the input
	Notes        []JobNote       `json:"note_details,omitempty"` // what is sure to be lost or changed
	Segments     int             `json:"segments"`               // with the nodes that run now; 0: it is converted in one piece
	Whole        string          `json:"whole_reason,omitempty"` // why a video is not split

	InputSize    int64   `json:"input_size_bytes,omitzero"`
	InputSeconds float64 `json:"input_seconds,omitzero"`
	FindsCRF     bool    `json:"finds_crf,omitempty"` // the CRF follows from a target quality, a size or a bit rate

	Disk       int64 `json:"disk_bytes,omitzero"`        // that the node which makes the result likely needs, besides the input
	OtherDisks int64 `json:"other_disks_bytes,omitzero"` // likewise for all other nodes together, with their copy of the input
}

// PlannedTrack is a track of the input, and what would happen to it.
type PlannedTrack struct {
	Type       string      `json:"type"`            // video, audio, subtitle, cover, attachment or data
	Number     int         `json:"number,omitzero"` // of an audio or subtitle track, for the options audio, subtitle and burn_subtitles
	Default    bool        `json:"default,omitempty"`
	Forced     bool        `json:"forced,omitempty"`
	File       string      `json:"file,omitempty"` // the name of the subtitle file that it comes from
	Language   string      `json:"language,omitempty"`
	Title      string      `json:"title,omitempty"`
	Source     TrackFormat `json:"source"`
	Action     string      `json:"action"`            // copy, encode, burn or drop
	Reason     string      `json:"reason"`            // a code, such as other_codec
	ReasonText string      `json:"reason_text"`       // in English
	Output     TrackFormat `json:"output,omitzero"`   // of an encoded track
	Filters    []string    `json:"filters,omitempty"` // of an encoded video, in order
}

// TrackFormat describes a track before or after a conversion.
type TrackFormat struct {
	Codec    string  `json:"codec,omitempty"`
	Width    int     `json:"width,omitempty"`
	Height   int     `json:"height,omitempty"`
	FPS      float64 `json:"fps,omitempty"`
	Channels int     `json:"channels,omitempty"`
}

// Outcomes has one entry for each output of a request, in their order.
type Outcomes struct {
	Outcomes []Outcome `json:"outcomes"`
}

// Outcome says whether files can be converted to an output, and what they would lose.
type Outcome struct {
	Refused int    `json:"refused,omitzero"` // number of files; 1 if the request has none
	Error   string `json:"error,omitempty"`  // why the first of them is refused
	Losses  []Loss `json:"losses,omitempty"` // of the others
}

// Loss is a note that some files would get.
type Loss struct {
	Note  JobNote `json:"note"`
	Files int     `json:"files"`
}

// PlanConversion returns what [Client.Convert] would do with one file and one output. It queues nothing.
func (c *Client) PlanConversion(ctx context.Context, ask ConvertRequest) (ConversionPlan, error) {
	ask.InputFile = files.ReadableName(ask.InputFile)
	return send[ConversionPlan](ctx, c, http.MethodPost, "/convert/plan", ask)
}

// PreviewQuery says which frame a Preview shows.
type PreviewQuery struct {
	At        *float64 // seconds; nil: a frame that is quick to reach
	CRF       float64  // for a conversion that finds its CRF; 0: a guess
	Thumbnail bool     // only a small picture of the original, at the keyframe before At
	Motion    bool     // a clip instead of two pictures
}

// Preview has the same frame of a video before and after a conversion.
type Preview struct {
	At       float64    `json:"at_seconds"`
	Original Picture    `json:"original,omitzero"`
	Result   Picture    `json:"result,omitzero"`  // missing if the video is copied or left out
	Motion   Picture    `json:"motion,omitzero"`  // instead of both: a clip with the original above the result; the size is that of one half
	Seconds  float64    `json:"seconds,omitzero"` // of a finished job: the length of its result
	Crop     [4]float64 `json:"crop"`             // shares of the original that the result lacks: top, bottom, left and right
	CRF      float64    `json:"crf,omitzero"`     // of the sample

	Approximate bool `json:"approximate,omitempty"` // the real result may be clearly better or worse here than the sample

	SubtitlesHidden bool `json:"subtitles_hidden,omitempty"` // those to burn in are not shown, because finding them means reading a large file
}

// Picture is a frame or a clip, in square pixels and without HDR.
type Picture struct {
	Type   string `json:"type"` // image/png, image/jpeg or video/mp4
	Width  int    `json:"width"`
	Height int    `json:"height"`
	Data   []byte `json:"data"` // the file in Base64
}

// QuickEstimate is the prediction for a conversion after some samples.
type QuickEstimate struct {
	Expected Expected `json:"expected"`

	// The lowest and highest likely values. The duration and its range include Wait.
	SizeRange     [2]int64   `json:"size_range_bytes"`
	DurationRange [2]float64 `json:"duration_range_seconds"`
	Wait          float64    `json:"wait_seconds"` // for queued and running work that comes first

	Machines       int    `json:"machines"`        // that would share the work; 0: none can work now, and the duration counts from when they resume
	PausedMachines int    `json:"paused_machines"` // that could help, but are paused or outside their hours
	Next           string `json:"next,omitempty"`  // the cursor for a better estimate; missing if this is the last
}
