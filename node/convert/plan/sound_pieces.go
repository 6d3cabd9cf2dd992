package plan

import (
	"cmp"
	"math"
	"slices"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
)

// ReadsExtract reports whether [encode.Encoder.Audio] may read an extract of the input, which lacks
// the video data and the cues. It is pure.
func (p Plan) ReadsExtract() bool {
	return (p.Input.Container == media.Matroska || p.Input.Container == media.WebM) && p.Format.Kind == media.Video &&
		!p.IsTrimmed() && !p.Input.IsSpliced() && !slices.ContainsFunc(p.Tracks.Subtitles(), Track.IsCaptions)
}

// A SoundPiece is a part of an audio track that one task encodes.
type SoundPiece struct {
	Track    int     // stream index
	From, To int     // AAC frames of the output; To == 0: until the end
	Cost     float64 // expected CPU seconds
}

// Sizing of sound pieces.
const (
	minSoundsCost    = 2.0 // CPU seconds of all tracks below which one task encodes them
	minSoundCost     = 0.7 // CPU seconds below which a track is not split further
	soundShare       = 8   // a piece should take at most 1/soundShare of the mesh's time
	maxTrackPieces   = 8
	maxSoundPieces   = 48
	MaxFollowers     = 12   // pieces that run on one machine at once
	ampleSlots       = 8    // with which a machine encodes the audio of a film about as fast as it arrives
	maxTracksInPiece = 24   // FFmpeg keeps a file open for each
	leastGain        = 0.05 // share by which one more piece must shorten all pieces
)

// SoundPieces divides the encoded audio into pieces, in the order of tracks and time. It returns nil if one task should encode
// all of it, because that is not what the mesh waits for, and soon repeated. following is the result of [Splitter.SoundFollowsUpload].
func (s Splitter) SoundPieces(following bool) []SoundPiece {
	p := s.plan
	sounds := p.Audio.PiecedSounds(p.Tracks)
	if !p.AllowsSoundPieces() || len(sounds) == 0 || len(sounds) > maxTracksInPiece {
		return nil
	}
	all, serial := s.allSlots(), 0.0
	for _, sound := range sounds {
		serial += soundWorkOf(p, sound).pieceCost(1)
	}
	meshTime := (costOf(p, s.rate).film + serial) / float64(all)
	spare := meshTime
	if len(s.slots) > 1 { // segments start during the upload, and audio after it
		spare /= 2
	}
	if serial < minSoundsCost || (serial <= spare && !following && serial < minSplitCostAlone) {
		return nil
	}
	most := min(maxSoundPieces, all)
	if following {
		most = min(MaxFollowers, all)
	}
	most = max(1, min(maxTrackPieces, most/len(sounds)))
	var pieces []SoundPiece
	for _, sound := range sounds {
		w, n := soundWorkOf(p, sound), 1
		for n < most && w.pieceCost(n) > meshTime/soundShare && w.gainsByAnother(n) {
			n++
		}
		if !following {
			n = max(n, w.resumablePieces(min(maxTrackPieces, maxSoundPieces/len(sounds))))
		}
		pieces = append(pieces, w.pieces(sound.Index, n)...)
	}
	if len(pieces) == 1 && !following {
		return nil
	}
	return pieces
}

// SoundFollowsUpload reports whether the machine that receives a film should encode its audio while it arrives. It has
// so many slots. A weak one would delay the others.
func (s Splitter) SoundFollowsUpload(receiver int) bool {
	if receiver == 0 || len(s.plan.Tracks.EncodedSounds()) > MaxFollowers {
		return false
	}
	return receiver >= ampleSlots || !slices.ContainsFunc(s.slots, func(n int) bool { return n > 2*receiver })
}

// AllowsSoundPieces reports whether the encoded audio tracks can be joined from pieces.
func (p Plan) AllowsSoundPieces() bool {
	inAAC := len(p.Audio.PiecedSounds(p.Tracks)) > 0 || p.Audio.listed == nil && p.Audio.Codec.Encoder == spec.AAC.Encoder
	return p.ReadsExtract() && inAAC && (p.Format.Container == media.MOV || p.Format.Container == media.Matroska) &&
		p.SizeMB == 0 && !p.Audio.MeasuresLoudness(p.Tracks) && p.RecordingEnd() == 0 && len(p.Findings.Mended) == 0 &&
		!slices.ContainsFunc(p.Tracks.Sounds(), func(sound media.Stream) bool { return sound.Merged > 0 })
}

// PiecedSounds returns the audio tracks that may be encoded in pieces: those in AAC, and one for each source.
func (a Audio) PiecedSounds(t Tracks) (sounds []media.Stream) {
	for _, sound := range t.EncodedSounds() {
		if a.For(sound).Codec.Encoder == spec.AAC.Encoder && !slices.ContainsFunc(sounds, func(s media.Stream) bool { return s.Index == sound.Index }) {
			sounds = append(sounds, sound)
		}
	}
	return sounds
}

// RestCostWithPieces returns the expected CPU seconds of [encode.Encoder.Audio] if it joins pieces.
func (s Splitter) RestCostWithPieces() float64 {
	p := s.plan
	cost := p.writingCost()
	for _, sound := range p.Tracks.EncodedSounds() {
		if !slices.Contains(p.Audio.PiecedSounds(p.Tracks), sound) {
			cost += encodeCost(p, sound)
		}
	}
	return cost
}

// A soundWork is what a whole audio track takes.
type soundWork struct {
	frames         float64 // of the output
	decode, encode float64 // CPU seconds
}

// decodeRates maps a codec to the CPU seconds that decoding and filtering a second of 5.1 at 48 kHz takes.
var decodeRates = map[string]float64{"ac3": 0.002, "dts": 0.005, "truehd": 0.022, "mlp": 0.022}

func soundWorkOf(p Plan, sound media.Stream) soundWork {
	const usualRate, losslessDTS, highestRate = 0.003, 0.015, 96_000
	seconds, decode := float64(millis(p, sound))/1000, cmp.Or(decodeRates[sound.Codec], usualRate)
	if sound.Profile == "DTS-HD MA" {
		decode = losslessDTS
	}
	return soundWork{
		frames: seconds * float64(min(p.Audio.SampleRateOf(sound), highestRate)) / ffmpeg.AACPacketSamples,
		decode: seconds * decode * float64(sound.Channels*sound.SampleRate) / (6 * 48_000),
		encode: encodeCost(p, sound),
	}
}

// reach returns a measure of how far n pieces of equal cost get. Every piece decodes from the start of
// the track, so each is shorter than the one before by the same factor.
func (w soundWork) reach(n int) float64 {
	return 1 - math.Pow(w.encode/(w.decode+w.encode), float64(n))
}

// pieceCost returns the CPU seconds of each of n pieces.
func (w soundWork) pieceCost(n int) float64 {
	if w.decode == 0 {
		return StartCost
	}
	return StartCost + w.decode/w.reach(n)
}

// gainsByAnother reports whether one piece more than n is worth its start.
func (w soundWork) gainsByAnother(n int) bool {
	return w.pieceCost(n+1) >= minSoundCost && w.pieceCost(n+1) < (1-leastGain)*w.pieceCost(n)
}

// resumablePieces returns the number of pieces with which an interruption loses little, and which add little work.
func (w soundWork) resumablePieces(most int) int {
	const longest, mostWork = 2 * maxSegmentCost, 1.15
	n := 1
	for n < most && w.pieceCost(n) > longest && float64(n+1)*w.pieceCost(n+1) <= mostWork*w.pieceCost(1) {
		n++
	}
	return n
}

func (w soundWork) pieces(track, n int) []SoundPiece {
	all := make([]SoundPiece, n)
	for i := range all {
		all[i].Track, all[i].Cost = track, w.pieceCost(n)
		if i > 0 {
			all[i].From = int(w.frames * w.reach(i) / w.reach(n))
			all[i-1].To = all[i].From
		}
	}
	return all
}
