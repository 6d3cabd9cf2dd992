package media

import (
	"cmp"
	"io"
	"strings"
	"unicode/utf8"
)

// AddMissingTags adds the tags that FFmpeg misses to info. Anything that cannot be read stays unchanged.
func AddMissingTags(f io.ReaderAt, size int64, info *Info) {
	w := newFileReader(f, size)
	defer w.release()
	people := map[string][]string{}
	switch info.Container {
	case MOV:
		w.iTunesValues(people)
		w.addTrackNames(info)
	case WAV, DSDIFF: // FFmpeg reads only one of their two kinds of tags, or none
		w.addChunkTags(info, people)
	case Matroska, WebM:
		w.applyTagLevels(info)
	case MP3, AAC:
		w.id3Values(people)
		behind := w.apeTexts(maxComment)
		info.fillTags(behind.texts(nil))
		info.fillTags(w.id3v1Texts())
	default:
		w.id3Values(people)
	}
	setValues(info, people)
}

// fillTags sets the tags that are missing or contain undecodable characters.
func (i *Info) fillTags(from map[string]Text) {
	more := map[string]string{}
	collectTags(more, from)
	for name, value := range more {
		if old := i.Tags[name]; old == "" || strings.ContainsRune(old, utf8.RuneError) {
			i.setTag(name, value)
		}
	}
}

// replaceTags replaces the values that are keys of meant.
func (i *Info) replaceTags(meant map[string]string) {
	for name, value := range i.Tags {
		if other := meant[value]; other != "" {
			i.Tags[name] = Text(other).line(maxTagBytes)
		}
	}
}

// decodeInfoChunks corrects the tags of a WAV file whose INFO list is not in UTF-8, which FFmpeg assumes.
func (w *fileReader) decodeInfoChunks(info *Info) {
	var found tagSet
	w.eachChunk(riff.head, riff, func(c chunk) {
		if c.kind == "LIST" && found.order == nil && c.to-c.at <= maxListedBytes && string(w.read(c.at, 4)) == "INFO" {
			found.riff(w, c.at+4, c.to)
		}
	})
	decoded := decodeTogether(found.inOrder())
	if decoded == nil {
		return
	}
	info.replaceTags(decoded) // those that are valid UTF-8 by chance
	for id, value := range found.values {
		found.values[id] = cmp.Or(decoded[value], value)
	}
	info.fillTags(found.texts(riffNames))
}

// id3InGBK returns the corrections of [repairGBK] for the ID3v2 tag.
func (w *fileReader) id3InGBK() map[string]string {
	t := &id3Tag{file: w}
	t.read()
	return repairGBK(t.labels.inOrder())
}

func (i *Info) setTag(name, value string) {
	if i.Tags == nil {
		i.Tags = map[string]string{}
	}
	i.Tags[name] = value
}

// id3Texts returns the text fields of the ID3v2 tag.
func (w *fileReader) id3Texts() map[string]Text {
	t := &id3Tag{file: w}
	t.read()
	tags := t.labels.texts(id3Names)
	if date := t.labels.id3Date(); date != "" {
		tags["date"] = Text(date)
	}
	return tags
}

// id3v1Texts returns the fields of the ID3v1 tag, without the placeholder genres that programs
// write by default.
func (w *fileReader) id3v1Texts() map[string]Text {
	t := &id3Tag{file: w}
	t.readV1()
	tags := t.labels.texts(nil)
	if genre := t.labels.values["genre"]; genre == genres[0] || genre == "Other" || genre == unknownGenre {
		delete(tags, "genre")
	}
	return tags
}

// texts returns all tags under FFmpeg's names. translated maps the format's own names to those.
func (l *tagSet) texts(translated map[string]string) map[string]Text {
	tags := map[string]Text{}
	for _, own := range l.order {
		name := own
		if other := translated[own]; other != "" {
			name = other
		}
		if tags[name] == "" {
			tags[name] = Text(readableValues([]byte(l.values[own])))
		}
	}
	return tags
}

// addChunkTags adds the tags of a WAV or DSDIFF file to info, and all values of those with several to people.
func (w *fileReader) addChunkTags(info *Info, people map[string][]string) {
	if tag := w.tagChunk(info.Container); tag != nil {
		info.fillTags(tag.id3Texts())
		info.replaceTags(tag.id3InGBK())
		tag.id3Values(people)
	}
	if info.Container == WAV {
		w.decodeInfoChunks(info)
	}
}

// setValues gives the tags of info all their values, where people has several.
func setValues(info *Info, people map[string][]string) {
	for name, all := range people {
		if len(all) > 1 && info.Tags[name] != "" {
			info.Tags[name] = Text(strings.Join(all, valueSeparator)).line(maxTagBytes)
		}
	}
}
