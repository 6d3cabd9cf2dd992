package library

import (
	"slices"
	"strings"

	"malla/cluster/state"
)

// Playback methods.
const (
	Direct    = "direct"    // the original file
	Remux     = "remux"     // in another container, with its video unchanged and its audio as AAC
	Transcode = "transcode" // re-encoded
)

// A Player describes the capabilities of a client.
type Player struct {
	Supports []string // MIME types of containers, and FFmpeg codec names
	Quality  string   // the chosen stream, such as v720; empty: the best
}

// A Reason explains why a file cannot be played directly.
type Reason struct {
	Part   string // container, video or audio; or quality, if the player chose a lower one
	Format string // the unsupported format, or the chosen quality
}

// Method returns the playback method for an item, and the reasons for it. canCopy says whether the
// video can be streamed without re-encoding.
func (p Player) Method(m *state.Media, canCopy bool) (method string, reasons []Reason) {
	lacks := func(format string) bool {
		return !slices.ContainsFunc(p.Supports, func(one string) bool { return strings.EqualFold(strings.TrimSpace(one), format) })
	}
	method = Remux
	seen := map[string]bool{} // players take the first stream of each type
	for s := range Tracks(m) {
		if (s.Type == "video" || s.Type == "audio") && !seen[s.Type] && lacks(s.Codec) {
			reasons = append(reasons, Reason{s.Type, s.Codec})
			canCopy = canCopy && s.Type != "video"
		}
		seen[s.Type] = true
	}
	if lacks(m.Content.Type) || NeedsStream(m) {
		reasons = append(reasons, Reason{"container", m.Content.Type})
	}
	isLower := strings.HasPrefix(p.Quality, "v")
	if isLower && (canCopy || len(reasons) == 0) {
		return Transcode, []Reason{{"quality", p.Quality}}
	}
	if len(reasons) == 0 {
		return Direct, nil
	}
	if !canCopy {
		method = Transcode
	}
	return method, reasons
}
