package library

import (
	"slices"

	"malla/cluster/state"
	"malla/node/library/catalog"
)

// Versions returns the files that the user may play instead of an item, including it. The main version comes first.
func (u User) Versions(m *state.Media) (all []*state.Media) {
	v := u.View()
	if m.Content.Kind == "video" {
		for _, video := range catalog.Of(v).Versions(m.ID) {
			if file := u.File(video); file != nil {
				all = append(all, file)
			}
		}
	} else if main := v.MainVersion(m); m.Content.Kind == "audio" {
		all = append(all, main)
		for _, of := range []state.MediaID{main.ID, main.Original} {
			if of == "" {
				continue
			}
			for other := range v.ConversionsOf(of) {
				if other.ID != main.ID && v.MainVersion(other).ID == main.ID {
					all = append(all, other)
				}
			}
		}
		all = slices.Collect(u.readable(slices.Values(all)))
	}
	if len(all) == 0 {
		return []*state.Media{m}
	}
	return all
}

// ItemOrVersion is like [User.Item]. If the user has no such file, it returns one that they may read instead: its
// successor, or else the main version of its film. film is the ID of that film or of its first file.
func (u User) ItemOrVersion(ref, film string) (state.Media, error) {
	item, err := u.Item(ref)
	if err == nil || film == "" {
		return item, err
	}
	v := u.View()
	if m := v.ItemOrSuccessor(state.MediaID(ref)); m != nil && v.MayRead(u.ID, m) {
		return *m, nil
	}
	trashed, _ := v.Trashed(state.MediaID(ref))
	recorded, _ := v.Work(trashed.Media.Listing.Work)
	for _, id := range []string{recorded.ID, film[:min(len(film), catalog.FilmIDLen)]} {
		for m := range u.filesOf(catalog.Of(v).Film(v, id)) {
			return *m, nil
		}
	}
	return item, err
}

// Parts returns the parts of a video that follow m, in order.
func (u User) Parts(m *state.Media) (all []*state.Media) {
	c := catalog.Of(u.View())
	video := c.Video(m.ID)
	if video == nil || video.Part == 0 {
		return nil
	}
	e := u.Videos(state.All).Visible(c.EntryOf(m.ID))
	if e == nil {
		return nil
	}
	for _, part := range e.PartsAfter(video) {
		if file := u.File(part); file != nil {
			all = append(all, file)
		}
	}
	return all
}

// otherVideos returns the other versions of a video, whoever may read them. It returns none for a song.
func (u User) otherVideos(m *state.Media) (ids []state.MediaID) {
	if m.Content.Kind != "video" {
		return nil
	}
	for _, video := range catalog.Of(u.View()).Versions(m.ID) {
		if video.ID != m.ID {
			ids = append(ids, video.ID)
		}
	}
	return ids
}

// ListedAs returns the file that lists show the user for an item: its main version or first part, or else the item.
func (u User) ListedAs(m *state.Media) state.MediaID {
	if m.Content.Kind != "video" {
		if main := u.View().MainVersion(m); main != m && u.View().MayRead(u.ID, main) {
			return main.ID
		}
		return m.ID
	}
	for video := range catalog.Of(u.View()).EntryOf(m.ID).AllVideos() {
		if video.ID == m.ID || u.File(video) != nil {
			return video.ID
		}
	}
	return m.ID
}

func (u User) isOtherVersion(m *state.Media) bool { return u.ListedAs(m) != m.ID }

// hidesVersions reports whether a list leaves out other versions. A version that the user has marked is always listed.
func (l *listing) hidesVersions() bool {
	return l.NoVersions && !needsUserData(l.Rules) && l.Playlist == ""
}

// withoutVersions narrows passes, which may be nil, to the main versions if the query asks for that.
func (u User) withoutVersions(l *listing, passes func(*state.Media) bool) func(*state.Media) bool {
	if !l.hidesVersions() || l.Begun || l.Later || l.History || l.Film != "" || l.Lost || l.AgeProblems {
		return passes
	}
	return func(m *state.Media) bool { return (passes == nil || passes(m)) && !u.isOtherVersion(m) }
}

// foundByConversion returns the value for [listing.byConversion].
func (u User) foundByConversion(l *listing) map[state.MediaID]bool {
	if len(l.words) == 0 || !l.hidesVersions() || l.Kind == "video" {
		return nil
	}
	reach := u.View().Reach(state.Query{User: u.ID, Whose: l.Whose, Kind: "audio"})
	found := u.listedMatches(reach.Items, l.words)
	for _, owner := range reach.Libraries {
		for _, id := range catalog.FoundByConversion(u.View(), owner, l.words) {
			found[id] = true
		}
	}
	return found
}

// listedMatches returns what lists show for those of some songs that contain all the folded words.
func (u User) listedMatches(songs []*state.Media, words []string) map[state.MediaID]bool {
	found := map[state.MediaID]bool{}
	for _, m := range songs {
		if m.Matches(words) {
			found[u.ListedAs(m)] = true
		}
	}
	return found
}

// SetOriginal records that one of the user's items was converted from another, unless it has an original already.
// superseded means that the other had different content then.
func (u User) SetOriginal(ref, original string, superseded bool) (state.Media, error) {
	m, err := u.Own(ref)
	if err != nil {
		return m, err
	}
	from, err := u.Own(original)
	isMedia := func(m state.Media) bool { return m.Content.Kind != state.Sidecar && !m.IsLadder() }
	if err != nil || u.View().DescendsFrom(from.ID, m.ID) || !isMedia(from) || !isMedia(m) {
		return m, state.InvalidField("original_id", "must be another of your songs or videos, and no conversion of this one")
	}
	if _, err := u.Propose(state.SetOriginals{Items: []state.Converted{{ID: m.ID, From: from.ID, Superseded: superseded}}}); err != nil {
		return m, err
	}
	return u.Own(string(m.ID))
}

// heightOf returns the height of a 16:9 frame that has the video's width or height, whichever is more. It is 0 for a song.
func heightOf(m *state.Media) int {
	for s := range Tracks(m) {
		if s.Type == "video" {
			return max(s.Height, s.Width*9/16)
		}
	}
	return 0
}
