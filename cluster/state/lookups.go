package state

import (
	"regexp"
	"slices"
	"time"

	"malla/blobs"
	"malla/cluster/memdb"
)

// OnlineLevel is the first format level with metadata from online services.
const OnlineLevel = 8

// A Service is an online source of metadata.
type Service string

const (
	TMDB        Service = "tmdb"        // films and series
	MusicBrainz Service = "musicbrainz" // album covers, from the Cover Art Archive
)

// TMDBRetention is how long data from TMDB is kept. Its terms allow six months, which must include
// the time until the blobs leave the disks.
const TMDBRetention = 175 * 24 * time.Hour

// Online holds the settings of the online services. The zero value turns all of them off.
type Online struct {
	TMDBKey            string `json:"tmdb_key,omitempty"`            // secret
	TMDBLanguage       string `json:"tmdb_language,omitempty"`       // empty means English
	MusicBrainzContact string `json:"musicbrainz_contact,omitempty"` // MusicBrainz requires one in the User-Agent
}

// Uses reports whether a service is turned on.
func (o Online) Uses(s Service) bool {
	return s == TMDB && o.TMDBKey != "" || s == MusicBrainz && o.MusicBrainzContact != ""
}

var (
	validTMDBKey  = regexp.MustCompile(`^[\w.-]{0,1000}$`)
	validLanguage = regexp.MustCompile(`^([a-z]{2}(-[A-Z]{2})?)?$`)
	validContact  = regexp.MustCompile(`^([\w.+-]{1,64}@[\w.-]{1,200}|https?://[\w.~:/@%+-]{1,200})?$`)
)

// Check returns an error for the first invalid setting.
func (o Online) Check() error {
	switch {
	case !validTMDBKey.MatchString(o.TMDBKey):
		return InvalidField("tmdb_key", "must be the API key or the read access token from your TMDB account, without spaces, or empty")
	case !validLanguage.MatchString(o.TMDBLanguage):
		return InvalidField("tmdb_language", "%q: want a language and a country such as es-MX, or leave it empty for English", Shorten(o.TMDBLanguage))
	case !validContact.MatchString(o.MusicBrainzContact):
		return InvalidField("musicbrainz_contact", "%q: want your email address or website, or leave it empty", Shorten(o.MusicBrainzContact))
	}
	return nil
}

// Online returns the settings of the online services.
func (v *View) Online() Online {
	s, _ := v.Settings()
	return s.Online
}

// A Lookup is what a service knows about a film, a series or an album, or about a part of a series.
// It belongs to the items that are linked to its key, and is removed with the last of them.
type Lookup struct {
	Key     string  `json:"key"`
	Part    string  `json:"part,omitempty"` // a season or an episode: 2 or 2/5; empty for the whole
	Service Service `json:"service"`

	// Only for the whole.
	ID        string `json:"id,omitempty"`        // at the service; empty if there is no match
	Chosen    uint64 `json:"chosen,omitempty"`    // log index at which the owner chose ID; 0: it was matched automatically
	Uncertain bool   `json:"uncertain,omitempty"` // there are candidates, but none clearly fits

	At       time.Time  `json:"at,omitzero"` // when the service answered; zero: it must be asked
	Language string     `json:"language,omitempty"`
	NFO      blobs.Blob `json:"nfo,omitzero"`   // the description, as an .nfo file
	Tags     Tags       `json:"tags,omitempty"` // its short fields
	Poster   Previews   `json:"poster,omitzero"`
	Backdrop Previews   `json:"backdrop,omitzero"`
}

// Blobs returns the blobs that l references. Absent ones are zero.
func (l *Lookup) Blobs() [3]blobs.Blob { return [3]blobs.Blob{l.NFO, l.Poster.Pack, l.Backdrop.Pack} }

var lookups = table[Lookup]{
	Table: memdb.Table[Lookup]{
		Name: "lookups",
		Indexes: memdb.Indexes[Lookup]{
			"id": memdb.Unique(func(l *Lookup) string { return key(l.Key, l.Part) }),
			"age": memdb.Sorted(func(l *Lookup) string {
				if l.At.IsZero() {
					return ""
				}
				return key(string(l.Service), uint64(l.At.Unix()))
			}),
		},
	},
	blobsOf: func(l *Lookup) blobRefs { return blobRefs{l.NFO.Ref, l.Poster.Pack.Ref, l.Backdrop.Pack.Ref} },
}

// A LookupLink connects an item to its lookups.
type LookupLink struct {
	Item MediaID `json:"item"`
	Key  string  `json:"key,omitempty"`
	Part string  `json:"part,omitempty"` // for an episode
}

var lookupLinks = table[LookupLink]{Table: memdb.Table[LookupLink]{
	Name: "lookup_links",
	Indexes: memdb.Indexes[LookupLink]{
		"id":  memdb.Unique(func(l *LookupLink) string { return key(string(l.Item)) }),
		"key": memdb.Sorted(func(l *LookupLink) string { return key(l.Key, l.Part) }),
	},
}}

// LinkLookups sets the links of items. An empty key removes the link. Missing items are skipped.
type LinkLookups struct {
	Links []LookupLink `json:"links"`
}

func (LinkLookups) level() int { return OnlineLevel }

func (c LinkLookups) apply(t *tx) (string, error) {
	for _, link := range c.Links {
		if media.Get(t.records, "id", key(string(link.Item))) != nil {
			t.linkLookup(link)
		}
	}
	return "", nil
}

// linkLookup replaces the link of an item, and removes the lookups that lose their last item.
func (t *tx) linkLookup(link LookupLink) {
	old := lookupLinks.Get(t.records, "id", key(string(link.Item)))
	if link.Key != "" {
		lookupLinks.put(t, &link)
	} else if old != nil {
		lookupLinks.drop(t, old)
	}
	if old != nil && lookupLinks.Get(t.records, "key", key(old.Key)) == nil {
		t.dropLookups(old.Key)
	}
	if old != nil || lookups.Get(t.records, "id", key(link.Key, "")) != nil {
		t.markModified(link.Item)
	}
}

// dropLookupLink removes the link of an item that is permanently deleted.
func (t *tx) dropLookupLink(id MediaID) {
	if lookupLinks.Get(t.records, "id", key(string(id))) != nil {
		t.linkLookup(LookupLink{Item: id})
	}
}

func (t *tx) dropLookups(k string) {
	for _, l := range collect(lookups.Each(t.records, "id", key(k))) {
		lookups.drop(t, l)
	}
}

func (t *tx) markModified(id MediaID) {
	if m, ok := deref(media.Get(t.records, "id", key(string(id)))); ok {
		m.Modified = t.index
		media.put(t, &m)
	}
}

// markLinked marks the items that show l as modified, so that open lists are updated.
func (t *tx) markLinked(l *Lookup) {
	prefix := key(l.Key)
	if l.Part != "" {
		prefix = key(l.Key, l.Part)
	}
	for _, link := range collect(lookupLinks.Each(t.records, "key", prefix)) {
		t.markModified(link.Item)
	}
}

// SaveLookups stores answers of a service. Each has the Chosen value that the whole had when the
// service was asked. It fails with Stale if the owner has chosen since, the items are gone, or the
// service was turned off.
type SaveLookups struct {
	Lookups []Lookup `json:"lookups"`
}

func (SaveLookups) level() int { return OnlineLevel }

func (c SaveLookups) apply(t *tx) (string, error) {
	if slices.ContainsFunc(c.Lookups, func(l Lookup) bool {
		whole, _ := t.view().Lookup(l.Key, "")
		return whole.Chosen != l.Chosen || !t.view().Online().Uses(l.Service) || lookupLinks.Get(t.records, "key", key(l.Key)) == nil
	}) {
		return "", Errorf(Stale, "the answer of the service is no longer needed")
	}
	for _, l := range c.Lookups {
		if old, _ := t.view().Lookup(l.Key, ""); l.Part == "" && old.ID != l.ID {
			t.dropLookups(l.Key)
		}
		lookups.put(t, &l)
		t.markLinked(&l)
	}
	return "", nil
}

// ChooseMatch records which entry at TMDB the owner's items are, and removes the data of the
// previous match. An empty ID means none, and prevents automatic matching.
type ChooseMatch struct {
	Owner UserID       `json:"owner"`
	Links []LookupLink `json:"links"` // one item for each key
	ID    string       `json:"id,omitempty"`
}

func (ChooseMatch) level() int { return OnlineLevel }

func (c ChooseMatch) apply(t *tx) (string, error) {
	for _, link := range c.Links {
		if _, err := t.mediaOf(c.Owner, link.Item); err != nil {
			return "", err
		}
	}
	for _, link := range c.Links {
		t.linkLookup(link)
		t.dropLookups(link.Key)
		l := &Lookup{Key: link.Key, Service: TMDB, ID: c.ID, Chosen: t.index}
		lookups.put(t, l)
		t.markLinked(l)
	}
	return "", nil
}

// ClearLookup removes the data of a lookup whose blobs are lost, so that it is fetched again.
type ClearLookup struct {
	Key  string `json:"key"`
	Part string `json:"part,omitempty"`
}

func (ClearLookup) level() int { return OnlineLevel }

func (c ClearLookup) apply(t *tx) (string, error) {
	if l := lookups.Get(t.records, "id", key(c.Key, c.Part)); l != nil {
		t.clearLookup(l)
	}
	return "", nil
}

// clearLookup removes everything that came from the service. The owner's choice stays.
func (t *tx) clearLookup(l *Lookup) {
	if l.Part == "" && l.Chosen != 0 {
		lookups.put(t, &Lookup{Key: l.Key, Service: l.Service, ID: l.ID, Chosen: l.Chosen})
	} else {
		lookups.drop(t, l)
	}
	t.markLinked(l)
}

// expiredLookups returns the lookups that are too old, or whose service is turned off.
func (t *tx) expiredLookups(limit int, now time.Time) (all []*Lookup) {
	online := t.view().Online()
	for _, s := range []Service{TMDB, MusicBrainz} {
		all = append(all, first(limit, lookups.Each(t.records, "age", key(string(s))), func(l *Lookup) bool {
			return !online.Uses(s) || s == TMDB && now.Sub(l.At) > TMDBRetention
		})...)
	}
	return all
}

// lookupBlobs yields the blobs of all lookups, and reports whether to go on.
func (v *View) lookupBlobs(yield func(blobs.Blob, blobs.Copies) bool) bool {
	for l := range v.Lookups() {
		for _, b := range l.Blobs() {
			if !b.Ref.IsZero() && !yield(b, blobs.Copies{}) {
				return false
			}
		}
	}
	return true
}

// Lookup returns the lookup with the given key and part.
func (v *View) Lookup(k, part string) (Lookup, bool) {
	return deref(lookups.Get(v.records, "id", key(k, part)))
}

// Lookups yields the lookups of all users.
func (v *View) Lookups() func(yield func(*Lookup) bool) { return lookups.Each(v.records, "id", "") }

// LookupLinkOf returns the link of an item. Its key is empty if there is none.
func (v *View) LookupLinkOf(id MediaID) LookupLink {
	if lookupLinks.Len(v.records) > 0 {
		if link := lookupLinks.Get(v.records, "id", key(string(id))); link != nil {
			return *link
		}
	}
	return LookupLink{Item: id}
}

// LookupLinks yields the links with the given key, including those of items in the trash.
func (v *View) LookupLinks(k string) func(yield func(*LookupLink) bool) {
	return lookupLinks.Each(v.records, "key", key(k))
}
