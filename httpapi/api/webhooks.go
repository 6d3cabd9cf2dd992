package api

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"time"
)

// NewWebhook subscribes an address to events.
type NewWebhook struct {
	URL    string   `json:"url"`    // http or https; only administrators may use addresses in private networks
	Events []string `json:"events"` // job.completed, job.failed, media.added, previews.ready; for administrators also node.down, node.up
}

// Webhook is an address that is told about events.
type Webhook struct {
	ID string `json:"id"`
	NewWebhook
	Secret    string    `json:"secret,omitempty"` // for verifying signatures; included only when the webhook is created
	CreatedAt time.Time `json:"created_at"`
	Pending   int       `json:"pending"`           // deliveries
	Dropped   int       `json:"dropped,omitempty"` // events that were lost because too many deliveries were pending
	Stopped   bool      `json:"stopped,omitempty"` // the receiver has answered 410; a test or a repeated delivery starts it again

	Token     string    `json:"token,omitempty"`     // name of the API token with which it ends, if one without full access has added it
	ExpiresAt time.Time `json:"expires_at,omitzero"` // when that token expires
}

// WebhookList has the caller's webhooks, oldest first.
type WebhookList struct {
	Webhooks []Webhook `json:"webhooks"`
}

// Delivery is an event on its way to a webhook.
type Delivery struct {
	Number    uint64    `json:"number"`
	MessageID string    `json:"message_id"` // the value of the header webhook-id
	Event     string    `json:"event"`
	Status    string    `json:"status"` // pending, delivered, failed, or withheld (the file is gone, or the owner may no longer see it)
	CreatedAt time.Time `json:"created_at"`
	Attempts  int       `json:"attempts"`
	TriedAt   time.Time `json:"tried_at,omitzero"`
	NextAt    time.Time `json:"next_attempt_at,omitzero"`
	Response  int       `json:"response_status,omitempty"` // HTTP status of the last attempt
	Error     string    `json:"error,omitempty"`
}

// DeliveryList has the newest deliveries of a webhook, newest first.
type DeliveryList struct {
	Deliveries []Delivery `json:"deliveries"`
}

// WebhookEvent is the body that a webhook receives.
type WebhookEvent struct {
	Type      string      `json:"type"`
	Timestamp time.Time   `json:"timestamp"` // when it happened
	Data      WebhookData `json:"data"`
}

// WebhookData is what an event is about. Its type says which fields it has.
type WebhookData struct {
	JobID        string          `json:"job_id,omitempty"`
	RuleID       string          `json:"rule_id,omitempty"`
	InputID      string          `json:"input_id,omitempty"`
	InputFile    string          `json:"input_file,omitempty"`
	OutputFormat string          `json:"output_format,omitempty"`
	OutputID     string          `json:"output_id,omitempty"`
	OutputFile   string          `json:"output_file,omitempty"`
	OutputSize   int64           `json:"output_size_bytes,omitempty"`
	Error        string          `json:"error,omitempty"`
	ErrorCode    string          `json:"error_code,omitempty"`
	Canceled     bool            `json:"canceled,omitempty"`
	Notes        []string        `json:"notes,omitempty"`
	NoteDetails  []JobNote       `json:"note_details,omitempty"`
	Metadata     json.RawMessage `json:"metadata,omitempty"`

	MediaID  string  `json:"media_id,omitempty"`
	Name     string  `json:"name,omitempty"` // of the file or the node
	Path     string  `json:"path,omitempty"`
	Kind     string  `json:"kind,omitempty"`
	Size     int64   `json:"size_bytes,omitempty"`
	Duration float64 `json:"duration_seconds,omitempty"`

	NodeID string `json:"node_id,omitempty"`
}

func webhookPath(id string) string { return "/webhooks/" + url.PathEscape(id) }

// Webhooks lists the user's webhooks.
func (c *Client) Webhooks(ctx context.Context) ([]Webhook, error) {
	list, err := get[WebhookList](ctx, c, "/webhooks")
	return list.Webhooks, err
}

// AddWebhook adds a webhook. Only this call returns its secret.
func (c *Client) AddWebhook(ctx context.Context, ask NewWebhook) (Webhook, error) {
	return send[Webhook](ctx, c, http.MethodPost, "/webhooks", ask)
}

// DeleteWebhook deletes a webhook with its pending deliveries.
func (c *Client) DeleteWebhook(ctx context.Context, id string) error {
	return c.call(ctx, http.MethodDelete, webhookPath(id), nil, nil)
}

// Deliveries lists the newest deliveries of a webhook.
func (c *Client) Deliveries(ctx context.Context, id string) ([]Delivery, error) {
	list, err := get[DeliveryList](ctx, c, webhookPath(id)+"/deliveries")
	return list.Deliveries, err
}

// TestWebhook queues an event of the type webhook.test.
func (c *Client) TestWebhook(ctx context.Context, id string) (Delivery, error) {
	return send[Delivery](ctx, c, http.MethodPost, webhookPath(id)+"/test", nil)
}

// RepeatDelivery queues a delivery again, with the same message ID.
func (c *Client) RepeatDelivery(ctx context.Context, id string, number uint64) (Delivery, error) {
	return send[Delivery](ctx, c, http.MethodPost, fmt.Sprintf("%s/deliveries/%d/repeat", webhookPath(id), number), nil)
}
