package tagmap

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
)

// convertOpusGain replaces R128 gains, which players read only for Opus, with ReplayGain. They count
// 1/256 dB towards -23 LUFS instead of -18. The gain in the Opus header is not added: the decoder
// applies it, and the tags come on top of it (RFC 7845, section 5.2.1).
func (t *Tags) convertOpusGain() {
	for _, of := range []string{"track", "album"} {
		opus, common := "r128_"+of+"_gain", "replaygain_"+of+"_gain"
		if n, err := strconv.ParseInt(t.Get(opus), 10, 16); err == nil && t.Get(common) == "" {
			t.Set(common, fmt.Sprintf("%+.2f dB", float64(n)/256+5))
		}
		t.Set(opus, "")
	}
}

// WithOpusGain is the reverse of [Tags.convertOpusGain]. Opus files should have no ReplayGain tags.
func (t Tags) WithOpusGain() Tags {
	out := slices.DeleteFunc(slices.Clone(t), func(tag Tag) bool { return strings.HasPrefix(tag.Name, "replaygain_") })
	for _, of := range []string{"track", "album"} {
		gain, err := strconv.ParseFloat(strings.Trim(t.Get("replaygain_"+of+"_gain"), " dDbB"), 64)
		if steps := math.Round((gain - 5) * 256); err == nil && math.Abs(steps) <= math.MaxInt16 {
			out.Set(strings.ToUpper("r128_"+of+"_gain"), strconv.Itoa(int(steps)))
		}
	}
	return out
}
