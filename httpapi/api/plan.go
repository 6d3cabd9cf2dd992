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
}

// PlannedTrack is a track of the input, and what would happen to it.
type PlannedTrack struct {
	Type       string      `json:"type"` // video, audio, subtitle, cover, attachment or data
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

// PlanConversion returns what [Client.Convert] would do with one file and one output. It queues nothing.
func (c *Client) PlanConversion(ctx context.Context, ask ConvertRequest) (ConversionPlan, error) {
	ask.InputFile = files.ReadableName(ask.InputFile)
	var planned ConversionPlan
	err := c.call(ctx, http.MethodPost, "/convert/plan", ask, &planned)
	return planned, err
}
