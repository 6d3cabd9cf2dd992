package playback

import (
	"fmt"
	"testing"

	"malla/cluster/tracing"
	"malla/httpapi/problem"
)

// TestStreamLimitsGuests asks for more clips at once than a visitor may.
func TestStreamLimitsGuests(t *testing.T) {
	g := newGuests()
	var all []func()
	enter := func(link, visitor string) error {
		leave, err := g.enter(tracing.Guest{Link: link, Visitor: visitor})
		if err == nil {
			all = append(all, leave)
		}
		return err
	}
	for i := range linkWishes {
		if err := enter("film", fmt.Sprint("visitor ", i/visitorWishes)); err != nil {
			t.Fatal(i, err)
		}
	}
	if err := enter("film", "another"); problem.Headers(problem.Of(err))["Retry-After"] == "" {
		t.Errorf("one wish too many for a link: %v", err)
	}
	if err := enter("song", "visitor 0"); problem.Of(err).Status != 503 {
		t.Errorf("one wish too many for a visitor: %v", err)
	}
	if err := enter("song", "another"); err != nil {
		t.Errorf("another link: %v", err)
	}
	for _, leave := range all {
		leave()
		leave()
	}
	if len(g.requests) != 0 {
		t.Errorf("%v are still counted, want none", g.requests)
	}
}
