package plan

import (
	"malla/node/media"
)

// Knowing returns a Size that knows the bytes of some tracks of the input, by stream index. Lossless audio has no bit rate that would tell them.
func (s Size) Knowing(tracks map[int]int64) Size {
	s.known = tracks
	return s
}

// Parts are the bytes of what the tasks of a conversion write.
type Parts struct {
	Video   int64
	Audio   int64 // all tracks
	Encoded int64 // those of them that are not copied
	Extract int64 // see [Plan.ReadsExtract]
}

// LikelyParts returns the sizes for typical content; see [Size.Guess].
func (s Size) LikelyParts() Parts {
	all := Parts{Audio: s.GuessAudio(), Extract: s.Extract()}
	all.Video = s.Guess() - all.Audio
	for _, sound := range s.plan.Tracks.EncodedSounds() {
		all.Encoded += s.guessTrack(sound)
	}
	return all
}

// LeastParts returns the smallest sizes that are plausible; see [Size.Least].
func (s Size) LeastParts() Parts {
	p := s.plan
	all, bound := Parts{Extract: s.Extract()}, int64(0)
	for _, track := range p.Input.Streams {
		if track.Type == "audio" && !s.knows(track) { // it may be silence
			all.Extract = max(0, all.Extract-int64(s.sourceRate(track)*p.Input.Duration/8))
		}
	}
	for _, sound := range p.Tracks.Sounds() {
		copied := p.Tracks.Copies(sound)
		least := int64(p.Audio.For(sound).minRate(sound, copied) * p.Duration() / 8)
		bound += least
		switch {
		case !copied:
			all.Encoded += least
		case s.knows(sound):
			least = s.guessTrack(sound)
		}
		all.Audio += least
	}

	all.Video = max(0, s.Least()-bound)
	if p.Tracks.Copied().Film { // [Size.Least] has only the video then
		all.Video = max(all.Video, min(s.Least(), p.Input.Size-all.Audio))
	}
	return all
}

// knows reports whether the size of a track of the input is more than a guess.
func (s Size) knows(track media.Stream) bool { return s.known[track.Index] > 0 || track.BitRate > 0 }

// guessTrack returns the likely bytes of an audio track in the output.
func (s Size) guessTrack(sound media.Stream) int64 {
	p := s.plan
	if !p.Tracks.Copies(sound) {
		return int64(p.Audio.For(sound).guessRate(sound) * p.Duration() / 8)
	}
	return int64(s.sourceRate(sound) * p.Duration() / 8)
}

// sourceRate returns the likely bits per second of an audio track of the input.
func (s Size) sourceRate(sound media.Stream) float64 {
	const blockHeader = 7 // bytes
	bytes, seconds := s.known[sound.Index], s.plan.Input.Duration
	switch {
	case bytes > 0 && seconds > 0:
		return 8 * (float64(bytes)/seconds + blockHeader*packetRate(sound))
	case sound.BitRate > 0:
		return float64(sound.BitRate)
	case isLossless(sound):
		return usualLosslessShare * 16 * float64(sound.SampleRate*sound.Channels)
	}
	return usualAudioRate * float64(sound.Channels)
}

// Extract returns the likely size of the extract; see [Plan.ReadsExtract]. That of a damaged or unusual file may be as large as the file.
func (s Size) Extract() int64 {
	const frameHeaders = 2_000                 // bits per second
	const head = media.VideoProbeBytes + 1<<20 // what FFmpeg probes, chapters and tags
	in := s.plan.Input
	bytes := float64(head)
	for _, track := range in.Streams {
		switch {
		case track.Type == "video":
			bytes += frameHeaders / 8 * in.Duration
		case track.Type == "audio":
			bytes += s.sourceRate(track) / 8 * in.Duration
		default:
			bytes += float64(s.known[track.Index])
		}
	}
	return int64(min(bytes, 1.01*float64(in.Size)+1<<20))
}

// StoresExtract reports whether other nodes may need the extract. Audio that is only copied is not worth moving.
func (p Plan) StoresExtract() bool { return len(p.Tracks.EncodedSounds()) > 0 }
