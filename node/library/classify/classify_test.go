package classify

import (
	"maps"
	"path"
	"slices"
	"strings"

	"malla/blobs"
	"malla/cluster/state"
)

// library are files as they stand in a library once their folders were read: path -> item.
func library(files map[string]map[string]string) map[string]*state.Media {
	all := map[string]*state.Media{}
	folders := map[string]*Folder{}
	for i, where := range slices.Sorted(maps.Keys(files)) {
		kind := "audio"
		if slices.Contains([]string{".mkv", ".VOB", ".m2ts", ".mp4", ".avi"}, path.Ext(where)) {
			kind = "video"
		}
		m := &state.Media{ID: state.MediaID(where), Created: uint64(i + 1), Owner: "ana", Name: path.Base(where), Content: state.Content{
			Kind: kind, Container: path.Ext(where), Blob: blobs.Blob{SHA256: blobs.RefOf([]byte(where))}, Duration: 100,
			Tags: state.TagsOf(files[where]),
		}}
		all[where] = m
		dir := path.Dir(where)
		if dir == "." {
			dir = ""
		}
		whole := WholeFolder(dir)
		if folders[whole] == nil {
			folders[whole] = &Folder{Path: whole, Next: 2027}
		}
		folders[whole].Files = append(folders[whole].Files, File{strings.TrimPrefix(strings.TrimPrefix(where, whole), "/"), m})
	}
	for whole, f := range folders {
		for other := range folders {
			f.Mixed = f.Mixed || other != whole && strings.HasPrefix(other, whole+"/")
		}
		for i, tags := range f.Tags() {
			f.Files[i].Item.Guessed = state.TagsOf(tags)
		}
	}
	albums := map[state.AlbumKey]map[string][]*state.Media{}
	for whole, f := range folders {
		for _, one := range f.Files {
			k := one.Item.AlbumKey()
			if albums[k] == nil {
				albums[k] = map[string][]*state.Media{}
			}
			albums[k][whole] = append(albums[k][whole], one.Item)
		}
	}
	for _, songs := range albums {
		for id, edition := range Editions(songs) {
			if m := all[string(id)]; edition != "" {
				tags := map[string]string{state.EditionTag: edition}
				maps.Copy(tags, m.Guessed.Map())
				m.Guessed = state.TagsOf(tags)
			}
		}
	}
	return all
}
