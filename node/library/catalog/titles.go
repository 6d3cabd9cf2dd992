package catalog

import (
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"malla/cluster/state"
	"malla/node/library/naming"
)

// TitleOf returns the kind, title and numbers of a video. They come from its path, its tags and its .nfo
// files. The owner's edits override all of these. The caller must not modify the result.
func TitleOf(v *state.View, m *state.Media) naming.Title {
	if video := Of(v).Video(m.ID); video != nil {
		return video.Title
	}
	return describe(v, m).title
}

// describe works out the title of a video without the catalog.
func describe(v *state.View, m *state.Media) *Sidecars {
	s := &Sidecars{view: v, item: v.InFormerPlace(m), title: parse(v.NamingPath(m))}
	s.parsed = s.title
	t := &s.title
	file := NamedTags(m.Content.Tags)
	if t.Kind == naming.Episode && t.Name != "" || t.Kind == naming.Film && (t.Year != 0 || len(t.Versions) > 0) {
		delete(file, "title") // the tag is often junk, and the name says enough
	}
	if t.Year != 0 || t.Kind == naming.Episode || file[seriesTag] != "" { // the date of an episode is not that of its series
		delete(file, "date")
	}
	if t.Kind == naming.Episode {
		delete(file, seriesTag)
	}
	if t.Kind == naming.Episode && t.Episode != naming.None {
		delete(file, seasonTag)
		delete(file, episodeTag)
	}
	applyTags(t, file)
	if !m.HasOriginalPath() || m.Former != nil {
		applyTags(t, s.item.Guessed.Map())
	}
	s.applyNFO()
	applyTags(t, m.Edited.Map())
	if t.Kind == naming.Episode && t.Name == "" {
		t.Name = onlineTags(v, m, "").Get("title")
	}
	return s
}

// namedTitle returns what the path and the folder say about a video.
func namedTitle(v *state.View, m *state.Media) naming.Title {
	t := parse(v.PathOf(m))
	applyTags(&t, m.Guessed.Map())
	return t
}

// NamedTags returns tags under their canonical names.
func NamedTags(of state.Tags) map[string]string {
	tags := map[string]string{}
	for name, value := range of.Map() {
		tags[state.TagName(name)] = value
	}
	return tags
}

// applyNFO applies the .nfo files of a video to its title.
func (s *Sidecars) applyNFO() {
	t := &s.title
	if nfo := s.Description(""); nfo != nil {
		own := nfo.Content.Tags.Map()
		numbered := own[seasonTag] != "" && own[episodeTag] != ""
		if numbered && t.Kind == naming.Film && own[seriesTag] == "" {
			if series := s.Description(OfSeries); series != nil {
				own[seriesTag] = series.Content.Tags.Get("title")
			}
		}
		if t.Kind == naming.Episode || own[seriesTag] != "" {
			delete(own, "date")
		}
		if !numbered && t.Episode != naming.None {
			delete(own, seasonTag)
			delete(own, episodeTag)
		}
		first, last := t.Episode, t.Last
		if applyTags(t, own); t.Episode == first {
			t.Last = max(t.Last, last)
		}
	}
	if t.Kind != naming.Episode {
		return
	}
	if series := s.Description(OfSeries); series != nil {
		applyTags(t, map[string]string{seriesTag: series.Content.Tags.Get("title"), "date": series.Content.Tags.Get("date")})
	}
}

// Tags that identify a video. The first three are FFmpeg's.
const (
	seriesTag  = "show"
	seasonTag  = "season_number"
	episodeTag = "episode_sort"
	lastTag    = "episode_last"
	kindTag    = "video_kind"
	partTag    = "part"
)

// applyTags overrides the fields of t with tags.
func applyTags(t *naming.Title, tags map[string]string) {
	kind := tags[kindTag]
	switch kind {
	case naming.Film, naming.HomeVideo, naming.Extra:
		if t.Kind == naming.Episode && t.Name != "" {
			t.Title = t.Name
		}
		t.Kind, t.Season, t.Episode, t.Last, t.Name = kind, naming.None, naming.None, naming.None, ""
	}
	if series := tags[seriesTag]; series != "" && t.Kind != kind {
		if t.Kind != naming.Episode {
			t.Kind, t.Name = naming.Episode, t.Title
		}
		t.Title = series
	}
	if title := tags["title"]; title != "" && t.Kind == naming.Episode {
		t.Name = title
	} else if title != "" {
		t.Title = title
	}
	if n, ok := numberIn(tags["date"], yearDigits); ok && n > 0 {
		t.Year = n
	}
	if n, ok := numberIn(tags[partTag], yearDigits); ok {
		t.Part = n
	}
	if t.Kind != naming.Episode {
		return
	}
	if n, ok := numberIn(tags[seasonTag], yearDigits); ok {
		t.Season = n
	}
	if n, ok := numberIn(tags[episodeTag], episodeDigits); ok {
		last, _ := numberIn(tags[lastTag], episodeDigits)
		t.Episode, t.Last = n, max(n, last)
	}
}

const (
	yearDigits    = 4
	episodeDigits = 8 // programs that download channels number episodes by their dates
)

// numberIn returns the number in the first digits of a text, such as 2012 for 2012-03-02.
func numberIn(text string, digits int) (int, bool) {
	text = strings.TrimSpace(text)
	end := 0
	for end < len(text) && end < digits && text[end] >= '0' && text[end] <= '9' {
		end++
	}
	if end == 0 {
		return 0, false
	}
	n, err := strconv.Atoi(text[:end])
	return n, err == nil
}

// maxCorrected is the number of episodes that [Corrected] examines.
const maxCorrected = 200

// Corrected returns the series tags for a new episode, copied from the owner's edits of other
// episodes whose names give the same series. It searches the episode's folder and those of other
// seasons. A year without a title counts only if all episodes have it.
func Corrected(v *state.View, owner state.UserID, where string) state.Tags {
	t := parse(where)
	if t.Kind != naming.Episode {
		return ""
	}
	var near []*state.Media
	for _, id := range seasonFolders(v, owner, path.Dir(where)) {
		v.VideosLike(owner, id, "")(func(m *state.Media) bool { near = append(near, m); return len(near) < maxCorrected })
		if len(near) == maxCorrected {
			break
		}
	}
	related, year := func(m *state.Media) bool { return sameSeries(parse(v.PathOf(m)), t) }, ""
	for _, m := range near {
		told := m.Edited.Map()
		maps.DeleteFunc(told, func(name, value string) bool { return value == "" || name != seriesTag && name != "date" })
		if len(told) == 0 || !related(m) {
			continue
		}
		if year = told["date"]; told[seriesTag] != "" {
			return state.TagsOf(told)
		}
	}
	if year == "" || slices.ContainsFunc(near, func(m *state.Media) bool { return m.Edited.Get("date") != year && related(m) }) {
		return ""
	}
	return state.TagsOf(map[string]string{"date": year})
}

func sameSeries(a, b naming.Title) bool {
	return strings.EqualFold(a.Title, b.Title) && (a.Year == b.Year || a.Year == 0 || b.Year == 0)
}

// seasonFolders returns the folder at a path, the seasons in it, and the folders beside it.
func seasonFolders(v *state.View, owner state.UserID, dir string) (all []state.FolderID) {
	if folder, ok := v.FolderAt(owner, dir); ok {
		all = append(all, folder.ID)
		for f := range v.FoldersIn(owner, folder.ID) {
			if isSeason(f.Name) {
				all = append(all, f.ID)
			}
		}
	}
	if above, ok := v.FolderAt(owner, path.Dir(dir)); ok && above.ID != state.Root {
		for f := range v.FoldersIn(owner, above.ID) {
			all = append(all, f.ID)
		}
	}
	return all
}
