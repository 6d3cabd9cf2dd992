package state

import (
	"slices"
)

// A FormerVideo is a video that has left the folder of an .nfo file whose name does not say what it is about. The file may
// describe that video, and not the next one in the folder.
type FormerVideo struct {
	Path    string  `json:"path"`
	Seconds float64 `json:"seconds"` // its length
}

// maxFormerVideos is the number of videos that an .nfo file remembers. They are the first that left.
const maxFormerVideos = 20

// FolderNFONames returns the [Caseless] names, without extension, of the .nfo files that describe the film of a folder.
func FolderNFONames(folder string) []string {
	return []string{"movie", "video_ts", "index", Caseless(folder)}
}

// FormerVideos returns the videos that have left the folder of an .nfo file since it got there, and that cannot be video
// because they have another length.
func (m *Media) FormerVideos(video *Media) []FormerVideo {
	left, _ := deref(m.Left)
	return slices.DeleteFunc(slices.Clone(left), func(gone FormerVideo) bool { return isAboutAsLong(gone.Seconds, video.Content.Duration) })
}

// leaveFolder is called when a file is deleted or moved from a folder. That concerns the .nfo files from before a log index.
func (t *tx) leaveFolder(gone *Media, in FolderID, before uint64) {
	v := t.view()
	if gone.Content.Kind != "video" || gone.Guest || gone.Original != "" || gone.Guessed.Get("video_kind") == "extra" ||
		in == "" || v.Level() < CatalogLevel {
		return
	}
	folder, _ := v.Folder(in)
	video := FormerVideo{v.PathOf(gone), gone.Content.Duration}
	for _, name := range FolderNFONames(folder.Name) {
		for _, old := range collect(v.SidecarsLike(gone.Owner, in, key(name+".nfo"))) {
			if left, _ := deref(old.Left); old.Created < before && len(left) < maxFormerVideos && !slices.Contains(left, video) {
				nfo := *old
				nfo.Left = new(append(slices.Clone(left), video))
				sidecars.put(t, &nfo)
			}
		}
	}
}

// leaveEarlierFolders is called when the mesh has reached CatalogLevel.
func (t *tx) leaveEarlierFolders() {
	for x := range trash.each(t.records, "id", "") {
		if dir, _ := cutPath(x.Media.Path); x.Media.Path != "" {
			if f, ok := t.view().FolderAt(x.Media.Owner, dir); ok {
				t.leaveFolder(&x.Media, f.ID, x.Index)
			}
		}
	}
}
