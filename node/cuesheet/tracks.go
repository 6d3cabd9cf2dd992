package cuesheet

import (
	"cmp"
	"fmt"
	"maps"
	"strconv"
	"strings"

	"malla/cluster/state"
	"malla/node/library"
	"malla/node/library/sidecar"
)

// notInherited lists the tags of the whole file that its tracks do not inherit.
var notInherited = []string{"title", "track", "cuesheet", "comment", "description", "replaygain_track_gain", "replaygain_track_peak", "r128_track_gain"}

// tracksOf returns the tracks of a file, and the content description that each has when cut out.
func tracksOf(
	file *state.Media, sheet sidecar.Sheet, told []sidecar.SheetTrack, songOf func(state.Content) (state.Content, string),
) (content state.Content, songs []state.CueSheetTrack) {
	content, ending := songOf(file.Content)
	album := albumOf(file, sheet, told)
	for i, s := range told {
		if s.Data {
			continue
		}
		song := state.CueSheetTrack{From: s.At}
		if i+1 < len(told) {
			song.To = told[i+1].At
		}
		tags := map[string]string{}
		for _, some := range []map[string]string{album, s.Tags} {
			maps.Copy(tags, some)
		}
		track, _ := strconv.Atoi(s.Tags["track"]) // already validated as a number
		name := fmt.Sprintf("Track %02d", track)
		if title := s.Tags["title"]; title != "" {
			name = fmt.Sprintf("%02d %s", track, title)
		}
		song.Name, song.Tags = library.FileNamed(name, ending), state.TagsOf(tags)
		songs = append(songs, song)
	}
	return content, songs
}

// albumOf returns the tags common to all tracks: those of the file, overridden by those of the
// sheet. If tracks have different artists, it sets an album artist, or they would form several
// albums.
func albumOf(file *state.Media, sheet sidecar.Sheet, told []sidecar.SheetTrack) map[string]string {
	tags := map[string]string{}
	for name, value := range file.Tags() {
		tags[state.TagName(name)] = value
	}
	title := tags["title"]
	for _, name := range notInherited {
		delete(tags, name)
	}
	if disc := file.Song().Disc; disc > 0 {
		tags["disc"] = strconv.Itoa(disc)
	}
	maps.Copy(tags, sheet.Tags)
	tags["album"] = cmp.Or(tags["album"], title, stem(file.FileName()))
	if by := sheet.Tags["album_artist"]; by != "" {
		tags["artist"] = by
	}
	artist := cmp.Or(tags["artist"], tags["album_artist"])
	for _, s := range told {
		if own := s.Tags["artist"]; tags["album_artist"] == "" && own != "" && !strings.EqualFold(own, artist) {
			tags["album_artist"] = cmp.Or(artist, state.VariousArtists)
		}
	}
	return tags
}
