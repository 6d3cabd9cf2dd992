package artwork

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"

	"malla/node/media"
	"malla/node/media/ffprobe"
	"malla/node/media/internal/binio"
)

// jpegProfiles maps start-of-frame markers to coding processes (ITU-T T.81, table B.1).
var jpegProfiles = map[byte]media.Text{0xc0: "Baseline", 0xc1: "Sequential", 0xc2: "Progressive"}

// jpegPixels maps the sampling factors of the three components to FFmpeg's pixel formats.
var jpegPixels = map[string]media.Text{"\x22\x11\x11": "yuvj420p", "\x21\x11\x11": "yuvj422p", "\x11\x11\x11": "yuvj444p", "\x12\x11\x11": "yuvj440p"}

// readJPEG reads the segments of a JPEG (ITU-T T.81, annex B). It returns false if FFmpeg might mistake
// other bytes for a marker.
func readJPEG(r *binio.Reader, s *ffprobe.Stream, at, n int64) bool {
	const most = 1000 // segments
	end := at + n
	if head := r.Read(at, 2); head == nil || head[0] != 0xff || head[1] != 0xd8 {
		return false
	}
	at += 2
	for range most {
		b := r.Read(at, 4)
		if b == nil || b[0] != 0xff || at+4 > end {
			return false
		}
		marker, size := b[1], int64(binary.BigEndian.Uint16(b[2:]))
		at += 2
		if size < 2 || at+size > end {
			return false
		}
		body := r.Read(at+2, int(size-2))
		at += size
		ok := false
		switch {
		case jpegProfiles[marker] != "":
			ok = s.Profile == ""
			s.Profile = jpegProfiles[marker]
			ok = ok && jpegFrame(s, body, n)
		case marker >= 0xe0 && marker < 0xf0 || marker == 0xfe:
			ok = jpegMetadata(s, marker, body)
		case marker == 0xdb:
			ok = validDQT(body)
		case marker == 0xc4 || marker == 0xdd:
			ok = bytes.IndexByte(body, 0xff) < 0 // FFmpeg does not skip these as a whole
		case marker == 0xda:
			return s.Profile != "" && onlyScans(r, at, end)
		}
		if !ok {
			return false
		}
	}
	return false
}

// onlyScans reports whether the rest of a JPEG holds only scans and their tables.
func onlyScans(r *binio.Reader, at, end int64) bool {
	marked := false
	for at < end {
		b := r.ReadUpTo(at, int(min(binio.PageSize, end-at)))
		if len(b) == 0 {
			return false
		}
		at += int64(len(b))
		for len(b) > 0 {
			if marked {
				switch c := b[0]; {
				case c == 0xd9:
					return true
				case c < 0xc0 || c == 0xc4 || c >= 0xd0 && c <= 0xd7 || c >= 0xda && c <= 0xdd || c == 0xff:
				default:
					return false
				}
			}
			next := bytes.IndexByte(b, 0xff)
			marked = next >= 0
			if !marked {
				break
			}
			b = b[next+1:]
		}
	}
	return false
}

// validDQT reports whether b holds valid quantization tables (ITU-T T.81, section B.2.4.1).
func validDQT(b []byte) bool {
	for len(b) > 0 {
		size := 1 + 64<<(b[0]>>4&1)
		if b[0]&0xec != 0 || len(b) < size {
			return false
		}
		b = b[size:]
	}
	return true
}

// jpegFrame reads the size and chroma subsampling from a frame header.
func jpegFrame(s *ffprobe.Stream, b []byte, n int64) bool {
	if len(b) < 9 || b[0] != 8 || len(b) != 6+3*int(b[5]) {
		return false
	}
	for table := 8; table < len(b); table += 3 {
		if b[table] > 3 {
			return false
		}
	}
	height, width := int64(binary.BigEndian.Uint16(b[1:])), int64(binary.BigEndian.Uint16(b[3:]))
	s.Width, s.Height = ffprobe.Int(width), ffprobe.Int(height)
	s.Matrix = "bt470bg"
	switch b[5] {
	case 1:
		s.PixFmt = "gray"
		return b[7] == 0x11 && blocksFit(s, width, height, n)
	case 3:
		s.PixFmt, s.Range = jpegPixels[string([]byte{b[7], b[10], b[13]})], "pc"
		return s.PixFmt != "" && !bytes.Equal([]byte{b[6], b[9], b[12]}, []byte("RGB")) && blocksFit(s, width, height, n)
	}
	return false
}

// blocksFit reports whether n bytes can hold the image. Each 8x8 block takes at least two bits.
func blocksFit(s *ffprobe.Stream, width, height, n int64) bool {
	return s.Profile == jpegProfiles[0xc2] || (width+7)/8*((height+7)/8) <= 4*n
}

// jpegMetadata reads an application or comment segment: the pixel aspect ratio (JFIF 1.02) or the
// colour transform (Adobe, 1992). It returns false for segments that FFmpeg interprets further.
func jpegMetadata(s *ffprobe.Stream, marker byte, b []byte) bool {
	switch {
	case marker == 0xfe:
		return !slices.ContainsFunc([]string{"AVID", "CS=ITU601", "Intel(R) JPEG Library", "Metasoft", "MULTISCOPE"}, func(note string) bool {
			return strings.HasPrefix(string(b), note)
		})
	case bytes.HasPrefix(b, []byte("JFIF")):
		if len(b) < 14 || b[12] != 0 && b[13] != 0 { // has a thumbnail
			return false
		}
		s.Aspect = ffprobe.Int(int64(binary.BigEndian.Uint16(b[8:]))) + ":" + ffprobe.Int(int64(binary.BigEndian.Uint16(b[10:])))
		return true
	case bytes.HasPrefix(b, []byte("Adobe")):
		return len(b) >= 12 && b[11] == 1
	}
	return len(b) >= 4 && !bytes.HasPrefix(b, []byte("AVI1")) && !bytes.HasPrefix(b, []byte("LJIF"))
}
