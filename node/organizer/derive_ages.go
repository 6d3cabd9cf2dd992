package organizer

import (
	"context"
	"maps"
	"slices"

	"malla/cluster/state"
	"malla/node/library"
	"malla/node/library/naming"
)

// A place is a folder in a user's library. The folder is empty for items that are in none.
type place struct {
	owner  state.UserID
	folder state.FolderID
}

// An ageDeriver keeps [state.Media.MinAge] up to date. It checks whole folders, because a movie.nfo
// only counts while its film is alone there.
type ageDeriver struct {
	*Organizer
	upTo   uint64 // log index up to which all ages are derived
	titles naming.Cache

	// places says where .nfo files and the videos next to a movie.nfo were last seen. The state does
	// not say which folder a file has left.
	places map[state.MediaID]place
}

func (o *Organizer) newAgeDeriver() duty {
	return &ageDeriver{Organizer: o, titles: naming.Cache{Now: o.cfg.Now}, places: map[state.MediaID]place{}}
}

func (d *ageDeriver) update(ctx context.Context, v *state.View) (more bool) {
	if v.MediaChanged() <= d.upTo {
		return false
	}
	var ages []state.VideoAge
	check := func(m *state.Media) {
		age := library.MinAgeOf(v, &d.titles, m)
		if (age == nil) != (m.MinAge == nil) || age != nil && *age != *m.MinAge {
			ages = append(ages, state.VideoAge{ID: m.ID, Modified: m.Modified, Age: age})
		}
	}
	due, loose, gone := d.changes(v)
	for _, m := range loose {
		check(m)
	}
	seen := map[state.MediaID]place{}
	for at := range due {
		if ctx.Err() != nil {
			return false
		}
		for f := range v.SidecarsIn(at.owner, at.folder) {
			if isNFO(f) {
				seen[f.ID] = at
			}
		}
		_, shared := v.SidecarNamed(at.owner, at.folder, "movie.nfo")
		for m := range v.MediaIn(at.owner, at.folder) {
			if shared {
				seen[m.ID] = at
			}
			if m.Content.Kind == "video" {
				check(m)
			}
		}
	}
	for some := range slices.Chunk(ages, deriveBatch) {
		if err := d.propose(ctx, state.SetAges{Videos: some}); err != nil {
			d.cfg.Logger.Info("cannot save age ratings; will retry", "files", len(ages), "err", err)
			d.upTo = 0 // some may have been saved, and their files may move before the retry
			return false
		}
	}
	for _, id := range gone {
		delete(d.places, id)
	}
	maps.Copy(d.places, seen)
	d.upTo = v.Index()
	return false
}

// changes returns the folders in which ages may have changed, the changed videos that are in no folder,
// and the files that may have left their place.
func (d *ageDeriver) changes(v *state.View) (due map[place]bool, loose []*state.Media, gone []state.MediaID) {
	due = map[place]bool{}
	withSeasons := map[place]bool{}
	left := func(id state.MediaID) {
		if at, ok := d.places[id]; ok {
			withSeasons[at], gone = true, append(gone, id)
		}
	}
	for u := range v.Users() {
		for m := range v.MediaSince(u.ID, d.upTo) {
			left(m.ID)
			switch {
			case m.Content.Kind != "video":
			case m.Folder == "":
				loose = append(loose, m)
			default:
				due[place{u.ID, m.Folder}] = true
			}
		}
		for f := range v.SidecarsSince(u.ID, d.upTo) {
			if left(f.ID); isNFO(f) && f.Folder != "" {
				withSeasons[place{u.ID, f.Folder}] = true
			}
		}
		if d.upTo == 0 {
			continue // all files are covered
		}
		for r := range v.RemovalsSince(u.ID, d.upTo) {
			left(r.Media)
		}
		for f := range v.FoldersChanged(u.ID, d.upTo) {
			visitSubtree(v, f.ID, func(id state.FolderID) { due[place{u.ID, id}] = true })
		}
	}
	for at := range withSeasons {
		due[at] = true
		for sub := range v.FoldersIn(at.owner, at.folder) {
			if naming.IsSeason(sub.Name) {
				due[place{at.owner, sub.ID}] = true
			}
		}
	}
	return due, loose, gone
}
