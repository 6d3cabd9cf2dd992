package mpegaudio

import "malla/node/media/internal/binio"

// AtmosComplexity returns the number of objects that a packet of E-AC-3 announces, or 0 if it has no Dolby Atmos (ETSI TS
// 103 420, section 8.3). Any frame of the packet may say so: on a Blu-ray, it is the one that follows the AC-3 core.
func AtmosComplexity(packet []byte) int {
	for len(packet) > 0 {
		size, _ := eac3Frame(packet)
		if size > 0 {
			if n := frameComplexity(packet[:min(size, len(packet))]); n > 0 {
				return n
			}
		} else {
			size, _ = ac3Frame(packet)
		}
		if size == 0 {
			break
		}
		packet = packet[min(size, len(packet)):]
	}
	return 0
}

// Types of E-AC-3 streams.
const (
	independentStream = 0
	dependentStream   = 1
	convertedStream   = 2 // from AC-3
)

// Values of acmod, which says what channels a frame has.
const (
	dualMono  = 0
	twoFront  = 2
	hasCentre = 1 // bit
	hasRear   = 4 // bit
	twoRear   = 6 // and above
)

// A streamInfo reads the bit stream information of an E-AC-3 frame (ATSC A/52, section E.1.2.2).
type streamInfo struct {
	binio.Bits
	kind, blocks, channels int
	programmes             int // 2 for dual mono
	lfe                    bool
}

func (s *streamInfo) flag() bool { return s.Take(1) == 1 }

// skipOptional skips a flag, and the n bits that follow if it is set.
func (s *streamInfo) skipOptional(n int) {
	if s.flag() {
		s.At += n
	}
}

// frameComplexity skips to the additional information of a frame, which has the mark of Atmos.
func frameComplexity(frame []byte) int {
	const reducedRate, allBlocks = 3, 6
	s := streamInfo{Bits: binio.Bits{Data: frame, At: 16}, programmes: 1}
	s.kind = s.Take(2)
	s.At += 3 + 11 // substream and size
	rate := s.Take(2)
	s.blocks = [4]int{1, 2, 3, allBlocks}[s.Take(2)]
	if rate == reducedRate {
		s.blocks = allBlocks
	}
	s.channels, s.lfe = s.Take(3), s.flag()
	if s.channels == dualMono {
		s.programmes = 2
	}
	s.At += 5 // version

	for range s.programmes {
		s.At += 5         // dialogue level
		s.skipOptional(8) // compression
	}
	if s.kind == dependentStream {
		s.skipOptional(16) // channel map
	}
	if s.flag() {
		s.skipMixing()
	}
	if s.flag() {
		s.skipProduction()
		if rate != reducedRate {
			s.At++ // rate of the source
		}
	}
	switch {
	case s.kind == independentStream && s.blocks != allBlocks:
		s.At++ // for converters
	case s.kind == convertedStream && s.blocks == allBlocks:
		s.At += 6 // size in AC-3
	case s.kind == convertedStream:
		s.skipOptional(6)
	}

	if !s.flag() || s.Take(6) == 0 { // it has fewer than two additional bytes
		return 0
	}
	s.At += 7
	if !s.flag() {
		return 0
	}
	return s.Take(8)
}

func (s *streamInfo) skipMixing() {
	if s.channels > twoFront {
		s.At += 2 // preferred downmix
	}
	if s.channels > twoFront && s.channels&hasCentre != 0 {
		s.At += 6
	}
	if s.channels&hasRear != 0 {
		s.At += 6
	}
	if s.lfe {
		s.skipOptional(5)
	}
	if s.kind != independentStream {
		return
	}

	for range s.programmes + 1 { // their scales, and that of an external one
		s.skipOptional(6)
	}
	switch s.Take(2) { // the kind of mixing data
	case 1:
		s.At += 5
	case 2:
		s.At += 12
	case 3:
		bytes := s.Take(5) + 2
		s.At += 8 * bytes
	}
	for n := 0; n < s.programmes && s.channels < twoFront; n++ {
		s.skipOptional(14) // panning
	}
	switch byBlock := s.flag(); {
	case byBlock && s.blocks == 1:
		s.At += 5
	case byBlock:
		for range s.blocks {
			s.skipOptional(5)
		}
	}
}

func (s *streamInfo) skipProduction() {
	s.At += 5 // type of service, and copyright
	if s.channels == twoFront {
		s.At += 4 // surround and headphone modes
	}
	if s.channels >= twoRear {
		s.At += 2 // Surround EX
	}
	for range s.programmes {
		s.skipOptional(8) // the mixing room
	}
}
