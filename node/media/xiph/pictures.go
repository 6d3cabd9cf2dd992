package xiph

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"strings"

	"malla/node/media"
	"malla/node/media/artwork"
	"malla/node/media/ffprobe"
	"malla/node/media/internal/binio"
)

// flacPictureType is the offset of the picture type in a picture block.
const flacPictureType = 3

// FLACPictures returns the picture blocks of the FLAC stream at an offset.
func FLACPictures(r *binio.Reader, at int64) [][]byte {
	const picture = 6
	var list artwork.List
	for at += 4; r.Err == nil; {
		b := r.Read(at, 4)
		if b == nil {
			break
		}
		size := int64(binio.Uint(b[1:]))
		if b[0]&^flacLast == picture && list.Wants(size) {
			list.Add(r.Read(at+4, int(size)), flacPictureType)
		}
		at += 4 + size
		if b[0]&flacLast != 0 {
			break
		}
	}
	return list.All()
}

// OggPictures returns the picture blocks, and the bare pictures that old programs wrote as COVERART.
func OggPictures(r *binio.Reader) [][]byte {
	var list artwork.List
	in, at, n := findComment(r, media.Ogg)
	if in == nil {
		return nil
	}
	eachField(in, at, n, func(at, n int64) bool {
		for _, name := range []string{"metadata_block_picture=", "coverart="} {
			if n > int64(len(name)) && list.Wants(n) && strings.EqualFold(string(in.Read(at, len(name))), name) {
				if field, err := base64.StdEncoding.AppendDecode(nil, in.Read(at+int64(len(name)), int(n)-len(name))); err == nil {
					list.Add(field, flacPictureType)
				}
			}
		}
		return true
	})
	return list.All()
}

// picture reads a picture block of n bytes (RFC 9639, section 8.8).
func (c *vorbisComment) picture(r *binio.Reader, at, n int64) bool {
	const least = 34 // bytes; FFmpeg skips shorter blocks
	end := at + n
	number := func() int64 {
		if b := r.Read(at, 4); b != nil {
			at += 4
			return int64(binary.BigEndian.Uint32(b))
		}
		return 1 << 32
	}
	kind, size := number(), number()
	if n < least || size == 0 || size > 60 {
		return false
	}
	codec, known := artwork.CodecOfMIME(string(r.Read(at, int(size))))
	if !known {
		return false
	}
	at += size
	words := number()
	if words > end-at {
		return false
	}
	at += words
	width, height := number(), number()
	at += 8
	size = number()
	if size == 0 || size > end-at {
		return false
	}
	cover, ok := artwork.Skim(r, at, size, codec, kind == artwork.FrontCover)
	// FFmpeg takes a picture that is shorter than declared for one field of an interlaced frame.
	fits := width == 0 && height == 0 || ffprobe.Int(width) == cover.Width && ffprobe.Int(height) == cover.Height
	c.covers = append(c.covers, cover)
	return ok && fits && len(c.covers) <= artwork.MaxPictures
}

// base64Picture reads a base64-encoded picture.
func (c *vorbisComment) base64Picture(r *binio.Reader, at, n int64) bool {
	text := &base64Reader{file: r, at: at, size: n}
	if n%4 != 0 || !text.valid() {
		return false
	}
	inner := binio.NewBuffered(text, n/4*3)
	last := r.Read(at+n-2, 2)
	inner.Size -= int64(bytes.Count(last, []byte("=")))
	ok := c.picture(inner, 0, inner.Size)
	return ok && inner.Err == nil
}
