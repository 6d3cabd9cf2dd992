package state

import (
	"hash/maphash"
	"strings"
	"sync"

	lru "github.com/hashicorp/golang-lru/v2"
)

// A stampedCache holds recent results about albums and artists. Each is valid while its stamp stays the same.
type stampedCache[V any] struct {
	once    sync.Once
	entries *lru.Cache[albumOfUser, stamped[V]]
}

type albumOfUser struct {
	user UserID
	AlbumKey
}

type stamped[V any] struct {
	value V
	stamp int64
}

// cached returns the result of compute, or an earlier one with the same stamp.
func cached[V any](v *View, k albumOfUser, stamp int64, compute func() V) V {
	const size = 2048
	if v.local == nil {
		return compute()
	}
	c := Local[stampedCache[V]](v)
	c.once.Do(func() { c.entries, _ = lru.New[albumOfUser, stamped[V]](size) }) // fails only for a size below 1
	known, ok := c.entries.Get(k)
	if !ok || known.stamp != stamp {
		known = stamped[V]{compute(), stamp}
		c.entries.Add(k, known)
	}
	return known.value
}

var stampSeed = maphash.MakeSeed()

// songStamp returns the key of a song's artist, and a number that changes with the song.
func (m *Media) songStamp() (string, int64) {
	if m.albumSortKey == "" {
		return "", 0
	}
	artist, _, _ := strings.Cut(m.albumSortKey, "\x00")
	return key(string(m.Owner), artist), int64(maphash.String(stampSeed, key(string(m.ID), m.Modified)))
}

// conversionKey is like songStamp for a conversion, and gives only the key.
func (m *Media) conversionKey() (k string) {
	if m.Original != "" {
		k, _ = m.songStamp()
	}
	return k
}

// playStamp is like [Media.songStamp] for a user's plays.
func (x *Rating) playStamp() (string, int64) {
	if x.Plays == 0 {
		return "", 0
	}
	return string(x.User), int64(maphash.String(stampSeed, key(x.Of, uint64(x.Plays), uint64(x.PlayedAt().Unix()))))
}

// stampOf returns a number that changes whenever the summary of an album or an artist may.
func (v *View) stampOf(k AlbumKey) (stamp int64) {
	for _, by := range v.withCollaborations(k) {
		artist := key(string(by.Owner), by.Artist)
		if media.Count(v.records, "conversions", artist) > 0 { // whether they count depends on other items
			return int64(media.Changed(v.records))
		}
		stamp += media.Sum(v.records, "stamps", artist)
	}
	return stamp
}

func (v *View) cachedSummary(user UserID, k AlbumKey) (Album, bool) {
	if !v.readsLibrary(user, k.Owner) {
		return v.summarize(user, k)
	}
	type summary struct {
		Album         // without its Cover, which would keep an old record in memory
		cover MediaID // of Album
	}
	known := cached(v, albumOfUser{k.Owner, k}, v.stampOf(k), func() (s summary) {
		if a, ok := v.summarize(k.Owner, k); ok {
			s.Album, s.cover = a, a.Cover.ID
			s.Cover = nil
		}
		return s
	})
	known.Cover = v.Item(known.cover)
	return known.Album, known.Cover != nil
}

// PlaysOf returns the sum of a user's plays of the songs of an album or an artist, with the time of the last one.
func (v *View) PlaysOf(user UserID, k AlbumKey) Rating {
	plays := ratings.Sum(v.records, "stamps", string(user))
	if plays == 0 {
		return Rating{}
	}
	return cached(v, albumOfUser{user, k}, v.stampOf(k)+plays, func() (all Rating) {
		for m := range v.Songs(k) {
			all.AddPlays(v.Rating(user, string(m.ID)))
		}
		return all
	})
}
