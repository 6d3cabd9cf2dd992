package state

import "slices"

// Folder kinds that users can choose when malla detects the wrong one.
const (
	SeriesFolder = "series" // with or without season folders
	FilmFolder   = "films"
	VideoFolder  = "videos" // home videos
	AlbumFolder  = "album"
	BookFolder   = "audiobook"
)

// FolderKinds lists all folder kinds.
var FolderKinds = []string{SeriesFolder, FilmFolder, VideoFolder, AlbumFolder, BookFolder}

// SetFolderKind sets the kind of a folder and of everything below it. An empty kind restores
// automatic detection.
type SetFolderKind struct {
	Owner UserID   `json:"owner"`
	ID    FolderID `json:"id"`
	Kind  string   `json:"kind,omitempty"`
}

func (SetFolderKind) level() int { return ArrivalLevel }

func (c SetFolderKind) apply(t *tx) (string, error) {
	f := folders.Get(t.records, "id", key(string(c.ID)))
	if f == nil || f.Owner != c.Owner {
		return "", Errorf(NotFound, "no such folder")
	}
	if c.Kind != "" && !slices.Contains(FolderKinds, c.Kind) {
		return "", InvalidField("kind", "must be series, films, videos, album, audiobook or empty")
	}
	now := *f
	now.Kind, now.Modified = c.Kind, t.index
	folders.put(t, &now)
	return string(f.ID), nil
}
