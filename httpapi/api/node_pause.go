package api

import (
	"context"
	"net/http"
	"net/url"
)

// Availability says what a node is used for, and when.
type Availability struct {
	ConvertOnly bool   `json:"convert_only,omitempty"` // it stores no copies and never votes, so it may be switched off
	Paused      bool   `json:"paused,omitempty"`       // it runs no conversions until it is resumed
	Hours       string `json:"hours,omitempty"`        // times of day at which it starts conversions, such as 22:00-07:00; empty: always
	TimeZone    string `json:"time_zone,omitempty"`    // of the hours, such as UTC+01:00
	OffHours    bool   `json:"off_hours,omitempty"`    // it is outside its hours now
	Faulty      bool   `json:"faulty,omitempty"`       // it was paused because it made wrong pictures
}

// NodeChange is the body of PATCH /nodes/:id. Omitted fields stay as they are.
type NodeChange struct {
	Paused *bool   `json:"paused,omitempty"` // pausing moves its running conversions to other nodes
	Hours  *string `json:"hours,omitempty"`  // periods in the node's time zone, such as 22:00-07:00,09:00-17:00; empty: always
}

// ChangeNode pauses or resumes a node, given by id or name, or sets its hours. It is for
// administrators.
func (c *Client) ChangeNode(ctx context.Context, node string, change NodeChange) (Availability, error) {
	return send[Availability](ctx, c, http.MethodPatch, "/nodes/"+url.PathEscape(node), change)
}
