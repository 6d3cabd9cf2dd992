package tagmap

import (
	"fmt"
	"strings"

	"malla/node/media"
)

// ParseITunSMPB reads the tag of iTunes. ok is false unless it fits a file of total samples: many
// programs copy it when they convert or cut a song.
func ParseITunSMPB(tags Tags, total int64) (delay, samples int64, ok bool) {
	const slack, most = 1152, 16384 // samples
	var zero, before, after uint32
	_, err := fmt.Sscanf(tags.Get("itunsmpb"), "%x %x %x %x", &zero, &before, &after, &samples)
	left := total - int64(before) - samples
	return int64(before), samples, err == nil && samples > 0 && before < most && after < most && left >= 0 && left <= int64(after)+slack
}

// FormatITunSMPB returns g as the value of the tag of iTunes.
func FormatITunSMPB(g media.Gapless) string {
	const packet = 1024 // samples; the table of durations may shorten the last one
	padding := max(0, (g.Total+packet-1)/packet*packet-g.Delay-g.Samples)
	return fmt.Sprintf(" 00000000 %08X %08X %016X", g.Delay, padding, g.Samples) + strings.Repeat(" 00000000", 8)
}
