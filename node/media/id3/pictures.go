package id3

import (
	"bytes"
	"strings"

	"malla/node/media/artwork"
	"malla/node/media/internal/binio"
)

// Pictures returns the raw picture frames, the front cover first, and the offset after the tags.
func Pictures(r *binio.Reader) ([][]byte, int64) {
	var list artwork.List
	end, _ := (&Tag{file: r, each: func(r *binio.Reader, id string, at, n int64) {
		if id != "APIC" && id != "PIC" || !list.Wants(n) {
			return
		}
		if b := r.Read(at, int(n)); id == "PIC" {
			list.Add(b, len("\x00JPG"))
		} else if len(b) > 0 {
			list.Add(b, bytes.IndexByte(b[1:], 0)+2) // after the MIME type
		}
	}}).read()
	return list.All(), end
}

// picture reads a picture frame of n bytes (ID3v2.4 section 4.14).
func (t *Tag) picture(at, n int64, short bool) bool {
	const most = 1 << 10 // bytes before the image data
	b := t.file.ReadUpTo(at, int(min(n, most)))
	if len(b) < 8 {
		return false
	}
	encoding, rest := b[0], b[1:]
	kind := rest[:3]
	if short {
		rest = rest[3:]
	} else if end := bytes.IndexByte(rest, 0); end < 0 || end > 60 {
		return false
	} else {
		kind, rest = rest[:end], rest[end+1:]
	}
	codec, known := artwork.CodecOfMIME(strings.ToLower(string(kind)))
	if !known {
		return true
	}
	if len(rest) < 2 {
		return false
	}
	front := rest[0] == artwork.FrontCover
	end := bytes.IndexByte(rest[1:], 0)
	if encoding == 1 || encoding == 2 {
		for end = 0; 1+end+1 < len(rest) && (rest[1+end] != 0 || rest[1+end+1] != 0); end += 2 {
		}
		end++
	}
	if end < 0 || encoding > 3 || 1+end+1 >= len(rest) {
		return false
	}
	if _, _, err := decodeText(encoding, rest[1:1+end+1]); err != nil {
		return false
	}
	begin := int64(len(b) - len(rest) + 1 + end + 1)
	cover, ok := artwork.Skim(t.file, at+begin, n-begin, codec, front)
	t.Covers = append(t.Covers, cover)
	return ok && len(t.Covers) <= artwork.MaxPictures
}
