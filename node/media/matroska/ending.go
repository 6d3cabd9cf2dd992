package matroska

import (
	"bytes"
	"cmp"
	"encoding/binary"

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

	cluster, track, tick := childOf(tail[at:], idCluster), binio.Uint(childOf(entries[stream], idNumber)), tickOf(r)
	for _, group := range elements(cluster) {
		if group.id != idGroup {
			continue
		}
		block := childOf(group.body, idBlock)
		if number, n := readSize(block); number == track && n > 0 && len(block) >= n+2 {
			from := float64(binio.Uint(childOf(cluster, idTimestamp))) + float64(int16(binary.BigEndian.Uint16(block[n:])))
			last = media.Period{From: from * tick, To: (from + float64(binio.Uint(childOf(group.body, idBlockDuration)))) * tick}
		}
	}
	return last
}

// tickOf returns the unit of a file's timestamps, in seconds.
func tickOf(r *binio.Reader) float64 {
	nanos := uint64(0)
	eachPart(r, func(p segmentPart) {
		if p.id == idInfo {
			nanos = binio.Uint(childOf(r.ReadUpTo(p.at, int(min(p.to-p.at, 1<<16))), idScale))
		}
	})
	return float64(cmp.Or(nanos, 1e6)) / 1e9
}
