package state

import (
	"cmp"
	"path"
	"slices"
)

// A FormerVideo is a video that was beside an .nfo file whose name does not say what it is about. The file may describe that
// video, and not the next one in its folder.
type FormerVideo struct {
	ID      MediaID `json:"id"`
	Path    string  `json:"path"`
	Below   string  `json:"below,omitempty"` // the path of its folder from that of the .nfo file, such as CD1
	Seconds float64 `json:"seconds"`         // its length
}

// IsAsLongAs reports whether the video may be the same film as m, by its length.
func (f FormerVideo) IsAsLongAs(m *Media) bool { return isAboutAsLong(f.Seconds, m.Content.Duration) }

const (
	maxFormerVideos = 20 // for one .nfo file, which keeps the longest
	maxFormerDepth  = 2  // folders between a video and the .nfo file, as in BDMV/STREAM
)

// FolderNFONames returns the [Caseless] names, without extension, of the .nfo files that describe the film of a folder.
func FolderNFONames(folder string) []string {
	return []string{"movie", "video_ts", "index", Caseless(folder)}
}

// FormerVideos returns the videos that an .nfo file has been separated from. Some may be back.
func (m *Media) FormerVideos() []FormerVideo {
	left, _ := deref(m.Left)
	return left
}

// remember adds a video to [Derived.Left] of nfo, a copy of a record.
func (v *View) remember(nfo, video *Media, below string) {
	if video.Content.Kind != "video" || video.Guest || video.Original != "" || video.Guessed.Get("video_kind") == "extra" {
		return
	}
	nfo.addFormerVideo(FormerVideo{video.ID, v.PathOf(video), below, video.Content.Duration})
}

func (m *Media) addFormerVideo(video FormerVideo) {
	all := slices.DeleteFunc(slices.Clone(m.FormerVideos()), func(f FormerVideo) bool { return f.ID == video.ID })
	all = append(all, video)
	slices.SortStableFunc(all, func(a, b FormerVideo) int { return cmp.Compare(b.Seconds, a.Seconds) })
	m.Left = new(all[:min(len(all), maxFormerVideos)])
}

// leaveFolder is called when a file is deleted, moved or missing from a folder. That concerns the .nfo files from before a log index.
func (t *tx) leaveFolder(gone *Media, in FolderID, before uint64) {
	v, below := t.view(), ""
	if gone.Content.Kind != "video" || v.Level() < CatalogLevel {
		return
	}
	for depth := 0; depth <= maxFormerDepth && in != ""; depth++ {
		folder, _ := v.Folder(in)
		for _, name := range FolderNFONames(folder.Name) {
			for _, old := range collect(v.SidecarsLike(gone.Owner, in, key(name+".nfo"))) {
				nfo := *old
				if v.remember(&nfo, gone, below); nfo.Left != old.Left && old.Created < before {
					sidecars.put(t, &nfo)
				}
			}
		}
		in, below = folder.Parent, path.Join(folder.Name, below)
	}
}

// rememberNeighbours is called for m, a copy of a record, before it goes to the trash or a scan moves it, so that it misses which videos leave.
func (v *View) rememberNeighbours(m *Media) {
	folder, _ := v.Folder(m.Folder)
	name := Caseless(m.FileName())
	if v.Level() < CatalogLevel || path.Ext(name) != ".nfo" || !slices.Contains(FolderNFONames(folder.Name), fileStem(name)) {
		return
	}
	v.rememberVideosIn(m, m.Folder, "", 0)
}

func (v *View) rememberVideosIn(nfo *Media, in FolderID, below string, depth int) {
	for _, video := range first(maxFormerVideos, v.VideosLike(nfo.Owner, in, ""), always[Media]) {
		v.remember(nfo, video, below)
	}
	if depth < maxFormerDepth {
		for _, f := range first(maxFormerVideos, v.FoldersIn(nfo.Owner, in), always[Folder]) {
			v.rememberVideosIn(nfo, f.ID, path.Join(below, f.Name), depth+1)
		}
	}
}

// keepFormerVideos is called when m, a copy of a record, overwrites a file. Its content does not matter: programs save a file
// by emptying it first, and one that is corrected has the name of the present film.
func (m *Media) keepFormerVideos(old *Media) {
	for _, video := range old.FormerVideos() {
		m.addFormerVideo(video)
	}
}

// leaveEarlierFolders is called when the mesh has reached CatalogLevel.
func (t *tx) leaveEarlierFolders() {
	for m := range media.Each(t.records, "id", "") {
		if m.MissingAt != 0 {
			t.leaveFolder(m, m.Folder, t.index+1)
		}
	}
	for x := range trash.Each(t.records, "id", "") {
		if dir, _ := cutPath(x.Media.Path); x.Media.Path != "" {
			if f, ok := t.view().FolderAt(x.Media.Owner, dir); ok {
				t.leaveFolder(&x.Media, f.ID, x.Index)
			}
		}
	}
}
