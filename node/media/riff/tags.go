package riff

import (
	"encoding/binary"
	"slices"

	"malla/node/media"
	"malla/node/media/id3"
	"malla/node/media/internal/binio"
	"malla/node/media/tagmap"
)

// ReadTags reads the ID3 chunk and the INFO lists of a WAV, AVI, AIFF or DSDIFF file.
func ReadTags(r *binio.Reader, c media.Container) (tags tagmap.Tags) {
	if tag := ID3Chunk(r, c); tag != nil {
		tags, _, _ = id3.ReadTags(tag)
		if meant := id3.RepairGBK(tag); meant != nil {
			for _, t := range tagmap.FromTexts(id3.Texts(tag)) {
				if value := meant[t.Value]; value != "" && tags.Get(t.Name) != "" {
					tags.Set(t.Name, value)
				}
			}
		}
	}
	if c == media.WAV || c == media.AVI {
		tags.Fill(listInfoChunks(r))
	}
	return tags
}

// AddMissingTags adds the tags of a WAV or DSDIFF file to info, and all values of those with several to people.
func AddMissingTags(r *binio.Reader, info *media.Info, people map[string][]string) {
	if tag := ID3Chunk(r, info.Container); tag != nil {
		tagmap.FillInfo(info, id3.Texts(tag))
		tagmap.ReplaceInInfo(info, id3.RepairGBK(tag))
		id3.AddValues(tag, people)
	}
	if info.Container == media.WAV {
		decodeInfoChunks(r, info)
	}
}

// ID3Chunk returns a reader for the ID3 tag in a WAV, AIFF or DSDIFF file, or nil if there is none.
func ID3Chunk(r *binio.Reader, c media.Container) *binio.Reader {
	k := chunkFormats[c]
	var tag *binio.Reader
	eachChunk(r, k.head, k, func(c chunk) {
		if tag == nil && (c.kind == "id3 " || c.kind == "ID3 ") && c.to <= r.Size {
			tag = binio.NewBuffered(r.Section(c.at, c.to-c.at), c.to-c.at)
		}
	})
	return tag
}

// WriteWAVTags appends an ID3 chunk, since the INFO list has a place for only a few tags.
func WriteWAVTags(r *binio.Reader, tags tagmap.Tags) []media.Patch {
	tag := id3.Encode(tags)
	tag = append(tag, make([]byte, len(tag)%2)...)
	chunk := slices.Concat(make([]byte, r.Size%2), binary.LittleEndian.AppendUint32([]byte("id3 "), uint32(len(tag))), tag)
	size := r.Size + int64(len(chunk)) - 8
	if string(r.Read(0, 4)) != "RIFF" || size >= 1<<32 {
		return nil
	}
	return []media.Patch{{Span: media.Span{From: r.Size, To: r.Size}, Data: chunk},
		{Span: media.Span{From: 4, To: 8}, Data: binary.LittleEndian.AppendUint32(nil, uint32(size))}}
}
