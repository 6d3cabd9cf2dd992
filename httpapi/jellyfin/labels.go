package jellyfin

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"malla/cluster/state"
	"malla/node/library/catalog"
	"malla/node/library/naming"
)

// typesOfLabels maps the labels that apps can open to their item types.
var typesOfLabels = map[catalog.LabelKind]string{catalog.Collection: typeBoxSet, catalog.Genre: "Genre", catalog.Year: "Year", catalog.Person: typePerson}

// labelledKinds returns the kinds of entries that can have a kind of label.
func labelledKinds(kind catalog.LabelKind) []string {
	switch kind {
	case catalog.Collection:
		return []string{naming.Film}
	case catalog.Person:
		return []string{naming.Film, catalog.Series, naming.Episode, naming.HomeVideo}
	}
	return []string{naming.Film, catalog.Series, naming.HomeVideo}
}

func refOfLabel(kind catalog.LabelKind, name string) ref {
	return hashedRef(labelRef, string(kind), catalog.LabelKey(name))
}

// labels returns the entries for [catalog.Reader.Labels].
func (c *call) labels(kind catalog.LabelKind, wanted func(key string) bool, kinds []string) (all []*entry) {
	for _, l := range c.videos().Labels(kind, wanted, kinds...) {
		e := &entry{itemType: typesOfLabels[kind], name: l.Name, sortKey: state.NaturalKey(l.Name), label: l}
		if kind == catalog.Collection {
			e.parent, e.year = c.library(typeBoxSet), l.Entries[0].Year
			e.added = slices.MaxFunc(l.Entries, func(a, b *catalog.Entry) int { return a.Added().Compare(b.Added()) }).Added()
		}
		all = append(all, e)
	}
	return all
}

func (c *call) collections() []*entry {
	return c.labels(catalog.Collection, nil, labelledKinds(catalog.Collection))
}

// label returns the label with the given ref, or nil if no video that the caller may watch has it.
func (c *call) label(r ref) *entry {
	for _, kind := range []catalog.LabelKind{catalog.Collection, catalog.Genre, catalog.Year, catalog.Person} {
		if found := c.labels(kind, func(key string) bool { return hashedRef(labelRef, string(kind), key) == r }, labelledKinds(kind)); len(found) > 0 {
			return found[0]
		}
	}
	return nil
}

// showLabel returns a handler that sends the label that the path names.
func showLabel(kind catalog.LabelKind) func(*call) error {
	return func(c *call) error {
		c.params[0] = c.login.id(refOfLabel(kind, c.params[0]))
		return c.showItem()
	}
}

// labelsBelow returns the labels of the videos that the request's parent, item types and search term select.
func (c *call) labelsBelow(kind catalog.LabelKind) ([]*entry, error) {
	parent, err := c.parent()
	if err != nil {
		return nil, err
	}
	if parent != nil && parent.itemType == typeBoxSet {
		parent = c.library(typeMovie)
	}
	kinds := slices.DeleteFunc(labelledKinds(kind), func(of string) bool {
		listedIn := strings.Replace(typesOfKinds[of], typeEpisode, typeSeries, 1)
		return parent != nil && parent.ancestor(typeLibrary) != c.library(listedIn) || !c.wantsType(typesOfKinds[of]) && !c.wantsType(listedIn)
	})
	return c.labels(kind, c.searched(), kinds), nil
}

// searched returns a function that reports whether a folded name has all words of the search term.
func (c *call) searched() func(name string) bool {
	words := strings.Fields(state.Folded(c.query.Get("searchterm")))
	return func(name string) bool {
		return !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(name, word) })
	}
}

// listLabels returns a handler that lists genres, people or years.
func listLabels(kind catalog.LabelKind) func(*call) error {
	return func(c *call) error {
		if jobs := c.list("persontypes"); len(jobs) > 0 && !has(jobs, "Actor") && !has(jobs, "Director") && !has(jobs, "Writer") {
			return c.emptyPage()
		}
		all, err := c.labelsBelow(kind)
		if err != nil {
			return err
		}
		return c.sendPage(c.sorted(c.matching(all)))
	}
}

// listFilters sends the choices of a filter menu. /Items/Filters has the names of genres, and /Items/Filters2 also their IDs.
func (c *call) listFilters() error {
	menu := object{"Tags": []string{}}
	for field, kind := range map[string]catalog.LabelKind{"Genres": catalog.Genre, "Years": catalog.Year, "OfficialRatings": catalog.AgeRating} {
		all, err := c.labelsBelow(kind)
		if err != nil {
			return err
		}
		choices := make([]any, len(all))
		for i, e := range all {
			if choices[i] = e.name; kind == catalog.Year {
				choices[i], _ = strconv.Atoi(e.name)
			} else if kind == catalog.Genre && strings.HasSuffix(c.params[0], "2") {
				choices[i] = object{"Name": e.name, "Id": c.idOf(e)}
			}
		}
		menu[field] = choices
	}
	return c.SendJSON(menu)
}

// besideCatalog returns the collections, people and favourite seasons that a request for the items below parent asks for.
func (c *call) besideCatalog(parent *entry, recursive bool) (all []*entry) {
	types, everywhere := c.list("includeitemtypes"), parent == nil && recursive
	inFilms := parent == c.library(typeMovie) && len(types) == 1
	if parent == c.library(typeBoxSet) || has(types, typeBoxSet) && (everywhere || inFilms) {
		all = c.collections()
	}
	if everywhere && has(types, typePerson) {
		all = append(all, c.labels(catalog.Person, c.searched(), labelledKinds(catalog.Person))...)
	}
	if (everywhere || parent == c.library(typeSeries) && recursive) && c.asksFor("isfavorite", "isfavoriteorlikes") {
		all = append(all, c.favouriteSeasons()...)
	}
	return c.filtered(all)
}

// addLabelFields adds the fields of a collection, a genre, a year or a person. Apps show only the types that have a count.
func (c *call) addLabelFields(item object, e *entry) {
	counts := map[string]int{}
	for _, member := range e.label.Entries {
		counts[cmp.Or(map[string]string{naming.Film: "MovieCount", catalog.Series: "SeriesCount", naming.Episode: "EpisodeCount"}[member.Kind], "VideoCount")]++
	}
	for field, n := range counts {
		item[field] = n
	}
	item["IsFolder"], item["UserData"], item["RecursiveItemCount"] = e.itemType == typeBoxSet, c.userDataOf(e), len(e.label.Entries)
	if e.itemType == typeBoxSet {
		item["ParentId"], item["DisplayOrder"] = c.idOf(e.parent), "PremiereDate"
		c.addImageTags(item, e)
	}
}

// labelText returns [catalog.Entry.LabelText] for an entry.
func (c *call) labelText(e *entry, kind catalog.LabelKind) string {
	switch {
	case e.of != nil && e.itemType != typeSeason:
		return e.of.LabelText(kind)
	case kind == catalog.Genre && e.isVideo() && c.videos().Video(e.video.File.ID) != nil:
		return c.videos().Video(e.video.File.ID).Genres
	}
	return ""
}

// genresOf returns the genres of a film, a home video or a series.
func (c *call) genresOf(e *entry) []string { return state.SplitNames(c.labelText(e, catalog.Genre)) }

// released returns the day on which an entry came out, such as 2009-12-17, or "".
func (e *entry) released() string {
	switch {
	case e.of == nil || e.itemType == typeSeason:
		return ""
	case e.itemType == typeSeries:
		return e.of.Details().Released
	}
	return cmp.Or(e.of.Details().Released, e.described().Date)
}

// releaseOrder returns the day of an entry's release as a number such as 20091217. The day is 0 if only the year is known.
func (e *entry) releaseOrder() int64 {
	if day, err := strconv.ParseInt(strings.ReplaceAll(e.released(), "-", ""), 10, 64); err == nil && day > 1e7 {
		return day
	}
	return int64(e.year) * 1e4
}
