package ffmpeg

import (
	"context"
	"math"
	"slices"

	"malla/node/media"
)

// listJoined is like [Runner.listPackets] for the output of [Runner.Assemble] or, without c.Film, of [Runner.Audio].
// TrueHD has 1,200 packets a second, which ffprobe needs minutes to list. So in Matroska, ffprobe then lists only the
// video, and the other tracks have only their first time, their end and their number of packets.
func (r *Runner) listJoined(ctx context.Context, path string, container media.Container, c StreamMap) (t timing, err error) {
	var d description
	if container == media.Matroska && slices.ContainsFunc(c.Sounds, func(s media.Stream) bool { return isTrueHD(s) && c.copies(s) }) {
		if d, err = r.describe(ctx, media.Info{Container: container}, path); err != nil {
			return t, err
		}
	}
	if d.tracks == nil {
		return r.listPackets(ctx, path, container)
	}
	if c.Film != nil {
		t, err = r.probePackets(ctx, path, container, "-select_streams", "0")
		d.tracks = d.tracks[1:]
	}
	millis := func(seconds float64) int64 { return int64(math.Round(1000 * seconds)) }
	for i, track := range d.tracks {
		s := streamTiming{kind: track.Type, base: media.Rational{Num: 1, Den: 1000}}
		if track.Packets > 0 {
			s.times, s.timeless = []int64{millis(track.Start)}, int(track.Packets-1)
		}
		if i < len(c.Sounds) {
			s.codec, s.end = c.Sounds[i].Codec, millis(track.End)
		}
		for _, cue := range track.Cues {
			s.end = max(s.end, millis(cue.To))
		}
		t.streams = append(t.streams, s)
	}
	return t, err
}

func isTrueHD(sound media.Stream) bool { return sound.Codec == "truehd" || sound.Codec == "mlp" }
