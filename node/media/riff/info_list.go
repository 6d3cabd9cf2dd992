package riff

import (
	"cmp"
	"encoding/binary"
	"strings"

	"malla/node/media"
	"malla/node/media/charset"
	"malla/node/media/internal/binio"
	"malla/node/media/tagmap"
)

// riffNames maps lower-case chunk IDs to ffprobe's tag names.
var riffNames = map[string]string{
	"iart": "artist", "icmt": "comment", "icop": "copyright", "icrd": "date", "ignr": "genre", "ilng": "language",
	"inam": "title", "iprd": "album", "iprt": "track", "itrk": "track",
}

// moreRIFFNames maps the chunks that [riffNames] lacks to tag names. Other chunks keep their ID.
var moreRIFFNames = map[string]string{"isft": "encoder", "ismp": "timecode", "itch": "encoded_by", "idit": "creation_time"}

// readInfoList reads the tags in an INFO list.
func readInfoList(f *tagmap.Fields, r *binio.Reader, at, end int64) bool {
	for at+8 <= end {
		b := r.Read(at, 8)
		if b == nil {
			return false
		}
		n := int64(binary.LittleEndian.Uint32(b[4:]))
		at += 8
		if n > end-at || n > tagmap.MaxField || b[0] == 0 {
			return false
		}
		name := strings.ToLower(string(b[:4]))
		if _, twice := f.Values[name]; twice {
			return false
		}
		value, _, _ := strings.Cut(string(r.ReadUpTo(at, int(n+n&1))), "\x00")
		f.SetIfAbsent(name, value)
		at += n + n&1
	}
	return true
}

// listInfoChunks reads the INFO lists of a WAV or AVI file.
func listInfoChunks(r *binio.Reader) tagmap.Tags {
	var list tagmap.Collector
	eachChunk(r, riff.head, riff, func(c chunk) {
		if c.kind != "LIST" || string(r.Read(c.at, 4)) != "INFO" || !list.Fits(c.to-c.at) {
			return
		}
		var found tagmap.Fields
		readInfoList(&found, r, c.at+4, c.to)
		decoded := charset.DecodeTogether(found.InOrder())
		for _, id := range found.Order {
			value := found.Values[id]
			list.Add(tagmap.Tag{Label: cmp.Or(riffNames[id], moreRIFFNames[id], strings.ToUpper(id)), Value: cmp.Or(decoded[value], value)})
		}
	})
	return list.Tags
}

// decodeInfoChunks corrects the tags of a WAV file whose INFO list is not in UTF-8, which FFmpeg assumes.
func decodeInfoChunks(r *binio.Reader, info *media.Info) {
	var found tagmap.Fields
	eachChunk(r, riff.head, riff, func(c chunk) {
		if c.kind == "LIST" && found.Order == nil && c.to-c.at <= tagmap.MaxBytes && string(r.Read(c.at, 4)) == "INFO" {
			readInfoList(&found, r, c.at+4, c.to)
		}
	})
	decoded := charset.DecodeTogether(found.InOrder())
	if decoded == nil {
		return
	}
	tagmap.ReplaceInInfo(info, decoded) // those that are valid UTF-8 by chance
	for id, value := range found.Values {
		found.Values[id] = cmp.Or(decoded[value], value)
	}
	tagmap.FillInfo(info, found.Texts(riffNames))
}
