package playback

import (
	"math"
	"regexp"
	"strconv"
)

// variant matches the two lines of a quality in a master playlist.
var variant = regexp.MustCompile(`(?m)^#EXT-X-STREAM-INF:BANDWIDTH=(\d+).*\n.*\n`)

// limitBitrate removes the qualities above limit, in bits per second, from a master playlist. It
// always keeps the lowest.
func limitBitrate(master []byte, limit int64) []byte {
	lowest := int64(math.MaxInt64)
	for _, lines := range variant.FindAll(master, -1) {
		lowest = min(lowest, bandwidthOf(lines))
	}
	return variant.ReplaceAllFunc(master, func(lines []byte) []byte {
		if bandwidthOf(lines) > max(limit, lowest) {
			return nil
		}
		return lines
	})
}

func bandwidthOf(variantLines []byte) int64 {
	n, _ := strconv.ParseInt(string(variant.FindSubmatch(variantLines)[1]), 10, 64)
	return n
}
