package media

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"math/bits"
	"slices"
)

const (
	oggHead    = 27       // bytes of a page before its segment table
	maxOggPage = 65307    // bytes
	maxOggTags = 16 << 20 // largest comment that is read here, including covers, in bytes
)

// An oggPage is a page of an Ogg file (RFC 3533, section 6).
type oggPage struct {
	at      int64
	flags   byte
	granule int64
	serial  uint32
	table   []byte
	size    int64 // with its header
}

func (p oggPage) body() int64 { return p.at + oggHead + int64(len(p.table)) }

// page reads the page header at an offset. ok is false if the page is truncated or its checksum is
// wrong; FFmpeg skips such pages.
func (w *fileReader) page(at int64) (p oggPage, ok bool) {
	b := w.readUpTo(at, oggHead+255)
	if len(b) < oggHead || string(b[:5]) != "OggS\x00" || len(b) < oggHead+int(b[26]) {
		return p, false
	}
	p = oggPage{
		at:      at,
		flags:   b[5],
		granule: int64(binary.LittleEndian.Uint64(b[6:])),
		serial:  binary.LittleEndian.Uint32(b[14:]),
		table:   b[oggHead : oggHead+int(b[26])],
	}
	p.size = oggHead + int64(len(p.table))
	for _, n := range p.table {
		p.size += int64(n)
	}
	whole := w.read(at, int(p.size))
	return p, whole != nil && oggSum(whole) == binary.LittleEndian.Uint32(b[22:])
}

// oggSum returns a page's checksum, computed with the checksum field set to zero. It is the IEEE
// CRC-32 with reversed bit order and a different initial value.
func oggSum(page []byte) uint32 {
	turned := make([]byte, len(page))
	for i, b := range page {
		turned[i] = bits.Reverse8(b)
	}
	clear(turned[22:26])
	return bits.Reverse32(^crc32.Update(^uint32(0), crc32.IEEETable, turned))
}

// An oggStream iterates over the packets of a file with one audio stream.
type oggStream struct {
	file *fileReader
	page oggPage
	next int   // index into the page's segment table
	at   int64 // file offset of that segment
}

// packet returns the byte ranges of the next packet, and advances to the page on which it ends.
func (s *oggStream) packet() (spans spanReader, ok bool) {
	for {
		for s.next < len(s.page.table) {
			n := int64(s.page.table[s.next])
			s.next++
			spans.add(s.at, n)
			if s.at += n; n < 255 {
				return spans, true
			}
		}
		going := len(spans.parts) > 0
		page, ok := s.file.page(s.page.at + s.page.size)
		if !ok || page.serial != s.page.serial || going != (page.flags&1 != 0) || spans.size > maxOggTags {
			return spans, false
		}
		s.page, s.next, s.at = page, 0, page.body()
	}
}

// A spanReader presents several ranges of a file as one.
type spanReader struct {
	from  io.ReaderAt
	parts []Span
	size  int64
}

func (s *spanReader) add(at, n int64) {
	if last := len(s.parts) - 1; last >= 0 && s.parts[last].To == at {
		s.parts[last].To += n
	} else {
		s.parts = append(s.parts, Span{at, at + n})
	}
	s.size += n
}

// ReadAt implements [io.ReaderAt].
func (s *spanReader) ReadAt(b []byte, at int64) (n int, err error) {
	for _, p := range s.parts {
		size := p.To - p.From
		if at < size && n < len(b) {
			most := min(int64(len(b)-n), size-at)
			more, err := s.from.ReadAt(b[n:n+int(most)], p.From+at)
			if n += more; err != nil && (more < int(most) || !errors.Is(err, io.EOF)) {
				return n, err
			}
			at = size
		}
		at -= size
	}
	if n < len(b) {
		return n, io.EOF
	}
	return n, nil
}

// readOgg reads the header packets and the granule position of the last page.
func readOgg(w *fileReader) (s headerInfo, ok bool) {
	first, ok := w.page(0)
	if !ok || first.flags&2 == 0 {
		return s, false
	}
	stream := &oggStream{file: w, page: first, at: first.body()}
	open := func() *fileReader {
		spans, ok := stream.packet()
		if !ok {
			return nil
		}
		spans.from = w.from
		return newFileReader(&spans, spans.size)
	}
	head := open()
	if head == nil {
		return s, false
	}
	var lasts func(packet []byte) int64
	var mark string
	words := open()
	switch b := head.readUpTo(0, 64); {
	case bytes.HasPrefix(b, []byte("\x01vorbis")):
		s, lasts, ok = readVorbis(b, open())
		mark = "\x03vorbis"
	case bytes.HasPrefix(b, []byte("OpusHead")):
		s, lasts, ok = readOpus(b)
		mark = "OpusTags"
	default:
		ok = false
	}
	if !ok || words == nil || string(words.read(0, len(mark))) != mark {
		return s, false
	}
	said, ok := words.comment(int64(len(mark)), words.size-int64(len(mark)))
	if !ok || words.err != nil || !stream.beginsAtZero(lasts, s.audio.Codec == "vorbis") {
		return s, false
	}
	s.covers = said.covers
	if s.length, ok = w.lastGranule(first.serial); !ok || w.isChained() {
		return s, false
	}
	s.audio.Tags, ok = said.labels.kept(vorbisNames)
	return s, ok
}

// beginsAtZero reports whether the audio starts at time zero, that is, whether the packets of the
// first audio page last as long as its granule position says. If longer is set, they may last
// longer, for codecs with pre-roll.
func (s *oggStream) beginsAtZero(lasts func(packet []byte) int64, longer bool) bool {
	page, ok := s.file.page(s.page.at + s.page.size)
	if !ok || s.next < len(s.page.table) || page.flags != 0 || page.serial != s.page.serial || page.granule <= 0 {
		return false
	}
	var all int64
	at := page.body()
	begin := at
	for _, n := range page.table {
		if at += int64(n); n == 255 {
			continue
		}
		samples := lasts(s.file.readUpTo(begin, int(min(2, at-begin))))
		if samples == 0 {
			return false
		}
		all += samples
		begin = at
	}
	return all == page.granule || longer && all > page.granule
}

// lastGranule returns the granule position of the last page. ok is false unless the final pages are
// contiguous up to the last byte and all belong to that stream.
func (w *fileReader) lastGranule(serial uint32) (granule int64, ok bool) {
	at := max(0, w.size-maxOggPage)
	tail := w.readUpTo(at, maxOggPage)
	for {
		next := bytes.Index(tail, []byte("OggS"))
		if next < 0 {
			return 0, false
		}
		at, tail = at+int64(next), tail[next:]
		if p, ok := w.page(at); ok {
			for ; ok && p.serial == serial; p, ok = w.page(p.at + p.size) {
				if p.granule > 0 {
					granule = p.granule
				}
				if p.at+p.size == w.size {
					return granule, granule > 0
				}
			}
			return 0, false
		}
		at, tail = at+1, tail[1:]
	}
}

// readVorbis reads the identification header (Vorbis I, section 4.2), and the packet durations from
// the setup header.
func readVorbis(b []byte, setup *fileReader) (s headerInfo, lasts func([]byte) int64, ok bool) {
	if setup == nil || len(b) != 30 || b[29] != 1 || !bytes.Equal(b[7:11], make([]byte, 4)) {
		return s, nil, false
	}
	channels, rate := b[11], binary.LittleEndian.Uint32(b[12:])
	short, long := int64(1)<<(b[28]&15), int64(1)<<(b[28]>>4)
	modes, ok := vorbisModes(setup)
	if !ok || channels < 1 || channels > 2 || rate == 0 || rate > MaxSampleRate || short > long || short < 64 || long > 8192 {
		return s, nil, false
	}
	s.timeBase = Rational{1, int64(rate)}
	s.audio = streamJSON{Codec: "vorbis", SampleRate: intText(int64(rate)), Channels: intText(int64(channels)), Layout: channelLayout(channels),
		BitRate: intText(int64(binary.LittleEndian.Uint32(b[20:])))}
	before := short
	number := bits.Len(uint(len(modes) - 1)) // bits in a mode number
	return s, func(packet []byte) int64 {
		if len(packet) == 0 || packet[0]&1 != 0 {
			return 0
		}
		mode := int(packet[0] >> 1 & (1<<number - 1))
		if mode >= len(modes) {
			return 0
		}
		size := short
		if modes[mode] {
			size = long
			if before = short; packet[0]>>(1+number)&1 != 0 {
				before = long
			}
		}
		samples := (before + size) / 4
		before = size
		return samples
	}, true
}

// vorbisModes reports for each mode whether it uses long blocks. The modes are at the end of the
// setup header, whose earlier parts cannot be skipped, so it reads them backwards: 41 bits each, 32
// of them zero, preceded by their count.
func vorbisModes(setup *fileReader) (long []bool, ok bool) {
	const most = 64 // bytes
	n := min(setup.size, most)
	b := setup.read(setup.size-n, int(n))
	if string(setup.read(0, 7)) != "\x05vorbis" || b == nil {
		return nil, false
	}
	at := 8 * len(b) // bit offset, least significant bit first
	take := func(count int) (v int) {
		for range count {
			if at--; at < 0 {
				return -1
			}
			v = v<<1 | int(b[at/8]>>(at%8)&1)
		}
		return v
	}
	for take(1) == 0 { // up to the framing bit
	}
	var all []bool
	for at > 41+6 && len(all) < 64 && take(8) <= 63 && take(32) == 0 {
		all = append(all, take(1) == 1)
		here := at
		if take(6)+1 == len(all) { // an earlier mode may look like the count
			long = slices.Clone(all)
		}
		at = here
	}
	slices.Reverse(long)
	return long, len(long) == 2 // other counts are false matches
}

// readOpus reads the identification header of Opus (RFC 7845, section 5.1).
func readOpus(b []byte) (s headerInfo, lasts func([]byte) int64, ok bool) {
	const rate = 48000
	if len(b) < 19 || b[8]&0xf0 != 0 || b[9] < 1 || b[9] > 2 || b[18] != 0 {
		return s, nil, false
	}
	s.timeBase = Rational{1, rate}
	s.audio = streamJSON{Codec: "opus", SampleRate: intText(rate), Channels: intText(int64(b[9])), Layout: channelLayout(b[9])}
	return s, opusPacketSamples, true
}

// opusPacketSamples returns the number of samples in a packet, from its first two bytes (RFC 6716, section
// 3.1).
func opusPacketSamples(packet []byte) int64 {
	if len(packet) == 0 || packet[0]&3 == 3 && len(packet) < 2 {
		return 0
	}
	kind := packet[0] >> 3
	var frame int64
	switch {
	case kind < 12:
		frame = max(480, 960*int64(kind&3))
	case kind < 16:
		frame = 480 << (kind & 1)
	default:
		frame = 120 << (kind & 3)
	}
	switch packet[0] & 3 {
	case 0:
		return frame
	case 3:
		return frame * int64(packet[1]&0x3f)
	}
	return 2 * frame
}
