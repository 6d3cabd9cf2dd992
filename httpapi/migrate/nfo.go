package migrate

import (
	"cmp"
	"context"
	"encoding/xml"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"
)

// nfo is the sidecar file that Kodi, Jellyfin and other tools write for a film or episode.
type nfo struct {
	XMLName xml.Name
	Title   string  `xml:"title"`
	Series  string  `xml:"showtitle"`
	Season  int     `xml:"season"`
	Episode int     `xml:"episode"`
	Rating  float64 `xml:"userrating"` // 0 to 10
	Plays   int     `xml:"playcount"`
	Played  string  `xml:"lastplayed"`
	Resume  struct {
		Position float64 `xml:"position"`
	} `xml:"resume"`
}

// maxNFOSize is the maximum size of an .nfo file, in bytes. Larger ones are skipped.
const maxNFOSize = 1 << 20

// ReadFolder reads user data for films and episodes from the .nfo files below dir. The paths of
// those files identify the videos.
func ReadFolder(ctx context.Context, dir string) (*UserData, error) {
	l := &UserData{Program: "the .nfo files"}
	whole, err := filepath.Abs(dir)
	if err != nil {
		return nil, fmt.Errorf("find %s: %w", dir, err)
	}
	top, name := os.DirFS(whole), filepath.Base(whole)
	err = fs.WalkDir(top, ".", func(at string, d fs.DirEntry, err error) error {
		if err != nil || ctx.Err() != nil {
			return fmt.Errorf("read %s: %w", at, cmp.Or(err, ctx.Err()))
		}
		if d.IsDir() || !strings.EqualFold(path.Ext(at), ".nfo") {
			return nil
		}
		f, ok, err := readNFO(top, at)
		if err != nil {
			return fmt.Errorf("read %s: %w", at, err)
		}
		if ok {
			f.Path = path.Join(name, f.Path) // a folder name makes matching much more reliable
			l.Files = append(l.Files, f)
		}
		return nil
	})
	return l, err
}

// readNFO parses an .nfo file. It returns false if the file describes a series or is not XML, such
// as release notes.
func readNFO(top fs.FS, at string) (f File, ok bool, err error) {
	info, err := fs.Stat(top, at)
	if err != nil || info.Size() > maxNFOSize {
		return f, false, err
	}
	data, err := fs.ReadFile(top, at)
	if err != nil {
		return f, false, err
	}
	text := strings.TrimPrefix(string(data), "\ufeff")
	d := xml.NewDecoder(strings.NewReader(text))
	d.Strict, d.Entity = false, xml.HTMLEntity
	var told nfo
	if err := d.Decode(&told); err != nil || told.XMLName.Local != "movie" && told.XMLName.Local != "episodedetails" {
		return f, false, nil
	}
	f = File{
		Path: strings.TrimSuffix(at, path.Ext(at)) + ".nfo", Title: told.Title, Series: told.Series, Season: told.Season, Episode: told.Episode,
		Rating: int(told.Rating * tenTo100), Plays: told.Plays, Position: told.Resume.Position, Seen: told.Plays > 0 && told.Resume.Position == 0,
	}
	for _, form := range []string{time.DateTime, time.DateOnly} {
		if at, err := time.ParseInLocation(form, told.Played, time.Local); err == nil {
			f.Played = at
			break
		}
	}
	return f, true, nil
}
