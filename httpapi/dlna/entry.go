package dlna

import (
	"cmp"
	"encoding/base64"
	"slices"
	"strings"

	"malla/cluster/state"
)

// An entry is a ContentDirectory object: a folder, a song or a film.
type entry struct {
	name        string // last element of its ID
	title       string
	class       string
	albumArtist string // album artist

	item  *state.Media // the song or film; nil for a folder
	cover coverArt     // folders only

	empty func() bool // reports whether to hide the folder from listings; nil means never

	list func(page) ([]entry, int, error) // returns a page of the folder's entries, and their total number
	find func(name string) (entry, error) // returns the folder's entry with that name
}

// A coverArt identifies the cover art of an item, or of its album or series.
type coverArt struct {
	of   string // item, album or series
	item *state.Media
}

// UPnP object classes (ContentDirectory:1, section 7).
const (
	folderClass   = "object.container.storageFolder"
	artistClass   = "object.container.person.musicArtist"
	albumClass    = "object.container.album.musicAlbum"
	genreClass    = "object.container.genre.musicGenre"
	playlistClass = "object.container.playlistContainer"
	songClass     = "object.item.audioItem.musicTrack"
	filmClass     = "object.item.videoItem"
)

// A page is the range of a folder's entries that a TV requests.
type page struct {
	from, count int
	sort        string // "title" or "artist", with a leading - for descending; "" keeps the folder's order
}

// maxPageSize limits the entries per response. TVs request the rest separately.
const maxPageSize = 1000

// sortable maps object properties to sort orders.
var sortable = map[string]string{"dc:title": "title", "upnp:artist": "artist", "dc:creator": "artist"}

// pageOf parses the requested range and order. It ignores unsupported sort properties, which TVs
// send even though they are not advertised.
func pageOf(args arguments) (p page, err error) {
	if p.from, err = args.number("StartingIndex"); err != nil {
		return p, err
	}
	if p.count, err = args.number("RequestedCount"); err != nil {
		return p, err
	}
	if p.count == 0 || p.count > maxPageSize { // 0 means all
		p.count = maxPageSize
	}
	for one := range strings.SplitSeq(args["SortCriteria"], ",") {
		one = strings.TrimSpace(one)
		if order := sortable[strings.TrimLeft(one, "+-")]; order != "" {
			if p.sort = order; strings.HasPrefix(one, "-") {
				p.sort = "-" + order
			}
			break
		}
	}
	return p, nil
}

// apply sorts all entries of a folder, and returns those on the page and the total number.
func (p page) apply(all []entry) ([]entry, int) {
	if by, backward := strings.CutPrefix(p.sort, "-"); by != "" {
		all = slices.Clone(all)
		slices.SortStableFunc(all, func(a, b entry) int {
			n := 0
			if by == "artist" {
				n = cmp.Compare(state.NaturalKey(a.artist()), state.NaturalKey(b.artist()))
			}
			n = cmp.Or(n, cmp.Compare(state.NaturalKey(a.title), state.NaturalKey(b.title)))
			if backward {
				return -n
			}
			return n
		})
	}
	from := min(p.from, len(all))
	return all[from:min(from+p.count, len(all))], len(all)
}

func (e *entry) artist() string {
	if e.item == nil {
		return e.albumArtist
	}
	return e.item.Song().Artist
}

// folder returns a folder whose entries are all loaded at once.
func folder(name, title, class string, load func() ([]entry, error)) entry {
	return entry{
		name: name, title: title, class: class,
		list: func(p page) ([]entry, int, error) {
			all, err := load()
			if err != nil {
				return nil, 0, err
			}
			part, total := p.apply(slices.DeleteFunc(all, func(e entry) bool { return e.empty != nil && e.empty() }))
			return part, total, nil
		},
		find: func(name string) (entry, error) {
			all, err := load()
			if err != nil {
				return entry{}, err
			}
			if i := slices.IndexFunc(all, func(e entry) bool { return e.name == name }); i >= 0 {
				return all[i], nil
			}
			return entry{}, errNoObject
		},
	}
}

var errNoObject = &fault{noSuchObject, "there is no such item in the library"}

// encodeName encodes strings as one element of an object ID.
func encodeName(texts ...string) string {
	return base64.RawURLEncoding.EncodeToString([]byte("\x00" + strings.Join(texts, "\x00")))
}

// withoutOwner shortens the ID of an album or a series to an element of an object ID. Such an ID begins with its first owner,
// and some TVs accept only short object IDs.
func withoutOwner(owner state.UserID, id string) string {
	raw, _ := base64.RawURLEncoding.DecodeString(id)
	if rest, ok := strings.CutPrefix(string(raw), string(owner)+"\x00"); ok {
		return encodeName(rest)
	}
	return id
}

// withOwner is the inverse of withoutOwner.
func withOwner(owner state.UserID, name string) string {
	if texts, err := decodeName(name, 2); err == nil && strings.HasPrefix(name, "A") { // it begins with a zero byte
		return base64.RawURLEncoding.EncodeToString([]byte(string(owner) + "\x00" + strings.Join(texts, "\x00")))
	}
	return name
}

// decodeName decodes the n strings that [encodeName] encoded.
func decodeName(name string, n int) ([]string, error) {
	raw, err := base64.RawURLEncoding.DecodeString(name)
	texts := strings.Split(string(raw), "\x00")
	if err != nil || len(texts) != n+1 {
		return nil, errNoObject
	}
	return texts[1:], nil
}
