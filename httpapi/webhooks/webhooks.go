// Package webhooks has the routes that manage webhooks and show their deliveries. Package malla/node/webhooks sends them.
package webhooks

import (
	"crypto/rand"
	"encoding/base64"
	"slices"
	"strconv"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	sender "malla/node/webhooks"
)

// A call is one request to a route of this package.
type call struct {
	endpoint.Request
	env endpoint.Env
}

// limitedToken returns the caller's token, unless they have full access. Its webhooks end with it, so that it cannot outlast its own
// revocation. It sees no others, because a URL may hold a password.
func (c call) limitedToken() state.TokenID {
	if c.Caller().CheckScope(auth.All) == nil {
		return ""
	}
	return c.Caller().Session.Token
}

func (c call) mayManage(w *state.Webhook) bool {
	token := c.limitedToken()
	return w.Owner == c.UserID() && (token == "" || token == w.Token)
}

// checkAccess fails unless the caller may manage the webhook in the path.
func (c call) checkAccess() error {
	c.CatchUp()
	if w, ok := c.View().Webhook(c.id()); !ok || !c.mayManage(&w) {
		return state.Errorf(state.NotFound, "no such webhook")
	}
	return nil
}

// checkLimitedToken is like checkAccess before a command, which itself checks only the owner.
func (c call) checkLimitedToken() error {
	if c.limitedToken() == "" {
		return nil
	}
	return c.checkAccess()
}

func (c call) webhookOf(w *state.Webhook) api.Webhook {
	wire := api.Webhook{
		ID:         string(w.ID),
		NewWebhook: api.NewWebhook{URL: w.URL},
		CreatedAt:  api.WireTime(w.CreatedAt),
		Pending:    c.View().Backlog(w.ID),
		Dropped:    w.Dropped,
		Stopped:    w.Rest.Gone,
	}
	if token, ok := c.View().Token(w.Token); ok {
		wire.Token, wire.ExpiresAt = token.Name, api.WireTime(token.ExpiresAt)
	}
	for _, e := range w.Events {
		wire.Events = append(wire.Events, string(e))
	}
	return wire
}

func (c call) list() error {
	list := api.WebhookList{Webhooks: []api.Webhook{}}
	for w := range c.View().WebhooksOf(c.UserID()) {
		if c.mayManage(w) {
			list.Webhooks = append(list.Webhooks, c.webhookOf(w))
		}
	}
	return c.SendJSON(list)
}

func (c call) add() error {
	const secretSize = 32 // bytes
	var ask api.NewWebhook
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	isAdmin := c.Caller().User.Role == state.Admin
	if err := sender.CheckURL(ask.URL, isAdmin); err != nil {
		return err
	}
	events, err := eventsOf(ask.Events, isAdmin)
	if err != nil {
		return err
	}
	aboutJobs := slices.Contains(events, state.JobCompletedEvent) || slices.Contains(events, state.JobFailedEvent)
	if aboutJobs && c.Caller().CheckScope(auth.Read|auth.Convert) != nil { // every token may list media and nodes
		return &state.Error{Kind: state.Denied, Field: "events", Msg: "this token cannot see jobs: create one that also has the scope read or convert"}
	}
	w := state.Webhook{
		ID:        state.WebhookID(rand.Text()),
		Owner:     c.UserID(),
		URL:       ask.URL,
		Events:    events,
		Secret:    make([]byte, secretSize),
		CreatedAt: c.env.Now().UTC(),
		Token:     c.limitedToken(),
	}
	rand.Read(w.Secret)
	if _, err := c.Propose(state.AddWebhook{Webhook: w}); err != nil {
		return err
	}
	wire := c.webhookOf(&w)
	wire.Secret = "whsec_" + base64.StdEncoding.EncodeToString(w.Secret)
	return c.SendJSON(wire)
}

func eventsOf(names []string, isAdmin bool) (events []state.EventType, err error) {
	const choices = "job.completed, job.failed, media.added, previews.ready, node.down and node.up"
	for _, name := range names {
		switch e := state.EventType(name); {
		case !slices.Contains(state.EventTypes, e):
			return nil, state.InvalidField("events", "has %q: choose among %s", state.Shorten(name), choices)
		case e.ForAdmins() && !isAdmin:
			return nil, &state.Error{Kind: state.Denied, Field: "events", Msg: "only administrators get " + name + ": leave it out"}
		case !slices.Contains(events, e):
			events = append(events, e)
		}
	}
	if len(events) == 0 {
		return nil, state.InvalidField("events", "is missing: choose among %s", choices)
	}
	return events, nil
}

func (c call) id() state.WebhookID { return state.WebhookID(c.Param("id")) }

func (c call) remove() error {
	if err := c.checkLimitedToken(); err != nil {
		return err
	}
	return endpoint.Commit(c, state.RemoveWebhook{ID: c.id(), Owner: c.UserID()})
}

func deliveryOf(d *state.Delivery) api.Delivery {
	return api.Delivery{
		Number: d.Number, MessageID: d.MessageID(), Event: string(d.Event.Type), Status: string(d.State), CreatedAt: api.WireTime(d.Event.At),
		Attempts: d.Attempts, TriedAt: api.WireTime(d.TriedAt), NextAt: api.WireTime(d.Due), Response: d.Status, Error: d.Error,
	}
}

func (c call) listDeliveries() error {
	if err := c.checkAccess(); err != nil {
		return err
	}
	list := api.DeliveryList{Deliveries: []api.Delivery{}}
	for d := range c.View().Deliveries(c.id()) {
		if list.Deliveries = append(list.Deliveries, deliveryOf(d)); len(list.Deliveries) == state.KeptDeliveries {
			break
		}
	}
	return c.SendJSON(list)
}

// send queues the delivery in the path, or a test if there is none.
func (c call) send() error {
	if err := c.checkLimitedToken(); err != nil {
		return err
	}
	cmd := state.SendDelivery{Webhook: c.id(), Owner: c.UserID(), At: c.env.Now().UTC()}
	if text := c.Param("n"); text != "" {
		if cmd.Number, _ = strconv.ParseUint(text, 10, 64); cmd.Number == 0 {
			return state.Errorf(state.NotFound, "no such delivery: specify its number")
		}
	}
	queued, err := c.Propose(cmd)
	if err != nil {
		return err
	}
	number, _ := strconv.ParseUint(queued.ID, 10, 64) // the command has written it
	d, ok := c.View().Delivery(c.id(), number)
	if !ok {
		return state.Errorf(state.NotFound, "the webhook was deleted meanwhile")
	}
	return c.SendJSON(deliveryOf(&d))
}
