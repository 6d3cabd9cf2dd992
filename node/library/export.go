package library

import (
	"path"
	"strings"

	"malla/cluster/state"
)

// An ExportItem is an item to export, with its file name. The name has slashes if the file goes into a
// folder.
type ExportItem struct {
	Name string
	Item state.Media

	Temporary bool // it is a [state.TempFile]
}

// FlatExport gives unique file names to items that are exported without folders.
func FlatExport(items []state.Media) (all []ExportItem) {
	names := FileNames{}
	for _, m := range items {
		if name, there := names.Of(&m); !there {
			all = append(all, ExportItem{Name: name, Item: m})
		}
	}
	return all
}

// CollectExport collects items for a combined download, and returns a name for it. It takes the files in
// refs (names, paths or ids), the songs of q.Album, the items of q.Playlist, and everything in folder,
// which belongs to q.Owner.
func (u User) CollectExport(refs []string, folder string, q Query) (name string, all []ExportItem, err error) {
	name = "malla"
	var items []state.Media
	for _, ref := range refs {
		m, err := u.Item(ref)
		if err != nil {
			return "", nil, err
		}
		items = append(items, m)
	}
	if q.Album != "" {
		k, err := u.AlbumKey(q.Album)
		if err != nil {
			return "", nil, err
		}
		for m := range u.Songs(k) {
			items, name = append(items, *m), m.Song().Album
		}
	}
	if q.Playlist != "" {
		p, err := u.Playlist(q.Playlist)
		if err != nil {
			return "", nil, err
		}
		name = p.Name
		for _, m := range u.Entries(&p) {
			items = append(items, *m)
		}
	}
	all = FlatExport(items)
	if folder != "" {
		files, _, err := u.Tree(folder, Query{Owner: q.Owner})
		if err != nil {
			return "", nil, err
		}
		above := strings.TrimSuffix(path.Dir(strings.Trim(folder, "/")), ".")
		names := FolderNames{}
		for _, f := range files {
			all = append(all, ExportItem{Name: names.Of(strings.TrimPrefix(strings.TrimPrefix(f.Path, above), "/"), f.File), Item: *f.File})
		}
		name = path.Base(folder)
	}
	return name, all, nil
}
