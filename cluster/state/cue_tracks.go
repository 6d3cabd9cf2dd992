package state

import (
	"crypto/sha256"
	"encoding/base32"
	"iter"
	"strconv"

	"malla/blobs"
	"malla/cluster/memdb"
)

// FramesPerSecond is the number of cue sheet frames per second.
const FramesPerSecond = 75

// MaxCueTracks is the maximum number of cue tracks in one file.
const MaxCueTracks = 300

// CueTrack is the position of a cue track in its parent file. A cue track is an ordinary item, except
// that its content is part of the parent file, does not count against the quota, and is in no
// folder.
type CueTrack struct {
	Media  MediaID  `json:"media"`        // the parent item
	Number int      `json:"number"`       // track number in the file
	From   int64    `json:"from"`         // in frames: see [FramesPerSecond]
	To     int64    `json:"to,omitempty"` // in frames; 0 means the end of the file
	Name   string   `json:"name"`         // file name for the track, from the cue sheet
	File   *Content `json:"file"`         // content of the parent file; never modified
}

// Seconds returns the start and end of the track. to is 0 if the track ends with the file.
func (w *CueTrack) Seconds() (from, to float64) {
	return float64(w.From) / FramesPerSecond, float64(w.To) / FramesPerSecond
}

// A CueSheetResult is the result of searching for an item's cue sheet. If it yields tracks, lists show them
// instead of the item. References to the item still work.
type CueSheetResult struct {
	Blob  blobs.Ref `json:"blob"`            // the item's content at the time
	By    MediaID   `json:"by,omitempty"`    // the sidecar cue sheet; the item's own ID for an embedded one; empty for none
	Sheet blobs.Ref `json:"sheet,omitzero"`  // the cue sheet's content at the time
	Songs int       `json:"songs,omitempty"` // number of tracks
	Last  int       `json:"last,omitempty"`  // highest track number ever used
}

// HasCueTracks reports whether the item is split into cue tracks, which replace it in lists.
func (m *Media) HasCueTracks() bool { return m.Cut != nil && m.Cut.Songs > 0 }

// listPrefix returns the prefix of the item's keys in list indexes. Items that are not listed have a separate
// prefix, which keeps them out of lists.
func (m *Media) listPrefix() string {
	if !m.IsListed() {
		return unlistedPrefix(m.Owner)
	}
	return key(string(m.Owner))
}

func unlistedPrefix(owner UserID) string { return key("", string(owner)) }

// listKeyPrefix returns the start of a key that consists of [Media.listPrefix] and text.
func (m *Media) listKeyPrefix(text string) memdb.KeyStart {
	if !m.IsListed() {
		return memdb.KeyStart{}
	}
	return memdb.KeyStart{First: string(m.Owner), Rest: text}
}

// ParentOf returns the parent item of a cue track, or m itself for any other item.
func (v *View) ParentOf(m *Media) *Media {
	if m.Within == nil {
		return m
	}
	if whole := media.Get(v.records, "id", key(string(m.Within.Media))); whole != nil {
		return whole
	}
	return m
}

// AllOf yields all of the owner's items, ending with those that are not listed.
func (v *View) AllOf(owner UserID) func(yield func(*Media) bool) {
	return func(yield func(*Media) bool) {
		for _, some := range []string{key(string(owner)), unlistedPrefix(owner)} {
			for m := range media.Each(v.records, "name", some) {
				if !yield(m) {
					return
				}
			}
		}
	}
}

// Size returns the size of the item in bytes. For a cue track it is an estimate.
func (m *Media) Size() int64 {
	if m.Within == nil || m.Within.File.Duration <= 0 {
		return m.Content.Blob.Size
	}
	return int64(float64(m.Content.Blob.Size) * min(1, m.Content.Duration/m.Within.File.Duration))
}

// AsFile returns a cue track with the content of its parent file, and with the track's tags as
// overrides. It returns any other item unchanged.
func (m *Media) AsFile() Media {
	if m.Within == nil {
		return *m
	}
	file, tags := *m, map[string]string{"cuesheet": ""}
	for name := range m.Within.File.Tags.Map() {
		tags[TagName(name)] = ""
	}
	for name, value := range m.Tags() {
		tags[TagName(name)] = value
	}
	file.Content, file.Edited = *m.Within.File, TagsOf(tags)
	return file
}

// cueTrackID returns the ID of a cue track. The ID is deterministic, so a recreated track keeps its
// user data.
func cueTrackID(whole MediaID, number int) MediaID {
	sum := sha256.Sum256([]byte("song " + strconv.Itoa(number) + " of " + string(whole)))
	return MediaID(base32.StdEncoding.EncodeToString(sum[:])[:idLen])
}

// idLen is the length of an item ID.
const idLen = 26

// cueTracksOf returns the cue tracks of an item, in order.
func (r *records) cueTracksOf(whole *Media) (songs []*Media) {
	if whole.Cut == nil {
		return nil
	}
	for n := 1; n <= whole.Cut.Last; n++ {
		if m := media.Get(r, "id", key(string(cueTrackID(whole.ID, n)))); m != nil {
			songs = append(songs, m)
		}
	}
	return songs
}

// CueTracksOf yields the cue tracks of an item, in order.
func (v *View) CueTracksOf(whole *Media) iter.Seq[*Media] {
	return func(yield func(*Media) bool) {
		for _, m := range v.records.cueTracksOf(whole) {
			if !yield(m) {
				return
			}
		}
	}
}

// trashedCueTracks returns the cue tracks of an item that are in the trash.
func (t *tx) trashedCueTracks(whole *Media) (songs []*Trashed) {
	if whole.Cut == nil {
		return nil
	}
	for n := 1; n <= whole.Cut.Last; n++ {
		if x := trash.Get(t.records, "id", key(string(cueTrackID(whole.ID, n)))); x != nil {
			songs = append(songs, x)
		}
	}
	return songs
}

// restoreParent restores the parent file of a trashed cue track if necessary.
func (t *tx) restoreParent(song *Trashed) error {
	if song.Media.Within == nil {
		return nil
	}
	id := key(string(song.Media.Within.Media))
	if x := trash.Get(t.records, "id", id); x != nil {
		return t.restore(x, "")
	}
	if media.Get(t.records, "id", id) == nil {
		return Errorf(Conflict, "the file that contains this song was permanently deleted: upload it again")
	}
	return nil
}

// forgetCueTracks removes the links, grants, positions and user data of all cue tracks that a deleted
// file ever had.
func (t *tx) forgetCueTracks(whole *Media) {
	if whole.Cut == nil {
		return
	}
	for n := 1; n <= whole.Cut.Last; n++ {
		id := cueTrackID(whole.ID, n)
		t.dropShares(id)
		t.dropGrants(OneItem, string(id))
		t.dropPositions(id)
		t.dropLookupLink(id)
		t.dropFileCheck(id)
		t.dropRatingsOf(string(id))
	}
}

// resetCueSheet resets an item whose cue tracks are all gone, so that its cue sheet is searched for
// again. Until then it is a single song.
func (t *tx) resetCueSheet(id MediaID) {
	old := media.Get(t.records, "id", key(string(id)))
	if old == nil || !old.HasCueTracks() || len(t.cueTracksOf(old)) > 0 {
		return
	}
	m := *old
	m.Cut = &CueSheetResult{Last: old.Cut.Last}
	media.put(t, &m)
}

// syncCueTracks copies a file's served folder and missing state to its cue tracks.
func (t *tx) syncCueTracks(whole *Media) {
	for _, old := range t.cueTracksOf(whole) {
		m := *old
		m.Source, m.Stored, m.MissingAt, m.Uncopied, m.Modified = whole.Source, whole.Stored, whole.MissingAt, whole.Uncopied, t.index
		media.put(t, &m)
	}
	if t.view().Level() < DurableLevel {
		return
	}
	for _, old := range t.trashedCueTracks(whole) {
		x := *old
		x.Media.Source, x.Media.Stored, x.Media.MissingAt, x.Media.Uncopied = whole.Source, whole.Stored, whole.MissingAt, whole.Uncopied
		trash.put(t, &x)
	}
}

// releaseCueSheet marks the items that a cue sheet splits as modified, so that they are checked again. It is
// called when the sheet is moved or removed.
func (t *tx) releaseCueSheet(sheet *Media) {
	if sheet.Content.Kind != Sidecar || sheet.Folder == "" {
		return
	}
	for _, old := range collect(media.Each(t.records, "place", placesIn(sheet.Owner, sheet.Folder))) {
		if old.Cut != nil && old.Cut.By == sheet.ID {
			m := *old
			m.Modified = t.index
			media.put(t, &m)
		}
	}
}

// CutMedia splits an item into the tracks of a cue sheet, or records that it has no sheet. Earlier
// tracks that no longer exist are removed. A track that the owner deleted returns only with another
// sheet, and not while it is in the trash.
type CutMedia struct {
	Owner UserID         `json:"owner"`
	ID    MediaID        `json:"id"`
	Cut   CueSheetResult `json:"cut"` // only Blob, By and Sheet; Stale if the item's content has changed

	Content Content         `json:"content,omitzero"` // common to all tracks; duration and tags are set per track
	Songs   []CueSheetTrack `json:"songs,omitempty"`  // in order; empty if the item is not split
}

// A CueSheetTrack is a track of a cue sheet. It ends where the next one begins.
type CueSheetTrack struct {
	Name string `json:"name"`
	From int64  `json:"from"`         // frames
	To   int64  `json:"to,omitempty"` // frames; 0 means the end of the file
	Tags Tags   `json:"tags,omitempty"`
}

func (c CutMedia) level() int { return max(PlaceLevel, c.Content.level()) }

func (c CutMedia) apply(t *tx) (string, error) {
	old, err := t.mediaOf(c.Owner, c.ID)
	if err != nil {
		return "", err
	}
	switch {
	case old.Content.Blob.Ref != c.Cut.Blob:
		return "", Errorf(Stale, "the file was replaced")
	case old.Within != nil || old.Content.Kind != "audio":
		return "", Errorf(Invalid, "only a file with audio can be split into songs")
	case len(c.Songs) > MaxCueTracks:
		return "", InvalidField("songs", "must not be more than %d", MaxCueTracks)
	}
	for i, s := range c.Songs {
		if err := CheckMediaName(s.Name); err != nil {
			return "", err
		}
		if s.From < 0 || s.To != 0 && s.To <= s.From || s.To == 0 && i < len(c.Songs)-1 {
			return "", InvalidField("songs", "must have increasing times")
		}
	}
	whole := *old
	last := len(c.Songs)
	if old.Cut != nil {
		last = max(last, old.Cut.Last)
	}
	whole.Cut = &CueSheetResult{c.Cut.Blob, c.Cut.By, c.Cut.Sheet, len(c.Songs), last}
	if whole.HasCueTracks() || old.HasCueTracks() {
		whole.Modified = t.index // otherwise nothing visible changes
	}
	media.put(t, &whole)
	for _, song := range t.cueTracksOf(&whole) {
		if song.Within.Number > len(c.Songs) {
			media.drop(t, song)
			removals.put(t, &Removal{Owner: song.Owner, Media: song.ID, Name: song.Name, At: t.index})
		}
	}
	for i, s := range c.Songs {
		t.putCueTrack(&whole, c.Content, i+1, s)
	}
	return string(whole.ID), nil
}

// putCueTrack creates or updates a cue track.
func (t *tx) putCueTrack(whole *Media, content Content, number int, s CueSheetTrack) {
	m := &Media{ID: cueTrackID(whole.ID, number), CreatedAt: whole.CreatedAt, Created: t.index}
	m.Listing.Work = whole.Listing.Work
	there, trashed := media.Get(t.records, "id", key(string(m.ID))), trash.Get(t.records, "id", key(string(m.ID)))
	switch {
	case there != nil:
		*m = *there
	case trashed != nil:
		*m = trashed.Media
	}
	if m.Within != nil && (m.Within.From != s.From || m.Within.To != s.To) {
		t.supersede(m.ID, m.ID)
	}
	renamed := m.Within == nil || m.Within.Name != s.Name // otherwise keep the name, which the owner may have changed
	m.Owner, m.Uncopied, m.Modified = whole.Owner, whole.Uncopied, t.index
	m.Source, m.Stored, m.MissingAt, m.Looks, m.Written = whole.Source, whole.Stored, whole.MissingAt, whole.Looks, whole.Written
	m.Within = &CueTrack{whole.ID, number, s.From, s.To, s.Name, &whole.Content}
	m.Content = content
	m.Content.Blob, m.Content.Kind, m.Content.Tags = whole.Content.Blob, whole.Content.Kind, s.Tags
	from, to := m.Within.Seconds()
	if s.To == 0 {
		to = whole.Content.Duration
	}
	m.Content.Duration = max(0, to-from)
	if renamed {
		t.assignName(m, s.Name, func(n int) string { return t.view().numbered(s.Name, n) })
	}
	if there == nil && trashed != nil {
		x := *trashed
		x.Media = *m
		trash.put(t, &x)
		return
	}
	media.put(t, m)
}

// NoteProblem records for the owner why a cue sheet, or an item's cue sheet, yields no tracks. An
// empty Problem clears the message.
type NoteProblem struct {
	Owner   UserID    `json:"owner"`
	ID      MediaID   `json:"id"`
	Blob    blobs.Ref `json:"blob"` // Stale if the file's content has changed
	Problem string    `json:"problem,omitempty"`
}

func (NoteProblem) level() int { return PlaceLevel }

func (c NoteProblem) apply(t *tx) (string, error) {
	old, err := t.fileOf(c.Owner, c.ID)
	if err != nil {
		return "", err
	}
	if old.Content.Blob.Ref != c.Blob {
		return "", Errorf(Stale, "the file was replaced")
	}
	m := *old
	m.Problem, m.Modified = truncateUTF8(c.Problem, maxProblem), t.index
	tableOf(&m).put(t, &m)
	return string(m.ID), nil
}

const maxProblem = 500 // bytes
