package mp4

import (
	"bytes"
	"encoding/binary"
	"math"
	"slices"
	"time"

	"malla/node/media"
	"malla/node/media/internal/binio"
)

// timeHeader reads the time base and duration from an mvhd or mdhd box (ISO/IEC 14496-12, sections
// 8.2.2 and 8.4.2).
func timeHeader(b []byte) (unit media.Rational, duration int64, ok bool) {
	switch {
	case len(b) >= 20 && b[0] == 0:
		unit.Den, duration = int64(binary.BigEndian.Uint32(b[12:])), int64(binary.BigEndian.Uint32(b[16:]))
	case len(b) >= 32 && b[0] == 1:
		unit.Den, duration = int64(binary.BigEndian.Uint32(b[20:])), int64(binary.BigEndian.Uint64(b[24:]))
	}
	unit.Num = 1
	return unit, duration, unit.Valid() && duration >= 0
}

// creationTime returns the time in an mvhd box as ffprobe prints it, or "" if there is none.
func creationTime(mvhd []byte) media.Text {
	const epoch, latest = 2082844800, 253402300799 // seconds from 1904 to 1970, and from 1970 to the end of 9999
	if len(mvhd) < 12 {
		return ""
	}
	seconds := uint64(binary.BigEndian.Uint32(mvhd[4:]))
	if mvhd[0] == 1 {
		seconds = binary.BigEndian.Uint64(mvhd[4:])
	}
	if seconds == 0 || seconds > epoch+latest {
		return ""
	}
	if seconds >= epoch { // some cameras count from 1970
		seconds -= epoch
	}
	return media.Text(time.Unix(int64(seconds), 0).UTC().Format("2006-01-02T15:04:05.000000Z"))
}

// identityMatrix is the identity display matrix.
var identityMatrix = []byte{1: 1, 17: 1, 32: 0x40, 35: 0}

// isTransformed reports whether the matrix in a track or movie header rotates, moves or scales the
// picture. The matrix is at offset at, or 12 bytes later if the header has 64-bit times.
func isTransformed(header []byte, at int) bool {
	if header[0] == 1 {
		at += 12
	}
	return len(header) < at || !bytes.HasPrefix(header[at:], identityMatrix)
}

// listTracks lists the tracks in a moov box.
func listTracks(r *binio.Reader, index box) []box {
	return slices.DeleteFunc(children(r, index), func(a box) bool { return a.kind != "trak" })
}

// handlerOf returns the type of a track, such as soun.
func handlerOf(r *binio.Reader, trak box) string {
	return string(r.Read(find(r, trak, "mdia", "hdlr").from+8, 4))
}

// handlerTypes maps a track's handler to its stream type.
var handlerTypes = map[string]string{"vide": "video", "soun": "audio", "sbtl": "subtitle", "text": "subtitle", "subp": "subtitle"}

func streamType(r *binio.Reader, trak box) string {
	return handlerTypes[string(r.Read(findOnly(r, trak, "mdia", "hdlr").from+8, 4))]
}

// HasUnknownDuration reports whether the duration of a track has all bits set (ISO/IEC 14496-12, section 8.4.2).
func HasUnknownDuration(r *binio.Reader) bool {
	return slices.ContainsFunc(listTracks(r, find(r, box{to: r.Size}, "moov")), func(trak box) bool {
		header := r.ReadUpTo(find(r, trak, "mdia", "mdhd").from, 32)
		_, duration, _ := timeHeader(header)
		return duration == -1 || duration == math.MaxUint32 && header[0] == 0
	})
}
