package library

import (
	"path"
	"slices"
	"strings"

	"malla/cluster/state"
	"malla/node/library/sidecar"
)

// A Subtitle is a sidecar file with subtitles or lyrics.
type Subtitle struct {
	File state.Media
	sidecar.Track
}

// SidecarPart is the prefix for sidecar subtitles among the parts of a video stream. The id of the
// file follows it.
const SidecarPart = "x-"

// maxSidecarScan limits how many files of a folder are examined for one item. Some folders have
// thousands.
const maxSidecarScan = 200

// sidecarsOf returns the sidecar files in a folder that may belong to an item with the given stem. In
// a small folder, these are all. In a large one, they are the first files, plus those whose names
// start with the stem.
func sidecarsOf(v *state.View, owner state.UserID, folder state.FolderID, stem string) (all []*state.Media) {
	for m := range v.SidecarsIn(owner, folder) {
		if len(all) < maxSidecarScan {
			all = append(all, m)
			continue
		}
		n := 0
		for m := range v.SidecarsWithPrefix(owner, folder, stem) {
			if !slices.Contains(all, m) {
				all = append(all, m)
			}
			if n++; n == maxSidecarScan {
				break
			}
		}
		break
	}
	return all
}

// Subtitles lists the subtitle files of a video, in its folder and in subtitle subfolders. A conversion that has
// none has those of its original.
func Subtitles(v *state.View, film *state.Media) []Subtitle {
	all := subtitlesBeside(v, film)
	if main := v.InFormerPlace(v.MainVersion(film)); len(all) == 0 && main != film {
		return slices.DeleteFunc(subtitlesBeside(v, main), func(s Subtitle) bool {
			return main.Predates(&s.File) && (!main.Former.Named || s.File.Folder != main.Folder)
		})
	}
	return all
}

func subtitlesBeside(v *state.View, film *state.Media) (all []Subtitle) {
	if film.Folder == "" || film.Content.Kind != "video" {
		return nil
	}
	take := func(folder state.FolderID, apart bool) {
		for _, m := range sidecarsOf(v, film.Owner, folder, stemOf(film.FileName())) {
			if t, ok := sidecar.TrackOf(film.FileName(), m.FileName(), apart); ok && m.Content.Blob.Size <= sidecar.MaxFile && !isVobSub(v, m) {
				all = append(all, Subtitle{*m, t})
			}
		}
	}
	take(film.Folder, false)
	for f := range v.FoldersIn(film.Owner, film.Folder) {
		if !slices.Contains(sidecar.SubtitleFolders, strings.ToLower(f.Name)) {
			continue
		}
		take(f.ID, isOnlyItem(v, film))
		for of := range v.FoldersIn(film.Owner, f.ID) {
			if strings.EqualFold(of.Name, stemOf(film.FileName())) {
				take(of.ID, true)
			}
		}
	}
	return all
}

// isOnlyItem reports whether a video is the only item in its folder.
func isOnlyItem(v *state.View, film *state.Media) bool {
	for range v.Neighbours(film, film.Folder) {
		return false
	}
	return true
}

// LyricsOf returns the lyrics file of a song. It prefers .lrc files, and among those one without a
// language in its name.
func LyricsOf(v *state.View, song *state.Media) (Subtitle, bool) {
	if song.Folder == "" || song.Content.Kind != "audio" {
		return Subtitle{}, false
	}
	const none = 3
	var found *Subtitle
	best, looked := none, 0
	for m := range v.SidecarsWithPrefix(song.Owner, song.Folder, stemOf(song.FileName())+".") {
		if looked++; looked > maxSidecarScan {
			break
		}
		t, mine := sidecar.LyricsOf(song.FileName(), m.FileName())
		if !mine || m.Content.Blob.Size > sidecar.MaxFile {
			continue
		}
		place := 0
		if !strings.EqualFold(path.Ext(m.FileName()), ".lrc") { // .lrc files have timestamps
			place = 2
		} else if t.Language != "" {
			place = 1
		}
		if place < best {
			best, found = place, &Subtitle{*m, t}
		}
	}
	if found == nil {
		return Subtitle{}, false
	}
	return *found, true
}
