package state

import (
	"strings"
	"time"
)

// Hours are the times of day at which a node starts conversions, such as "22:00-07:00" or
// "00:00-07:00,09:00-17:00". Empty means always.
type Hours string

const maxPeriods = 8

// valid reports whether h consists of a few periods.
func (h Hours) valid() bool {
	for period := range strings.SplitSeq(string(h), ",") {
		if _, _, valid := parseHours(period); !valid {
			return false
		}
	}
	return strings.Count(string(h), ",") < maxPeriods
}

// OffHours reports whether now is outside the node's hours, in its own time zone.
func (n Node) OffHours(now time.Time) bool {
	if n.Hours == "" {
		return false
	}
	local := now.UTC().Add(time.Duration(n.UTCOffset) * time.Second)
	for period := range strings.SplitSeq(string(n.Hours), ",") {
		if !outsideHours(period, local) {
			return false
		}
	}
	return true
}

// TimeZone returns the node's time zone in the form UTC+01:00.
func (n Node) TimeZone() string {
	return "UTC" + time.Unix(0, 0).In(time.FixedZone("", n.UTCOffset)).Format("-07:00")
}

// ChangeNode changes when a node converts. Nil fields stay as they are.
type ChangeNode struct {
	ID     NodeID `json:"id"`
	Paused *bool  `json:"paused,omitempty"`
	Hours  *Hours `json:"hours,omitempty"`
}

func (ChangeNode) level() int { return DurableLevel }

func (c ChangeNode) apply(t *tx) (string, error) {
	n, ok := t.view().Worker(c.ID)
	if !ok {
		return "", Errorf(NotFound, "no such node")
	}
	if c.Paused != nil {
		n.Paused, n.Faulty = *c.Paused, n.Faulty && *c.Paused
	}
	if c.Hours != nil {
		if n.Hours = *c.Hours; n.Hours != "" && !n.Hours.valid() {
			return "", InvalidField("hours", "%q: must be a period such as 22:00-07:00, or up to %d of them with commas", Shorten(string(n.Hours)), maxPeriods)
		}
	}
	t.updateNode(c.ID, func(old *Node) { *old = n })
	return string(c.ID), nil
}
