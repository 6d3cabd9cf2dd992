package state

import (
	"hash/maphash"
	"strings"
	"sync"

	lru "github.com/hashicorp/golang-lru/v2"
)

// An albumCache holds recent summaries of albums and artists, as their owners see them.
type albumCache struct {
	once    sync.Once
	entries *lru.Cache[AlbumKey, cachedAlbum]
}

const maxCachedAlbums = 4096

type cachedAlbum struct {
	Album         // without its Cover, which would keep an old record in memory
	cover MediaID // of Album
	stamp int64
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

// stampOf returns a number that changes whenever the summary of an album or an artist may.
func (v *View) stampOf(k AlbumKey) (stamp int64) {
	for _, by := range v.withCollaborations(k) {
		artist := key(string(by.Owner), by.Artist)
		if media.count(v.records, "conversions", artist) > 0 { // whether they count depends on other items
			return int64(media.rows(v.records).changed)
		}
		stamp += media.sum(v.records, "stamps", artist)
	}
	return stamp
}

func (v *View) cachedSummary(user UserID, k AlbumKey) (Album, bool) {
	if !v.readsLibrary(user, k.Owner) {
		return v.summarize(user, k)
	}
	if v.local == nil {
		return v.summarize(k.Owner, k)
	}
	cache, stamp := Local[albumCache](v), v.stampOf(k)
	cache.once.Do(func() { cache.entries, _ = lru.New[AlbumKey, cachedAlbum](maxCachedAlbums) }) // fails only for a size below 1
	if known, ok := cache.entries.Get(k); ok && known.stamp == stamp {
		known.Cover = v.Item(known.cover)
		return known.Album, true
	}
	a, ok := v.summarize(k.Owner, k)
	if ok {
		known := cachedAlbum{a, a.Cover.ID, stamp}
		known.Cover = nil
		cache.entries.Add(k, known)
	}
	return a, ok
}
