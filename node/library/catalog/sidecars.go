package catalog

import (
	"fmt"
	"iter"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"

	"malla/cluster/state"
	"malla/node/library/classify"
	"malla/node/library/naming"
	"malla/node/library/sidecar"
)

// Groups that an item can represent, besides itself.
const (
	OfAlbum  = "album"
	OfArtist = "artist"
	OfSeries = "series"
	OfSeason = "season"
)

// Roles of sidecar files.
const (
	NFO       = "nfo"
	Poster    = "poster"    // or the cover of an album
	Backdrop  = "backdrop"  // a wide image without text, for the top of a page
	Landscape = "landscape" // a wide image for lists
	Logo      = "logo"      // the title on a transparent background
)

// Sidecars finds the .nfo files and images of one item. It is not safe for concurrent use.
type Sidecars struct {
	view   *state.View
	item   *state.Media
	title  naming.Title // of a video
	parsed naming.Title // what the path alone says; only describe sets it
	opened []*directory
	late   bool // see isTooLate
	among  bool // see ageAmongFolders
	// Results of ownsFolder, filmFolders and seriesFolders.
	owns         *bool
	isSuccessor  bool // it owns the folder only because another film is missing, whose pictures those may be
	film, series []state.Folder
}

// SidecarsOf returns the sidecar files of an item. Those of a conversion are those of its original, even if that is deleted.
func SidecarsOf(v *state.View, m *state.Media) *Sidecars {
	m = v.MainVersion(m)
	if m.Content.Kind != "video" {
		return &Sidecars{view: v, item: m}
	}
	return &Sidecars{view: v, item: v.InFormerPlace(m), title: TitleOf(v, m)}
}

// Assign yields the files that have a role for the item or, if of is not empty, for its album, artist, series
// or season. The best comes first. It is the only rule for this, and depends on nothing but the view.
//
// The names are those that Kodi and Jellyfin read, in any case. A name that does not say what it is for, such
// as movie.nfo or poster.jpg, counts only if its folder has nothing but that film.
func (s *Sidecars) Assign(of, role string) iter.Seq[*state.Media] {
	return func(yield func(*state.Media) bool) {
		if s.view.ParentOf(s.item).Folder == "" {
			return
		}
		var found []*state.Media // a file may match several names
		for _, p := range s.places(of, role) {
			for f := range s.open(p.folder).named(p.stems) {
				if !hasRole(f, role) || slices.Contains(found, f) || of == "" && s.isTooLate(f, p, role) || p.unless != nil && p.unless(f) {
					continue
				}
				if found = append(found, f); !yield(f) {
					return
				}
			}
		}
	}
}

// Description returns the best .nfo file that is a description and not release notes, or nil.
func (s *Sidecars) Description(of string) *state.Media {
	for f := range s.Assign(of, NFO) {
		if isDescription(f) && s.heeds(f) {
			return f
		}
	}
	return nil
}

// heeds reports whether another file may affect the item. That of a guest must not change what the owner's are taken for.
func (s *Sidecars) heeds(other *state.Media) bool { return !other.Guest || s.item.Guest }

// IsNFO reports whether a file has the name of an .nfo file.
func IsNFO(name string) bool { return strings.EqualFold(path.Ext(name), ".nfo") }

func isDescription(nfo *state.Media) bool {
	return nfo.Content.Tags != "" && nfo.Content.Tags.Get(sidecar.KindTag) != sidecar.NotesNFO
}

func hasRole(f *state.Media, role string) bool {
	if role == NFO {
		return IsNFO(f.FileName())
	}
	return strings.HasPrefix(f.Content.Type, "image/") || f.Looks.Has(state.Poster)
}

// A place is where sidecar files may be.
type place struct {
	folder state.FolderID
	stems  []string                // file names without extension, [state.Caseless], in order of preference
	unless func(*state.Media) bool // rejects a file; may be nil
}

var (
	backdrops  = []string{"fanart", "backdrop", "background", "art", "fanart1", "backdrop1"}
	landscapes = []string{"landscape", "thumb"}
	posters    = []string{"poster", "folder", "cover", "default"}

	// imageNames maps each role to the names of its images, in order of preference.
	imageNames = map[string][]string{
		Poster:    posters,
		Backdrop:  slices.Concat(backdrops, landscapes),
		Landscape: slices.Concat(landscapes, backdrops),
		Logo:      {"logo", "clearlogo"},
	}
	albumCovers  = []string{"cover", "folder", "front", "album", "albumart", "poster", "default", "jacket", "albumartsmall"}
	artistImages = []string{"artist", "folder", "poster"}
)

// ImageNames returns the names that images with a role have in the folder of a film, without extensions.
func ImageNames(role string) []string { return imageNames[role] }

// IsSharedImage reports whether an image with this name, without its extension, may represent its whole folder.
func IsSharedImage(stem string) bool {
	stem = state.Caseless(stem)
	return stem == "movie" || stem == "show" || slices.Contains(albumCovers, stem) ||
		slices.Contains(imageNames[Backdrop], stem) || slices.Contains(imageNames[Logo], stem)
}

func (s *Sidecars) places(of, role string) []place {
	switch video := s.item.Content.Kind == "video"; {
	case of == OfArtist && role == NFO:
		return []place{{folder: FolderOfArtist(s.view, s.item), stems: []string{"artist"}}}
	case of == OfArtist:
		return []place{{folder: FolderOfArtist(s.view, s.item), stems: artistImages}}
	case of == OfAlbum && role == NFO:
		return []place{{folder: FolderOfAlbum(s.view, s.item), stems: []string{"album"}}}
	case of == OfAlbum:
		return s.coverPlaces(FolderOfAlbum(s.view, s.item))
	case !video && of != "":
		return nil
	case !video:
		return s.songPlaces(role)
	case of == OfSeries:
		return s.seriesPlaces(role)
	case of == OfSeason:
		return s.seasonPlaces(role)
	}
	return append(s.placesOfConversion(role), s.videoPlaces(role)...)
}

func (s *Sidecars) songPlaces(role string) []place {
	file := s.view.ParentOf(s.item)
	own := []place{{folder: file.Folder, stems: []string{stemOf(state.Caseless(file.FileName()))}}}
	if role != Poster {
		return own
	}
	all := append(s.coverPlaces(file.Folder), own...)
	if album := FolderOfAlbum(s.view, file); album != file.Folder {
		all = append(all, s.coverPlaces(album)...)
	}
	return all
}

// coverPlaces returns where the cover of an album is, given its folder. An image with any other name is not
// one, because the folder may hold private pictures, and a link to a song shows its cover.
func (s *Sidecars) coverPlaces(folder state.FolderID) []place {
	if s.open(folder).isEmpty() && len(s.artFolders(folder)) == 0 {
		return nil
	}
	song, stems := s.item.Song(), slices.Clone(albumCovers)
	if !s.isOnAlbum(song) {
		return []place{{folder: folder, stems: stems}}
	}
	f, _ := s.view.Folder(folder)
	for _, name := range []string{song.Album, song.By() + " - " + song.Album, f.Name} {
		stems = append(stems, withSuffixes(state.Caseless(name), "", " cover", " front", "-cover", "-front", " - cover", " - front")...)
	}
	all := []place{{folder: folder, stems: stems}}
	for _, art := range s.artFolders(folder) {
		all = append(all, place{folder: art, stems: stems})
	}
	return all
}

// isOnAlbum reports whether a song is more than a recording in some folder: it names its album, or is one of several tracks.
func (s *Sidecars) isOnAlbum(song state.Song) bool {
	if own := (state.Media{Content: s.item.Content, Edited: s.item.Edited}); own.Song().Album != "" {
		return true
	}
	if song.Album == "" || song.Track == 0 {
		return false
	}
	for other := range s.view.Songs(s.item.StoredAlbumKey()) {
		if other.ID != s.item.ID {
			return other.Song().Track > 0
		}
	}
	return false
}

func withSuffixes(stem string, suffixes ...string) []string {
	all := make([]string, len(suffixes))
	for i, suffix := range suffixes {
		all[i] = stem + suffix
	}
	return all
}

// IsArtFolder reports whether a folder with this name holds the artwork of its parent.
func IsArtFolder(name string) bool {
	return slices.Contains([]string{"artwork", "art", "covers", "scans", "images"}, strings.ToLower(name))
}

func (s *Sidecars) artFolders(in state.FolderID) (all []state.FolderID) {
	below, _ := s.subfolders(in)
	for _, f := range below {
		if IsArtFolder(f.Name) {
			all = append(all, f.ID)
		}
	}
	return all
}

// videoPlaces returns where the files of a film, an episode or another video are.
func (s *Sidecars) videoPlaces(role string) (all []place) {
	folders := s.filmFolders()
	var own []string
	for _, stem := range s.stems() {
		own = append(own, ownNames(stem, role)...)
	}
	all = append(all, place{folder: s.item.Folder, stems: own})
	if s.title.Kind == naming.Extra || s.title.Kind == naming.Episode && role != Poster {
		return all
	}
	top := folders[len(folders)-1]
	// The folder of any other clip may hold private pictures, and a link shows the poster.
	published := s.title.Kind == naming.Episode || s.title.Kind == naming.Film && (s.title.Year != 0 || sameTitle(s.title.Title, top.Name))
	foreign := func(f *state.Media) bool {
		return !s.ownsFolder() || role == NFO && s.contradicts(f) || role != NFO && s.isSuccessor
	}
	for i, f := range folders {
		shared := imageNames[role]
		if role == Poster {
			shared = append(slices.Clip(shared), "movie")
		}
		if role == NFO {
			shared = state.FolderNFONames(f.Name)
		} else if published {
			shared = slices.Concat(shared, ownNames(state.Caseless(f.Name), role))
		}
		if i > 0 {
			shared = slices.Concat(own, shared)
		}
		all = append(all, place{f.ID, shared, foreign})
	}
	if role != NFO && published {
		for _, art := range s.artFolders(top.ID) {
			all = append(all, place{art, imageNames[role], foreign})
		}
	}
	return all
}

// ownNames returns the names that files with a role have if they are named after a video.
func ownNames(stem, role string) []string {
	switch role {
	case NFO:
		return []string{stem}
	case Poster:
		return withSuffixes(stem, "-poster", "-cover", "-folder", "-thumb", "")
	}
	return withSuffixes(stem+"-", imageNames[role]...)
}

var partSuffix = regexp.MustCompile(`^(.+?)([ _.-]*[(\[]?(?:cd|dvd|part|pt|dis[ck])[ _.-]*|[ _.-]+)(?:\d{1,2}|[a-d])([)\]]?)$`)

// stems returns the names that a video's files can be named after: its own, that of its first part, and its own
// without the part or the version.
func (s *Sidecars) stems() []string {
	stem := stemOf(state.Caseless(s.item.FileName()))
	all := []string{stem}
	if s.title.Part > 0 {
		if found := partSuffix.FindStringSubmatch(stem); found != nil {
			stem = found[1]
			all = append(all, stem, stem+found[2]+"1"+found[3])
		}
	}
	if i := strings.LastIndex(stem, " - "); i > 0 && s.title.Kind == naming.Film && len(s.title.Versions) > 0 {
		all = append(all, stem[:i])
	}
	return all
}

// contradicts reports whether a movie.nfo is about a film of another year and title than the video's name.
func (s *Sidecars) contradicts(nfo *state.Media) bool {
	year, ok := numberIn(nfo.Content.Tags.Get("date"), yearDigits)
	if !ok {
		return false
	}
	named := parse(s.view.PathOf(s.item))
	return named.Year != 0 && max(year-named.Year, named.Year-year) > 1 && !sameTitle(nfo.Content.Tags.Get("title"), named.Title) &&
		!sameTitle(parse(s.view.PathOfFolder(s.item.Folder)+".mkv").Title, named.Title)
}

// filmFolders returns the folder of a video and, if that is only a part such as CD1 or VIDEO_TS, those above
// it up to the folder of the film.
func (s *Sidecars) filmFolders() []state.Folder {
	if s.film == nil {
		s.film = filmFolders(s.view, s.item.Folder)
	}
	return s.film
}

func filmFolders(v *state.View, id state.FolderID) []state.Folder {
	f, ok := v.Folder(id)
	if !ok {
		return []state.Folder{{ID: id}}
	}
	all := []state.Folder{f}
	if !IsPart(f.Name) {
		return all
	}
	where := v.PathOfFolder(id)
	for range strings.Count(where, "/") - strings.Count(classify.WholeFolder(where), "/") {
		f, _ = v.Folder(f.Parent)
		all = append(all, f)
	}
	return all
}

// maxExtras is the maximum number of files in a folder that belongs to one film, unless it is that of a disc.
const maxExtras = 20

// ownsFolder reports whether the folder of a video has nothing but that video, its extras, parts and versions.
func (s *Sidecars) ownsFolder() bool {
	if s.owns == nil {
		folders := s.filmFolders()
		own := sync.OnceValue(func() naming.Title { return namedTitle(s.view, s.item) })
		s.owns = new(s.hasOnly(own, folders[len(folders)-1].ID))
	}
	return *s.owns
}

func (s *Sidecars) hasOnly(title func() naming.Title, in state.FolderID) bool {
	looked := 0
	for m := range s.view.Neighbours(s.item, in) {
		if !s.heeds(m) || m.Guessed.Get(kindTag) == naming.Extra || s.view.MainVersion(m) != m {
			continue
		}
		own := title()
		if looked++; looked >= maxExtras || m.Content.Kind != "video" || own.Kind != naming.Film {
			return false
		}
		t := namedTitle(s.view, m)
		switch isOfThatYear := t.Kind == own.Kind && t.Year == own.Year; {
		case t.Kind == naming.Extra, isOfThatYear && sameTitle(t.Title, own.Title):
		case s.succeeds(m), m.MissingAt != 0 && isOfThatYear && own.Year != 0 && alike(t.Title, own.Title):
			s.isSuccessor = true
		default:
			return false
		}
	}
	below, ok := s.subfolders(in)
	return (ok || s.among) && !slices.ContainsFunc(below, func(f *state.Folder) bool {
		return IsPart(f.Name) && len(filmFolders(s.view, f.ID)) > 1 && !s.hasOnly(title, f.ID)
	})
}

func (s *Sidecars) seriesPlaces(role string) (all []place) {
	folders := s.seriesFolders()
	if role == NFO {
		for _, f := range folders {
			all = append(all, place{f.ID, []string{"tvshow"}, func(nfo *state.Media) bool { return !s.mayDescribe(f, nfo) }})
		}
		return all
	}
	stems := slices.Concat(imageNames[role], withSuffixes("season-all-", imageNames[role][0]))
	if role == Poster {
		stems = append(stems, "show", "season-all")
	}
	top := folders[len(folders)-1]
	for _, f := range []state.Folder{top, folders[0]}[:min(2, len(folders))] {
		if f.ID != state.Root {
			all = append(all, place{folder: f.ID, stems: stems})
		}
	}
	for _, art := range s.artFolders(top.ID) {
		all = append(all, place{folder: art, stems: stems})
	}
	return all
}

// mayDescribe reports whether a tvshow.nfo can be about the video. In a folder such as TV, which holds many
// series, it must name the one that the video's name does.
func (s *Sidecars) mayDescribe(in state.Folder, nfo *state.Media) bool {
	if seriesNamedBy(in.Name) != "" || naming.IsSeason(in.Name) {
		return true
	}
	named := parse(s.item.FileName()).Title
	return named == stemOf(s.item.FileName()) || sameTitle(named, nfo.Content.Tags.Get("title"))
}

func (s *Sidecars) seasonPlaces(role string) (all []place) {
	n, folders := s.title.Season, s.seriesFolders()
	var stems []string
	if n != naming.None {
		stems = []string{fmt.Sprintf("season%02d", n), fmt.Sprintf("season%d", n), fmt.Sprintf("season %d", n)}
	}
	if n == 0 {
		stems = append(stems, "season-specials")
	}
	var numbered []string
	for _, stem := range stems {
		numbered = append(numbered, ownNames(stem, role)...)
	}
	top := len(folders) - 1
	if role == NFO {
		otherSeason := func(nfo *state.Media) bool {
			stated, ok := numberIn(nfo.Content.Tags.Get(seasonTag), yearDigits)
			return ok && stated != n
		}
		for _, f := range folders[:top] {
			all = append(all, place{folder: f.ID, stems: append([]string{"season"}, numbered...)})
		}
		if below, _ := s.subfolders(folders[top].ID); top == 0 { // the episode is beside the folder of its season
			for _, f := range below {
				if n != naming.None && seasonNamedBy(f.Name) == n {
					all = append(all, place{folder: f.ID, stems: []string{"season"}})
				}
			}
		}
		return append(all, place{folder: folders[top].ID, stems: numbered}, place{folders[top].ID, []string{"season"}, otherSeason})
	}
	all = []place{{folder: folders[top].ID, stems: numbered}}
	for _, f := range folders[:top] {
		all = append(all, place{folder: f.ID, stems: slices.Concat(numbered, imageNames[role])})
	}
	return all
}

// maxSeriesDepth is how many folders there can be between an episode and the folder of its series.
const maxSeriesDepth = 3

// seriesFolders returns the folder of an episode and those above it, up to the folder of its series.
func (s *Sidecars) seriesFolders() []state.Folder {
	if s.series == nil {
		s.series = s.findSeriesFolders()
	}
	return s.series
}

func (s *Sidecars) findSeriesFolders() []state.Folder {
	f, ok := s.view.Folder(s.item.Folder)
	if !ok {
		return []state.Folder{{ID: s.item.Folder}}
	}
	all := []state.Folder{f}
	for len(all) <= maxSeriesDepth {
		above, ok := s.view.Folder(f.Parent)
		if !ok || !s.isInSeriesFolder(f, above) {
			break
		}
		f, all = above, append(all, above)
	}
	return all
}

// isInSeriesFolder reports whether f is a part of a series, and so the folder of the series is above it.
func (s *Sidecars) isInSeriesFolder(f, above state.Folder) bool {
	switch {
	case isSeason(f.Name):
		return true
	case s.hasSeriesNFO(f.ID):
		return false
	case isSeason(above.Name):
		return true
	}
	series := seriesNamedBy(above.Name)
	return series != "" && (s.hasSeriesNFO(above.ID) || sameTitle(series, seriesNamedBy(f.Name)))
}

func (s *Sidecars) hasSeriesNFO(in state.FolderID) bool {
	for f := range s.open(in).named([]string{"tvshow"}) {
		if IsNFO(f.FileName()) && s.heeds(f) {
			return true
		}
	}
	return false
}

// FolderOfSeries returns the folder of an episode's series.
func FolderOfSeries(v *state.View, m *state.Media) state.FolderID {
	folders := (&Sidecars{view: v, item: v.InFormerPlace(v.MainVersion(m))}).seriesFolders()
	return folders[len(folders)-1].ID
}

// FolderOfAlbum returns the album folder of a song, skipping a disc folder.
func FolderOfAlbum(v *state.View, m *state.Media) state.FolderID {
	return AlbumFolder(v, v.ParentOf(m).Folder)
}

// AlbumFolder returns the parent of a disc folder, and any other folder itself.
func AlbumFolder(v *state.View, id state.FolderID) state.FolderID {
	if f, ok := v.Folder(id); ok && f.Parent != state.Root && isDisc(f.Name) {
		return f.Parent
	}
	return id
}

// FolderOfArtist returns the parent of a song's album folder if it has the artist's name, or else "".
func FolderOfArtist(v *state.View, song *state.Media) state.FolderID {
	album, _ := v.Folder(FolderOfAlbum(v, song))
	if f, ok := v.Folder(album.Parent); ok && state.Folded(f.Name) == state.Folded(song.Song().By()) {
		return f.ID
	}
	return ""
}

func stemOf(name string) string { return strings.TrimSuffix(name, path.Ext(name)) }

// Title returns the title of the video.
func (s *Sidecars) Title() naming.Title { return s.title }
