package media

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"
)

// id3Names maps lower-case frame IDs to ffprobe's tag names (id3.org, ID3v2.4 and ID3v2.2 section
// 4.2). [tagSet.id3Date] combines the old date frames.
var id3Names = map[string]string{
	"tit2": "title", "tpe1": "artist", "talb": "album", "tpe2": "album_artist", "tcom": "composer", "trck": "track", "tpos": "disc", "tcon": "genre",
	"tcop": "copyright", "tpub": "publisher", "tlan": "language", "tdrc": "date", "tdrl": "date", "tcmp": "compilation",
	"tt2": "title", "tp1": "artist", "tal": "album", "tp2": "album_artist", "trk": "track", "tco": "genre", "tcp": "compilation",
	"tpe3": "performer", "tp3": "performer",
}

const (
	maxID3Text  = 256 << 10 // total bytes of text that are read
	maxID3Steps = 200_000   // frames, plus steps through the padding after them
)

// Flags in the header of a tag (ID3v2.4, section 3.1), and of a frame (section 4.1.2).
const (
	id3Unsynced = 0x80
	id3Extended = 0x40
	id3Footer   = 0x10

	frameUnsynced  = 0x02
	frameHasLength = 0x01
)

// synchsafe reads a synchsafe integer: four bytes of seven bits each.
func synchsafe(b []byte) (n int64, ok bool) {
	for _, c := range b {
		if c&0x80 != 0 {
			return 0, false
		}
		n = n<<7 | int64(c)
	}
	return n, len(b) == 4
}

// An id3Tag holds the content of a file's ID3 tags.
type id3Tag struct {
	file     *fileReader
	labels   tagSet
	covers   []streamJSON
	size     int // bytes of text so far
	chapters int

	unsynced    bool                // all frames of the current tag are unsynchronised
	multiValues map[string][]string // values of each tag in [multiValueTags]; nil if not wanted
	lyrics      *lyrics             // nil if not wanted

	// each, if set, gets the body of every frame, as n bytes at an offset of w.
	each func(w *fileReader, id string, at, n int64)
}

// readID3 reads the ID3v2 tags at the start of a file and returns the offset after them. ok is
// false if anything is ambiguous.
func readID3(w *fileReader) (t *id3Tag, end int64, ok bool) {
	t = &id3Tag{file: w}
	if end, ok = t.read(); !ok {
		return nil, 0, false
	}
	return t, end, true
}

func (t *id3Tag) read() (end int64, ok bool) {
	for {
		head := t.file.read(end, id3Header)
		size, tag := id3Size(head)
		if !tag {
			return end, true
		}
		version, flags := head[3], head[5]
		if version < 2 || version > 4 || flags&^(id3Unsynced|id3Extended|id3Footer) != 0 ||
			flags&id3Footer != 0 && version != 4 || flags&id3Extended != 0 && version == 2 {
			return 0, false
		}
		at, to := end+id3Header, end+size
		if flags&id3Footer != 0 {
			to -= id3Header
		}
		if flags&id3Extended != 0 { // in version 4, the length includes itself
			more, ok := synchsafe(t.file.read(at, 4))
			if at += more; version == 3 {
				at += 4
			}
			if !ok || at > to || version == 4 && more < 4 {
				return 0, false
			}
		}
		t.unsynced = flags&id3Unsynced != 0
		if !t.frames(at, to-at, version) {
			return 0, false
		}
		end += size
	}
}

// tags returns the tags that malla keeps. Without ID3v2 text, it falls back to the ID3v1 tag.
func (t *id3Tag) tags() (map[string]Text, bool) {
	if len(t.labels.order) == 0 && !t.readV1() {
		return nil, true
	}
	return t.id3Tags()
}

// id3Tags converts ID3 frames to tags with FFmpeg's names.
func (t *id3Tag) id3Tags() (map[string]Text, bool) {
	tags, ok := t.labels.kept(id3Names)
	if date := t.labels.id3Date(); ok && date != "" {
		tags["date"] = Text(date)
	}
	return tags, ok
}

// frames reads the frames in the n bytes starting at at.
func (t *id3Tag) frames(at, n int64, version byte) bool {
	name, head := 4, int64(10)
	if version == 2 {
		name, head = 3, 6
	}
	for range maxID3Steps {
		if n < head {
			return true
		}
		b := t.file.read(at, int(head))
		if b == nil {
			return false
		}
		size, ok := t.frameSize(b, at, n, version)
		if n -= head + size; !ok || size > 1<<28 || n < 0 {
			return true // FFmpeg stops here too
		}
		frame := string(b[:name])
		if b[0] == 'T' {
			frame, _, _ = strings.Cut(frame, "\x00") // a version 2.2 ID in a newer tag
		}
		encoded := byte(0)
		if version > 2 {
			encoded = b[9] & 0x0f
		}
		switch {
		case size == 0:
		case encoded&^(frameUnsynced|frameHasLength) != 0:
			return false // compressed or encrypted
		case b[0] == 0:
			return true
		case !t.decodeFrame(frame, at+head, size, encoded):
			return false
		}
		at += head + size
	}
	return false
}

// chapter counts a chapter frame (ID3v2 Chapter Frame Addendum, section 3.1). FFmpeg skips chapters
// that end before they start.
func (t *id3Tag) chapter(at, n int64) bool {
	const most, times = 256, 16 // bytes
	id, rest, ok := bytes.Cut(t.file.readUpTo(at, int(min(n, most))), []byte{0})
	if !ok || len(id) == 0 || len(rest) < times || t.chapters == maxTagCount {
		return false
	}
	if binary.BigEndian.Uint32(rest) <= binary.BigEndian.Uint32(rest[4:]) {
		t.chapters++
	}
	return true
}

// decodeFrame reads a frame of n bytes, undoing unsynchronisation if necessary.
func (t *id3Tag) decodeFrame(name string, at, n int64, encoded byte) bool {
	if encoded&frameHasLength != 0 { // skip the data length indicator
		if at, n = at+4, n-4; n <= 0 {
			return false
		}
	}
	if !t.unsynced && encoded&frameUnsynced == 0 {
		return t.frame(name, at, n)
	}
	if n > MaxCover {
		return false
	}
	w := t.file
	t.file = w.unsync(at, n)
	ok := t.frame(name, 0, t.file.size) && t.file.err == nil
	t.file = w
	return ok
}

// frameSize returns a frame's declared size. Some programs write version 2.3 sizes in version 2.4
// tags, so it checks what follows the frame. ok is false if neither reading makes sense.
func (t *id3Tag) frameSize(head []byte, at, n int64, version byte) (size int64, ok bool) {
	if version == 2 {
		return int64(head[3])<<16 | int64(head[4])<<8 | int64(head[5]), true
	}
	size = int64(binary.BigEndian.Uint32(head[4:]))
	if version == 3 || size <= 0x7f {
		return size, true
	}
	short := size&0x7f | size>>1&(0x7f<<7) | size>>2&(0x7f<<14) | size>>3&(0x7f<<21)
	if size >= n || t.frameAt(at+10+short) {
		return short, true
	}
	return size, t.frameAt(at + 10 + size)
}

// frameAt reports whether a frame or padding can start at the offset.
func (t *id3Tag) frameAt(at int64) bool {
	b := t.file.read(at, 4)
	return b != nil && (bytes.Equal(b, make([]byte, 4)) ||
		!slices.ContainsFunc(b, func(c byte) bool { return (c < 'A' || c > 'Z') && (c < '0' || c > '9') }))
}

// frame reads a frame body of n bytes. It returns false if FFmpeg might read it differently.
func (t *id3Tag) frame(name string, at, n int64) bool {
	switch {
	case t.each != nil:
		t.each(t.file, name, at, n)
		return true
	case t.lyrics != nil:
		t.lyrics.frame(t.file, name, at, n)
		return true
	case t.multiValues != nil && isMultiValued(id3Names[strings.ToLower(name)]):
		return t.readValues(id3Names[strings.ToLower(name)], at, n)
	case t.multiValues != nil:
		return true
	case name == "APIC" || name == "PIC":
		return t.picture(at, n, len(name) == 3)
	case name == "CHAP":
		return t.chapter(at, n)
	case strings.HasPrefix(name, "CHA"):
		return false
	case name[0] != 'T' && name != "COMM" && name != "COM" && name != "USLT":
		return true
	}
	if strings.ToUpper(name) != name { // FFmpeg ignores case in some places but not in others
		return false
	}
	if t.size += int(min(n, maxID3Text+1)); t.size > maxID3Text {
		return false
	}
	body := t.file.read(at, int(n))
	if body == nil {
		return false
	}
	switch err := t.text(name, body[0], body[1:]); err {
	case nil, errSkipped:
		return true
	}
	return false
}

// pictureTypes maps lower-case MIME types of pictures to codecs, or to "" for those left to FFmpeg.
// FFmpeg ignores all other types.
var pictureTypes = map[string]string{"image/jpeg": "mjpeg", "image/jpg": "mjpeg", "jpg": "mjpeg", "image/png": "png", "png": "png",
	"image/gif": "", "image/tiff": "", "image/bmp": "", "image/webp": ""}

// frontPicture is the picture type of a front cover in ID3 and FLAC.
const frontPicture = 3

// picture reads a picture frame of n bytes (ID3v2.4 section 4.14).
func (t *id3Tag) picture(at, n int64, short bool) bool {
	const most = 1 << 10 // bytes before the image data
	b := t.file.readUpTo(at, int(min(n, most)))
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
	codec, known := pictureType(strings.ToLower(string(kind)))
	if !known {
		return true
	}
	if len(rest) < 2 {
		return false
	}
	front := rest[0] == frontPicture
	end := bytes.IndexByte(rest[1:], 0)
	if encoding == 1 || encoding == 2 {
		for end = 0; 1+end+1 < len(rest) && (rest[1+end] != 0 || rest[1+end+1] != 0); end += 2 {
		}
		end++
	}
	if end < 0 || encoding > 3 || 1+end+1 >= len(rest) {
		return false
	}
	if _, _, err := id3Text(encoding, rest[1:1+end+1]); err != nil {
		return false
	}
	begin := int64(len(b) - len(rest) + 1 + end + 1)
	cover, ok := t.file.picture(at+begin, n-begin, codec, front)
	t.covers = append(t.covers, cover)
	return ok && len(t.covers) <= maxCovers
}

// id3v1Size is the size of an ID3v1 tag in bytes.
const id3v1Size = 128

// readV1 reads the ID3v1 tag at the end of the file, if any. Its fields have fixed lengths and are
// padded with zeros or spaces.
func (t *id3Tag) readV1() bool {
	b := t.file.read(t.file.size-id3v1Size, id3v1Size)
	if b == nil || string(b[:3]) != "TAG" {
		return false
	}
	for _, f := range []struct {
		name     string
		from, to int
	}{{"title", 3, 33}, {"artist", 33, 63}, {"album", 63, 93}, {"date", 93, 97}, {"comment", 97, 127}} {
		value, _, _ := strings.Cut(string(b[f.from:f.to]), "\x00")
		if value = strings.TrimRight(value, " "); value != "" {
			t.labels.setIfAbsent(f.name, value)
		}
	}
	if b[125] == 0 && b[126] != 0 {
		t.labels.setIfAbsent("track", string(intText(int64(b[126]))))
	}
	if genre := int(b[127]); genre < len(genres) {
		t.labels.setIfAbsent("genre", genres[genre])
	} else if genre <= maxGenre {
		t.labels.setIfAbsent("genre", unknownGenre)
	}
	return true
}

// id3v1Fields returns the fields of the ID3v1 tag as they are stored. ok is false if there is none.
func (w *fileReader) id3v1Fields() (fields tagSet, ok bool) {
	t := &id3Tag{file: w}
	ok = t.readV1()
	return t.labels, ok
}

// pictureType returns the codec for a lower-case MIME type, or "" if it is left to FFmpeg. ok is false if FFmpeg ignores it.
func pictureType(mime string) (codec string, ok bool) {
	codec, ok = pictureTypes[mime]
	return codec, ok
}
