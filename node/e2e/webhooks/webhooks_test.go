package webhooks_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	standard "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"malla/httpapi/api"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/tools/testmedia"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// A receiver is a webhook whose requests the test answers.
type receiver struct {
	api.Webhook
	t        *testing.T
	requests chan request
}

type request struct {
	header http.Header
	body   []byte
	status chan int
}

func newReceiver(t *testing.T, owner *api.Client, events ...string) *receiver {
	r := &receiver{t: t, requests: make(chan request, 100)}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		body, _ := io.ReadAll(req.Body)
		one := request{req.Header, body, make(chan int, 1)}
		r.requests <- one
		select {
		case status := <-one.status:
			w.Header().Set("Location", "/elsewhere")
			if status == http.StatusTooManyRequests {
				w.Header().Set("Retry-After", "7200")
			}
			w.WriteHeader(status)
		case <-req.Context().Done():
		case <-t.Context().Done():
		}
	}))
	t.Cleanup(server.Close)
	r.Webhook = must(owner.AddWebhook(t.Context(), api.NewWebhook{URL: server.URL, Events: events}))
	return r
}

// next verifies the next request, and answers it with a status, or never if that is 0.
func (r *receiver) next(status int) (id string, e api.WebhookEvent) {
	r.t.Helper()
	select {
	case one := <-r.requests:
		if status != 0 {
			one.status <- status
		}
		if err := errors.Join(must(standard.NewWebhook(r.Secret)).Verify(one.body, one.header), json.Unmarshal(one.body, &e)); err != nil {
			r.t.Fatal(err)
		}
		return one.header.Get("Webhook-Id"), e
	case <-time.After(time.Minute):
		r.t.Fatal("no request has come")
		return
	}
}

func (r *receiver) newest(owner *api.Client, what string, passes func(api.Delivery) bool) {
	r.t.Helper()
	nodetest.Eventually(r.t, what, func() error {
		if all, err := owner.Deliveries(r.t.Context(), r.ID); err != nil || len(all) == 0 || !passes(all[0]) {
			return fmt.Errorf("got %+v, %v", all, err)
		}
		return nil
	})
}

func upload(t *testing.T, c *api.Client, name string) {
	data := testmedia.Noise(uint64(len(name)), testmedia.NoiseRate/4)
	must(c.Upload(t.Context(), name, bytes.NewReader(data), int64(len(data)), nil))
}

func TestWebhookGetsItsOwnersEventsWhileAnotherHangs(t *testing.T) {
	t.Parallel()
	node := nodetest.New(t, 1).Node(0)
	root := node.Admin()
	slow, r := newReceiver(t, root, "media.added"), newReceiver(t, root, "job.completed", "media.added")
	upload(t, node.User("bob"), "secret.wav")
	upload(t, root, "a.wav")
	slow.next(0)
	if _, e := r.next(204); e.Type != "media.added" || e.Data.Name != "a.wav" {
		t.Errorf("got %+v, want Type \"media.added\" and Data.Name \"a.wav\"", e)
	}
	job := must(root.Convert(t.Context(), api.ConvertRequest{InputFile: "a.wav", OutputFormat: "mp3", Metadata: json.RawMessage(`{"order": 17}`)}))
	id, e := r.next(307)
	if e.Type != "job.completed" || e.Data.JobID != job.JobID || e.Data.OutputFile != "a_converted.mp3" || string(e.Data.Metadata) != `{"order":17}` {
		t.Errorf("got %+v", e)
	}
	r.newest(root, "the redirect counts as a failure", func(d api.Delivery) bool {
		return d.Response == 307 && d.NextAt.Sub(d.TriedAt) == 5*time.Second && d.MessageID == id
	})
	must(root.RepeatDelivery(t.Context(), r.ID, 2))
	if again, _ := r.next(200); again != id {
		t.Errorf("got the ID %s, want %s", again, id)
	}
	r.newest(root, "it was delivered", func(d api.Delivery) bool { return d.Status == "delivered" && d.Attempts == 2 })
	if all := must(root.Webhooks(t.Context())); all[0].Secret != "" || all[0].Pending != 1 {
		t.Errorf("got %+v, want no secret, and a pending delivery", all[0])
	}
}

func TestWebhookGetsAnEventAgainWhenItsSenderDies(t *testing.T) {
	t.Parallel()
	m := nodetest.New(t, 3)
	m.WaitVotes()
	leader := m.Leader()
	root := m.Others(leader)[0].Admin()
	r, nodes := newReceiver(t, root, "job.failed"), newReceiver(t, root, "node.down", "node.up")
	must(root.TestWebhook(t.Context(), r.ID))
	id, _ := r.next(0)
	m.Node(leader).Kill()
	if again, e := r.next(200); again != id || e.Type != "webhook.test" {
		t.Errorf("got %s, %+v, want %s", again, e, id)
	}
	_, down := nodes.next(200)
	m.Node(leader).Restart()
	if _, up := nodes.next(200); down.Type != "node.down" || up.Type != "node.up" || up.Data.NodeID != down.Data.NodeID || up.Data.Name == "" {
		t.Errorf("got %+v and %+v", down, up)
	}
}

func TestWebhookRightsAreOnlyForAdministrators(t *testing.T) {
	t.Parallel()
	node := nodetest.New(t, 1).Node(0)
	root, bob := node.Admin(), node.User("bob")
	for _, ask := range []api.NewWebhook{
		{URL: "http://127.0.0.1/", Events: []string{"job.failed"}}, {URL: "http://[::ffff:127.0.0.1]/", Events: []string{"job.failed"}},
		{URL: "https://example.com/", Events: []string{"node.up"}},
	} {
		if _, err := bob.AddWebhook(t.Context(), ask); err == nil || !strings.Contains(err.Error(), "only administrators") {
			t.Errorf("%+v: got %v, want an error and \"only administrators\" in it", ask, err)
		}
	}
	setRole := func(role string) *api.Client {
		must(root.ChangeUser(t.Context(), "bob", api.AccountChange{Role: &role}))
		return node.User("bob")
	}
	newReceiver(t, setRole("admin"), "node.down")
	if left := must(setRole("user").Webhooks(t.Context())); len(left) != 0 {
		t.Errorf("a former administrator has kept %+v, want none", left)
	}
}

func TestWebhookEventOfADeletedFileIsWithheld(t *testing.T) {
	t.Parallel()
	root := nodetest.New(t, 1).Node(0).Admin()
	r := newReceiver(t, root, "media.added")
	upload(t, root, "a.wav")
	if _, e := r.next(200); e.Data.Path == "" {
		t.Errorf("got %+v, want Data.Path not empty", e)
	}
	r.newest(root, "it was delivered", func(d api.Delivery) bool { return d.Status == "delivered" })
	must(root.Delete(t.Context(), "a.wav"))
	must(root.RepeatDelivery(t.Context(), r.ID, 1))
	r.newest(root, "it is withheld", func(d api.Delivery) bool { return d.Status == "withheld" })
	if len(r.requests) != 0 {
		t.Error("the receiver has got a request")
	}
}

func TestWebhookHasTheDetailsOfNotes(t *testing.T) {
	t.Parallel()
	root := nodetest.New(t, 1).Node(0).Admin()
	r := newReceiver(t, root, "job.completed")
	upload(t, root, "a.wav")
	must(root.Convert(t.Context(), api.ConvertRequest{InputFile: "a.wav", OutputFormat: "wav", Options: json.RawMessage(`{"audio_codec": "copy"}`)}))
	if _, e := r.next(200); len(e.Data.NoteDetails) != 1 || e.Data.NoteDetails[0].Code != "audio_copied" {
		t.Errorf("got %+v, want the note audio_copied", e.Data)
	}
}

func TestWebhookRestsAsItsReceiverAsks(t *testing.T) {
	t.Parallel()
	root := nodetest.New(t, 1).Node(0).Admin()
	busy, gone, other := newReceiver(t, root, "media.added"), newReceiver(t, root, "media.added"), newReceiver(t, root, "media.added")
	upload(t, root, "a.wav")
	upload(t, root, "bb.wav")
	busy.next(429)
	gone.next(410)
	other.next(200)
	other.next(200)
	nodetest.Eventually(t, "both rest", func() error {
		all, tried := must(root.Webhooks(t.Context())), must(root.Deliveries(t.Context(), busy.ID))[1]
		if !all[1].Stopped || tried.NextAt.Sub(tried.TriedAt) < time.Hour {
			return fmt.Errorf("got %+v and %+v", all, tried)
		}
		return nil
	})
	upload(t, root, "ccc.wav")
	other.next(200)
	if n := len(busy.requests) + len(gone.requests); n > 0 {
		t.Errorf("got %d requests during the rest", n)
	}
	must(root.TestWebhook(t.Context(), gone.ID))
	if _, e := gone.next(200); e.Data.Name != "bb.wav" {
		t.Errorf("got %+v, want the event that has waited", e)
	}
}

func TestWebhookHearsOfAFileThatWasEmptyFirst(t *testing.T) {
	t.Parallel()
	node := nodetest.New(t, 1).Node(0)
	root := node.Admin()
	r, app := newReceiver(t, root, "media.added"), must(root.AddApp(t.Context(), api.NewApp{Name: "files", Files: true}))
	for _, data := range [][]byte{nil, e2e.Sound(1)} {
		e2e.DAVPut(t, node, app.Username, app.Password, "a.wav", data)
	}
	if _, e := r.next(200); e.Data.Path != "a.wav" || e.Data.Size == 0 {
		t.Errorf("got %+v, want the song", e)
	}
}
