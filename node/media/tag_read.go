package media

import (
	"cmp"
	"encoding/binary"
	"maps"
	"slices"
	"strings"
)

// allTags reads the tags from every place that the container has for them.
func (w *fileReader) allTags(info Info) (tags Tags, complete bool) {
	switch c := info.Container; c {
	case MOV:
		return w.listAtoms()
	case Matroska, WebM:
		return w.listMatroska(info), true
	case FLAC, Ogg:
		before, end, _ := w.listFrames()
		tags, complete = w.section(end, w.size-end).listFields(c)
		tags.Fill(before)
	case WAV, AVI, AIFF, DSDIFF:
		tags = w.listChunks(c)
	case DSF:
		return w.listDSF()
	case ASF:
		tags = w.listASF()
	case MP3, AAC, WavPack, APE, MPC7, MPC8, TTA:
		tags, _, complete = w.listFrames()
		tags.Fill(w.listAPE())
		tags.Fill(listTexts(w.id3v1Texts()))
	}
	return tags, complete
}

// listTexts lists tags whose spelling is unknown.
func listTexts(texts map[string]Text) Tags {
	var r tagReader
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		r.add(Tag{label: strings.ToUpper(name), Value: string(texts[name])})
	}
	return r.tags
}

// listMatroska reads the tags of a film, or of a song and its album. Those whose meaning depends on
// their level come from info.
func (w *fileReader) listMatroska(info Info) Tags {
	levels := w.matroskaTags()
	known := map[string]Text{}
	for _, name := range []string{"title", "album", "album_artist", "show", "season_number", "episode_sort"} {
		known[name] = Text(info.Tags[name])
	}
	tags := listTexts(known)
	if info.Kind == Audio {
		tags.Fill(listTexts(levels[songLevel]))
	}
	tags.Fill(listTexts(levels[albumLevel]))
	return tags
}

// listFields reads the Vorbis comment of a FLAC or Ogg file.
func (w *fileReader) listFields(c Container) (Tags, bool) {
	in, at, n := w.vorbisComment(c)
	if in == nil {
		return nil, false
	}
	var r tagReader
	ok := in.fields(at, n, func(at, n int64) bool {
		name, _, ok := strings.Cut(string(in.readUpTo(at, int(min(n, maxTitleBytes)))), "=")
		picture := strings.EqualFold(name, "metadata_block_picture") || strings.EqualFold(name, "coverart")
		if skip := int64(len(name) + 1); ok && !picture && r.fits(n) {
			r.add(Tag{label: name, Value: string(in.read(at+skip, int(n-skip)))})
		}
		return true
	})
	r.tags.standIn("description", "comment") // where FFmpeg writes it
	return r.tags, ok && in.err == nil
}

// moreRIFFNames maps the chunks that [riffNames] lacks to tag names. Other chunks keep their ID.
var moreRIFFNames = map[string]string{"isft": "encoder", "ismp": "timecode", "itch": "encoded_by", "idit": "creation_time"}

// listInfoChunks reads the INFO lists of a WAV or AVI file.
func (w *fileReader) listInfoChunks() Tags {
	var r tagReader
	w.eachChunk(riff.head, riff, func(c chunk) {
		if c.kind != "LIST" || string(w.read(c.at, 4)) != "INFO" || !r.fits(c.to-c.at) {
			return
		}
		var found tagSet
		found.riff(w, c.at+4, c.to)
		decoded := decodeTogether(found.inOrder())
		for _, id := range found.order {
			value := found.values[id]
			r.add(Tag{label: cmp.Or(riffNames[id], moreRIFFNames[id], strings.ToUpper(id)), Value: cmp.Or(decoded[value], value)})
		}
	})
	return r.tags
}

// listChunks reads the ID3 chunk and the INFO lists of a WAV, AVI, AIFF or DSDIFF file.
func (w *fileReader) listChunks(c Container) (tags Tags) {
	if tag := w.tagChunk(c); tag != nil {
		tags, _, _ = tag.listFrames()
		if meant := tag.id3InGBK(); meant != nil {
			for _, t := range listTexts(tag.id3Texts()) {
				if value := meant[t.Value]; value != "" && tags.Get(t.Name) != "" {
					tags.Set(t.Name, value)
				}
			}
		}
	}
	if c == WAV || c == AVI {
		tags.Fill(w.listInfoChunks())
	}
	return tags
}

// listDSF reads the ID3 tag of a DSF file. complete is false if it is missing or damaged.
func (w *fileReader) listDSF() (tags Tags, complete bool) {
	if b := w.read(dsfTagOffset, 8); b != nil {
		if at := int64(binary.LittleEndian.Uint64(b)); at > 0 && at < w.size {
			tags, _, complete = w.section(at, w.size-at).listFrames()
		}
	}
	return tags, complete
}

// listASF reads the text fields of the header.
func (w *fileReader) listASF() Tags {
	var r tagReader
	for _, f := range w.asfFields() {
		if f.isText && f.name != "WM/Track" && r.fits(f.size) { // which counts from zero
			text := asfCursor{w.read(f.at, int(f.size)), false}
			r.add(Tag{label: f.name, Value: text.text(int(f.size))})
		}
	}
	tags := r.tags
	tags.standIn("author", "artist")
	tags.standIn("description", "comment")
	return tags
}

// listAPE reads the text fields of the trailing APEv2 tag.
func (w *fileReader) listAPE() Tags {
	var r tagReader
	fields := w.apeTexts(maxLyrics)
	for _, name := range fields.order {
		if !strings.HasPrefix(name, "cover art") {
			r.add(Tag{label: fields.spelling[name], Value: fields.values[name]})
		}
	}
	return r.tags
}
