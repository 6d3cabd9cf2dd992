package ladder

import (
	"io"
	"math"

	"malla/node/hls"
	"malla/node/media"
	"malla/node/media/mp4"
)

// The audio of a ladder is stereo AAC.
const (
	audioCodec    = "mp4a.40.2"
	sampleRate    = 48_000
	packetSamples = 1024
)

// silence is a packet of such audio without sound.
var silence = []byte{0x21, 0x10, 0x04, 0x60, 0x8c, 0x1c}

var packetBase = media.Rational{Num: packetSamples, Den: sampleRate}

func packetAt(seconds float64) int { return int(math.Round(seconds * sampleRate / packetSamples)) }

// steadyPackets returns the packets of a track from the time 0, without gaps. Players stop at a gap, so each is filled with
// zero packets, which stand for silence.
func steadyPackets(t mp4.Track) (all []mp4.Packet) {
	for _, p := range t.Packets {
		early := int(media.Rescale(p.PTS, t.TimeBase, packetBase)) - len(all)
		if len(all) > 0 && early >= -1 && early <= 1 { // only rounding
			early = 0
		}
		if early >= 0 {
			all = append(append(all, make([]mp4.Packet, early)...), p)
		}
	}
	return all
}

// audioEnds returns the packet at which each segment ends, near the ends of the video's. The last is at least at packets.
func audioEnds(video []float64, packets int) (ends []int) {
	for _, end := range video {
		ends = append(ends, packetAt(end))
	}
	last := len(ends) - 1
	start := 0
	if last > 0 {
		start = ends[last-1]
	}
	packets, ends = max(packets, ends[last], start+1), ends[:last]
	for packets-start > packetAt(longestSegment) {
		start += packetAt(targetSeconds)
		ends = append(ends, start)
	}
	return append(ends, packets)
}

// writeAudio writes the segments of an audio track.
func (a *archive) writeAudio(t *track, from io.ReaderAt, header mp4.Fragmented, packets []mp4.Packet, ends []int) (err error) {
	if err := a.addInit(t, "audio", header); err != nil {
		return err
	}
	next := 0
	for n, end := range ends {
		var samples []mp4.Sample
		for ; next < end; next++ {
			s := mp4.Sample{DecodeTime: uint64(next) * packetSamples, Duration: packetSamples, Flags: hls.Keyframe, Data: silence}
			if next < len(packets) && packets[next].Size > 0 {
				if s.Data, err = readPacket(from, packets[next]); err != nil {
					return err
				}
			}
			samples = append(samples, s)
		}
		data, err := hls.AppendFragment(nil, n+1, samples)
		if err == nil {
			err = a.addSegment(t, data, int64(len(samples))*packetSamples)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
