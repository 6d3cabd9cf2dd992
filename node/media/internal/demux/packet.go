// Package demux has the values in which the format packages report where the packets and the metadata of a
// file are.
package demux

import "malla/node/media"

// A Packet is one coded frame. Packets are listed in file order.
type Packet struct {
	PTS, Pos  int64
	Size      int32
	Key       bool
	Discarded bool // by an edit list: decoded but not shown
}

// A ProbedTrack is what ffprobe reports about the start of a track.
type ProbedTrack struct {
	TimeBase media.Rational
	Packets  []Packet
}

// ProbedSpans returns the bytes that ffmpeg reads to detect the frame rate when it opens the file, up
// to the amount that it is allowed to probe.
func ProbedSpans(packets []Packet) []media.Span {
	const looked = 48
	to := int64(0)
	for _, p := range packets[:min(looked, len(packets))] {
		to = max(to, p.Pos+int64(p.Size))
	}
	return []media.Span{{From: 0, To: min(to+1<<20, media.VideoProbeBytes)}}
}
