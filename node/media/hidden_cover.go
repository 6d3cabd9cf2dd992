package media

import (
	"bytes"
	"encoding/base64"
	"io"
	"slices"
	"strings"
)

// FindCover returns the front cover, or else the first picture, and its codec. It goes by the content
// of the pictures, since taggers write no MIME type, a wrong one, or one that FFmpeg does not know.
// picture is nil if there is none.
func FindCover(f io.ReaderAt, size int64, c Container) (picture []byte, codec string) {
	const most = 1 << 10 // bytes of metadata before the image data
	w := newFileReader(f, size)
	defer w.release()
	for _, part := range w.pictureFields(c) {
		for at := range min(len(part), most) {
			if codec := pictureCodec(part[at:]); codec != "" {
				return part[at:], codec
			}
		}
	}
	return nil, ""
}

// pictureCodec returns the codec of the picture that b starts with, or "".
func pictureCodec(b []byte) string {
	switch {
	case len(b) < 18:
	case bytes.HasPrefix(b, pngMagic):
		return "png"
	case string(b[:3]) == "\xff\xd8\xff" && b[3] != 0xd8:
		return "mjpeg"
	case string(b[:4]) == "RIFF" && string(b[8:12]) == "WEBP":
		return "webp"
	case string(b[:6]) == "GIF87a" || string(b[:6]) == "GIF89a":
		return "gif"
	case string(b[:2]) == "BM" && bigEndian(b[6:10]) == 0 && b[14] >= 12 && bigEndian(b[15:18]) == 0:
		return "bmp"
	}
	return ""
}

// A pictureList holds the raw content of picture fields, the front covers first.
type pictureList struct{ front, other [][]byte }

// wants reports whether a field of n bytes is worth reading.
func (l *pictureList) wants(n int64) bool {
	return n <= MaxCover && len(l.front) == 0 && len(l.other) < maxCovers
}

// add adds a field whose picture type is the byte at typeAt.
func (l *pictureList) add(field []byte, typeAt int) {
	if typeAt < len(field) && field[typeAt] == frontPicture {
		l.front = append(l.front, field)
	} else {
		l.other = append(l.other, field)
	}
}

func (l *pictureList) all() [][]byte { return append(l.front, l.other...) }

// pictureFields returns the raw content of the picture fields in a file's tags, the front cover first.
func (w *fileReader) pictureFields(c Container) [][]byte {
	switch c {
	case MOV:
		return [][]byte{w.iTunesPicture()}
	case Matroska:
		return w.attachedPictures()
	case WAV, AIFF, DSDIFF:
		if w = w.tagChunk(c); w == nil {
			return nil
		}
	case Ogg:
		return w.oggPictures()
	case ASF:
		return w.asfPictures()
	}
	leading, end := w.id3Pictures()
	if c == FLAC {
		return append(w.flacPictures(end), leading...)
	}
	return append(leading, w.apePictures()...)
}

// apePictures returns the pictures in the trailing APEv2 tag, the front cover first.
func (w *fileReader) apePictures() (parts [][]byte) {
	for _, f := range w.apeFields() {
		name := strings.ToLower(f.name)
		if !strings.HasPrefix(name, "cover art") || f.size > MaxCover || len(parts) == maxCovers {
			continue
		}
		if part := w.read(f.at, int(f.size)); strings.Contains(name, "front") {
			parts = slices.Insert(parts, 0, part)
		} else {
			parts = append(parts, part)
		}
	}
	return parts
}

// flacPictureType is the offset of the picture type in a picture block.
const flacPictureType = 3

// oggPictures returns the picture blocks, and the bare pictures that old programs wrote as COVERART.
func (w *fileReader) oggPictures() [][]byte {
	var list pictureList
	in, at, n := w.vorbisComment(Ogg)
	if in == nil {
		return nil
	}
	in.fields(at, n, func(at, n int64) bool {
		for _, name := range []string{"metadata_block_picture=", "coverart="} {
			if n > int64(len(name)) && list.wants(n) && strings.EqualFold(string(in.read(at, len(name))), name) {
				if field, err := base64.StdEncoding.AppendDecode(nil, in.read(at+int64(len(name)), int(n)-len(name))); err == nil {
					list.add(field, flacPictureType)
				}
			}
		}
		return true
	})
	return list.all()
}

func (w *fileReader) iTunesPicture() []byte {
	a := w.descend(atom{to: w.size}, "moov", "udta", "meta", "ilst", "covr", "data")
	if a.to-a.from > MaxCover {
		return nil
	}
	return w.read(a.from, int(a.to-a.from))
}

// flacPictures returns the picture blocks of the FLAC stream at an offset.
func (w *fileReader) flacPictures(at int64) [][]byte {
	const picture = 6
	var list pictureList
	for at += 4; w.err == nil; {
		b := w.read(at, 4)
		if b == nil {
			break
		}
		size := int64(bigEndian(b[1:]))
		if b[0]&^flacLast == picture && list.wants(size) {
			list.add(w.read(at+4, int(size)), flacPictureType)
		}
		if at += 4 + size; b[0]&flacLast != 0 {
			break
		}
	}
	return list.all()
}

// attachedPictures returns the attachment that is named as the cover (RFC 9559, section 21.1).
func (w *fileReader) attachedPictures() (parts [][]byte) {
	const attachments, file, fileName, fileData = 0x1941a469, 0x61a7, 0x466e, 0x465c
	w.segment(func(p segmentPart) {
		named := false
		for at, steps := p.at, 0; p.id == attachments && at < p.to && parts == nil && steps < maxTagCount; steps++ {
			id, size, n, err := element(w, at)
			if at += n; err != nil || size < 0 {
				return
			}
			switch {
			case id == file:
				named, size = false, 0 // its children follow
			case id == fileName:
				named = strings.EqualFold(string(w.read(at, len("cover."))), "cover.")
			case id == fileData && named && size <= MaxCover:
				parts = append(parts, w.read(at, int(size)))
			}
			at += size
		}
	})
	return parts
}

// SilentMP3With returns a silent MP3 with a picture of that MIME type as its cover.
func SilentMP3With(picture []byte, kind string) []byte {
	silence := append([]byte{0xff, 0xfb, 0x90, 0x64}, make([]byte, 413)...) // one layer III frame
	return append(encodeID3Cover(picture, kind), bytes.Repeat(silence, 2*minFrameChain)...)
}

// asfPictures returns the raw picture fields, the front cover first.
func (w *fileReader) asfPictures() [][]byte {
	var list pictureList
	for _, f := range w.asfFields() {
		if !f.isText && list.wants(f.size) && strings.EqualFold(f.name, "WM/Picture") {
			list.add(w.read(f.at, int(f.size)), 0)
		}
	}
	return list.all()
}

// id3Pictures returns the raw picture frames, the front cover first, and the offset after the tags.
func (w *fileReader) id3Pictures() ([][]byte, int64) {
	var list pictureList
	end, _ := (&id3Tag{file: w, each: func(w *fileReader, id string, at, n int64) {
		if id != "APIC" && id != "PIC" || !list.wants(n) {
			return
		}
		if b := w.read(at, int(n)); id == "PIC" {
			list.add(b, len("\x00JPG"))
		} else if len(b) > 0 {
			list.add(b, bytes.IndexByte(b[1:], 0)+2) // after the MIME type
		}
	}}).read()
	return list.all(), end
}
