package media

import (
	"bytes"
	"encoding/binary"
	"slices"
)

// SniffLen is how many leading bytes of a file [Sniff] uses.
const SniffLen = pageSize

// Sniff detects a file's container from its first bytes, ideally [SniffLen] of them. It rejects
// text, images, playlists and everything else that it does not know. It checks only the start of
// the file; ffprobe makes the final decision.
func Sniff(head []byte) (Container, bool) {
	head = head[:min(len(head), SniffLen)]
	if c, ok := sniffMagic(head); ok {
		return c, true
	}
	switch {
	case isMOV(head):
		return MOV, true
	case isEBML(head):
		return sniffEBML(head)
	case isMPEGTS(head):
		return MPEGTS, true
	}
	if c, ok := sniffAnnexB(head); ok {
		return c, true
	}
	return sniffTagged(head)
}

func sniffMagic(head []byte) (Container, bool) {
	for _, m := range magics {
		if bytes.HasPrefix(head, m.bytes) && (m.also == nil || m.also(head)) {
			return m.container, true
		}
	}
	return "", false
}

// magics lists the containers with a fixed signature.
var magics = []struct {
	bytes     []byte
	also      func(head []byte) bool
	container Container
}{
	{[]byte("OggS\x00"), nil, Ogg},
	{[]byte("fLaC"), isFLAC, FLAC},
	{[]byte("RIFF"), riffIs("WAVE"), WAV},
	{[]byte("RF64"), riffIs("WAVE"), WAV},
	{[]byte("BW64"), riffIs("WAVE"), WAV},
	{[]byte("RIFF"), riffIs("AVI "), AVI},
	{[]byte("FORM"), riffIs("AIFF"), AIFF},
	{[]byte("FORM"), riffIs("AIFC"), AIFF},
	{[]byte("FLV\x01"), isFLV, FLV},
	{[]byte("\x30\x26\xb2\x75\x8e\x66\xcf\x11\xa6\xd9\x00\xaa\x00\x62\xce\x6c"), nil, ASF},
	{[]byte("\x00\x00\x01\xba"), isMPEGPS, MPEGPS},
	{[]byte("RIFF"), riffIs("CDXA"), MPEGPS}, // the sectors of a Video CD
	{[]byte("\xb7\xd8\x00\x20\x37\x49\xda\x11\xa6\x4e\x00\x07\xe9\x5e\xad\x8d"), nil, WTV},
	{[]byte("#!AMR\n"), nil, AMR},
	{[]byte("#!AMR-WB\n"), nil, AMR},
	{[]byte("caff\x00\x01"), nil, CAF},
	{[]byte(".snd"), isAU, AU},
	{[]byte("riff\x2e\x91\xcf\x11\xa5\xd6\x28\xdb\x04\xc1\x00\x00"), nil, W64},
	{[]byte("wvpk"), isWavPack, WavPack},
	{[]byte("TTA1"), nil, TTA},
	{[]byte("MAC "), isAPE, APE},
	{[]byte("MP+"), isMPC7, MPC7},
	{[]byte("MPCKSH"), nil, MPC8},
	{[]byte("DSD \x1c\x00\x00\x00\x00\x00\x00\x00"), nil, DSF},
	{[]byte("FRM8"), isDSDIFF, DSDIFF},
	{[]byte("\x7f\xfe\x80\x01"), isDTS, DTS},
	{[]byte("\x1f\x07\x00"), isDV, DV},
	{[]byte("\x06\x0e\x2b\x34\x02\x05\x01\x01\x0d\x01\x02\x01\x01\x02"), nil, MXF},
	{[]byte(".RMF\x00\x00\x00"), nil, RM},
}

// riffIs checks the form type of a RIFF or IFF file.
func riffIs(form string) func([]byte) bool {
	return func(head []byte) bool { return len(head) >= 12 && string(head[8:12]) == form }
}

// isFLAC checks for the STREAMINFO block that comes first in every FLAC file.
func isFLAC(head []byte) bool {
	return len(head) >= 8 && head[4]&0x7f == 0 && head[5] == 0 && head[6] == 0 && head[7] == 34
}

// isFLV checks for a 9-byte header with only the two known flags.
func isFLV(head []byte) bool {
	return len(head) >= 9 && head[4]&^0x05 == 0 && binary.BigEndian.Uint32(head[5:]) == 9
}

// isMPEGPS checks the marker bits of a pack header, MPEG-2 or MPEG-1.
func isMPEGPS(head []byte) bool {
	return len(head) >= 12 && (head[4]&0xc4 == 0x44 || head[4]&0xf1 == 0x21)
}

// isAU checks for a header of at least 24 bytes and a known encoding.
func isAU(head []byte) bool {
	return len(head) >= 24 && binary.BigEndian.Uint32(head[4:]) >= 24 && binary.BigEndian.Uint32(head[12:]) <= 27
}

// isWavPack checks the version of a block.
func isWavPack(head []byte) bool {
	return len(head) >= 32 && head[9] == 4 && head[8] >= 2 && head[8] <= 0x10
}

// isAPE checks the version, which is the encoder's version times 1000.
func isAPE(head []byte) bool {
	version := uint16(0)
	if len(head) >= 6 {
		version = binary.LittleEndian.Uint16(head[4:])
	}
	return version >= 3800 && version <= 4200
}

// isMPC7 checks the stream version, which shares a byte with flags.
func isMPC7(head []byte) bool { return len(head) >= 28 && head[3]&0x0f == 7 }

// isDSDIFF checks for the DSD form type, since FFmpeg's IFF demuxer also reads Amiga images.
func isDSDIFF(head []byte) bool { return len(head) >= 16 && string(head[12:16]) == "DSD " }

// isDTS checks the number of blocks and the length of a frame (ETSI TS 102 114,
// section 5.3).
func isDTS(head []byte) bool {
	if len(head) < 10 {
		return false
	}
	blocks := int(head[4]&1)<<6 | int(head[5]>>2)
	length := int(head[5]&3)<<12 | int(head[6])<<4 | int(head[7]>>4)
	return blocks >= 5 && length >= 95
}

// isDV checks for the blocks that start each frame on a tape: one header, two subcode and three
// video auxiliary blocks (IEC 61834-2).
func isDV(head []byte) bool {
	const block = 80
	if len(head) < 6*block || head[3]&0x7f != 0x3f {
		return false
	}
	for i, section := range []byte{0x1f, 0x3f, 0x3f, 0x5f, 0x5f, 0x5f} {
		if head[i*block]&0xe0 != section&0xe0 {
			return false
		}
	}
	return true
}

// pictureBrands lists the brands of image formats that share MP4's box structure.
var pictureBrands = []string{"heic", "heix", "heim", "heis", "hevc", "hevx", "mif1", "msf1", "miaf", "avif", "avis", "jp2 ", "jpx ", "jpm ", "jxl ", "crx "}

// firstBoxes lists the boxes that can start a QuickTime file that predates ftyp.
var firstBoxes = []string{"moov", "mdat", "free", "skip", "wide", "pnot"}

// isMOV reads the first boxes (ISO/IEC 14496-12, section 4.2).
func isMOV(head []byte) bool {
	for range 4 {
		if len(head) < 12 {
			return false
		}
		h, _ := parseBoxHeader(head[:8])
		kind, size := h.kind, h.size
		if kind == "ftyp" {
			return size >= 12 && size <= 4096 && !slices.Contains(pictureBrands, string(head[8:12]))
		}
		if !slices.Contains(firstBoxes, kind) {
			return false
		}
		if kind == "moov" || kind == "mdat" {
			return size == 0 || size == 1 || size >= 8
		}
		// A filler box: the next one decides.
		if size < 8 || size >= int64(len(head)) {
			return false
		}
		head = head[size:]
	}
	return false
}

// isEBML reports whether head begins with an EBML header.
func isEBML(head []byte) bool { return bytes.HasPrefix(head, []byte{0x1a, 0x45, 0xdf, 0xa3}) }

// sniffEBML finds the DocType in an EBML header (RFC 8794, section 11.2).
func sniffEBML(head []byte) (Container, bool) {
	size, n := ebmlSize(head[4:])
	if n == 0 {
		return "", false
	}
	body := head[4+n:]
	body = body[:min(uint64(len(body)), size)]
	for len(body) > 2 {
		id := uint64(body[0])
		idLen := 1
		if body[0]&0x80 == 0 { // ids in this header have one or two bytes
			id, idLen = id<<8|uint64(body[1]), 2
		}
		size, n := ebmlSize(body[idLen:])
		if n == 0 || size > uint64(len(body)-idLen-n) {
			return "", false
		}
		value := body[idLen+n : idLen+n+int(size)]
		if id == 0x4282 {
			switch string(bytes.TrimRight(value, "\x00")) {
			case "matroska":
				return Matroska, true
			case "webm":
				return WebM, true
			}
			return "", false
		}
		body = body[idLen+n+int(size):]
	}
	return "", false
}

// ebmlSize reads a variable-length size and returns it with the number of bytes read, which is zero
// if it is truncated or invalid.
func ebmlSize(b []byte) (size uint64, n int) {
	if len(b) == 0 || b[0] == 0 {
		return 0, 0
	}
	n = 1
	for mask := byte(0x80); b[0]&mask == 0; mask >>= 1 {
		n++
	}
	if len(b) < n {
		return 0, 0
	}
	size = uint64(b[0]) & (1<<(8-n) - 1)
	for _, c := range b[1:n] {
		size = size<<8 | uint64(c)
	}
	return size, n
}

// isMPEGTS checks for five consecutive packets of 188 bytes, or 192 (Blu-ray and cameras), or 204
// (with error correction). A recording may start in the middle of a packet.
func isMPEGTS(head []byte) bool {
	const packets = 5
	for _, size := range []int{188, 192, 204} {
		for start := 0; start < size && start+size*packets <= len(head); start++ {
			good := 0
			for good < packets && isTSHeader(head[start+good*size:]) {
				good++
			}
			if good == packets {
				return true
			}
		}
	}
	return false
}

// isTSHeader checks the sync byte, the error bit, and that the packet has a payload or adaptation
// field. The last check excludes text made of the letter G.
func isTSHeader(b []byte) bool {
	return b[0] == 0x47 && b[1]&0x80 == 0 && b[3]&0x30 != 0
}
