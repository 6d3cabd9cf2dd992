package organizer

import (
	"context"
	"slices"

	"malla/cluster/state"
	"malla/node/library"
	"malla/node/library/naming"
)

// A place is a folder in a user's library.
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
}

func (o *Organizer) newAgeDeriver() duty {
	return &ageDeriver{Organizer: o, titles: naming.Cache{Now: o.cfg.Now}}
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
	due, loose := d.changes(v)
	for _, m := range loose {
		check(m)
	}
	for at := range due {
		if ctx.Err() != nil {
			return false
		}
		for m := range v.MediaIn(at.owner, at.folder) {
			if m.Content.Kind == "video" {
				check(m)
			}
		}
	}
	for some := range slices.Chunk(ages, deriveBatch) {
		if err := d.propose(ctx, state.SetAges{Videos: some}); err != nil {
			d.cfg.Logger.Info("cannot save age ratings; will retry", "files", len(ages), "err", err)
			return false
		}
	}
	d.upTo = v.Index()
	return false
}

// changes returns the folders in which ages may have changed, and the changed videos that are in no folder.
func (d *ageDeriver) changes(v *state.View) (due map[place]bool, loose []*state.Media) {
	due = map[place]bool{}
	withSeasons := map[place]bool{}
	noteNeighbours := func(at place) { // of an item of any kind
		if _, shared := v.SidecarNamed(at.owner, at.folder, "movie.nfo"); shared {
			due[at] = true
		}
	}
	since, left := departures(v, d.upTo)
	for u := range v.Users() {
		for m := range v.MediaSince(u.ID, since) {
			switch {
			case m.Content.Kind != "video":
				noteNeighbours(place{u.ID, m.Folder})
			case m.Folder == "":
				loose = append(loose, m)
			default:
				due[place{u.ID, m.Folder}] = true
			}
		}
		if since == 0 {
			continue // all files are covered
		}
		for f := range v.SidecarsSince(u.ID, since) {
			if isNFO(f) && f.Folder != "" {
				withSeasons[place{u.ID, f.Folder}] = true
			}
		}
		for _, gone := range left[u.ID] {
			if at := (place{u.ID, gone.Folder}); gone.Kind == state.Sidecar {
				withSeasons[at] = true
			} else {
				noteNeighbours(at)
			}
		}
		for f := range v.FoldersChanged(u.ID, since) {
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
	return due, loose
}

// departures returns the departures after log index upTo by owner, and the index after which changes must be
// handled. That is upTo, or 0 if the departures are not known.
func departures(v *state.View, upTo uint64) (since uint64, left map[state.UserID][]state.Departure) {
	all, ok := v.DeparturesSince(upTo)
	if !ok {
		return 0, nil
	}
	left = map[state.UserID][]state.Departure{}
	for _, d := range all {
		left[d.Owner] = append(left[d.Owner], d)
	}
	return upTo, left
}
