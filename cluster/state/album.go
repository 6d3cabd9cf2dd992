package state

import (
	"cmp"
	"encoding/base64"
	"iter"
	"slices"
	"strings"
	"time"
)

// An AlbumKey says which songs form an album at present: the songs of one owner that have the same [Folded] album title
// and album artist. A key with an empty Album identifies the artist. If a library has several
// albums with the same title and artist, all but the first have their edition appended to the
// title.
type AlbumKey struct {
	Owner         UserID
	Artist, Album string
}

// editionMark separates the title of an album from its edition.
const editionMark = "\x01"

// maxKeyPart is the maximum length of each part of an AlbumKey, in bytes.
const maxKeyPart = 200

func albumKeyPart(text string) string { return truncateUTF8(Folded(text), maxKeyPart) }

// AlbumKey returns the key of the song's album.
func (m *Media) AlbumKey() AlbumKey {
	return songFrom(m.tagList(make([]tag, 0, usualTags))).key(m.Owner)
}

// StoredAlbumKey is like AlbumKey, but uses the value cached in the state instead of parsing the
// tags. It does not reflect changes made to a copy of the item.
func (m *Media) StoredAlbumKey() AlbumKey {
	if m.albumSortKey == "" {
		return m.AlbumKey()
	}
	artist, rest, _ := strings.Cut(m.albumSortKey, "\x00")
	album, _, _ := strings.Cut(rest, "\x00")
	return AlbumKey{m.Owner, artist, album}
}

func (s Song) key(owner UserID) AlbumKey {
	k := AlbumKey{owner, albumKeyPart(s.by), albumKeyPart(s.Album)}
	if s.edition != "" && k.Album != "" {
		k.Album += editionMark + albumKeyPart(s.edition)
	}
	return k
}

// Title returns the folded title of the album, without its edition.
func (k AlbumKey) Title() string {
	title, _, _ := strings.Cut(k.Album, editionMark)
	return title
}

// ArtistKey returns the key of the album's artist.
func (k AlbumKey) ArtistKey() AlbumKey { return AlbumKey{Owner: k.Owner, Artist: k.Artist} }

// artists returns a key for each of the album's artists.
func (k AlbumKey) artists() (all []AlbumKey) {
	for _, name := range SplitNames(k.Artist) {
		all = append(all, AlbumKey{Owner: k.Owner, Artist: name})
	}
	return all
}

// SortKey returns the sort key of the album in the given order.
func (k AlbumKey) SortKey(by Order) string {
	if by == ByTitle {
		return key(k.Album, k.Artist)
	}
	return key(k.Artist, k.Album)
}

// ArtistCursor returns the position of an artist in the list of artists.
func (k AlbumKey) ArtistCursor() string { return key(k.Artist) }

// String encodes the key so that it can be used in a URL. [ParseAlbumKey] decodes it.
func (k AlbumKey) String() string {
	return base64.RawURLEncoding.EncodeToString([]byte(string(k.Owner) + "\x00" + k.Artist + "\x00" + k.Album))
}

// ParseAlbumKey decodes the result of [AlbumKey.String]. It rejects item IDs, which are shorter
// than any key, even if they would decode.
func ParseAlbumKey(text string) (AlbumKey, bool) {
	if len(text) == idLen {
		return AlbumKey{}, false
	}
	raw, err := base64.RawURLEncoding.DecodeString(text)
	parts := strings.Split(string(raw), "\x00")
	if err != nil || len(parts) != 3 {
		return AlbumKey{}, false
	}
	return AlbumKey{UserID(parts[0]), parts[1], parts[2]}, true
}

// An Album summarizes the songs of an album or an artist.
type Album struct {
	ID       string // see [View.AlbumID]
	Key      AlbumKey
	Title    string
	Artist   string
	Year     int
	Count    int       // number of songs
	Albums   int       // number of albums, for an artist
	Duration float64   // total, in seconds
	Cover    *Media    // the first song with cover art, or else the first song
	Added    time.Time // when the newest song was added
	Newest   MediaID   // the song that was added last
}

// Songs yields the songs of an album by disc and track. For an artist it yields their songs album
// by album, followed by those of albums made with other artists. A file that is in two folders is
// yielded once, and conversions are left out: see [View.MainVersion].
func (v *View) Songs(k AlbumKey) func(yield func(*Media) bool) { return withoutDuplicates(v.songs(k)) }

func withoutDuplicates(songs iter.Seq[*Media]) iter.Seq[*Media] {
	return func(yield func(*Media) bool) {
		var last *Media
		for m := range songs {
			if !m.isDuplicateOf(last) && !yield(m) {
				return
			}
			last = m
		}
	}
}

// isDuplicateOf reports whether m is the same file as the previous song, in another folder. Only folders
// that the owner chose count.
func (m *Media) isDuplicateOf(last *Media) bool {
	chosen := func(m *Media) bool { return m.Within == nil && m.Folder != "" && !m.Shelved }
	return last != nil && chosen(m) && chosen(last) && m.Folder != last.Folder && m.Content.Blob.SHA256 == last.Content.Blob.SHA256
}

// songs is like Songs, but includes duplicates.
func (v *View) songs(k AlbumKey) iter.Seq[*Media] {
	return func(yield func(*Media) bool) {
		v.songsAndVersions(k)(func(m *Media) bool { return v.MainVersion(m) != m || yield(m) })
	}
}

// songsAndVersions is like songs, but includes conversions.
func (v *View) songsAndVersions(k AlbumKey) iter.Seq[*Media] {
	return func(yield func(*Media) bool) {
		for _, by := range v.withCollaborations(k) {
			for m := range media.Each(v.records, string(ByArtist), by.prefix()) {
				if !yield(m) {
					return
				}
			}
		}
	}
}

// Editions yields the songs of all albums with the same title and artist as k.
func (v *View) Editions(k AlbumKey) func(yield func(*Media) bool) {
	return func(yield func(*Media) bool) {
		of := key(string(k.Owner), k.Artist) + k.Title()
		for _, prefix := range []string{of + "\x00", of + editionMark} {
			for m := range media.Each(v.records, string(ByArtist), prefix) {
				if v.MainVersion(m) == m && !yield(m) {
					return
				}
			}
		}
	}
}

// withCollaborations returns k and, if k is an artist, the keys of all collaborations that include that artist.
func (v *View) withCollaborations(k AlbumKey) []AlbumKey {
	all := []AlbumKey{k}
	if k.Album != "" || k.Artist == "" {
		return all
	}
	for _, joint := range v.collaborations(k.Owner) {
		if joint != k.Artist && strings.Contains(joint, k.Artist) && slices.Contains(SplitNames(joint), k.Artist) {
			all = append(all, AlbumKey{Owner: k.Owner, Artist: joint})
		}
	}
	return all
}

// collaborations returns the album artists in a library that consist of several names.
func (v *View) collaborations(owner UserID) (names []string) {
	prefix := key(string(owner))
	media.EachCount(v.records, "joint", prefix, func(k string, _ int64) bool {
		name, mine := strings.CutPrefix(k, prefix)
		if mine {
			names = append(names, strings.TrimSuffix(name, "\x00"))
		}
		return mine
	})
	return names
}

func (k AlbumKey) prefix() string {
	if k.Album == "" {
		return key(string(k.Owner), k.Artist)
	}
	return key(string(k.Owner), k.Artist, k.Album)
}

// Album returns the summary of an album or an artist, or false if it has no songs.
func (v *View) Album(k AlbumKey) (Album, bool) { return v.AlbumFor(k.Owner, k) }

// AlbumFor is like Album, but returns the summary as user sees it. The user must be allowed to read
// the album.
func (v *View) AlbumFor(user UserID, k AlbumKey) (Album, bool) {
	a, ok := v.cachedSummary(user, k)
	if ok && k.Album != "" {
		a.ID = AlbumGrouping(v).IDOf(a.Cover, k.String())
	} else if ok {
		a.ID = v.AlbumID(k)
	}
	return a, ok
}

func (v *View) summarize(user UserID, k AlbumKey) (Album, bool) {
	a := Album{Key: k}
	var newest, last *Media
	var album AlbumKey // of the previous song
	for m := range v.songs(k) {
		if k.Album == "" {
			before := album
			if album = m.StoredAlbumKey(); album != before && album.Album != "" && v.MayReadAlbum(user, album) {
				a.Albums++
			}
		}
		if !v.MayRead(user, m) {
			continue
		}
		if a.Count == 0 {
			s := m.Song()
			a.Title, a.Artist, a.Year = s.Album, s.By(), s.Year
			for _, one := range SplitNames(a.Artist) {
				if k.Album == "" && albumKeyPart(one) == k.Artist {
					a.Artist = one
				}
			}
		} else if a.Year == 0 {
			a.Year = m.Song().Year
		}
		if a.Cover == nil || !a.Cover.Looks.Has(Poster) && m.Looks.Has(Poster) {
			a.Cover = m
		}
		if newest == nil || cmp.Or(m.CreatedAt.Compare(newest.CreatedAt), cmp.Compare(m.Name, newest.Name)) > 0 { // the same order as ByAge
			newest = m
			a.Added, a.Newest = m.CreatedAt, m.ID
		}
		if !m.isDuplicateOf(last) {
			a.Count++
			a.Duration += m.Content.Duration
		}
		last = m
	}
	return a, a.Count > 0
}

// AlbumsBy yields the albums of an artist by title, followed by those made with other artists.
func (v *View) AlbumsBy(artist AlbumKey) func(yield func(AlbumKey) bool) {
	return func(yield func(AlbumKey) bool) {
		for _, by := range v.withCollaborations(artist.ArtistKey()) {
			for names := range media.Groups(v.records, string(ByArtist), by.prefix(), "", 1) {
				if names[0] != "" && !yield(AlbumKey{artist.Owner, by.Artist, names[0]}) {
					return
				}
			}
		}
	}
}
