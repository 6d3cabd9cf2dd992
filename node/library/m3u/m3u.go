// Package m3u imports and exports playlist files. It writes M3U, and reads M3U, PLS, XSPF, WPL and
// ASX. It is a front end of package library and does not depend on any other front end.
package m3u

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"path"
	"strings"

	"malla/cluster/state"
	"malla/node/library"
)

// A file is the content of a playlist file: a path and a title for each song.
type file struct {
	name  string // empty if the file does not name the playlist
	lines []line
}

type line struct{ path, title string }

// write encodes the playlist as M3U in UTF-8.
func (l file) write(lengths []float64) []byte {
	var text bytes.Buffer
	fmt.Fprintf(&text, "#EXTM3U\n#PLAYLIST:%s\n", oneLine(l.name))
	for i, line := range l.lines {
		fmt.Fprintf(&text, "#EXTINF:%.0f,%s\n%s\n", math.Round(lengths[i]), oneLine(line.title), line.path)
	}
	return text.Bytes()
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// fileName returns the last element of the line's Unix path, Windows path or URL.
func (l line) fileName() string {
	name := l.paths()[0]
	return name[strings.LastIndexAny(name, `/\`)+1:]
}

// songTitle returns the title of m as players show it: "Artist - Title".
func songTitle(m *state.Media) string {
	song := m.Song()
	title := library.Isolated(cmp.Or(song.Title, stemOf(m.Name)))
	if song.Artist == "" {
		return title
	}
	return library.Isolated(song.Artist) + " - " + title
}

func stemOf(name string) string { return strings.TrimSuffix(name, path.Ext(name)) }

// Import creates a playlist from a playlist file. If name is empty, it uses the name in the file.
// It also returns the songs that are not in the library.
func Import(u library.User, name string, data []byte) (made state.Playlist, missing []string, err error) {
	list := parse(data)
	if len(list.lines) == 0 {
		return made, nil, state.Errorf(state.Invalid, "the file lists no songs: it must be an M3U, PLS, XSPF, WPL or ASX playlist")
	}
	found, missing := match(list.lines, func(yield func(*state.Media) bool) {
		for m := range u.View().AllOf(u.ID) {
			if m.IsLadder() {
				continue
			}
			there := *m
			if m.Within == nil { // a playlist names the whole file, which stands for all its cue tracks
				there.Path = u.View().PathOf(m)
			}
			if !yield(&there) {
				return
			}
		}
	})
	if len(found) == 0 {
		return made, nil, state.Errorf(state.NotFound, "no song of the playlist is in your library: upload its songs first")
	}
	made, err = u.AddPlaylist(cmp.Or(strings.TrimSpace(name), list.name, "Playlist"), expandCueTracks(u, found))
	return made, missing, err
}

// expandCueTracks replaces each item that a cue sheet splits with its cue tracks.
func expandCueTracks(u library.User, items []state.MediaID) (all []state.MediaID) {
	for _, id := range items {
		m, ok := u.View().Media(id)
		if !ok || !m.HasCueTracks() {
			all = append(all, id)
			continue
		}
		for song := range u.View().CueTracksOf(&m) {
			all = append(all, song.ID)
		}
	}
	return all
}

// Export returns the file name and content of a playlist as M3U. The songs have the same file names
// as in an archive of the playlist.
func Export(u library.User, id string) (name string, data []byte, err error) {
	p, err := u.Playlist(id)
	if err != nil {
		return "", nil, err
	}
	list := file{name: p.Name}
	var lengths []float64
	names := library.FileNames{}
	for _, m := range u.Entries(&p) {
		name, _ := names.Of(m)
		list.lines = append(list.lines, line{"./" + name, songTitle(m)}) // a name that starts with # would be read as a comment
		lengths = append(lengths, m.Content.Duration)
	}
	return library.FileNamed(p.Name, "m3u8"), list.write(lengths), nil
}
