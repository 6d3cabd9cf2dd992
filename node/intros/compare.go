package intros

import (
	"encoding/binary"
	"math"
	"math/bits"
	"slices"
)

// A fingerprint describes audio with one value every [FingerprintStep] seconds.
type fingerprint []uint32

func parseFingerprint(data []byte) fingerprint {
	f := make(fingerprint, len(data)/4)
	for i := range f {
		f[i] = binary.LittleEndian.Uint32(data[4*i:])
	}
	return f
}

const (
	// silence is the value of audio without any sound.
	silence = 0x256df977
	// tolerance is the number of different bits at which two values count neither for nor against a
	// match. The same audio in two encodings differs by about 2 bits, unrelated audio by about 15.
	tolerance = 7
	// before and after are how far the first and last matching values reach beyond the shared audio, in
	// seconds. They were measured with music.
	before, after = 0.4, 1.15

	minIntro = 10  // seconds
	maxIntro = 180 // seconds
	second   = 8   // values, roughly

	// A pause or a voice splits an intro into pieces. Two episodes may have the voice at different
	// places, so a gap can be twice as long as the voice.
	minPiece  = 3  // seconds; unrelated audio matches for a moment, especially next to silence
	maxGap    = 12 // seconds between two pieces
	minShared = 8  // seconds in all pieces together
)

// A stretch is a range of values of a fingerprint. to is exclusive.
type stretch struct{ from, to int }

// seconds returns the length of the audio that the values describe.
func (s stretch) seconds() float64 {
	return float64(s.to-1-s.from)*FingerprintStep + FingerprintSpan - before - after
}

// findIntro returns the start and end in seconds of the audio that f shares with most of the others,
// or zeros if there is none.
func findIntro(f fingerprint, others []fingerprint) (start, end float64) {
	votes, voters := make([]int, len(f)), 0
	for _, other := range others {
		best, shift := bestMatch(f, other)
		s, shared := joinPieces(piecesOf(f, other, shift), best)
		switch {
		case s.seconds() < minIntro || shared < minShared:
		case s.seconds() > maxIntro || s.to+second > min(len(f), len(other)-shift):
			continue // it does not end: this is the same episode under another number
		default:
			for i := s.from; i < s.to; i++ {
				votes[i]++
			}
		}
		voters++
	}
	most := slices.Max(append(votes, 0))
	if most == 0 || most == 1 && voters > 2 { // a recap or a song, which only two episodes share
		return 0, 0
	}
	peak := slices.Index(votes, most)
	s := stretch{peak, peak}
	for s.from > 0 && 2*votes[s.from-1] > most {
		s.from--
	}
	for s.to < len(f) && 2*votes[s.to] > most {
		s.to++
	}
	if s.seconds() < minIntro {
		return 0, 0
	}
	return f.times(s)
}

// times returns when the shared audio of a stretch starts and ends, in seconds. Next to silence, all
// values match that describe any of the sound, so they reach further beyond it.
func (f fingerprint) times(s stretch) (start, end float64) {
	start = float64(s.from)*FingerprintStep + before
	end = start + s.seconds()
	if s.from == 0 {
		start = 0
	} else if f[s.from-1] == silence {
		start += FingerprintSpan - before
	}
	if s.to < len(f) && f[s.to] == silence {
		end -= FingerprintSpan - after
	}
	return math.Round(start*10) / 10, math.Round(end*10) / 10
}

// bestMatch returns the stretch of a that is most similar to a part of b: a[i] matches b[i+shift].
// Ten minutes take about 0.1 s.
func bestMatch(a, b fingerprint) (best stretch, shift int) {
	highest := 0
	for by := 1 - len(a); by < len(b); by++ {
		if s, score := bestStretch(a, b, by, stretch{0, len(a)}); score > highest {
			highest, best, shift = score, s, by
		}
	}
	return best, shift
}

// bestStretch returns the part of within that has the highest sum of scores at one shift (Kadane's
// algorithm), so a short disturbance does not end a match, but silence does.
func bestStretch(a, b fingerprint, shift int, within stretch) (best stretch, score int) {
	from, sum := max(within.from, -shift), 0
	for i, end := from, min(within.to, len(b)-shift); i < end; i++ {
		sum += tolerance - bits.OnesCount32(a[i]^b[i+shift])
		if sum <= 0 || a[i] == silence {
			from, sum = i+1, 0
		} else if sum > score {
			score, best = sum, stretch{from, i + 1}
		}
	}
	return best, score
}

// piecesOf returns, in order, the stretches of a that match b at one shift and can be a part of an intro.
func piecesOf(a, b fingerprint, shift int) (pieces []stretch) {
	var search func(within stretch)
	search = func(within stretch) {
		s, score := bestStretch(a, b, shift, within)
		if score == 0 {
			return
		}
		search(stretch{within.from, s.from})
		if s.seconds() >= minPiece && !isSteady(a, b, s, shift) {
			pieces = append(pieces, s)
		}
		search(stretch{s.to, within.to})
	}
	search(stretch{0, len(a)})
	return pieces
}

// joinPieces extends best over the pieces near it, and returns how many seconds of the result are in
// pieces. That is 0 if best is not one of them.
func joinPieces(pieces []stretch, best stretch) (whole stretch, shared float64) {
	first := slices.Index(pieces, best)
	if first < 0 {
		return best, 0
	}
	areNear := func(a, b stretch) bool { return stretch{a.from, b.to}.seconds()-a.seconds()-b.seconds() <= maxGap }
	last := first
	for first > 0 && areNear(pieces[first-1], pieces[first]) {
		first--
	}
	for last+1 < len(pieces) && areNear(pieces[last], pieces[last+1]) {
		last++
	}
	for _, s := range pieces[first : last+1] {
		shared += s.seconds()
	}
	return stretch{pieces[first].from, pieces[last].to}, shared
}

// isSteady reports whether a match is nearly as good a second later, as that of a hum or a test tone is.
func isSteady(a, b fingerprint, s stretch, shift int) bool {
	const margin = 4 // bits per value
	worse := 0
	for i := s.from; i < s.to-second; i++ {
		worse += bits.OnesCount32(a[i]^b[i+shift+second]) - bits.OnesCount32(a[i]^b[i+shift])
	}
	return worse < margin*(s.to-second-s.from)
}
