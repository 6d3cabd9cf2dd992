package catalog

import (
	"fmt"
	"slices"
	"strings"

	"malla/cluster/state"
	"malla/node/library/naming"
	"malla/node/library/sidecar"
)

// Ages that are not a number of years. Each is ordered by how strict it is.
const (
	noAge      = -1
	unknownAge = state.UnknownAge
)

// ageOf returns the years that a rating stands for. It is cached because a library has few distinct ratings.
var ageOf = cached(func(rating string) int {
	if sidecar.IsUnrated(rating) {
		return noAge
	}
	if years, ok := sidecar.Age(rating); ok {
		return years
	}
	return unknownAge
})

// ownersAge is like ageOf for a rating that the owner has given. With NR, they keep a video from all children.
func ownersAge(rating string) int {
	if rating != "" && sidecar.IsUnrated(rating) {
		return unknownAge
	}
	return ageOf(rating)
}

// NeedsParsing reports whether a file is an .nfo file whose tags are missing, or are those of a version that
// read fewer ratings.
func NeedsParsing(f *state.Media) bool {
	size := f.Content.Blob.Size
	return IsNFO(f.FileName()) && size > 0 && size <= sidecar.MaxNFO && f.Content.Tags.Get(sidecar.KindTag) == ""
}

// An age is the strictest of some ratings.
type age struct {
	years   int
	problem string // for unknownAge, or for an age whose file is gone
	waiting bool   // a file has not been read yet
}

func (a age) or(other age) age {
	waiting := a.waiting || other.waiting
	if other.years > a.years || other.years == a.years && a.problem != "" && other.problem == "" && a.years != unknownAge {
		a = other
	}
	a.waiting = waiting
	return a
}

const advice = "Correct the file, or set the age rating with Edit."

// ageInFile returns the age that an .nfo file gives.
func ageInFile(f *state.Media) age {
	rating := f.Content.Tags.Get(state.AgeRatingTag)
	switch years := ageOf(rating); {
	case NeedsParsing(f) && f.MissingAt == 0: // of a missing one, there is only what an earlier version has read
		return age{unknownAge, fmt.Sprintf("Hidden from children until %s has been read.", state.Shorten(f.FileName())), true}
	case f.Content.Blob.Size > sidecar.MaxNFO, f.Content.Tags.Get(sidecar.DamagedTag) != "":
		return age{years: unknownAge, problem: fmt.Sprintf("Hidden from children: %s cannot be read. %s", state.Shorten(f.FileName()), advice)}
	case years == unknownAge:
		problem := "Hidden from children: the age rating %q in %s is not understood. %s"
		return age{years: years, problem: fmt.Sprintf(problem, state.Shorten(rating), state.Shorten(f.FileName()), advice)}
	default:
		return age{years: years}
	}
}

// Ages derives the minimum ages of videos in one view. It is not safe for concurrent use.
//
// The owner's edit of a video overrides everything. Otherwise the strictest rating applies, of the video, its
// other versions, its season and its series. A rating that cannot be read hides it from all children with an age
// limit. Files from guests and data from TMDB do not count.
type Ages struct {
	view    *state.View
	catalog *Catalog
	rated   ratedSeries
	strays  map[state.FolderID]map[[2]int]age
	own     map[state.MediaID]verdict
	kept    map[[2]string][]keptRating // by owner and path of the folder
	groups  map[*Entry]*seriesAges
}

// A verdict is the age of one file, without regard to its other versions.
type verdict struct {
	age
	floor  age // it can only make age stricter
	edited bool
	rated  state.Rated
}

// AgesIn returns the ages of the videos in v.
func AgesIn(v *state.View) *Ages {
	a := &Ages{
		view: v, catalog: Of(v), kept: map[[2]string][]keptRating{},
		strays: map[state.FolderID]map[[2]int]age{}, own: map[state.MediaID]verdict{}, groups: map[*Entry]*seriesAges{},
	}
	a.rated = a.findRatedSeries()
	return a
}

// Of returns what should be recorded for a video.
func (a *Ages) Of(m *state.Media) state.VideoAge {
	v := a.verdictOf(m)
	if main := a.view.MainVersion(m); main != m && !v.edited {
		original := a.verdictOf(main)
		v.age, v.floor, v.edited = original.age, original.floor, original.edited
	}
	if !v.edited {
		v.floor = v.floor.or(a.ofRelatives(m)).or(a.ofOtherReleases(m, &v.rated)).or(a.ofNamedAlike(m))
	}
	if v.years != noAge || v.floor.years == unknownAge {
		v.age = v.or(v.floor)
	}
	if v.edited && v.problem == markedUnrated {
		v.problem = "" // it is what the owner has asked for
	}
	if v.years == unknownAge && v.problem == keptAge {
		v.problem = "Hidden from children, like a version that is gone or is listed separately. To show it, set the age rating with Edit."
	}
	result := state.VideoAge{ID: m.ID, Modified: m.Modified}
	if v.years != noAge && v.years != unknownAge {
		result.Age = new(v.years)
	}
	if v.rated.Problem = v.problem; v.rated != (state.Rated{}) && a.view.Level() >= state.CatalogLevel {
		result.Rated = new(v.rated)
	}
	return result
}

// ofRelatives returns the strictest age of the other parts and versions of a video, and of the video that it is an
// excerpt of.
func (a *Ages) ofRelatives(m *state.Media) age {
	strictest := age{years: noAge}
	add := func(id state.MediaID) {
		if other := a.view.Item(id); other != nil && other.ID != m.ID && other.Content.Kind == "video" && !other.Guest {
			v := a.verdictOf(other)
			strictest = strictest.or(v.age).or(v.floor)
		}
	}
	add(m.Original)
	if e := a.catalog.EntryOf(m.ID); e != nil {
		for _, other := range e.Videos[:min(len(e.Videos), maxCompared)] {
			add(other.ID)
		}
	}
	return strictest
}

// ofOtherReleases returns the strictest age of the videos that have the title and year or the episode number of a video,
// but are listed separately. It updates [state.Rated.Relative].
func (a *Ages) ofOtherReleases(m *state.Media, rated *state.Rated) age {
	strictest, e := age{years: noAge, problem: keptAge}, a.catalog.EntryOf(m.ID)
	if e == nil || e.main.Episode == naming.None && (e.Kind != naming.Film || e.Year == 0) {
		return age{years: noAge}
	}
	for video := range a.catalog.Relatives(m.ID) {
		if other := a.view.Item(video.ID); other != nil && !other.Guest && a.catalog.EntryOf(video.ID) != e {
			v := a.verdictOf(other)
			if years := v.or(v.floor).years; years > strictest.years && !v.waiting {
				strictest.years, rated.Relative, rated.RelativeAge = years, other.ID, years
			}
		}
	}
	return strictest
}

const keptAge = "Keeps the age rating of a version that is gone or is listed separately. To change that, use Edit."

func (a *Ages) verdictOf(m *state.Media) verdict {
	v, ok := a.own[m.ID]
	if !ok {
		v = a.judge(m)
		a.own[m.ID] = v
	}
	return v
}

func (a *Ages) judge(m *state.Media) verdict {
	v := verdict{age: age{years: noAge}, floor: age{years: noAge}}
	if m.Rated != nil {
		v.rated = *m.Rated
	}
	if r := &v.rated; r.Relative != "" && a.view.Item(r.Relative) == nil {
		r.Versions = strings.TrimSpace(fmt.Sprint(r.Versions, "\n", r.RelativeAge))
	}
	v.rated.Relative, v.rated.RelativeAge = "", 0
	if a.view.MainVersion(m) == m {
		s := SidecarsOf(a.view, m)
		a.judgeByFiles(&v, s.item, s)
		if v.years != noAge && v.years != unknownAge && s.isUnratedCut() {
			v.floor = v.floor.or(v.age)
			v.age = age{years: noAge, problem: "Hidden from children: it is an unrated cut. To show it, set the age rating with Edit."}
		}
	}
	if kept := a.keptFor(m); len(kept) > 0 {
		v.rated.Versions = state.JoinRatings(append(kept, v.rated.Versions)...)
	}
	v.floor = v.floor.or(inheritedAge(v.rated.Versions))
	if rating := m.EditedRating(); rating != "" {
		v.age, v.floor, v.edited = editedAge(rating), age{years: noAge}, true
	}
	return v
}

// isUnratedCut reports whether the name of a film, or its own .nfo file, says that the film's rating is not for this version.
func (s *Sidecars) isUnratedCut() bool {
	if s.title.Kind != naming.Film || len(s.title.Versions) == 0 {
		return false
	}
	for f := range s.open(s.item.Folder).named(s.stems()[:1]) {
		if rating := f.Content.Tags.Get(state.AgeRatingTag); IsNFO(f.FileName()) && !f.Guest && rating != "" {
			return sidecar.IsUnrated(rating)
		}
	}
	label := strings.ToLower(strings.Join(s.title.Versions, " "))
	return strings.Contains(label, "unrated") || strings.Contains(label, "uncut")
}

const markedUnrated = "Hidden from children: another version or its series is marked as not rated. To show it, set the age rating with Edit."

func editedAge(rating string) age {
	a := age{years: ownersAge(rating)}
	if a.years == unknownAge && sidecar.IsUnrated(rating) {
		a.problem = markedUnrated
	} else if a.years == unknownAge {
		a.problem = fmt.Sprintf("Hidden from children: the age rating %q is not understood. Enter a number of years.", state.Shorten(rating))
	}
	return a
}

// level returns the strictest age in some .nfo files. If there is no such file, the age that they last gave becomes a
// floor.
func (v *verdict) level(last *int, files []*state.Media) age {
	found, described := age{years: noAge}, false
	for _, f := range files {
		if one := ageInFile(f); !f.Guest && (one.years != noAge || isDescription(f)) {
			found, described = found.or(one), true
		}
	}
	switch {
	case found.waiting:
	case described:
		*last = max(found.years, 0)
	case *last == unknownAge:
		v.floor = v.floor.or(age{years: *last, problem: "Hidden from children: an .nfo file that could not be read is gone. " + goneAdvice})
	case *last > 0:
		v.floor = v.floor.or(age{years: *last, problem: fmt.Sprintf("Rated %d by an .nfo file that is gone. %s", *last, goneAdvice)})
	}
	return found
}

const goneAdvice = "To change that, add a new one, or set the age rating with Edit."

func (a *Ages) judgeByFiles(v *verdict, m *state.Media, s *Sidecars) {
	var own, shared, season []*state.Media
	stems := s.stems()
	for _, p := range s.placesOfConversion(NFO) {
		stems = append(stems, p.stems...)
	}
	for f := range s.Assign("", NFO) {
		if slices.Contains(stems, stemOf(state.Caseless(f.FileName()))) {
			own = append(own, f)
		} else {
			shared = append(shared, f)
		}
	}
	if s.title.Kind == naming.Episode {
		season, shared = slices.Collect(s.Assign(OfSeason, NFO)), slices.Collect(s.Assign(OfSeries, NFO))
		v.floor = a.ofStrayFiles(m, s)
	}
	v.age, v.floor = v.level(&v.rated.Own, own), v.floor.or(s.ageInLateFiles()).or(s.ageAmongFolders())
	inherited := v.level(&v.rated.Season, season)
	w, overrides := a.ownersRating(m)
	crowded, doubtful := s.doubtsMovieNFO(v.rated.Crowded)
	lastShared := &v.rated.Series
	if v.rated.Crowded = crowded; doubtful && v.years != noAge { // the age of another film must not outlast its file
		lastShared = new(v.rated.Series)
	}
	if overrides {
		inherited = inherited.or(editedAge(w.AgeRating))
		for _, f := range shared {
			if f.Modified > w.RatedAt && !f.Guest { // the owner has not seen it
				inherited = inherited.or(ageInFile(f))
			}
		}
	} else {
		inherited, v.floor = inherited.or(v.level(lastShared, shared)), v.floor.or(editedAge(w.AgeRating))
	}
	v.floor = v.floor.or(a.ofFormerSeries(m, &v.rated))
	if e := a.catalog.EntryOf(m.ID); e != nil && e.Series != nil {
		v.floor = v.floor.or(a.ofSeries(e.Series).strictest(s.title.Season, !overrides))
	}
	if doubtful {
		if inherited.problem == "" && inherited.years > v.years {
			inherited.problem = "Has the age rating of the .nfo file in its folder, which may be about another film. To change that, use Edit."
		}
		if v.floor = v.floor.or(inherited); v.years == noAge && inherited.years != noAge {
			v.problem = "Hidden from children: the .nfo file in its folder may be about another film. To show it, set the age rating with Edit."
		}
		inherited = v.age
	}
	if v.rated.Private = a.privatePlace(m, v.rated.Private); v.rated.Private == 0 || m.Guessed.Get(kindTag) == naming.HomeVideo {
		v.age = v.or(inherited)
		return
	}
	if v.floor = v.floor.or(inherited); v.years == noAge && inherited.years != noAge {
		v.problem = "Hidden from children: it looked like a home video or an extra before. To show it, set the age rating with Edit."
	}
}

// privatePlace returns [state.Rated.Private]. A home video or the clip of a Live Photo can come to look like an
// episode just because other files come or go. It must not get the rating of the series then, unless the owner
// has moved it or has said what the folder contains.
func (a *Ages) privatePlace(m *state.Media, was uint32) uint32 {
	kind := m.Guessed.Get(kindTag)
	if was == 0 && kind != naming.HomeVideo && kind != naming.Extra {
		return 0
	}
	for f, ok := a.view.Folder(m.Folder); ok; f, ok = a.view.Folder(f.Parent) {
		if f.Kind != "" {
			return 0
		}
	}
	here := m.PlaceHash()
	if was != here && kind != naming.HomeVideo && kind != naming.Extra {
		return 0
	}
	return here
}

// ofStrayFiles returns the strictest age in the .nfo files that may be about an episode, although they are not
// assigned to it: one that has its numbers but not its name, and those of a season or series further up.
func (a *Ages) ofStrayFiles(m *state.Media, s *Sidecars) age {
	found := age{years: noAge}
	strays := a.straysIn(m)
	for n := s.title.Episode; n != naming.None && n <= min(s.title.Last, s.title.Episode+maxCompared); n++ {
		if stray, ok := strays[[2]int{s.title.Season, n}]; ok {
			found = found.or(stray)
		}
	}
	if _, overrides := a.ownersRating(m); overrides || s.Description(OfSeries) != nil {
		return found
	}
	f, ok := a.view.Folder(m.Folder)
	for up := 0; ok && up <= maxSeriesDepth; up++ {
		for nfo := range a.view.SidecarsLike(m.Owner, f.ID, "tvshow.nfo") {
			if IsNFO(nfo.FileName()) && !nfo.Guest && seriesNamedBy(f.Name) != "" {
				found = found.or(ageInFile(nfo))
			}
		}
		f, ok = a.view.Folder(f.Parent)
	}
	return found
}

// straysIn returns the ages in the .nfo files of a video's folder that are named like none of the owner's videos, by season and episode.
func (a *Ages) straysIn(m *state.Media) map[[2]int]age {
	in := state.FolderID(m.Owner) + m.Folder
	strays, ok := a.strays[in]
	if ok || m.Folder == "" {
		return strays
	}
	strays = map[[2]int]age{}
	stems := map[string]bool{"tvshow": true, "season": true, "movie": true}
	for video := range a.view.VideosLike(m.Owner, m.Folder, "") {
		if !video.Guest {
			stems[stemOf(state.Caseless(video.FileName()))] = true
		}
	}
	for f := range a.view.SidecarsIn(m.Owner, m.Folder) {
		if !IsNFO(f.FileName()) || f.Guest || stems[stemOf(state.Caseless(f.FileName()))] {
			continue
		}
		named := parse(a.view.PathOf(f))
		stated := named
		stated.Kind = naming.Episode
		applyTags(&stated, f.Content.Tags.Map())
		for _, t := range []naming.Title{named, stated} {
			for n := t.Episode; n != naming.None && n <= min(t.Last, t.Episode+maxCompared); n++ {
				strictest, at := ageInFile(f), [2]int{t.Season, n}
				if before, ok := strays[at]; ok {
					strictest = before.or(strictest)
				}
				strays[at] = strictest
			}
		}
	}
	a.strays[in] = strays
	return strays
}
