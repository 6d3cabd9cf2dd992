package state

import (
	"iter"
	"slices"
	"time"

	"malla/cluster/memdb"
)

// WebhookID identifies a webhook.
type WebhookID string

// An EventType is a kind of event that a webhook can subscribe to.
type EventType string

const (
	JobCompletedEvent  EventType = "job.completed"
	JobFailedEvent     EventType = "job.failed" // also for a canceled job
	MediaAddedEvent    EventType = "media.added"
	PreviewsReadyEvent EventType = "previews.ready" // since PreserveLevel
	NodeDownEvent      EventType = "node.down"
	NodeUpEvent        EventType = "node.up"
	TestEvent          EventType = "webhook.test" // is sent only on request
)

// EventTypes lists the events that can be subscribed to.
var EventTypes = []EventType{JobCompletedEvent, JobFailedEvent, MediaAddedEvent, PreviewsReadyEvent, NodeDownEvent, NodeUpEvent}

// ForAdmins reports whether only administrators get the event.
func (e EventType) ForAdmins() bool { return e == NodeDownEvent || e == NodeUpEvent }

// MaxWebhooks is how many webhooks a user can have.
const MaxWebhooks = 10

// A Webhook is an address that is told about events. Each event becomes a [Delivery] in the same log entry, so none is lost with a node.
type Webhook struct {
	ID        WebhookID   `json:"id"`
	Owner     UserID      `json:"owner"`
	URL       string      `json:"url"`
	Events    []EventType `json:"events"`
	Secret    []byte      `json:"secret"`
	CreatedAt time.Time   `json:"created_at"`

	Token TokenID `json:"token,omitempty"` // the token without full access that added it, and with which it ends; since [PreserveLevel]

	Last    uint64   `json:"last,omitempty"`    // number of its newest delivery
	Dropped int      `json:"dropped,omitempty"` // events for which the backlog had no room
	Down    []NodeID `json:"down,omitempty"`    // the nodes that were down when it last heard of them

	Rest Rest `json:"rest,omitzero"`
}

var webhooks = table[Webhook]{Table: memdb.Table[Webhook]{
	Name: "webhooks",
	Indexes: memdb.Indexes[Webhook]{
		"id":    memdb.Unique(func(w *Webhook) string { return key(string(w.ID)) }),
		"owner": memdb.Sorted(func(w *Webhook) string { return key(string(w.Owner), uint64(w.CreatedAt.UnixNano())) }),
	},
}}

// AddWebhook creates a webhook.
type AddWebhook struct {
	Webhook Webhook `json:"webhook"`
}

func (c AddWebhook) level() int {
	if c.Webhook.Token != "" || slices.Contains(c.Webhook.Events, PreviewsReadyEvent) {
		return PreserveLevel
	}
	if c.Webhook.Rest != (Rest{}) {
		return FilmLevel
	}
	return AutomationLevel
}

func (c AddWebhook) apply(t *tx) (string, error) {
	w := c.Webhook
	switch _, known := t.view().User(w.Owner); {
	case !known:
		return "", Errorf(NotFound, "no such user")
	case w.ID == "" || len(w.Secret) == 0 || webhooks.Get(t.records, "id", key(string(w.ID))) != nil:
		return "", Errorf(Invalid, "a webhook needs a new id and a secret")
	case w.Token != "" && tokens.Get(t.records, "id", key(string(w.Token))) == nil:
		return "", Errorf(Denied, "this token has been revoked: create a new one")
	case len(slices.Collect(t.view().WebhooksOf(w.Owner))) >= MaxWebhooks:
		return "", Errorf(Full, "you have %d webhooks already: delete one", MaxWebhooks)
	}
	webhooks.put(t, &w)
	return string(w.ID), nil
}

// RemoveWebhook deletes a webhook with its deliveries.
type RemoveWebhook struct {
	ID    WebhookID `json:"id"`
	Owner UserID    `json:"owner"`
}

func (RemoveWebhook) level() int { return AutomationLevel }

func (c RemoveWebhook) apply(t *tx) (string, error) {
	w, err := t.webhookOf(c.Owner, c.ID)
	if err == nil {
		t.dropWebhook(&w)
	}
	return string(c.ID), err
}

func (t *tx) dropWebhooks(owner UserID) {
	for _, w := range slices.Collect(t.view().WebhooksOf(owner)) {
		t.dropWebhook(w)
	}
}

func (t *tx) dropWebhook(w *Webhook) {
	for _, d := range slices.Collect(t.view().Deliveries(w.ID)) {
		deliveries.drop(t, d)
	}
	webhooks.drop(t, w)
}

func (t *tx) webhookOf(owner UserID, id WebhookID) (Webhook, error) {
	w, ok := t.view().Webhook(id)
	if !ok || w.Owner != owner {
		return Webhook{}, Errorf(NotFound, "no such webhook")
	}
	return w, nil
}

// NoteNodes tells the webhooks that follow nodes which are down. A node that is in neither list is taken to be as before.
type NoteNodes struct {
	Down []NodeID  `json:"down,omitempty"`
	Up   []NodeID  `json:"up,omitempty"`
	At   time.Time `json:"at"`
}

func (NoteNodes) level() int { return AutomationLevel }

func (c NoteNodes) apply(t *tx) (string, error) {
	for _, old := range slices.Collect(t.view().AllWebhooks()) {
		news := c.newsFor(t.view(), old)
		if len(news) == 0 {
			continue
		}
		w := *old
		w.Down = slices.DeleteFunc(slices.Clone(w.Down), func(id NodeID) bool { _, known := t.view().Node(id); return !known || slices.Contains(c.Up, id) })
		for _, e := range news {
			if e.Type == NodeDownEvent {
				w.Down = append(w.Down, e.Node)
			}
			if slices.Contains(w.Events, e.Type) {
				t.queueEvent(&w, e)
			}
		}
		webhooks.put(t, &w)
	}
	return "", nil
}

// newsFor returns the changes that a webhook has not heard of.
func (c NoteNodes) newsFor(v *View, w *Webhook) (news []Event) {
	if !slices.ContainsFunc(w.Events, EventType.ForAdmins) {
		return nil
	}
	for _, id := range slices.Concat(c.Down, c.Up) {
		n, known := v.Node(id)
		e := Event{Type: NodeUpEvent, At: c.At, Node: id, NodeName: n.Name}
		if slices.Contains(c.Down, id) {
			e.Type = NodeDownEvent
		}
		if known && slices.Contains(w.Down, id) != (e.Type == NodeDownEvent) {
			news = append(news, e)
		}
	}
	return news
}

// NeedsNote reports whether c would change anything.
func (v *View) NeedsNote(c NoteNodes) bool {
	for w := range v.AllWebhooks() {
		if len(c.newsFor(v, w)) > 0 {
			return true
		}
	}
	return false
}

// Webhook returns the webhook with the given ID.
func (v *View) Webhook(id WebhookID) (Webhook, bool) {
	return deref(webhooks.Get(v.records, "id", key(string(id))))
}

// WebhooksOf yields the owner's webhooks, oldest first.
func (v *View) WebhooksOf(owner UserID) iter.Seq[*Webhook] {
	return webhooks.Each(v.records, "owner", key(string(owner)))
}

// AllWebhooks yields the webhooks of all users.
func (v *View) AllWebhooks() iter.Seq[*Webhook] { return webhooks.Each(v.records, "owner", "") }

// A Rest is a receiver's request to get no deliveries. They wait meanwhile. [SendDelivery] ends it. Since [FilmLevel].
type Rest struct {
	Until time.Time `json:"until,omitzero"`
	Gone  bool      `json:"gone,omitempty"` // it has no end
}
