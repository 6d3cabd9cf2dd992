package originals

import (
	"path/filepath"
	"regexp"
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

// onDisc matches the files of DVDs, Blu-ray discs, Video CDs and the cards of cameras.
var onDisc = regexp.MustCompile(`(?i)/(video_ts|hvdvd_ts|bdmv|bdav|mpegav|xdroot|m4root)/|/vts_\d\d_\d\.vob$|/video_ts\.vob$`)

// IsOnDisc reports whether a film is part of a copied disc or card, whose menus and playlists need it as it is.
func IsOnDisc(path string) bool { return onDisc.MatchString(filepath.ToSlash(path)) }
