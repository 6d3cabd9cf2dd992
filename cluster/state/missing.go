package state

import (
	"strconv"
	"time"
)

// MissingFor is how long a file must be missing from a continuously connected served folder before
// it may be moved to the trash.
const MissingFor = 30 * 24 * time.Hour

// maxScanGap is the longest gap between scans for which a served folder counts as continuously
// connected.
const maxScanGap = 24 * time.Hour

// TooManyMissing reports whether so many of all files are missing that a disk problem may be the
// cause. A user must then confirm that they were deleted.
func TooManyMissing(gone, all int) bool { return gone > 20 && gone*10 > all }

// noteConnected records that a scan found the folder connected, fully or partly.
func (s *Source) noteConnected(at time.Time, partly bool) {
	if s.Steady.IsZero() || partly || at.Sub(s.LookedAt) > maxScanGap {
		s.Steady = at
	}
	if !TooManyMissing(s.Missing, s.Files+s.Missing) {
		s.AsksAt = time.Time{} // the files are back
	}
}

// MayTrashMissing reports whether files that have been missing long enough may be moved to the trash now.
func (s *Source) MayTrashMissing(now time.Time) bool {
	return s.Follow && s.AwayAt.IsZero() && s.AsksAt.IsZero() && !s.Steady.IsZero() && now.Sub(s.Steady) >= MissingFor
}

// Overdue reports whether the file has been missing for at least MissingFor.
func (m *Media) Overdue(now time.Time) bool {
	return m.MissingAt != 0 && now.Sub(time.UnixMilli(m.MissingAt)) >= MissingFor
}

// MarkMissing marks files of a served folder as missing, or as present again if At is zero.
type MarkMissing struct {
	Source SourceID  `json:"source"`
	Files  []MediaID `json:"files"`
	At     time.Time `json:"at,omitzero"`
	Asks   bool      `json:"asks,omitempty"` // suspiciously many, so ask for confirmation: see [Source]
}

func (MarkMissing) level() int { return PlaceLevel }

func (c MarkMissing) apply(t *tx) (string, error) {
	if s := sources.Get(t.records, "id", key(string(c.Source))); s != nil && c.Asks && s.AsksAt.IsZero() {
		asking := *s
		asking.AsksAt = c.At
		sources.put(t, &asking)
	}
	at := int64(0)
	if !c.At.IsZero() {
		at = c.At.UnixMilli()
	}
	for _, id := range c.Files {
		old := t.file(id)
		if old == nil || old.Source != c.Source || (old.MissingAt != 0) == (at != 0) {
			continue
		}
		if at != 0 && t.moveToOtherSource(old, false) {
			continue
		}
		m := *old
		if m.MissingAt, m.Modified = at, t.index; at == 0 {
			m.setPresent()
		}
		if old.Uncopied {
			t.records.blobsChanged = t.index
		}
		tableOf(&m).put(t, &m)
		if t.syncCueTracks(&m); at != 0 {
			t.keepRatingsOf(&m)
			t.leaveFolder(&m, m.Folder, t.index+1)
			t.passSharesToVersion(&m)
		} else {
			t.takeSharesBack(&m)
		}
	}
	return "", nil
}

// TrashMissing moves files to the trash that have been missing from a served folder for
// [MissingFor]. It skips other files, and all files unless [Source.MayTrashMissing] reports true. Its result
// is the number of files handled.
type TrashMissing struct {
	Source SourceID      `json:"source"`
	Files  []MediaID     `json:"files"`
	Keep   time.Duration `json:"keep"` // see [RemoveMedia]
	At     time.Time     `json:"at"`
}

func (TrashMissing) level() int { return PlaceLevel }

func (c TrashMissing) apply(t *tx) (string, error) {
	old := sources.Get(t.records, "id", key(string(c.Source)))
	if old == nil {
		return "", Errorf(NotFound, "no such folder")
	}
	if !old.MayTrashMissing(c.At) {
		return "0", nil
	}
	n := 0
	for _, id := range c.Files {
		m := t.file(id)
		switch {
		case m == nil || m.Source != c.Source || !m.Overdue(c.At):
			continue
		case m.Stored:
			t.unlink(m)
		default:
			t.remove(m, c.Keep, c.At)
		}
		n++
	}
	if n > 0 {
		s := *old
		if !s.TrashedAt.Equal(c.At) {
			s.Trashed, s.TrashedAt = 0, c.At
		}
		s.Trashed += n
		sources.put(t, &s)
	}
	return strconv.Itoa(n), nil
}
