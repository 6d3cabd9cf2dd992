package state

import (
	"cmp"
	"strings"
	"time"
)

// ZoneSettings are the settings for copying between zones.
type ZoneSettings struct {
	Wait  time.Duration `json:"wait,omitempty"`  // until the files of an offline zone are copied elsewhere; 0 means DefaultZoneWait
	Rate  Limit         `json:"rate,omitzero"`   // bytes per second that a node sends for copies
	Hours string        `json:"hours,omitempty"` // when copies are made, such as "22:00-06:00"; empty means always
}

const (
	// DefaultZoneWait outlasts most outages of a home's connection or power.
	DefaultZoneWait = 12 * time.Hour
	// MinZoneRate is the lowest bandwidth limit. Below it, a transfer would look stalled.
	MinZoneRate = 50_000
)

// Check returns an error for the first invalid setting.
func (z ZoneSettings) Check() error {
	rate, limited := z.Rate.Max()
	_, _, valid := parseHours(z.Hours)
	switch {
	case z.Wait < 0 || z.Wait > MaxCutOff:
		return InvalidField("zone_wait", "want a time such as 12h, at most a year (365d)")
	case limited && rate < MinZoneRate:
		return InvalidField("zone_bandwidth", "want at least %s per second, or none", sizeText(MinZoneRate))
	case z.Hours != "" && !valid:
		return InvalidField("zone_hours", "%q: want two different times such as 22:00-06:00, or leave it empty to copy at any time", Shorten(z.Hours))
	}
	return nil
}

// Grace returns how long the mesh waits for an offline zone.
func (z ZoneSettings) Grace() time.Duration { return cmp.Or(z.Wait, DefaultZoneWait) }

// Paused reports whether now is outside the hours for copying.
func (z ZoneSettings) Paused(now time.Time) bool { return outsideHours(z.Hours, now) }

// outsideHours reports whether period is valid and does not include now.
func outsideHours(period string, now time.Time) bool {
	from, until, valid := parseHours(period)
	const day = 24 * 60
	return valid && (minuteOfDay(now)-from+day)%day >= (until-from+day)%day
}

func minuteOfDay(t time.Time) int { return 60*t.Hour() + t.Minute() }

// parseHours returns the minutes of the day in a text like "22:00-06:00".
func parseHours(text string) (from, until int, valid bool) {
	text = strings.NewReplacer(" ", "", "–", "-", "24:00", "00:00").Replace(text)
	first, second, _ := strings.Cut(text, "-")
	start, startErr := time.Parse("15:04", first)
	end, endErr := time.Parse("15:04", second)
	return minuteOfDay(start), minuteOfDay(end), startErr == nil && endErr == nil && !start.Equal(end)
}
