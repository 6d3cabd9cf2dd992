package classify

import (
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"malla/cluster/state"
	"malla/node/library/naming"
)

// Names of the video tags that package library reads.
const (
	kindTag    = "video_kind"
	seriesTag  = "show"
	seasonTag  = "season_number"
	episodeTag = "episode_sort"
	partTag    = "part"
)

// videos returns the derived tags for video files.
func (f Folder) videos() []map[string]string {
	tags := make([]map[string]string, len(f.Files))
	all := make([]naming.Title, len(f.Files))
	for i, one := range f.Files {
		tags[i] = map[string]string{}
		all[i] = naming.Parse(path.Join(f.Path, one.In), f.Next)
	}
	if len(all) == 0 || f.Path == "" {
		f.numberedParts(all, tags)
		return tags
	}
	for i, one := range f.Files {
		if f.isExtra(one) {
			tags[i][kindTag] = naming.Extra
		}
	}
	for _, read := range []func([]naming.Title, []map[string]string) bool{
		f.disc, f.videoCD, f.discsOfFilm, f.homeVideos, f.numberedParts, f.numberedSeries, f.release,
	} {
		if read(all, tags) {
			break
		}
	}
	return tags
}

var samples = regexp.MustCompile(`(?:^|[-.])sample$`)

// minHomeVideo is the minimum duration of a home video that has an image of the same name. Anything
// shorter is taken for the three-second clip of a Live Photo.
const minHomeVideo = 4 // seconds

// MayBeLivePhoto reports whether m is the clip of a Live Photo if an image has the same name.
func MayBeLivePhoto(m *state.Media) bool {
	return m.Content.Kind == "video" && m.Content.Duration < minHomeVideo
}

// isExtra reports whether a video is only an extra: a theme, a sample or the clip of a Live
// Photo.
func (f Folder) isExtra(one File) bool {
	stem := strings.TrimSuffix(one.In, path.Ext(one.In))
	name := strings.ToLower(path.Base(stem))
	return name == "theme" || samples.MatchString(name) || strings.EqualFold(path.Base(path.Dir(path.Join(f.Path, one.In))), "backdrops") ||
		f.Pictures[stem] && MayBeLivePhoto(one.Item)
}

// title parses the name of the folder. It adds an extension, or the end of Tin.Owl would be taken for one.
func (f Folder) title() naming.Title { return naming.Parse(f.Path+".mkv", f.Next) }

// film sets the tags of a film named after the folder.
func (f Folder) film(tags map[string]string) { setFilm(tags, f.title()) }

func setFilm(tags map[string]string, t naming.Title) {
	tags[kindTag], tags["title"] = naming.Film, t.Title
	if t.Year > 0 {
		tags["date"] = strconv.Itoa(t.Year)
	}
}

var (
	dvd     = regexp.MustCompile(`(?i)(?:^|/)(?:VTS_(\d\d)_(\d)|VIDEO_TS)\.VOB$`)
	bluray  = regexp.MustCompile(`(?i)(?:^|/)BDMV/STREAM/\d+\.(?:m2ts|mts)$`)
	ofAVCHD = regexp.MustCompile(`(?i)(?:^|/)(?:PRIVATE|AVCHD)/`)
)

// disc recognizes a DVD or Blu-ray rip. The longest title is the film, which a DVD splits into
// several files, and the others are extras. AVCHD cameras use the same layout; their files are home
// videos.
func (f Folder) disc(_ []naming.Title, tags []map[string]string) bool {
	lengths := map[string]float64{}
	sets := make([]string, len(f.Files))
	longest := ""
	for i, one := range f.Files {
		where := path.Join(f.Path, one.In)
		switch m := dvd.FindStringSubmatch(where); {
		case ofAVCHD.MatchString(where):
			tags[i][kindTag] = naming.HomeVideo
			continue
		case m != nil && m[2] != "" && m[2] != "0":
			sets[i] = m[1]
		case m == nil && bluray.MatchString(where):
			sets[i] = where
		default:
			continue
		}
		if lengths[sets[i]] += one.Item.Content.Duration; longest == "" || lengths[sets[i]] > lengths[longest] {
			longest = sets[i]
		}
	}
	for i, one := range f.Files {
		where := path.Join(f.Path, one.In)
		if longest == "" || !dvd.MatchString(where) && !bluray.MatchString(where) || tags[i][kindTag] != "" {
			continue
		}
		f.film(tags[i])
		if sets[i] != longest {
			tags[i][kindTag] = naming.Extra
		} else if m := dvd.FindStringSubmatch(where); m != nil {
			tags[i][partTag] = m[2]
		}
	}
	return longest != "" || slices.ContainsFunc(tags, func(of map[string]string) bool { return of[kindTag] == naming.HomeVideo })
}

var ofVideoCD = regexp.MustCompile(`(?i)(?:^|/)MPEGAV/[^/]+\.DAT$`)

// IsVideoCD reports whether where is the path of a video on a Video CD, which its extension does
// not reveal.
func IsVideoCD(where string) bool { return ofVideoCD.MatchString(where) }

// videoCD recognizes a rip of one or more Video CDs, whose files are the parts of one film.
func (f Folder) videoCD(_ []naming.Title, tags []map[string]string) bool {
	var parts []string
	for _, one := range f.Files {
		if IsVideoCD(path.Join(f.Path, one.In)) {
			parts = append(parts, one.In)
		}
	}
	slices.Sort(parts)
	for i, one := range f.Files {
		if n := slices.Index(parts, one.In); n >= 0 && len(parts) > 1 {
			f.film(tags[i])
			tags[i][partTag] = strconv.Itoa(n + 1)
		}
	}
	return len(parts) > 0
}

// discsOfFilm recognizes a film split into folders such as CD1 and CD2, with one file each.
func (f Folder) discsOfFilm(all []naming.Title, tags []map[string]string) bool {
	parts := make([]string, len(f.Files))
	seen := map[string]bool{}
	for i, one := range f.Files {
		parts[i], _ = partOf(path.Base(path.Dir(one.In)))
		if parts[i] == "" || seen[parts[i]] || all[i].Kind != naming.Film {
			return false
		}
		seen[parts[i]] = true
	}
	if len(parts) < 2 {
		return false
	}
	for i := range parts {
		f.film(tags[i])
		tags[i][partTag] = parts[i]
	}
	return true
}

// dated matches a folder name that starts with a day or a month.
var dated = regexp.MustCompile(`^(?:19|20)\d\d[-_. ]?(?:0[1-9]|1[0-2])(?:[-_. ]?(?:0[1-9]|[12]\d|3[01]))?(?:\D|$)`)

// homeVideos recognizes home videos: the folder is named after a date, or most files have camera
// names.
func (f Folder) homeVideos(all []naming.Title, tags []map[string]string) bool {
	own := 0
	for i, t := range all {
		switch {
		case tags[i][kindTag] != "":
		case t.Kind == naming.HomeVideo:
			own++
		case t.Kind == naming.Episode && t.Date == "", t.Year > 0, len(t.Versions) > 0, len(t.IDs) > 0:
			return false
		}
	}
	if 2*own <= len(all) && !dated.MatchString(path.Base(f.Path)) {
		return false
	}
	for i, t := range all {
		if t.Kind != naming.HomeVideo && tags[i][kindTag] == "" {
			tags[i][kindTag] = naming.HomeVideo
		}
	}
	return true
}

var number = regexp.MustCompile(`^\D{0,12}?0*(\d{1,3})$`)

// numberedSeries recognizes a series whose files are named only by number. Every file but the extras must have a
// distinct number, and one must be number 1. Numbered files in a library of films are sequels.
func (f Folder) numberedSeries(all []naming.Title, tags []map[string]string) bool {
	const few = 3
	files := map[int]int{} // episode -> index
	needed := false        // the name of some file does not give its episode
	for i, one := range f.Files {
		if tags[i][kindTag] == naming.Extra || all[i].Kind == naming.Extra {
			continue
		}
		m := number.FindStringSubmatch(strings.TrimSuffix(one.In, path.Ext(one.In)))
		if m == nil || all[i].Kind == naming.HomeVideo {
			return false
		}
		n, _ := strconv.Atoi(m[1])
		named := all[i].Kind == naming.Episode && all[i].Episode != naming.None
		if _, twice := files[n]; twice || named && (all[i].Season != naming.None || all[i].Episode != n) {
			return false
		}
		files[n], needed = i, needed || !named
	}
	if _, first := files[1]; !first || !needed || len(files) < few || isGenericFolder(f.Path) || f.isAmongFilms() {
		return false
	}
	t := f.title()
	for n, i := range files {
		tags[i][seriesTag], tags[i][seasonTag], tags[i][episodeTag] = t.Title, "1", strconv.Itoa(n)
		if t.Year > 0 {
			tags[i]["date"] = strconv.Itoa(t.Year)
		}
	}
	return true
}

// release names the only film of a folder after that folder, if the folder has a year and a version or ID. The file
// may then have any name, unless it has a year of its own.
func (f Folder) release(all []naming.Title, tags []map[string]string) bool {
	only := -1
	for i, t := range all {
		if tags[i][kindTag] == naming.Extra || t.Kind == naming.Extra {
			continue
		}
		if only >= 0 || t.Kind != naming.Film || t.Year > 0 {
			return false
		}
		only = i
	}
	t := f.title()
	if only < 0 || t.Kind != naming.Film || t.Year == 0 || len(t.Versions)+len(t.IDs) == 0 {
		return false
	}
	setFilm(tags[only], t)
	return true
}
