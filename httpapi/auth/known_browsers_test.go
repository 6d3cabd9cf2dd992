package auth

import (
	"testing"

	"malla/cluster/state"
)

func TestBrowserIsKnownOnlyForItsUser(t *testing.T) {
	mark := NewBrowsers(keys('k')).Mark("u1")
	for _, row := range []struct {
		user state.UserID
		mark string
		want bool
	}{{"u1", mark, true}, {"u2", mark, false}, {"", mark, false}, {"u1", "x" + mark, false}} {
		if got := NewBrowsers(keys('n', 'k')).Known(row.user, row.mark) != ""; got != row.want {
			t.Errorf("%q for %q: got %v, want %v", row.mark, row.user, got, row.want)
		}
	}
}
