package originals

import (
	"path/filepath"
	"slices"
	"strings"
)

// keptFormats has the extensions that a film keeps, and their formats. Other programs take a film with another name for a new one.
var keptFormats = map[string]string{".mkv": "mkv", ".mk3d": "mkv", ".mp4": "mp4", ".m4v": "mp4", ".mov": "mov"}

// FilmName returns the name and the format of the result that replaces a film.
func FilmName(name string) (newName, format string) {
	ext := filepath.Ext(name)
	if format, ok := keptFormats[strings.ToLower(ext)]; ok {
		return name, format
	}
	return strings.TrimSuffix(name, ext) + ".mkv", "mkv"
}

// discFolders have the streams of a disc or a camera's card, which their menus and playlists need as they are.
var discFolders = []string{"video_ts", "bdmv", "hvdvd_ts", "mpegav", "avchd", "xdroot", "m4root"}

// IsOnDisc reports whether a film is part of a copied disc or card.
func IsOnDisc(path string) bool {
	folders := strings.Split(strings.ToLower(filepath.ToSlash(filepath.Dir(path))), "/")
	return slices.ContainsFunc(folders[max(0, len(folders)-3):], func(name string) bool { return slices.Contains(discFolders, name) })
}
