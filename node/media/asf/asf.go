// Package asf reads the header and the tags of Windows Media files.
package asf

import (
	"encoding/binary"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/internal/demux"
)

// Header objects, identified by the first eight bytes of their GUIDs (Microsoft, Advanced Systems
// Format 1.2, section 10).
const (
	asfFile            = "\xa1\xdc\xab\x8c\x47\xa9\xcf\x11"
	asfStream          = "\x91\x07\xdc\xb7\xb7\xa9\xcf\x11"
	asfDescription     = "\x33\x26\xb2\x75\x8e\x66\xcf\x11"
	asfExtendedContent = "\x40\xa4\xd0\xd2\x07\xe3\xd2\x11"
	asfExtension       = "\xb5\x03\xbf\x5f\x2e\xa9\xcf\x11"
	asfMetadata        = "\xea\xcb\xf8\xc5\xaf\x5b\x77\x48"
	asfLibrary         = "\x94\x1c\x23\x44\x98\x94\xd1\x49"
	asfCodecs          = "\x40\x52\xd1\x86\x1d\x31\xd0\x11"
	asfBitRates        = "\xce\x75\xf8\x7b\x8d\x46\xd1\x11"
	asfPadding         = "\x74\xd4\x06\x18\xdf\xca\x09\x45"
	asfSignature       = "\xfc\xb3\x11\x22\x23\xbd\xd2\x11"
	asfExtendedStream  = "\xcb\xa5\xe6\x14\x72\xc6\x32\x43"
	asfLanguages       = "\xa9\x46\x43\x7c\xe0\xef\xfc\x4b"
	asfCompatible      = "\x5d\x8b\xf1\x26\x84\x45\xec\x47"
	asfIndexed         = "\xdf\x29\xe2\xd6\xda\x35\xd1\x11"

	asfAudio = "\x40\x9e\x69\xf8\x4d\x5b\xcf\x11" // a stream type
)

const asfObject = 24 // size of an object's GUID and length

// Outline adds the header object.
func Outline(o *demux.Outliner) {
	if b := o.File.Read(16, 8); b != nil {
		o.Add(0, int64(binary.LittleEndian.Uint64(b)&(1<<62-1))+o.PacketBytes)
	}
}

// FirstPacket returns the offset of the first packet.
func FirstPacket(r *binio.Reader) int64 {
	const dataHead = 50 // has the ID of the file, which editors renew
	return r.OffsetAt(16) + dataHead
}

// DeclaredPackets returns the bytes that the data object should take, which may reach beyond the end of the file.
func DeclaredPackets(r *binio.Reader) media.Span {
	const guid, largest = 16, 1 << 48
	size := func(object int64) int64 {
		b := r.Read(object+guid, 8)
		if b == nil || binary.LittleEndian.Uint64(b) > largest {
			return 0
		}
		return int64(binary.LittleEndian.Uint64(b))
	}
	data := size(0)
	return media.Span{From: data, To: data + size(data)}
}
