package jellyfin

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/node/library"
	"malla/node/library/catalog"
)

// maxIDs is the maximum number of items that a request may name.
const maxIDs = 500

func (c *call) listViews() error { return c.sendPage(c.arranged(c.libraries())) }

func (c *call) emptyPage() error { return c.sendPage(nil) }

// parent returns the entry in the parentId parameter, or nil without one.
func (c *call) parent() (*entry, error) {
	if id := c.query.Get("parentid"); id != "" {
		return c.entry(id)
	}
	return nil, nil
}

// below returns the children of an entry, or the libraries for nil.
func (c *call) below(parent *entry) []*entry {
	if parent == nil {
		return c.libraries()
	}
	return c.childrenOf(parent)
}

func (c *call) listItems() error {
	parent, err := c.parent()
	if err != nil {
		return err
	}
	var all []*entry
	ids := c.list("ids")
	recursive := c.is("recursive", "true") || !c.query.Has("recursive") && c.query.Get("includeitemtypes")+c.query.Get("searchterm") != ""
	switch kinds, indexed := c.kindsBelow(parent, recursive); {
	case len(ids) > maxIDs:
		return state.InvalidField("ids", "has %d items: send at most %d at once", len(ids), maxIDs)
	case len(ids) > 0:
		for _, id := range ids {
			if e, err := c.entry(id); err == nil {
				all = append(all, e)
			} else if !errors.Is(err, state.ErrNotFound) {
				return err
			}
		}
	case indexed:
		if all = c.besideCatalog(parent, recursive); len(all) == 0 {
			return c.sendKinds(kinds)
		}
		all = append(c.entriesFor(c.candidates(kinds)), all...)
	case recursive:
		top := slices.DeleteFunc(c.below(parent), func(e *entry) bool { return e.section == collectionsSection })
		all = slices.DeleteFunc(c.appendTree(nil, top), func(e *entry) bool { return e.itemType == typeLibrary })
		all = append(all, c.besideCatalog(parent, recursive)...)
	default:
		all = c.below(parent)
	}
	return c.sendPage(c.sorted(c.filtered(all)))
}

// listLatest lists the newest films and series. Unlike other lists, the response is a bare array.
func (c *call) listLatest() error {
	parent, err := c.parent()
	if err != nil {
		return err
	}
	limit, err := c.count("limit", 20)
	if err != nil {
		return err
	}
	var latest []*entry
	listed, filters, grouped := map[*catalog.Entry]bool{}, c.filters(), !c.is("groupitems", "false")
	for of := range c.newestBelow(parent) {
		if len(latest) == limit {
			break
		}
		if grouped && listed[of.Series] {
			continue
		}
		e := c.entryOf(of)
		if e == nil || slices.ContainsFunc(filters, func(wanted func(*entry) bool) bool { return !wanted(e) }) {
			continue
		}
		if grouped && of.Series != nil {
			listed[of.Series], e = true, e.ancestor(typeSeries)
		}
		latest = append(latest, e)
	}
	return c.sendItems("[", latest, "]")
}

// newestBelow yields the videos of the wanted types below an entry, or all for nil, newest first.
func (c *call) newestBelow(parent *entry) iter.Seq[*catalog.Entry] {
	newest := catalog.Sort{Order: catalog.ByAdded, Backward: true}
	var kinds []string
	for _, s := range sections {
		itemType := strings.Replace(s.itemType, typeSeries, typeEpisode, 1)
		if (parent == nil || parent.section == s) && c.wantsType(itemType) {
			kinds = append(kinds, kindsOfTypes[itemType])
		}
	}
	if parent != nil && (parent.itemType == typeSeries || parent.itemType == typeSeason) && c.wantsType(typeEpisode) {
		return slices.Values(slices.SortedFunc(slices.Values(parent.episodes()), newest.Compare))
	}
	return c.videos().All(newest, kinds...)
}

// continueList returns the videos of the web page's Continue row that are below the given ID, if any.
func (c *call) continueList(below string) ([]*entry, error) {
	page, err := c.Library().Media(library.Query{Begun: true, Kind: "video"})
	if err != nil || below == "" {
		return c.entriesOf(page.Items...), err
	}
	parent, err := c.entry(below)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(c.entriesOf(page.Items...), func(e *entry) bool {
		above := e.ancestor(parent.itemType)
		return above == nil || c.refOf(above) != c.refOf(parent)
	}), nil
}

func (c *call) listResumable() error {
	all, err := c.continueList(c.query.Get("parentid"))
	if err != nil {
		return err
	}
	return c.sendPage(slices.DeleteFunc(c.filtered(all), func(e *entry) bool { return !c.isStarted(e) }))
}

// listNextUp lists the next episode of each series that the user watches. For one series, it falls
// back to the first unwatched episode.
func (c *call) listNextUp() error {
	id := c.query.Get("seriesid")
	all, err := c.continueList(cmp.Or(id, c.query.Get("parentid")))
	if err != nil {
		return err
	}
	if len(all) == 0 && id != "" {
		series, err := c.entry(id)
		if err != nil {
			return err
		}
		all = slices.DeleteFunc(c.videosIn(series), c.isPlayed)
	}
	listed := map[*entry]bool{nil: true} // nil: not an episode
	return c.sendPage(slices.DeleteFunc(all, func(e *entry) bool {
		series := e.ancestor(typeSeries)
		skip := listed[series] || c.is("enableresumable", "false") && c.isStarted(e)
		listed[series] = true
		return skip
	}))
}

func (c *call) listSeasons() error {
	series, err := c.entry(c.params[0])
	if err != nil {
		return err
	}
	return c.sendPage(c.childrenOf(series))
}

func (c *call) listEpisodes() error {
	parent, err := c.entry(cmp.Or(c.query.Get("seasonid"), c.params[0]))
	if err != nil {
		return err
	}
	all := c.videosIn(parent)
	if season := c.query.Get("season"); season != "" {
		all = slices.DeleteFunc(all, func(e *entry) bool { return strconv.Itoa(e.video.Season) != season })
	}
	position := func(name string) int {
		r, ok := c.login.ref(c.query.Get(name))
		return slices.IndexFunc(all, func(e *entry) bool { return ok && c.refOf(e) == r })
	}
	if i := position("startitemid"); i >= 0 {
		all = all[i:]
	}
	if i := position("adjacentto"); i >= 0 {
		all = all[max(0, i-1):min(len(all), i+2)]
	}
	return c.sendPage(c.sorted(all))
}

func (c *call) listSimilar() error {
	e, err := c.entry(c.params[0])
	if err != nil {
		return err
	}
	if !e.isVideo() {
		return c.emptyPage()
	}
	return c.sendPage(c.entriesOf(c.Library().Similar(e.video.File, c.genresOf(e))...))
}

func (c *call) listAncestors() error {
	e, err := c.entry(c.params[0])
	if err != nil {
		return err
	}
	var all []*entry
	for ; e.parent != nil; e = e.parent {
		all = append(all, e.parent)
	}
	return c.sendItems("[", all, "]")
}

// listParts lists the later parts of a film that consists of several files.
func (c *call) listParts() error {
	e, err := c.entry(c.params[0])
	if err != nil {
		return err
	}
	return c.sendPage(c.entriesOf(c.partsOf(e)...))
}

func (c *call) partsOf(e *entry) []*state.Media {
	if !e.isVideo() {
		return nil
	}
	return c.Library().Parts(e.video.File)
}

// listCollectionsOf lists the collection that a film is in.
func (c *call) listCollectionsOf() error {
	e, err := c.entry(c.params[0])
	if err != nil {
		return err
	}
	name := c.labelText(e, catalog.Collection)
	if name == "" {
		return c.emptyPage()
	}
	return c.sendPage(c.labels(catalog.Collection, func(key string) bool { return key == catalog.LabelKey(name) }, labelledKinds(catalog.Collection)))
}

// sendPage sends the part of a list that startIndex and limit select.
func (c *call) sendPage(all []*entry) error {
	start, limit, err := c.window(len(all))
	if err != nil {
		return err
	}
	page := all[min(start, len(all)):]
	return c.sendWindow(page[:min(limit, len(page))], start, len(all))
}

// window returns the parameters startIndex and limit, for a list with the given length.
func (c *call) window(total int) (start, limit int, err error) {
	if start, err = c.count("startindex", 0); err != nil {
		return 0, 0, err
	}
	limit, err = c.count("limit", total)
	return start, limit, err
}

func (c *call) sendWindow(page []*entry, start, total int) error {
	return c.sendItems(fmt.Sprintf(`{"TotalRecordCount":%d,"StartIndex":%d,"Items":[`, total, start), page, "]}")
}

// writeTimeout is how long a client may take to read the next part of a list.
const writeTimeout = time.Minute

// sendItems writes the items one by one, because some apps request a whole library at once.
func (c *call) sendItems(before string, entries []*entry, after string) error {
	c.W().Header().Set("Content-Type", "application/json")
	c.W().Header().Set("Cache-Control", "no-store")
	conn, out, fields := http.NewResponseController(c.W()), bufio.NewWriterSize(c.W(), 32<<10), c.list("fields")
	defer conn.SetWriteDeadline(time.Time{})
	enc := json.NewEncoder(out)
	out.WriteString(before)
	for i, e := range entries {
		if i > 0 {
			out.WriteByte(',')
		}
		item := c.itemOf(e, func(field string) bool { return has(fields, field) })
		_ = conn.SetWriteDeadline(time.Now().Add(writeTimeout)) // not every connection supports it
		if err := enc.Encode(item); err != nil {
			return err
		}
	}
	out.WriteString(after)
	return out.Flush()
}
