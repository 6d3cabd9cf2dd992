package cli

import (
	"fmt"
	"strconv"
	"strings"

	"malla/httpapi/api"
)

// WebhooksCmd manages webhooks.
type WebhooksCmd struct {
	List       WebhooksListCmd       `cmd:"" default:"withargs" help:"List your webhooks."`
	Add        WebhooksAddCmd        `cmd:"" help:"Have events sent to an address, and print the secret once."`
	Deliveries WebhooksDeliveriesCmd `cmd:"" help:"List the newest deliveries of a webhook."`
	Test       WebhooksTestCmd       `cmd:"" help:"Send a test event."`
	Repeat     WebhooksRepeatCmd     `cmd:"" help:"Send a delivery again."`
	Rm         WebhooksRmCmd         `cmd:"" help:"Delete webhooks."`
}

// Help is shown by --help.
func (WebhooksCmd) Help() string {
	return `A webhook gets a signed request for each event: job.completed, job.failed, media.added,
previews.ready, and for administrators node.down and node.up.

    malla webhooks add https://example.com/malla job.completed job.failed
    malla webhooks test 4KZ7QJ
    malla webhooks deliveries 4KZ7QJ`
}

// WebhooksListCmd lists webhooks.
type WebhooksListCmd struct{ Remote }

// Run prints the list.
func (c WebhooksListCmd) Run(env *Env, s *session) error {
	all, err := s.Webhooks(env.ctx)
	if err != nil {
		return err
	}
	rows := [][]string{{"WEBHOOK", "URL", "EVENTS", "PENDING", "DROPPED"}}
	for _, w := range all {
		if w.Stopped {
			w.URL += " (stopped by 410)"
		}
		rows = append(rows, []string{w.ID, w.URL, strings.Join(w.Events, ", "), strconv.Itoa(w.Pending), strconv.Itoa(w.Dropped)})
	}
	return c.printList(env, all, rows, "No webhooks.")
}

// WebhooksAddCmd adds a webhook.
type WebhooksAddCmd struct {
	Remote
	URL    string   `arg:"" name:"url" help:"Address of the receiver."`
	Events []string `arg:"" name:"event" help:"Events to send."`
}

// Run adds the webhook.
func (c WebhooksAddCmd) Run(env *Env, s *session) error {
	w, err := s.AddWebhook(env.ctx, api.NewWebhook{URL: c.URL, Events: c.Events})
	if err != nil {
		return err
	}
	if c.JSON {
		return env.printJSON(w)
	}
	if w.Token != "" {
		fmt.Fprintf(env.Stderr, "The webhook is deleted when the token %s expires or is revoked.\n", sanitize(w.Token))
	}
	fmt.Fprintln(env.Stderr, "Give the secret to the receiver now: it will not be shown again.")
	return table(env.Stdout, [][]string{{"WEBHOOK", w.ID}, {"SECRET", w.Secret}})
}

func (s *session) webhookID(env *Env, prefix string) (string, error) {
	all, err := s.Webhooks(env.ctx)
	if err != nil {
		return "", err
	}
	return byPrefix(all, func(w api.Webhook) string { return w.ID }, prefix, "webhooks")
}

// OneWebhook is the part of a command that names a webhook.
type OneWebhook struct {
	Remote
	Webhook string `arg:"" help:"Id of a webhook or its beginning, from malla webhooks."`
}

func (c OneWebhook) queue(env *Env, s *session, send func(id string) (api.Delivery, error)) error {
	id, err := s.webhookID(env, c.Webhook)
	if err != nil {
		return err
	}
	d, err := send(id)
	if err != nil {
		return err
	}
	return c.print(env, d, "queued delivery %d: see its result with malla webhooks deliveries %s\n", d.Number, id)
}

// WebhooksDeliveriesCmd lists deliveries.
type WebhooksDeliveriesCmd struct{ OneWebhook }

// Run prints the list.
func (c WebhooksDeliveriesCmd) Run(env *Env, s *session) error {
	id, err := s.webhookID(env, c.Webhook)
	if err != nil {
		return err
	}
	all, err := s.Deliveries(env.ctx, id)
	if err != nil {
		return err
	}
	rows := [][]string{{"NUMBER", "EVENT", "TIME", "STATUS", "ATTEMPTS", "RESPONSE"}}
	for _, d := range all {
		response := d.Error
		if d.Response != 0 {
			response = strings.TrimSpace(fmt.Sprint(d.Response, " ", d.Error))
		}
		rows = append(rows, []string{strconv.FormatUint(d.Number, 10), d.Event, formatTime(d.CreatedAt), d.Status, strconv.Itoa(d.Attempts), response})
	}
	return c.printList(env, all, rows, "No deliveries.")
}

// WebhooksTestCmd sends a test event.
type WebhooksTestCmd struct{ OneWebhook }

// Run queues the event.
func (c WebhooksTestCmd) Run(env *Env, s *session) error {
	return c.queue(env, s, func(id string) (api.Delivery, error) { return s.TestWebhook(env.ctx, id) })
}

// WebhooksRepeatCmd repeats a delivery.
type WebhooksRepeatCmd struct {
	OneWebhook
	Number uint64 `arg:"" help:"Number of the delivery."`
}

// Run queues the delivery.
func (c WebhooksRepeatCmd) Run(env *Env, s *session) error {
	return c.queue(env, s, func(id string) (api.Delivery, error) { return s.RepeatDelivery(env.ctx, id, c.Number) })
}

// WebhooksRmCmd deletes webhooks.
type WebhooksRmCmd struct {
	Remote
	Webhooks []string `arg:"" name:"webhook" help:"Ids of webhooks, or their beginnings."`
}

// Run deletes the webhooks, continuing after errors.
func (c WebhooksRmCmd) Run(env *Env, s *session) error {
	return c.each(env, c.Webhooks, "deleted", func(prefix string) error {
		id, err := s.webhookID(env, prefix)
		if err != nil {
			return err
		}
		return s.DeleteWebhook(env.ctx, id)
	})
}
