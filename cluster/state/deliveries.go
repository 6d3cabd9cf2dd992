package state

import (
	"encoding/json"
	"iter"
	"slices"
	"strconv"
	"time"

	"malla/cluster/memdb"
)

// Limits for each webhook.
const (
	MaxBacklog     = 10_000 // pending deliveries
	KeptDeliveries = 100    // that have ended
)

// retryDelays are the times between the attempts of a delivery. Together they last a day.
var retryDelays = []time.Duration{
	5 * time.Second, 30 * time.Second, 2 * time.Minute, 10 * time.Minute, 30 * time.Minute, time.Hour, 2 * time.Hour,
	4 * time.Hour, 8 * time.Hour, 9 * time.Hour,
}

// An Event is something that has happened. Its type says which of the other fields it has.
type Event struct {
	Type     EventType `json:"type"`
	At       time.Time `json:"at"`
	Job      *EndedJob `json:"job,omitempty"`
	Media    MediaID   `json:"media,omitempty"`
	Node     NodeID    `json:"node,omitempty"`
	NodeName string    `json:"node_name,omitempty"`
}

// An EndedJob is a copy of what an event says about a job, which may be retried or deleted before the event is sent.
type EndedJob struct {
	ID         JobID           `json:"id"`
	State      JobState        `json:"state"`
	Rule       RuleID          `json:"rule,omitempty"`
	Input      MediaID         `json:"input"`
	InputName  string          `json:"input_name"`
	Format     string          `json:"format"`
	Output     MediaID         `json:"output,omitempty"`
	OutputName string          `json:"output_name,omitempty"`
	OutputSize int64           `json:"output_size,omitempty"`
	Error      string          `json:"error,omitempty"`
	Notes      []string        `json:"notes,omitempty"`
	Metadata   json.RawMessage `json:"metadata,omitempty"`

	NoteDetails []Note `json:"note_details,omitempty"`

	ErrorCode FailureCode `json:"error_code,omitempty"`
}

// A DeliveryState says whether an event has reached its receiver.
type DeliveryState string

const (
	DeliveryPending DeliveryState = "pending"
	Delivered       DeliveryState = "delivered"
	DeliveryFailed  DeliveryState = "failed"
	Withheld        DeliveryState = "withheld" // the owner may no longer see what it is about
)

// A Delivery is an event on its way to a webhook.
type Delivery struct {
	Webhook WebhookID     `json:"webhook"`
	Number  uint64        `json:"number"` // from 1
	Event   Event         `json:"event"`
	State   DeliveryState `json:"state"`
	Due     time.Time     `json:"due,omitzero"` // of the next attempt

	Attempts int       `json:"attempts,omitempty"`
	Repeated int       `json:"repeated,omitempty"` // Attempts when the owner last had it sent again
	TriedAt  time.Time `json:"tried_at,omitzero"`
	Status   int       `json:"status,omitempty"` // HTTP status of the last attempt; 0: no response
	Error    string    `json:"error,omitempty"`  // safe to show
}

// MessageID returns the ID by which a receiver recognizes a delivery that it gets twice. It has the time, because a mesh that is
// recovered from an older state uses numbers again.
func (d *Delivery) MessageID() string {
	return "msg_" + string(d.Webhook) + "_" + strconv.FormatInt(d.Event.At.UnixMilli(), 36) + "_" + strconv.FormatUint(d.Number, 10)
}

var deliveries = table[Delivery]{Table: memdb.Table[Delivery]{
	Name: "webhook_deliveries",
	Indexes: memdb.Indexes[Delivery]{
		"id": memdb.Unique(func(d *Delivery) string { return key(string(d.Webhook), d.Number) }),
		"queue": memdb.Sorted(func(d *Delivery) string {
			if d.State == DeliveryPending {
				return key(string(d.Webhook), "pending", uint64(d.Due.UnixNano()))
			}
			return key(string(d.Webhook), "ended", uint64(d.TriedAt.UnixNano()))
		}),
	},
	Counts: map[string]func(*Delivery) string{
		"pending": func(d *Delivery) string {
			return key(string(d.Webhook), strconv.FormatBool(d.State == DeliveryPending))
		},
	},
}}

// emit queues an event for the webhooks of a user that have subscribed to it.
func (t *tx) emit(user UserID, e Event) {
	if t.draft || webhooks.Len(t.records) == 0 {
		return
	}
	for _, old := range collect(webhooks.Each(t.records, "owner", key(string(user)))) {
		if w := *old; slices.Contains(w.Events, e.Type) {
			t.queueEvent(&w, e)
			webhooks.put(t, &w)
		}
	}
}

// queueEvent adds a delivery to w, a private copy that the caller must store.
func (t *tx) queueEvent(w *Webhook, e Event) {
	if t.view().Backlog(w.ID) >= MaxBacklog {
		w.Dropped++
		return
	}
	w.Last++
	deliveries.put(t, &Delivery{Webhook: w.ID, Number: w.Last, Event: e, State: DeliveryPending, Due: e.At})
}

func (t *tx) emitJobEnded(j *Job) {
	e := Event{Type: JobFailedEvent, At: j.FinishedAt, Job: &EndedJob{
		ID: j.ID, State: j.State, Rule: j.Rule, Input: j.Input.Media, InputName: j.Input.Name, Format: j.Format,
		Output: j.Output, OutputName: j.OutputName, OutputSize: j.OutputSize, Error: j.Error, Notes: j.Notes, Metadata: j.Metadata,
		NoteDetails: j.NoteDetails, ErrorCode: j.ErrorCode,
	}}
	if j.State == Done {
		e.Type = JobCompletedEvent
	}
	t.emit(j.Owner, e)
}

// emitAdded is called for every record that enters the table of items. Restored items are no news, and the results of
// conversions have their own event: a receiver that converts new files must not get them.
func (t *tx) emitAdded(m *Media) {
	if m.Created == t.index && m.From == "" {
		t.emit(m.Owner, Event{Type: MediaAddedEvent, At: m.CreatedAt, Media: m.ID})
	}
	if m.Created == t.index && m.hasPreviews() { // from an item with the same content, or in its ladder
		t.emit(m.Owner, Event{Type: PreviewsReadyEvent, At: m.CreatedAt, Media: m.ID})
	}
}

// SendDelivery queues a delivery again or, if Number is 0, a test event. Its result is the number.
type SendDelivery struct {
	Webhook WebhookID `json:"webhook"`
	Owner   UserID    `json:"owner"`
	Number  uint64    `json:"number,omitempty"`
	At      time.Time `json:"at"`
}

func (SendDelivery) level() int { return AutomationLevel }

func (c SendDelivery) apply(t *tx) (string, error) {
	w, err := t.webhookOf(c.Owner, c.Webhook)
	if err != nil {
		return "", err
	}
	if w.Rest != (Rest{}) {
		w.Rest = Rest{}
		webhooks.put(t, &w)
	}
	d, known := t.view().Delivery(w.ID, c.Number)
	switch {
	case c.Number != 0 && !known:
		return "", Errorf(NotFound, "no such delivery: only the last %d are kept", KeptDeliveries)
	case d.State != DeliveryPending && t.view().Backlog(w.ID) >= MaxBacklog:
		return "", Errorf(Full, "%d deliveries are waiting: repair the receiver, or delete the webhook and add it again", MaxBacklog)
	case c.Number == 0:
		t.queueEvent(&w, Event{Type: TestEvent, At: c.At})
		webhooks.put(t, &w)
		return strconv.FormatUint(w.Last, 10), nil
	}
	d.State, d.Due, d.Repeated = DeliveryPending, c.At, d.Attempts
	deliveries.put(t, &d)
	return strconv.FormatUint(d.Number, 10), nil
}

// NoteDeliveries records attempts to reach a webhook. It skips those that are recorded already.
type NoteDeliveries struct {
	Webhook  WebhookID         `json:"webhook"`
	Attempts []DeliveryAttempt `json:"attempts"`
}

// A DeliveryAttempt is the outcome of sending a delivery.
type DeliveryAttempt struct {
	Number  uint64        `json:"number"`
	Attempt int           `json:"attempt"` // from 1
	State   DeliveryState `json:"state"`   // DeliveryPending to try again, if attempts are left
	Status  int           `json:"status,omitempty"`
	Error   string        `json:"error,omitempty"`
	At      time.Time     `json:"at"`
	Rest    Rest          `json:"rest,omitzero"`
}

func (c NoteDeliveries) level() int {
	if slices.ContainsFunc(c.Attempts, func(a DeliveryAttempt) bool { return a.Rest != (Rest{}) }) {
		return FilmLevel
	}
	return AutomationLevel
}

func (c NoteDeliveries) apply(t *tx) (string, error) {
	for _, a := range c.Attempts {
		d, known := t.view().Delivery(c.Webhook, a.Number)
		if !known || d.State != DeliveryPending || d.Attempts+1 != a.Attempt {
			continue
		}
		d.Attempts, d.State, d.Status, d.Error, d.TriedAt, d.Due = a.Attempt, a.State, a.Status, a.Error, a.At, time.Time{}
		if failures := d.Attempts - d.Repeated; d.State == DeliveryPending && failures > len(retryDelays) {
			d.State = DeliveryFailed
		} else if d.State == DeliveryPending {
			d.Due = a.At.Add(retryDelays[failures-1])
			if a.Rest.Until.After(d.Due) {
				d.Due = a.Rest.Until
			}
		}
		if w, ok := t.view().Webhook(c.Webhook); ok && a.Rest != (Rest{}) {
			w.Rest = a.Rest
			webhooks.put(t, &w)
		}
		deliveries.put(t, &d)
	}
	ended := deliveries.Count(t.records, "pending", key(string(c.Webhook), "false"))
	dropWithPrefix(t, ended-KeptDeliveries, &deliveries, "queue", key(string(c.Webhook), "ended"))
	return "", nil
}

// Delivery returns a delivery of a webhook.
func (v *View) Delivery(id WebhookID, number uint64) (Delivery, bool) {
	return deref(deliveries.Get(v.records, "id", key(string(id), number)))
}

// Deliveries yields the deliveries of a webhook, newest first.
func (v *View) Deliveries(id WebhookID) iter.Seq[*Delivery] {
	return deliveries.EachBackward(v.records, "id", key(string(id)))
}

// PendingDeliveries yields the pending deliveries of a webhook, in the order in which they are due.
func (v *View) PendingDeliveries(id WebhookID) iter.Seq[*Delivery] {
	return deliveries.Each(v.records, "queue", key(string(id), "pending"))
}

// Backlog returns the number of a webhook's pending deliveries.
func (v *View) Backlog(id WebhookID) int {
	return deliveries.Count(v.records, "pending", key(string(id), "true"))
}
