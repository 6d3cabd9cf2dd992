package matroska

import (
	"bytes"

	"malla/node/media"
	"malla/node/media/internal/binio"
)

// DeclaresSize reports whether the segment has a size. A recording has none until it is finished.
func DeclaresSize(r *binio.Reader) bool {
	_, head, n, err := readHeader(r, 0)
	if err != nil {
		return false
	}
	_, size, _, err := readHeader(r, n+head)
	return err == nil && size > 0
}

// LastFrame returns when the last frame of a stream is shown, if the last cluster has it with a duration of its own.
func LastFrame(r *binio.Reader, stream int) (last media.Period) {
	tail := r.ReadUpTo(max(0, r.Size-media.TailProbeBytes), media.TailProbeBytes)
	at := bytes.LastIndex(tail, binio.Pack(uint32(idCluster)))
	entries := trackEntries(r)
	if at < 0 || stream >= len(entries) {
		return last
	}

	cluster, track := childOf(tail[at:], idCluster), numberOf(entries[stream], idNumber)
	start, tick := float64(numberOf(cluster, idTimestamp)), tickNanos(readPart(r, idInfo))/1e9
	for group := range eachElement(cluster) {
		if group.id != idGroup {
			continue
		}
		if b, ok := parseBlock(childOf(group.body, idBlock)); ok && b.track == track {
			from := start + float64(b.ticks())
			last = media.Period{From: from * tick, To: (from + float64(numberOf(group.body, idBlockDuration))) * tick}
		}
	}
	return last
}
