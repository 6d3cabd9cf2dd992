package library

import (
	"maps"
	"math"
	"path"
	"strings"

	"malla/cluster/state"
	"malla/node/library/classify"
)

// FolderPath returns the slash-separated path of an uploaded file below the folder that the user
// chose, or "" if it has no folder.
func FolderPath(where string) string {
	if !strings.Contains(where, "/") { // otherwise backslashes are part of a name
		where = strings.ReplaceAll(where, `\`, "/")
	}
	if !strings.Contains(where, "/") { // a bare name, or a client's placeholder for no folder
		return ""
	}
	return where
}

// maxInFolder limits how many files of a folder are examined. A folder with more is not an album.
const maxInFolder = 5000

// WholeFolder returns the folder that a folder is part of: the nearest one whose kind the owner has
// set, or else the result of [classify.WholeFolder].
func WholeFolder(v *state.View, owner state.UserID, folder string) string {
	for at := folder; at != "" && at != "."; at = path.Dir(at) {
		if f, ok := v.FolderAt(owner, at); ok && f.Kind != "" {
			return at
		}
	}
	return classify.WholeFolder(folder)
}

// folderOf collects the files of a folder and of the subfolders that are part of it, such as the
// discs of an album.
func folderOf(v *state.View, owner state.UserID, whole string, next int) classify.Folder {
	f := classify.Folder{Path: whole, Next: next, Pictures: map[string]bool{}}
	root, ok := v.FolderAt(owner, whole)
	if !ok {
		return f
	}
	f.Kind = root.Kind
	var read func(id state.FolderID, in string)
	read = func(id state.FolderID, in string) {
		for m := range v.MediaIn(owner, id) {
			if m.Within != nil || m.Shelved || v.MainVersion(m) != m {
				continue
			}
			if len(f.Files) >= maxInFolder {
				f.Mixed = true
				return
			}
			f.Files = append(f.Files, classify.File{In: path.Join(in, m.FileName()), Item: m})
		}
		for m := range v.SidecarsIn(owner, id) {
			if strings.HasPrefix(m.Content.Type, "image/") {
				f.Pictures[path.Join(in, stemOf(m.FileName()))] = true
			}
		}
		for sub := range v.FoldersIn(owner, id) {
			if below := path.Join(in, sub.Name); WholeFolder(v, owner, path.Join(whole, below)) == whole {
				read(sub.ID, below)
			} else if !f.Mixed {
				f.Mixed = hasMedia(v, sub, 3)
			}
		}
	}
	read(root.ID, "")
	return f
}

// hasMedia reports whether a folder has media, searching up to the given number of levels below it.
func hasMedia(v *state.View, f *state.Folder, levels int) bool {
	for range v.MediaIn(f.Owner, f.ID) {
		return true
	}
	for sub := range v.FoldersIn(f.Owner, f.ID) {
		if levels > 0 && hasMedia(v, sub, levels-1) {
			return true
		}
	}
	return false
}

// maxNeighbors limits how many files of its folder a new file is compared with. Otherwise importing a large folder
// takes quadratic time.
const maxNeighbors = 100

// DeriveTags returns the tags derived from the folder of a new file, before the file is added. [DeriveFolderTags]
// may correct them.
func DeriveTags(v *state.View, m *state.Media, where string, next int) state.Tags {
	where = strings.Trim(FolderPath(where), "/")
	if where == "" || v.Level() < state.ArrivalLevel {
		return ""
	}
	dir := path.Dir(where)
	if dir == "." {
		dir = ""
	}
	f := folderOf(v, m.Owner, WholeFolder(v, m.Owner, dir), next)
	f.Files = append(f.Files[max(0, len(f.Files)-maxNeighbors):], classify.File{In: strings.TrimPrefix(strings.TrimPrefix(where, f.Path), "/"), Item: m})
	tags, added := map[string]string{}, *m
	maps.Copy(tags, f.Tags()[len(f.Files)-1])
	added.Guessed, added.Created = encodeStorable(tags), v.Index()+1
	if k := added.AlbumKey(); m.Content.Kind == "audio" && k.Album != "" && v.Level() >= state.CatalogLevel {
		if songs := songsByFolder(v, k, maxNeighbors); len(songs) > 1 || len(songs) == 1 && songs[f.Path] == nil {
			songs[f.Path] = append(songs[f.Path], &added)
			if edition := classify.Editions(songs)[m.ID]; edition != "" {
				tags[state.EditionTag] = edition
			}
		}
	}
	return encodeStorable(tags)
}

// DeriveFolderTags derives the tags of all files in a folder and in the subfolders that are part of it. It
// returns only those that differ from the state.
func DeriveFolderTags(v *state.View, owner state.UserID, whole string, next int) (news []state.DerivedTags) {
	f := folderOf(v, owner, whole, next)
	told := f.Tags()
	editions := map[state.AlbumKey]map[state.MediaID]string{}
	for i, one := range f.Files {
		m := *one.Item
		m.Guessed = encodeStorable(told[i])
		if k := m.AlbumKey(); m.Content.Kind == "audio" && k.Album != "" {
			if editions[k] == nil {
				editions[k] = classify.Editions(songsByFolder(v, k, math.MaxInt))
			}
			if edition := editions[k][m.ID]; edition != "" {
				if told[i] == nil {
					told[i] = map[string]string{}
				}
				told[i][state.EditionTag] = edition
				m.Guessed = encodeStorable(told[i])
			}
		}
		if m.Guessed != one.Item.Guessed {
			news = append(news, state.DerivedTags{ID: m.ID, Tags: m.Guessed})
		}
	}
	return news
}

// songsByFolder returns the songs of the albums that share a title and artist, or nil if there are more than most.
func songsByFolder(v *state.View, k state.AlbumKey, most int) map[string][]*state.Media {
	songs := map[string][]*state.Media{}
	for m := range v.Editions(k) {
		if most == 0 {
			return nil
		}
		most--
		folder := ""
		if m = v.ParentOf(m); m.Folder != state.Root {
			folder = WholeFolder(v, m.Owner, v.PathOfFolder(m.Folder))
		}
		songs[folder] = append(songs[folder], m)
	}
	return songs
}

// encodeStorable drops the tags that an item cannot store, and encodes the rest.
func encodeStorable(tags map[string]string) state.Tags {
	for name, value := range tags {
		if state.CheckTags(map[string]*string{name: &value}) != nil {
			delete(tags, name)
		}
	}
	return state.TagsOf(tags)
}
