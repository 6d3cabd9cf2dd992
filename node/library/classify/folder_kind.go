package classify

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"malla/cluster/state"
	"malla/node/library/naming"
)

// tagsForKind returns the derived tags for a folder whose kind the user has set.
func (f Folder) tagsForKind() []map[string]string {
	f.Mixed = false
	var tags []map[string]string
	switch f.Kind {
	case state.AlbumFolder, state.BookFolder:
		tags = f.album()
	case state.SeriesFolder:
		tags = f.series()
	default:
		kind := map[string]string{state.FilmFolder: naming.Film, state.VideoFolder: naming.HomeVideo}[f.Kind]
		for range f.Files {
			tags = append(tags, map[string]string{kindTag: kind})
		}
	}
	return tags
}

// album returns tags that put all songs on one album, whatever their own tags say.
func (f Folder) album() []map[string]string {
	tags := f.songs()
	a := parseAlbumName(path.Base(f.Path), "")
	all := make([]song, len(f.Files))
	for i, one := range f.Files {
		tags[i]["album"] = a.title
		delete(tags[i], "album_artist")
		m := *one.Item
		m.Guessed, m.Edited = state.TagsOf(tags[i]), ""
		all[i] = song{m.Song(), one.In, tags[i]}
		if f.Kind == state.BookFolder {
			tags[i]["genre"] = "Audiobook"
		}
	}
	if a.artist == "" {
		deriveAlbumArtist(all, true)
		return tags
	}
	for i := range tags {
		tags[i]["album_artist"] = a.artist
	}
	return tags
}

// series returns tags for episodes. It numbers them by their names, or failing that in sort order.
func (f Folder) series() []map[string]string {
	tags := make([]map[string]string, len(f.Files))
	about := f.title()
	var seasons []string // subfolders without a season number
	order := make([]int, len(f.Files))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int {
		return strings.Compare(state.NaturalKey(f.Files[a].In), state.NaturalKey(f.Files[b].In))
	})
	last := map[int]int{} // season -> episode
	for _, i := range order {
		in := f.Files[i].In
		t := naming.Parse(path.Join(f.Path, in), f.Next)
		season, episode := t.Season, t.Episode
		if dir := path.Dir(in); season == naming.None {
			if season = 1; dir != "." {
				if !slices.Contains(seasons, dir) {
					seasons = append(seasons, dir)
				}
				season = slices.Index(seasons, dir) + 1
			}
		}
		if episode == naming.None && t.Date == "" {
			episode = last[season] + 1
		}
		last[season] = max(last[season], episode)
		tags[i] = map[string]string{seriesTag: about.Title, seasonTag: strconv.Itoa(season)}
		if episode != naming.None {
			tags[i][episodeTag] = strconv.Itoa(episode)
		}
		if about.Year > 0 {
			tags[i]["date"] = strconv.Itoa(about.Year)
		}
	}
	return tags
}
