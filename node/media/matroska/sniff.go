package matroska

import (
	"bytes"

	"malla/node/media"
)

// IsEBML reports whether head begins with an EBML header.
func IsEBML(head []byte) bool { return bytes.HasPrefix(head, []byte{0x1a, 0x45, 0xdf, 0xa3}) }

// Sniff finds the DocType in an EBML header (RFC 8794, section 11.2).
func Sniff(head []byte) (media.Container, bool) {
	size, n := readSize(head[4:])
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
		size, n := readSize(body[idLen:])
		if n == 0 || size > uint64(len(body)-idLen-n) {
			return "", false
		}
		value := body[idLen+n : idLen+n+int(size)]
		if id == 0x4282 {
			switch string(bytes.TrimRight(value, "\x00")) {
			case "matroska":
				return media.Matroska, true
			case "webm":
				return media.WebM, true
			}
			return "", false
		}
		body = body[idLen+n+int(size):]
	}
	return "", false
}
