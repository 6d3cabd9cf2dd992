package stream

import (
	"encoding/binary"
	"errors"
	"io"

	"malla/blobs"
	"malla/node/stream/transcode"
)

// An opusFile wraps fixed-size Opus packets in Ogg (RFC 3533, RFC 7845) as they are read. Its size
// is known in advance, and it is seekable.
type opusFile struct {
	blobs.Reader        // the packets
	packet       int64  // bytes of each
	head         []byte // the header pages
	at           int64
	page         []byte // the page read last
	number       int64  // of page
}

const (
	packetsInPage = 50 // one second
	pageHead      = 27 // bytes

	// opusDelay is the encoder delay in samples. opusPreRoll is the pre-roll: how many packets a
	// decoder needs before its output is exact (RFC 7845, section 4.6).
	opusDelay   = 312
	opusPreRoll = 4
)

// newOpusFile returns a file whose first runUp packets are pre-roll, which players skip.
func newOpusFile(packets blobs.Reader, packet, runUp int64, channels int) *opusFile {
	skipped := opusDelay + runUp*opusSamples
	head := append([]byte("OpusHead\x01"), byte(channels))
	head = binary.LittleEndian.AppendUint16(head, uint16(skipped))
	head = binary.LittleEndian.AppendUint32(head, 48_000)
	head = append(head, 0, 0, 0) // no output gain, at most two channels
	const first = 2
	pages := oggPage(first, 0, 0, [][]byte{head})
	pages = append(pages, oggPage(0, 0, 1, [][]byte{[]byte("OpusTags\x05\x00\x00\x00malla\x00\x00\x00\x00")})...)
	return &opusFile{Reader: packets, packet: packet, head: pages, number: -1}
}

var opusSamples = transcode.OpusFrames.Samples()

// laced returns the number of lacing bytes per packet.
func (f *opusFile) laced() int64 { return f.packet/255 + 1 }

func (f *opusFile) packets() int64 { return f.Reader.Size() / f.packet }

// pageSize returns the size of every audio page except the last.
func (f *opusFile) pageSize() int64 { return pageHead + packetsInPage*(f.laced()+f.packet) }

// Size implements [blobs.Reader].
func (f *opusFile) Size() int64 {
	pages := (f.packets() + packetsInPage - 1) / packetsInPage
	return int64(len(f.head)) + pages*pageHead + f.packets()*(f.laced()+f.packet)
}

// Seek implements [io.Seeker].
func (f *opusFile) Seek(offset int64, whence int) (int64, error) {
	switch whence {
	case io.SeekCurrent:
		offset += f.at
	case io.SeekEnd:
		offset += f.Size()
	}
	if offset < 0 {
		return 0, errors.New("seek before the beginning of a song")
	}
	f.at = offset
	return offset, nil
}

// Read implements [io.Reader].
func (f *opusFile) Read(b []byte) (int, error) {
	if f.at >= f.Size() {
		return 0, io.EOF
	}
	from, at := f.head, f.at
	if behind := f.at - int64(len(f.head)); behind >= 0 {
		if err := f.read(behind / f.pageSize()); err != nil {
			return 0, err
		}
		from, at = f.page, behind%f.pageSize()
	}
	n := copy(b, from[at:])
	f.at += int64(n)
	return n, nil
}

// read builds the audio page with that number.
func (f *opusFile) read(number int64) error {
	if f.number == number {
		return nil
	}
	from := number * packetsInPage
	data := make([]byte, min(packetsInPage, f.packets()-from)*f.packet)
	if _, err := f.Reader.Seek(from*f.packet, io.SeekStart); err != nil {
		return err
	}
	if _, err := io.ReadFull(f.Reader, data); err != nil {
		return err
	}
	var packets [][]byte
	for ; len(data) > 0; data = data[f.packet:] {
		packets = append(packets, data[:f.packet])
	}
	const last = 4
	kind, end := byte(0), from+int64(len(packets))
	if end == f.packets() {
		kind = last
	}
	f.page, f.number = oggPage(kind, end*opusSamples, number+2, packets), number
	return nil
}

// oggPage builds a page of complete packets (RFC 3533, section 6).
func oggPage(kind byte, samples, number int64, packets [][]byte) []byte {
	const sumAt, laces = 22, 255
	page := append([]byte("OggS\x00"), kind)
	page = binary.LittleEndian.AppendUint64(page, uint64(samples))
	page = append(page, "mall"...) // the stream's serial number
	page = binary.LittleEndian.AppendUint32(page, uint32(number))
	page = append(page, 0, 0, 0, 0, 0)
	for _, p := range packets {
		for n := len(p); n >= laces; n -= laces {
			page = append(page, laces)
		}
		page = append(page, byte(len(p)%laces))
	}
	page[pageHead-1] = byte(len(page) - pageHead)
	for _, p := range packets {
		page = append(page, p...)
	}
	binary.LittleEndian.PutUint32(page[sumAt:], oggSum(page))
	return page
}

// oggSums is the CRC table for page checksums.
var oggSums = func() (sums [256]uint32) {
	for i := range sums {
		sum := uint32(i) << 24
		for range 8 {
			carry := sum >> 31
			sum = sum<<1 ^ carry*0x04c11db7
		}
		sums[i] = sum
	}
	return sums
}()

func oggSum(page []byte) (sum uint32) {
	for _, b := range page {
		sum = sum<<8 ^ oggSums[byte(sum>>24)^b]
	}
	return sum
}
