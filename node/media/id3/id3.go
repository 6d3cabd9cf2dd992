// Package id3 reads ID3v1 and ID3v2 tags, and writes ID3v2.3. An ID3v2 tag must be at the start of the
// reader; for a tag inside a file, pass a section.
package id3

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"

	"malla/node/media"
	"malla/node/media/ffprobe"
	"malla/node/media/internal/binio"
	"malla/node/media/tagmap"
)

// probeNames maps lower-case frame IDs to ffprobe's tag names (id3.org, ID3v2.4 and ID3v2.2 section
// 4.2). [dateOf] combines the old date frames.
var probeNames = map[string]string{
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

// A Tag holds the content of a file's ID3 tags.
type Tag struct {
	file     *binio.Reader
	labels   tagmap.Fields
	Covers   []ffprobe.Stream
	size     int // bytes of text so far
	Chapters int

	unsynced    bool                // all frames of the current tag are unsynchronised
	multiValues map[string][]string // values of each tag in [tagmap.multiValueTags]; nil if not wanted
	lyrics      *tagmap.Lyrics      // nil if not wanted

	// each, if set, gets the body of every frame, as n bytes at an offset of r.
	each func(r *binio.Reader, id string, at, n int64)
}

// Skim reads the ID3v2 tags at the start of a file and returns the offset after them. ok is
// false if anything is ambiguous.
func Skim(r *binio.Reader) (t *Tag, end int64, ok bool) {
	t = &Tag{file: r}
	end, ok = t.read()
	if !ok {
		return nil, 0, false
	}
	return t, end, true
}

func (t *Tag) read() (end int64, ok bool) {
	for {
		head := t.file.Read(end, HeaderSize)
		size, tag := Size(head)
		if !tag {
			return end, true
		}
		version, flags := head[3], head[5]
		if version < 2 || version > 4 || flags&^(id3Unsynced|id3Extended|id3Footer) != 0 ||
			flags&id3Footer != 0 && version != 4 || flags&id3Extended != 0 && version == 2 {
			return 0, false
		}
		at, to := end+HeaderSize, end+size
		if flags&id3Footer != 0 {
			to -= HeaderSize
		}
		if flags&id3Extended != 0 { // in version 4, the length includes itself
			more, ok := synchsafe(t.file.Read(at, 4))
			at += more
			if version == 3 {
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

// Kept returns the tags that malla keeps. Without ID3v2 text, it falls back to the ID3v1 tag.
func (t *Tag) Kept() (map[string]media.Text, bool) {
	if len(t.labels.Order) == 0 && !t.readV1() {
		return nil, true
	}
	return t.KeptV2()
}

// KeptV2 converts ID3 frames to tags with FFmpeg's names.
func (t *Tag) KeptV2() (map[string]media.Text, bool) {
	tags, ok := t.labels.Kept(probeNames)
	if date := dateOf(&t.labels); ok && date != "" {
		tags["date"] = media.Text(date)
	}
	return tags, ok
}

// frames reads the frames in the n bytes starting at at.
func (t *Tag) frames(at, n int64, version byte) bool {
	name, head := 4, int64(10)
	if version == 2 {
		name, head = 3, 6
	}
	for range maxID3Steps {
		if n < head {
			return true
		}
		b := t.file.Read(at, int(head))
		if b == nil {
			return false
		}
		size, ok := t.frameSize(b, at, n, version)
		n -= head + size
		if !ok || size > 1<<28 || n < 0 {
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
func (t *Tag) chapter(at, n int64) bool {
	const most, times = 256, 16 // bytes
	id, rest, ok := bytes.Cut(t.file.ReadUpTo(at, int(min(n, most))), []byte{0})
	if !ok || len(id) == 0 || len(rest) < times || t.Chapters == tagmap.MaxCount {
		return false
	}
	if binary.BigEndian.Uint32(rest) <= binary.BigEndian.Uint32(rest[4:]) {
		t.Chapters++
	}
	return true
}

// decodeFrame reads a frame of n bytes, undoing unsynchronisation if necessary.
func (t *Tag) decodeFrame(name string, at, n int64, encoded byte) bool {
	if encoded&frameHasLength != 0 { // skip the data length indicator
		at, n = at+4, n-4
		if n <= 0 {
			return false
		}
	}
	if !t.unsynced && encoded&frameUnsynced == 0 {
		return t.frame(name, at, n)
	}
	if n > media.MaxCover {
		return false
	}
	r := t.file
	t.file = unsync(r, at, n)
	ok := t.frame(name, 0, t.file.Size) && t.file.Err == nil
	t.file = r
	return ok
}

// frameSize returns a frame's declared size. Some programs write version 2.3 sizes in version 2.4
// tags, so it checks what follows the frame. ok is false if neither reading makes sense.
func (t *Tag) frameSize(head []byte, at, n int64, version byte) (size int64, ok bool) {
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
func (t *Tag) frameAt(at int64) bool {
	b := t.file.Read(at, 4)
	return b != nil && (bytes.Equal(b, make([]byte, 4)) ||
		!slices.ContainsFunc(b, func(c byte) bool { return (c < 'A' || c > 'Z') && (c < '0' || c > '9') }))
}

// frame reads a frame body of n bytes. It returns false if FFmpeg might read it differently.
func (t *Tag) frame(name string, at, n int64) bool {
	switch {
	case t.each != nil:
		t.each(t.file, name, at, n)
		return true
	case t.lyrics != nil:
		addLyrics(t.lyrics, t.file, name, at, n)
		return true
	case t.multiValues != nil && tagmap.IsMultiValued(probeNames[strings.ToLower(name)]):
		return t.readValues(probeNames[strings.ToLower(name)], at, n)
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
	t.size += int(min(n, maxID3Text+1))
	if t.size > maxID3Text {
		return false
	}
	body := t.file.Read(at, int(n))
	if body == nil {
		return false
	}
	switch err := t.text(name, body[0], body[1:]); err {
	case nil, errSkipped:
		return true
	}
	return false
}
