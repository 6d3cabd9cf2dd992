package webhooks

import (
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
)

func TestWebhookOfAnExpiredTokenGetsNothing(t *testing.T) {
	start, s := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC), state.New()
	token := state.Token{ID: "t", User: "u", Name: "site", Scopes: []state.TokenScope{state.TokenRead}, CreatedAt: start, ExpiresAt: start.Add(time.Hour)}
	for i, cmd := range []state.Command{
		state.RegisterNode{ID: "n1", Name: "n1", Level: state.Level, At: start},
		state.RaiseLevel{To: state.Level},
		state.AddUser{ID: "u", Name: "ana", Password: "phc", At: start},
		state.AddToken{Token: token},
		state.AddWebhook{Webhook: state.Webhook{ID: "w", Owner: "u", URL: ":", Secret: []byte("s"), Token: "t"}}, // no request can be made of it
	} {
		data, err := state.Encode("", cmd)
		if err == nil {
			_, err = s.Apply(uint64(i+1), data)
		}
		if err != nil {
			t.Fatal(err)
		}
	}

	for now, want := range map[time.Time]bool{start: false, token.ExpiresAt: true} {
		from := sender{Config: Config{State: s, Now: func() time.Time { return now }}}
		got := from.attempt(t.Context(), &state.Delivery{Webhook: "w", Event: state.Event{Type: state.TestEvent}})
		if withheld := got.State == state.Withheld && strings.Contains(got.Error, "expired"); withheld != want {
			t.Errorf("at %v: got %+v, want it withheld: %t", now, got, want)
		}
	}
}
