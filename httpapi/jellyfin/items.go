package jellyfin

import (
	"maps"
	"slices"
	"strconv"
	"time"

	"malla/cluster/state"
	"malla/node/library/catalog"
	"malla/node/library/naming"
	"malla/node/library/sidecar"
)

// showItem sends one item with all its fields.
func (c *call) showItem() error {
	e, err := c.entry(c.params[0])
	if err != nil {
		return err
	}
	item := c.itemOf(e, func(string) bool { return true })
	if e.isVideo() {
		item["Chapters"] = c.chaptersOf(e.video.File)
	}
	return c.SendJSON(item)
}

// itemOf returns an entry as Jellyfin's BaseItemDto. Fields that are large or need a file to be read
// are only included if they are wanted.
func (c *call) itemOf(e *entry, wanted func(field string) bool) object {
	item := object{
		"Id": c.idOf(e), "ServerId": serverID(c.env.MeshID), "Type": e.itemType, "Name": e.name, "SortName": state.Folded(e.name),
		"IsFolder": !e.isVideo(), "MediaType": "Unknown", "LocationType": "FileSystem", "PlayAccess": "Full", "CanDelete": false, "CanDownload": e.isVideo(),
		"ImageTags": object{}, "BackdropImageTags": []string{}, "ProviderIds": object{},
		"Tags": []string{}, "Studios": []object{}, "ExternalUrls": []object{}, "DisplayPreferencesId": publicID("preferences", string(e.ref.key[:])),
	}
	set := func(name string, value any, known bool) {
		if known {
			item[name] = value
		}
	}
	set("CollectionType", e.section.collectionType, e.itemType == typeLibrary)
	set("ChildCount", c.childCount(e), !e.isVideo())
	added := c.addedTo(e)
	set("DateCreated", dateOf(added), !added.IsZero())
	set("ProductionYear", e.year, e.year != 0)
	if e.label != nil {
		c.addLabelFields(item, e)
	}
	if e.video.File == nil { // a library or a label
		return item
	}
	if aired, err := time.Parse(time.DateOnly, e.released()); err == nil {
		item["PremiereDate"] = dateOf(aired)
	}
	if e.parent != nil {
		item["ParentId"] = c.idOf(e.parent)
	}
	item["UserData"] = c.userDataOf(e)
	c.addFacts(item, e)
	if series := e.parent.ancestor(typeSeries); series != nil {
		item["SeriesId"], item["SeriesName"] = c.idOf(series), series.name
	}
	switch v := e.video; e.itemType {
	case typeSeries:
		item["RecursiveItemCount"] = len(e.episodes())
	case typeSeason:
		set("IndexNumber", v.Season, v.Season != naming.None)
	case typeEpisode:
		item["SeasonId"], item["SeasonName"] = c.idOf(e.parent), e.parent.name
		set("ParentIndexNumber", v.Season, v.Season != naming.None)
		set("IndexNumber", v.Episode, v.Episode != naming.None)
		set("IndexNumberEnd", v.Last, v.Last > v.Episode)
	}
	if e.isVideo() {
		c.addVideoFields(item, e, wanted)
	}
	if !c.is("enableimages", "false") {
		c.addImageTags(item, e)
	}
	if wanted("Genres") {
		c.addGenres(item, e)
	}
	if slices.ContainsFunc([]string{"Overview", "People", "Taglines"}, wanted) {
		c.addDescription(item, e)
	}
	return item
}

func runTime(e *entry) int64 {
	if !e.isVideo() {
		return 0
	}
	if e.isSketch {
		return ticks(e.of.Main().Duration)
	}
	return ticks(e.video.File.Content.Duration)
}

func (c *call) addVideoFields(item object, e *entry, wanted func(string) bool) {
	m, versions := e.video.File, c.Library().Versions(e.video.File)
	maps.Copy(item, object{
		"MediaType":        "Video",
		"VideoType":        "VideoFile",
		"RunTimeTicks":     runTime(e),
		"Container":        containerNames(m)[0],
		"MediaSourceCount": len(versions),
	})
	if parts := c.partsOf(e); len(parts) > 0 {
		item["PartCount"] = len(parts) + 1
	}
	if wanted("Path") {
		item["Path"] = "/" + m.FileName() // other users must not see the owner's folders
	}
	if wanted("MediaSources") || wanted("MediaStreams") {
		sources := []object{c.sourceOf(c.idOf(e), m, nil)}
		for _, other := range versions {
			if other.ID != m.ID {
				sources = append(sources, c.sourceOf(c.versionID(other), other, nil))
			}
		}
		item["MediaSources"], item["MediaStreams"] = sources, sources[0]["MediaStreams"]
	}
	if wanted("Trickplay") {
		if t, ok := c.trickplayOf(m); ok {
			item["Trickplay"] = object{c.idOf(e): object{strconv.Itoa(t.Width): t}}
		}
	}
}

func (c *call) addGenres(item object, e *entry) {
	names, genres := []string{}, []object{}
	for _, name := range c.genresOf(e) {
		names, genres = append(names, name), append(genres, object{"Name": name, "Id": c.login.id(refOfLabel(catalog.Genre, name))})
	}
	item["Genres"], item["GenreItems"] = names, genres
}

var personTypes = map[string]string{"actor": "Actor", "director": "Director", "writer": "Writer"}

// addDescription adds what the item's .nfo file says.
func (c *call) addDescription(item object, e *entry) {
	d, err := c.Describe(e.video.File, groups[e.itemType])
	if err != nil {
		return // one unreadable file must not break a list
	}
	people, taglines := []object{}, []string{}
	for _, p := range d.People {
		people = append(people, object{
			"Id":   c.login.id(refOfLabel(catalog.Person, sidecar.ListedName(p.Name))),
			"Name": p.Name,
			"Role": p.Role,
			"Type": personTypes[p.Job],
		})
	}
	if d.Tagline != "" {
		taglines = append(taglines, d.Tagline)
	}
	item["People"], item["Taglines"] = people, taglines
	if d.Plot != "" {
		item["Overview"] = d.Plot
	}
}
