package matroska

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/tagmap"
)

// ReadTags reads the tags of a film, or of a song and its album. Those whose meaning depends on
// their level come from info.
func ReadTags(r *binio.Reader, info media.Info) tagmap.Tags {
	levels := readTagLevels(r)
	known := map[string]media.Text{}
	for _, name := range []string{"title", "album", "album_artist", "show", "season_number", "episode_sort"} {
		known[name] = media.Text(info.Tags[name])
	}
	tags := tagmap.FromTexts(known)
	if info.Kind == media.Audio {
		tags.Fill(tagmap.FromTexts(levels[songLevel]))
	}
	tags.Fill(tagmap.FromTexts(levels[albumLevel]))
	return tags
}

// CorrectTags corrects the tags of a file with tags at several levels, such as song and album, or
// episode and series. FFmpeg ignores the level, so that one overwrites the other.
func CorrectTags(r *binio.Reader, i *media.Info) {
	levels := readTagLevels(r)
	own, of := levels[songLevel], levels[albumLevel]
	from := map[string]media.Text{}
	switch {
	case i.Kind == media.Audio && own["title"] != "":
		maps.Copy(from, of)
		delete(from, "part_number")
		from["album"], from["album_artist"] = cmp.Or(of["album"], of["title"]), cmp.Or(of["album_artist"], of["artist"])
		maps.Copy(from, own)
	case i.Kind == media.Audio: // the gain of an Opus track stays with the track
		from["r128_track_gain"], from["r128_album_gain"] = own["r128_track_gain"], own["r128_album_gain"]
	case i.Kind == media.Video && (levels[seasonLevel] != nil || levels[collectionLevel] != nil):
		from["title"] = cmp.Or(of["title"], media.Text(textOf(readPart(r, idInfo), idTitle)))
		delete(i.Tags, "title")                           // it may be that of the series
		if season := levels[seasonLevel]; season != nil { // otherwise it is a film in a collection
			from["show"], from["season_number"], from["episode_sort"] = levels[collectionLevel]["title"], season["part_number"], of["part_number"]
		}
	default:
		return
	}
	right := map[string]string{}
	tagmap.CopyKept(right, from)
	for name, value := range right {
		tagmap.SetInInfo(i, name, value)
	}
}

// StatisticsTags returns FFmpeg's names of the tags that describe the encoding of a track, sorted.
func StatisticsTags(r *binio.Reader) []string {
	names := map[string]bool{}
	for _, level := range readTagLevels(r) {
		for name := range level {
			if tagmap.IsStatistic(name) && len(names) < tagmap.MaxValues {
				names[name], names[name+"-eng"] = true, true // FFmpeg appends the language of the tag
			}
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// Lyrics adds the lyrics in the file's tags to found.
func Lyrics(r *binio.Reader, found *tagmap.Lyrics) {
	levels := readTagLevels(r)
	for _, level := range []uint64{songLevel, albumLevel} {
		for _, name := range slices.Sorted(maps.Keys(levels[level])) {
			found.Add(name, string(levels[level][name]))
		}
	}
}

// Pictures returns the attachment that is named as the cover (RFC 9559, section 21.1).
func Pictures(r *binio.Reader) (parts [][]byte) {
	const attachments, file, fileName, fileData = 0x1941a469, 0x61a7, 0x466e, 0x465c
	eachPart(r, func(p segmentPart) {
		named := false
		for at, steps := p.at, 0; p.id == attachments && at < p.to && parts == nil && steps < tagmap.MaxCount; steps++ {
			id, size, n, err := readHeader(r, at)
			at += n
			if err != nil || size < 0 {
				return
			}
			switch {
			case id == file:
				named, size = false, 0 // its children follow
			case id == fileName:
				named = strings.EqualFold(string(r.Read(at, len("cover."))), "cover.")
			case id == fileData && named && size <= media.MaxCover:
				parts = append(parts, r.Read(at, int(size)))
			}
			at += size
		}
	})
	return parts
}
