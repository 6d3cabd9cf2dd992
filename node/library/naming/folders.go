package naming

import "strings"

// Library types, as indicated by folder names.
const (
	mixedLibrary = iota
	filmLibrary
	seriesLibrary
)

// A folderInfo holds what the parent folders say about a file.
type folderInfo struct {
	title   string
	key     string // the normalized title; see [keyOf]
	year    int
	season  int
	library int
	extra   bool
	home    bool  // inside a folder of home videos
	byDate  bool  // inside a folder that is named after the year or month of the file
	disc    bool  // inside a DVD or Blu-ray structure
	release bool  // the title comes from a release name
	folder  Title // the parsed name of the last folder with a title
}

var (
	filmFolders = set(
		`movie movies film films filme filmes pelicula peliculas película películas pelis cine kino cinema filmy фильмы 映画 电影 電影 shorts documentaries dokus`)
	seriesFolders = set(
		`tv television shows series serie serien séries série seriale serials сериалы сериал 剧集 電視劇 电视剧 ドラマ dizi diziler cartoons sitcoms tvshows tvseries`)
	otherFolders = set(
		`video videos media mediathek library download downloads temp tmp incoming complete completed unsorted torrents server home data mnt anime animes アニメ аниме`)
	// folderQualifiers are words that may accompany those above: 4K Movies.
	folderQualifiers = set(`my new old hd 4k uhd 3d sd kids foreign classic english german french spanish`)

	// homeFolders hold home videos. They are normalized with [keyOf].
	homeFolders = set(`homevideo homevideos homemovies familyvideos familymovies personalvideos privatevideos dcim cameraroll camerauploads
		heimvideos familienvideos privatvideos videoscaseros videosfamiliares videosdefamille filmsdefamille домашнеевидео 家庭视频`)

	specials = set(`special specials especiales sonderfolgen speciali spéciaux specjalne спецвыпуски 特典 ova ovas minisodes webisodes`)
	extras   = set(`trailer trailers featurette featurettes interview interviews scenes shorts extra extras bonus other sample samples clips
		deletedscenes deleted behindthescenes makingof themevideos backdrops bonusfeatures specialfeatures`)
	discs = set(`bdmv stream videots disc disk cd dvd avchd private mpegav`)
)

// IsSeason reports whether folder is the name of a season folder.
func IsSeason(folder string) bool {
	var t text
	t.tokenize(folder)
	n, _ := t.seasonFolder()
	return n != none
}

// seasonFolder parses the name of a season folder: just the season, plus any release tags.
func (t *text) seasonFolder() (n int, ok bool) {
	if len(t.tokens) == 0 {
		return none, false
	}
	if specials[t.low] || t.low == "extras de la serie" {
		return 0, true
	}
	n, end, ok := t.season(0)
	if !ok || t.word(0) == "t" || end < len(t.tokens) && t.tokens[end].glued {
		return none, false // S1m0ne
	}
	if t.word(0) == "series" && end < len(t.tokens) && t.tokens[end].bracket == none && !t.dash(end) && !t.isNoise(end) && !t.isFlag(end) {
		return none, false // Series 7 The Contenders
	}
	if _, _, found := t.episode(end); found {
		return none, false // a folder for one episode
	}
	return n, true
}

// libraryType recognizes a generic folder name and returns what the folder holds: films, series or both.
func (t *text) libraryType() (sort int, ok bool) {
	for i := range t.tokens {
		switch word := t.word(i); {
		case seriesFolders[word]:
			sort, ok = seriesLibrary, true
		case filmFolders[word]:
			if !ok || sort == mixedLibrary {
				sort = filmLibrary
			}
			ok = true
		case otherFolders[word]:
			ok = true
		case !folderQualifiers[word] && !folderQualifiers[t.run(i)] && (t.tokens[i].bracket == none || t.digits(i) == 4 && t.tokens[i].num != none):
			return mixedLibrary, false
		}
	}
	return sort, ok
}

// parseFolders parses the parent folders of a file, from the top down.
func parseFolders(names []string, next int) (p folderInfo) {
	p.season = none
	r := parser{text: &text{}, nextYear: next}
	camera := false // a camera's memory card is laid out like a disc
	for i, name := range names {
		r.tokenize(name)
		if p.library != seriesLibrary && homeFolders[keyOf(name)] {
			p = folderInfo{season: none, home: true}
			continue
		}
		if sort, ok := r.libraryType(); ok && (p.title == "" || sort != mixedLibrary) {
			home := p.home && sort == mixedLibrary
			if sort == mixedLibrary {
				sort = p.library
			}
			p = folderInfo{season: none, library: sort, home: home}
			continue
		}
		bare := strings.ReplaceAll(r.low, " ", "")
		season, isSeason := r.seasonFolder()
		if n, ok := r.number(0, 2); ok && len(r.tokens) == 1 && p.title != "" && p.library != filmLibrary {
			season, isSeason = n, true // Show/1
		}
		switch {
		case discs[strings.TrimRight(bare, "0123456789")]:
			camera = camera || r.low == "avchd"
			p.disc = !camera
		case isSeason && (p.title != "" || season > 0 && !weakSeasons[r.word(0)] && (i == 0 || r.word(0) != "s")):
			p.season, p.extra = season, false
			if p.title == "" {
				p.setTitle(Title{Title: name, Season: None, Episode: None, Last: None})
			}
		case extras[bare]:
			p.extra = true
			if p.title == "" {
				p.setTitle(Title{Title: name, Season: None, Episode: None, Last: None})
			}
		case p.release && r.isScrambled(): // left by a program that unpacked the release
		default:
			read, release := r.folder()
			if p.season != none && !release {
				continue // a subfolder of a season
			}
			p.release, p.extra = release, false
			p.setTitle(read)
		}
	}
	return p
}

func (p *folderInfo) setTitle(t Title) {
	p.title, p.key, p.year, p.folder = t.Title, keyOf(t.Title), t.Year, t
	if t.Season != none {
		p.season = t.Season
	}
}

// folder parses a folder name that contains a title. release reports whether it also has release
// tags or an episode number.
func (r *parser) folder() (read Title, release bool) {
	r.place = folderInfo{season: none}
	r.begin()
	h, found := r.findSeasonEpisode()
	if !found {
		h, found = r.findSeason()
	}
	release = r.noise < len(r.tokens)
	if !found {
		return r.film(r.from, r.noise), release
	}
	read = r.film(r.from, min(h.from, r.noise))
	read.Kind, read.Season, read.Episode, read.Last = Episode, h.season, h.episode, h.last
	return read, release || h.episode != none
}
