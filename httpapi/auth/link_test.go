package auth

import (
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
)

func TestLinkBindingHoldsForOneVisit(t *testing.T) {
	const home = "198.51.100.1"
	at := func(after time.Duration, of ...byte) *Links {
		return NewLinks(keys(of...), func() time.Time { return start.Add(after) })
	}
	ours, link := at(0, 'k'), &state.Share{ID: "s1"}
	bound := ours.Bind(link, "visit", home, start.Add(time.Hour))
	for name, row := range map[string]struct{ got, want Binding }{
		"at its last second":     {at(time.Hour, 'k').Bound(link, "visit", bound, home), BoundHere},
		"a second later":         {at(time.Hour+time.Second, 'k').Bound(link, "visit", bound, home), NotBound},
		"during a change of key": {at(0, 'n', 'k').Bound(link, "visit", bound, home), BoundHere},
		"after a change of key":  {at(0, 'n').Bound(link, "visit", bound, home), NotBound},
		"in another network":     {ours.Bound(link, "visit", bound, "198.51.100.2"), NotBound},
		"over IPv6":              {ours.Bound(link, "visit", bound, "2001:db8::/64"), BoundOtherFamily},
		"for another link":       {ours.Bound(&state.Share{ID: "s2"}, "visit", bound, "2001:db8::/64"), NotBound},
		"for another visit":      {ours.Bound(link, "other", bound, home), NotBound},
		"with a changed end":     {ours.Bound(link, "visit", strings.Replace(bound, ".", "0.", 1), home), NotBound},
		"without a binding":      {ours.Bound(link, "visit", "", home), NotBound},
	} {
		if row.got != row.want {
			t.Errorf("%s: got %d, want %d", name, row.got, row.want)
		}
	}
}

func TestLinkProofHoldsForOneVisit(t *testing.T) {
	link := func(id state.ShareID, hash string) *state.Share {
		return &state.Share{ID: id, Terms: state.Terms{Password: hash}}
	}
	shown, rotated := NewLinks(keys('k'), nil).Proof(link("s1", "phc"), "visit"), NewLinks(keys('n', 'k'), nil)
	for name, row := range map[string]struct{ got, want bool }{
		"during a change of key": {rotated.CheckProof(link("s1", "phc"), "visit", shown), true},
		"for another link":       {rotated.CheckProof(link("s2", "phc"), "visit", shown), false},
		"for another password":   {rotated.CheckProof(link("s1", "new"), "visit", shown), false},
		"for another visit":      {rotated.CheckProof(link("s1", "phc"), "other", shown), false},
	} {
		if row.got != row.want {
			t.Errorf("%s: got %v, want %v", name, row.got, row.want)
		}
	}
}
