package state

import (
	"cmp"
	"hash/crc32"
	"slices"
	"strconv"
	"strings"
)

// AgeLevel is the first format level at which videos have a minimum age and children an age limit.
const AgeLevel = 8

// AgeRatingTag is the tag from which [Media.MinAge] is derived, such as PG-13.
const AgeRatingTag = "age_rating"

// Values of [ChangeUser.MaxAge], in years.
const (
	NoAgeLimit      = -1 // the child sees only what is shared with them
	HighestAgeLimit = 18
)

// A VideoAge is the minimum age that a version of a video is rated for.
type VideoAge struct {
	ID       MediaID `json:"id"`
	Modified uint64  `json:"modified"`        // of the version
	Age      *int    `json:"age,omitempty"`   // years; nil means unrated
	Rated    *Rated  `json:"rated,omitempty"` // since CatalogLevel
}

// Rated holds what is needed, besides the present files, to keep a video from children whom it may not suit.
type Rated struct {
	// The ages that the .nfo files of the video, its season and its series last gave. Each still counts
	// while there is no such file any more, as after a rename.
	Own    int `json:"own,omitempty"`
	Season int `json:"season,omitempty"`
	Series int `json:"series,omitempty"`

	// Versions are the ratings of deleted versions of the video, one per line. They count until the owner edits its rating.
	Versions string `json:"versions,omitempty"`

	// Relative is the strictest video that may be a version but is listed separately, and RelativeAge its age. That
	// joins Versions when it is deleted.
	Relative    MediaID `json:"relative,omitempty"`
	RelativeAge int     `json:"relative_age,omitempty"`

	// Whole is the last rating that the owner gave the whole series of an episode, and WholeAt its [Work.RatedAt]. It counts
	// until they rate the series that the episode is in then.
	Whole   string `json:"whole,omitempty"`
	WholeAt uint64 `json:"whole_at,omitempty"`

	// Private is a hash of the place in which the video was taken for a home video or an extra.
	Private uint32 `json:"private,omitempty"`
	// Crowded is the folder in which the video was beside a movie.nfo, or the like, with another title, and with or after other films.
	Crowded FolderID `json:"crowded,omitempty"`
	// Problem says why the video is hidden from children, or has a higher age than its files say. It is
	// safe to show to those who can see the video.
	Problem string `json:"problem,omitempty"`
}

// UnknownAge stands in [Rated] for a rating that cannot be read.
const UnknownAge = 99

// inheritAge makes m, a copy of a record, at least as strict as a version that is gone.
// The files of a folder count only if m has had its own age derived.
func (m *Media) inheritAge(gone *Media, derived bool) {
	own, _ := deref(m.Rated)
	other, _ := deref(gone.Rated)
	ratings := strings.Split(other.Versions, "\n")
	levels := [][2]int{{other.Own, own.Own}, {other.Season, own.Season}, {other.Series, own.Series}}
	for i, ages := range levels {
		if ages[0] > ages[1] && (i == 0 || derived) {
			ratings = append(ratings, strconv.Itoa(ages[0]))
		}
	}
	if edited := gone.EditedRating(); edited != "" {
		ratings = []string{edited}
	}
	m.inheritRatings(ratings...)
}

// EditedRating returns the age rating that the owner gave a video, or "". If they have erased its rating, that is NR.
func (m *Media) EditedRating() string {
	if rating, ok := m.Edited.Map()[AgeRatingTag]; ok {
		return cmp.Or(rating, "NR")
	}
	return ""
}

// inheritRatings adds to [Rated.Versions] of m, a copy of a record.
func (m *Media) inheritRatings(ratings ...string) {
	own, _ := deref(m.Rated)
	if all := JoinRatings(own.Versions, JoinRatings(ratings...)); all != own.Versions {
		own.Versions = all
		m.Rated = &own
	}
}

// PlaceHash returns a hash of the file's folder and name, for [Rated.Private]. It is never 0.
func (m *Media) PlaceHash() uint32 {
	return max(1, crc32.ChecksumIEEE([]byte(string(m.Folder)+"/"+m.FileName())))
}

// AgeProblem returns [Rated.Problem].
func (d *Derived) AgeProblem() string {
	if d.Rated == nil {
		return ""
	}
	return d.Rated.Problem
}

func (m *Media) ageProblemKey() string {
	if m.AgeProblem() == "" {
		return ""
	}
	return key(string(m.Owner), m.Name)
}

// AgeProblems yields the owner's videos that have an [Derived.AgeProblem], sorted by name.
func (v *View) AgeProblems(owner UserID) func(yield func(*Media) bool) {
	return media.Each(v.records, "age problem", key(string(owner)))
}

// CountAgeProblems returns the number of videos with an [Derived.AgeProblem] in the household libraries, or 0
// if no child has an age limit.
func (v *View) CountAgeProblems() (n int) {
	limited := false
	for u := range v.Users() {
		if limited = limited || u.MaxAge != nil && u.Goes.IsZero(); v.IsHousehold(u.ID) {
			n += media.Count(v.records, "age problems", key(string(u.ID)))
		}
	}
	if !limited {
		return 0
	}
	return n
}

func (m *Media) ageProblemOwner() string {
	if m.AgeProblem() == "" {
		return ""
	}
	return key(string(m.Owner))
}

// SetAges sets the minimum ages of videos. The proposer derives them, because versions may read
// ratings differently. It skips videos that were removed or changed meanwhile.
type SetAges struct {
	Videos []VideoAge `json:"videos"`
}

func (c SetAges) level() int {
	if slices.ContainsFunc(c.Videos, func(one VideoAge) bool { return one.Rated != nil }) {
		return CatalogLevel
	}
	return AgeLevel
}

func (c SetAges) apply(t *tx) (string, error) {
	for _, one := range c.Videos {
		old := media.Get(t.records, "id", key(string(one.ID)))
		if old == nil || old.Content.Kind != "video" || old.Modified != one.Modified {
			continue
		}
		m := *old
		m.MinAge, m.Rated, m.Modified = one.Age, one.Rated, t.index
		media.put(t, &m)
	}
	return "", nil
}

// changeMaxAge sets the age limit of an account that is about to be stored; nil keeps it. The limit
// ends with the role Child, so that it cannot return unnoticed.
func (t *tx) changeMaxAge(u *User, age *int) error {
	switch {
	case age == nil && u.Role == Child, age == nil && u.MaxAge == nil:
		return nil
	case age == nil || *age == NoAgeLimit:
		u.MaxAge = nil
	case *age < 0 || *age > HighestAgeLimit:
		return InvalidField("max_age", "must be from 0 to %d, or %d to remove it", HighestAgeLimit, NoAgeLimit)
	case u.Role != Child:
		return InvalidField("max_age", "is only for children: change the role to %s first", Child)
	default:
		u.MaxAge = age
	}
	t.markSharingChanged()
	return nil
}

// suits reports whether m is rated for the given age. Files from guests need the owner's approval
// first.
func (m *Media) suits(age int) bool { return m.MinAge != nil && *m.MinAge <= age && !m.Guest }

// LibrariesByAge returns the owners of the household libraries in which a child may read the videos
// that are rated for maxAge or less. There are none for a user without an age limit.
func (v *View) LibrariesByAge(user UserID) (owners []UserID, maxAge int) {
	u := users.Get(v.records, "id", key(string(user)))
	if u == nil || u.MaxAge == nil {
		return nil, 0
	}
	for g := range grants.Each(v.records, "to", key("")) {
		if g.House && !v.isDeleted(g.Owner) {
			owners = append(owners, g.Owner)
		}
	}
	return owners, *u.MaxAge
}

// allowedByAge reports whether the user's age limit gives them access to m.
func (v *View) allowedByAge(user UserID, m *Media) bool {
	owners, maxAge := v.LibrariesByAge(user)
	return m.suits(maxAge) && slices.Contains(owners, m.Owner)
}

// ownersByAge returns the owners of the libraries that a query covers only as far as [View.allowedByAge].
func (v *View) ownersByAge(w Query) (owners []UserID, maxAge int) {
	if w.Whose != Shared && w.Whose != All || w.Kind == "audio" {
		return nil, 0
	}
	owners, maxAge = v.LibrariesByAge(w.User)
	return slices.DeleteFunc(owners, func(owner UserID) bool { return v.readsLibrary(w.User, owner) }), maxAge
}
