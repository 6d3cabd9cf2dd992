package state

import (
	"iter"
	"slices"
	"time"
)

// LinkLevel is the first format level at which public links have [Terms] and can share more than
// one item.
const LinkLevel = 5

// VisitLevel is the first format level at which a visitor token in a URL is valid only for that
// visitor.
const VisitLevel = 7

// Additional scopes for public links.
const (
	SomeItems Scope = "items"
	Inbox     Scope = "inbox" // shares nothing: visitors upload files to the owner's library
)

const (
	// VisitDuration is the period in which a visitor is counted only once.
	VisitDuration = 24 * time.Hour

	MaxLinkItems = 1_000
	MaxDownloads = 1_000 // highest download limit; such a link remembers each visitor for VisitDuration
)

// Terms are the settings of a public link that its owner can change.
type Terms struct {
	Title     string    `json:"title,omitempty"`     // empty means the title of what is shared
	Password  string    `json:"password,omitempty"`  // PHC string; empty if no password is required
	Downloads int       `json:"downloads,omitempty"` // maximum number of visitors; 0 means unlimited
	StartsAt  time.Time `json:"starts_at,omitzero"`  // the link does not work before this time
	Room      int64     `json:"room,omitempty"`      // total capacity of an inbox, in bytes

	AnyVersion bool `json:"any_version,omitempty"` // see [Grant.AnyVersion]

	// Both exist since PreserveLevel.

	Embed bool `json:"embed,omitempty"` // other sites may frame its small player
	CDN   bool `json:"cdn,omitempty"`   // shared caches may keep the segments of its ladder
}

// levelOr returns the format level that the terms require, or else otherwise.
func (c Terms) levelOr(otherwise int) int {
	if c.Embed || c.CDN {
		return PreserveLevel
	}
	return otherwise
}

// checkPublic refuses to combine embedding or a CDN with terms that tell visitors apart. A frame on another site gets no cookies, and a
// CDN does not ask the mesh.
func (c Terms) checkPublic(scope Scope) error {
	restricted := c.Password != "" || c.Downloads > 0
	switch {
	case c.Embed && scope == Inbox:
		return InvalidField("embed", "is not for upload links")
	case c.Embed && restricted:
		return InvalidField("embed", "cannot be combined with a password or a download limit: turn off one of them")
	case c.CDN && restricted:
		return InvalidField("cdn", "cannot be combined with a password or a download limit: turn off one of them")
	}
	return nil
}

// checkCDN returns an error if a link has just been given the option, and is not for one ladder.
func (t *tx) checkCDN(before, after Terms, id MediaID) error {
	if m := t.view().Item(id); after.CDN && !before.CDN && (m == nil || !m.IsLadder()) {
		return InvalidField("cdn", "is only for a link to one ladder: convert the video to the format hls first")
	}
	return nil
}

func (c Terms) check(scope Scope, from, until time.Time) error {
	switch {
	case len(c.Title) > MaxNameLen:
		return InvalidField("title", "is %d bytes long: at most %d are allowed", len(c.Title), MaxNameLen)
	case c.Downloads < 0 || c.Downloads > MaxDownloads:
		return InvalidField("downloads", "must be from 1 to %d, or 0 for unlimited", MaxDownloads)
	case !until.IsZero() && !until.After(from):
		return InvalidField("expires_at", "must be in the future, or omitted for no expiry")
	case !until.IsZero() && !until.After(c.StartsAt):
		return InvalidField("starts_at", "must be earlier than the end")
	case scope == Inbox && c.Room <= 0:
		return InvalidField("room", "is missing: specify how many bytes may be uploaded")
	case scope != Inbox && c.Room != 0:
		return InvalidField("room", "is only for upload links")
	}
	return c.checkPublic(scope)
}

// A Visit records a visitor who played or downloaded something through a link.
type Visit struct {
	ID   string    `json:"id"`             // stored in the visitor's browser
	From string    `json:"from,omitempty"` // opaque ID of the visitor's network
	At   time.Time `json:"at"`
}

// InboxUpload is an upload to an inbox that is in progress.
type InboxUpload struct {
	ID    string    `json:"id"`
	Bytes int64     `json:"bytes"`
	At    time.Time `json:"at"`
}

// OpenLink creates a public link of any scope.
type OpenLink struct {
	Share Share `json:"share"`
}

func (c OpenLink) level() int {
	return c.Share.levelOr(albumListLevel(c.Share.Album, anyVersionLevel(c.Share.AnyVersion || c.Share.First != "", LinkLevel)))
}

func (c OpenLink) apply(t *tx) (string, error) {
	s := c.Share
	if shares.Get(t.records, "id", key(string(s.ID))) != nil {
		return "", Errorf(Conflict, "this link already exists")
	}
	var err error
	switch s.Scope {
	case "":
		_, err = t.mediaOf(s.Owner, s.Media)
	case OnePlaylist:
		_, err = t.shareablePlaylist(s.Owner, PlaylistID(s.Ref))
	case SomeItems:
		if len(s.Items) == 0 || len(s.Items) > MaxLinkItems {
			return "", InvalidField("media", "must name 1 to %d files", MaxLinkItems)
		}
		for _, id := range s.Items {
			if _, err = t.mediaOf(s.Owner, id); err != nil {
				break
			}
		}
	case OneAlbum, Inbox:
		if users.Get(t.records, "id", key(string(s.Owner))) == nil {
			err = Errorf(NotFound, "no such user")
		}
	default:
		err = InvalidField("scope", "must be album, playlist, items or inbox")
	}
	if err == nil {
		err = s.Terms.check(s.Scope, s.CreatedAt, s.ExpiresAt)
	}
	if err == nil {
		err = t.checkAnyVersion(s.AnyVersion, s.Media)
	}
	if err == nil {
		err = t.checkCDN(Terms{}, s.Terms, s.Media)
	}
	if err == nil {
		err = t.checkLinkQuota(s.Owner, s.CreatedAt)
	}
	if err != nil {
		return "", err
	}
	if s.Album != nil {
		s.Album = t.withSongs(nil, *s.Album)
	}
	s.Used, s.UsedAt, s.Visits, s.Got, s.Coming = 0, time.Time{}, nil, 0, nil
	shares.put(t, &s)
	return string(s.ID), nil
}

// ChangeLink replaces the terms and the expiry time of a link.
type ChangeLink struct {
	ID        ShareID   `json:"id"`
	Owner     UserID    `json:"owner"`
	Terms     Terms     `json:"terms"`
	ExpiresAt time.Time `json:"expires_at,omitzero"`
	At        time.Time `json:"at"`
}

func (c ChangeLink) level() int {
	return c.Terms.levelOr(anyVersionLevel(c.Terms.AnyVersion, LinkLevel))
}

func (c ChangeLink) apply(t *tx) (string, error) {
	old := shares.Get(t.records, "id", key(string(c.ID)))
	if old == nil || old.Owner != c.Owner || old.expired(c.At) {
		return "", Errorf(NotFound, "no such share")
	}
	if err := c.Terms.check(old.Scope, c.At, c.ExpiresAt); err != nil {
		return "", err
	}
	if err := t.checkAnyVersion(c.Terms.AnyVersion && !old.AnyVersion, old.Media); err != nil {
		return "", err
	}
	if err := t.checkCDN(old.Terms, c.Terms, old.Media); err != nil {
		return "", err
	}
	s := *old
	s.Terms, s.ExpiresAt = c.Terms, c.ExpiresAt
	shares.put(t, &s)
	return string(s.ID), nil
}

// ErrNoLink is the error for every unusable link, so that it does not reveal the reason.
var ErrNoLink = Errorf(NotFound, "this link does not exist, or it has expired")

// UseLink counts a visitor who plays or downloads something, at most once per VisitDuration. It is
// refused if the link has reached its download limit.
type UseLink struct {
	ID    ShareID `json:"id"`
	Visit Visit   `json:"visit"`
}

func (UseLink) level() int { return LinkLevel }

func (c UseLink) apply(t *tx) (string, error) {
	old := shares.Get(t.records, "id", key(string(c.ID)))
	if old == nil || !old.active(c.Visit.At) {
		return "", ErrNoLink
	}
	if old.Visited(c.Visit) {
		return "", nil
	}
	if old.DownloadLimitReached() {
		return "", ErrNoLink
	}
	s := *old
	s.Used, s.UsedAt = s.Used+1, c.Visit.At
	if s.Downloads > 0 {
		s.Visits = append(slices.DeleteFunc(slices.Clone(s.Visits), func(v Visit) bool { return v.expired(c.Visit.At) }), c.Visit)
	}
	shares.put(t, &s)
	return "", nil
}

// FillInbox reserves space for an upload to an inbox. With Ended it releases the reservation and
// charges Came bytes, which is 0 for an aborted upload.
type FillInbox struct {
	ID    ShareID   `json:"id"`
	File  string    `json:"file"`            // a new ID for the upload
	Bytes int64     `json:"bytes,omitempty"` // maximum size of the upload
	Ended bool      `json:"ended,omitempty"`
	Came  int64     `json:"came,omitempty"`
	At    time.Time `json:"at"`
}

func (FillInbox) level() int { return LinkLevel }

func (c FillInbox) apply(t *tx) (string, error) {
	old := shares.Get(t.records, "id", key(string(c.ID)))
	if old == nil || old.Scope != Inbox || !c.Ended && !old.active(c.At) {
		return "", ErrNoLink
	}
	s := *old
	known := slices.ContainsFunc(old.Coming, func(f InboxUpload) bool { return f.ID == c.File })
	s.Coming = slices.DeleteFunc(slices.Clone(s.Coming), func(f InboxUpload) bool { return f.ID == c.File || f.At.Add(VisitDuration).Before(c.At) })
	if c.Ended {
		if c.Came > 0 && known { // the end may be reported twice
			s.Got, s.Used, s.UsedAt = s.Got+c.Came, s.Used+1, c.At
		}
		shares.put(t, &s)
		return "", nil
	}
	if left := s.SpaceLeft(); c.Bytes <= 0 || c.Bytes > left {
		return "", Errorf(Full, "this link accepts only %d more bytes: ask the person who gave it to you", left)
	}
	s.Coming = append(s.Coming, InboxUpload{ID: c.File, Bytes: c.Bytes, At: c.At})
	shares.put(t, &s)
	return "", nil
}

// SpaceLeft returns the free space of an inbox, in bytes.
func (s *Share) SpaceLeft() int64 {
	left := s.Room - s.Got
	for _, f := range s.Coming {
		left -= f.Bytes
	}
	return max(0, left)
}

// active reports whether the link is active at the given time.
func (s *Share) active(at time.Time) bool {
	return !at.Before(s.StartsAt) && !s.expired(at)
}

// expired reports whether the link has expired. An expired link cannot be extended.
func (s *Share) expired(at time.Time) bool { return !s.ExpiresAt.IsZero() && !at.Before(s.ExpiresAt) }

// DownloadLimitReached reports whether the link has reached its download limit.
func (s *Share) DownloadLimitReached() bool { return s.Downloads > 0 && s.Used >= s.Downloads }

// Visited reports whether the visitor was counted within VisitDuration.
func (s *Share) Visited(by Visit) bool {
	return slices.ContainsFunc(s.Visits, func(v Visit) bool { return v.ID == by.ID && !v.expired(by.At) })
}

// VisitedFrom reports whether a visitor from the network was counted within VisitDuration.
func (s *Share) VisitedFrom(from string, at time.Time) bool {
	return slices.ContainsFunc(s.Visits, func(v Visit) bool { return v.From == from && !v.expired(at) })
}

func (v *Visit) expired(at time.Time) bool { return v.At.Add(VisitDuration).Before(at) }

// Link returns the link with the given ID if it is active. It does not check the download limit.
func (v *View) Link(id ShareID, now time.Time) (Share, bool) {
	s := shares.Get(v.records, "id", key(string(id)))
	if s == nil || !s.active(now) || v.linksDisabled(s.Owner) {
		return Share{}, false
	}
	return *s, true
}

// Share returns an active link to a single item, and that item.
func (v *View) Share(id ShareID, now time.Time) (Share, Media, bool) {
	s, ok := v.Link(id, now)
	if !ok || s.Scope != "" {
		return Share{}, Media{}, false
	}
	m, ok := v.LinkedItem(&s, s.Media)
	return s, m, ok
}

// LinkedItems yields the items that a link shares. All belong to the link's owner.
func (v *View) LinkedItems(s *Share) iter.Seq[*Media] {
	switch s.Scope {
	case "":
		return v.GrantedItems(&Grant{Owner: s.Owner, Scope: OneItem, Ref: string(s.Media)})
	case OneAlbum, OnePlaylist:
		return v.GrantedItems(s.AsGrant())
	}
	return func(yield func(*Media) bool) {
		for _, id := range s.Items {
			if m := media.Get(v.records, "id", key(string(id))); m != nil && m.Owner == s.Owner && !yield(m) {
				return
			}
		}
	}
}

// LinkedItem returns the item with the given ID if the link shares it.
func (v *View) LinkedItem(s *Share, id MediaID) (Media, bool) {
	m := media.Get(v.records, "id", key(string(id)))
	if m == nil || m.Owner != s.Owner {
		return Media{}, false
	}
	opens := false
	switch s.Scope {
	case "":
		opens = id == s.Media
	case SomeItems:
		opens = slices.Contains(s.Items, id)
	case OneAlbum, OnePlaylist:
		opens = v.covers(s.AsGrant(), m)
	}
	if !opens {
		return Media{}, false
	}
	return *m, true
}
