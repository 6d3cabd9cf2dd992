package files

import (
	"strings"
	"testing"
	"time"
)

func TestRetentionHasBounds(t *testing.T) {
	now := time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC)
	day := 24 * time.Hour
	kept := func(path string, age time.Duration, bytes int64) Kept { return Kept{path, now.Add(-age), bytes} }
	for _, c := range []struct {
		name string
		all  []Kept
		want string
	}{
		{"nothing", nil, ""},
		{"little and new", []Kept{kept("a", day, 1), kept("b", 2*day, 1)}, ""},
		{"the newest, however old and large", []Kept{kept("a", 400*day, 2*KeptBytes)}, ""},
		{"older than a month", []Kept{kept("c", 60*day, 1), kept("a", day, 1), kept("b", 31*day, 1)}, "c b"},
		{"more than there is room for", []Kept{kept("b", 2*day, KeptBytes/2), kept("a", day, KeptBytes/2), kept("c", 3*day, 1)}, "c"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var got []string
			for _, k := range Expired(c.all, now) {
				got = append(got, k.Path)
			}
			if strings.Join(got, " ") != c.want {
				t.Errorf("goes: %q, want %q", got, c.want)
			}
		})
	}
}
