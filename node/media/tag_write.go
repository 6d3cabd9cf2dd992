package media

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"io"
	"slices"
	"strings"
)

// A Patch replaces a range of a file with data of any length.
type Patch struct {
	Span
	Data []byte
}

// Growth returns how many bytes longer the patch makes the file.
func (p Patch) Growth() int64 { return int64(len(p.Data)) - (p.To - p.From) }

// WriteTags returns the patches that replace the tags of a file that FFmpeg has written, to be
// applied in order. FFmpeg itself drops many tags, or puts them where players do not look. Covers
// and chapters stay. Unless g is zero, an MP3 or M4A also gets that gapless information. There are no
// patches for other kinds of files. It returns only read errors.
func WriteTags(f io.ReaderAt, size int64, c Container, tags Tags, g Gapless) (patches []Patch, err error) {
	w := newFileReader(f, size)
	defer w.release()
	switch c {
	case MP3:
		patches = append(w.patchLAME(g, tags), w.patchID3(tags)...)
	case FLAC:
		patches = w.patchFLAC(tags)
	case Ogg:
		patches = w.patchOgg(tags)
	case MOV:
		patches = w.patchMoov(tags, g)
	case WAV:
		patches = w.patchWAV(tags)
	}
	return slices.DeleteFunc(patches, func(p Patch) bool { return p.Growth() == 0 && bytes.Equal(p.Data, w.read(p.From, len(p.Data))) }), w.err
}

// place returns where the formats store t. It is zero for a custom tag.
func (t Tag) place() tagPlace { return placeByKey[tagKey(t.Name)] }

// field returns the name of t in a Vorbis comment.
func (t Tag) field() string {
	usual := t.place().vorbis
	if usual == "" || strings.EqualFold(usual, t.label) || strings.EqualFold(t.label, "label") { // which is as common as PUBLISHER
		return strings.ReplaceAll(t.label, "=", "_")
	}
	return usual
}

// customName returns the name of t in a custom frame or atom.
func (t Tag) customName() string {
	if strings.HasPrefix(t.Name, "replaygain_") {
		return t.Name // some players know only this spelling
	}
	return cmp.Or(spacedNames[t.place().vorbis], t.place().vorbis, t.label)
}

// joined returns the named tags with one value each, for formats in which players read only one.
// The tags in withTotal include their total, as in 3/12.
func (t Tags) joined(withTotal ...string) (all Tags) {
	seen := map[string]bool{"": true}
	for _, name := range withTotal {
		seen[name+"_total"] = t.Get(name) != ""
	}
	for _, tag := range t {
		if seen[tag.Name] {
			continue
		}
		seen[tag.Name], tag.Value = true, t.Get(tag.Name)
		if tag.Name == "comment" || tag.Name == LyricsTag {
			tag.Value = strings.Join(t.Values(tag.Name), "\n\n")
		}
		if total := t.Get(tag.Name + "_total"); total != "" && slices.Contains(withTotal, tag.Name) {
			tag.Value += "/" + total
		}
		all = append(all, tag)
	}
	return all
}

// patchWAV appends an ID3 chunk, since the INFO list has a place for only a few tags.
func (w *fileReader) patchWAV(tags Tags) []Patch {
	tag := encodeID3(tags)
	tag = append(tag, make([]byte, len(tag)%2)...)
	chunk := slices.Concat(make([]byte, w.size%2), binary.LittleEndian.AppendUint32([]byte("id3 "), uint32(len(tag))), tag)
	size := w.size + int64(len(chunk)) - 8
	if string(w.read(0, 4)) != "RIFF" || size >= 1<<32 {
		return nil
	}
	return []Patch{{Span{w.size, w.size}, chunk}, {Span{4, 8}, binary.LittleEndian.AppendUint32(nil, uint32(size))}}
}
