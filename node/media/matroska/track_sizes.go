package matroska

import (
	"strings"

	"malla/node/media"
	"malla/node/media/internal/binio"
)

// TrackSizes returns the bytes of the tracks by stream index, as far as the file's statistics tags have them. mkvmerge and
// MakeMKV write those. Other programs copy them even if they encode the track, so they count only if they name the file's own writer.
func TrackSizes(r *binio.Reader) map[int]int64 {
	const idWritingApp = 0x5741
	writer := textOf(readPart(r, idInfo), idWritingApp)
	byUID := map[uint64]int64{}
	for tag := range eachElement(readPart(r, idTags)) {
		values := simpleTagsOf(tag.body)
		if writer != "" && values["_STATISTICS_WRITING_APP"] == writer {
			uid := binio.Uint(childOf(childOf(tag.body, idTargets), idTargetTrack))
			byUID[uid] = media.Text(values["NUMBER_OF_BYTES"]).Count(r.Size)
		}
	}

	sizes, index := map[int]int64{}, 0
	for entry := range eachElement(readPart(r, idTracks)) {
		if entry.id != idTrackEntry {
			continue
		}
		if bytes := byUID[binio.Uint(childOf(entry.body, idTrackUID))]; bytes > 0 {
			sizes[index] = bytes
		}
		index++
	}
	return sizes
}

// simpleTagsOf returns the texts of a Tag element by their names.
func simpleTagsOf(tag []byte) map[string]string {
	values := map[string]string{}
	for e := range eachElement(tag) {
		if e.id == idSimpleTag {
			values[strings.ToUpper(textOf(e.body, idTagName))] = textOf(e.body, idTagString)
		}
	}
	return values
}
