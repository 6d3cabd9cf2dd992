package catalog

import (
	"cmp"
	"iter"
	"slices"

	"malla/cluster/state"
)

// A Group is the items that form one album, film or series at present.
type Group struct {
	Kind state.WorkKind
	Key  string
}

// GroupOf returns the group of an item. Its key is empty if it is in none.
func GroupOf(v *state.View, m *state.Media) Group {
	if m.Content.Kind == "audio" {
		return Group{state.AlbumWork, state.AlbumGrouping(v).KeyOf(m)}
	}
	return Of(v).GroupOf(m.ID)
}

// GroupOf returns the film or series of a video. Its key is empty if it is in none.
func (c *Catalog) GroupOf(id state.MediaID) Group {
	if work, kind := c.EntryOf(id).workOf(); work != nil {
		return Group{kind, work.Key}
	}
	return Group{}
}

// familyOf returns the family of a video. It is empty if there is no such video.
func (c *Catalog) familyOf(id state.MediaID) *family {
	if video := c.Video(id); video != nil {
		f, _ := c.families.Get(video.family)
		return f
	}
	return &family{}
}

// GroupsAround yields the films and series that may change when some videos come or go: those with their titles.
// The videos may be nil, or from an older catalog.
func (c *Catalog) GroupsAround(videos []*Video) iter.Seq[Group] {
	return func(yield func(Group) bool) {
		done := map[string]bool{}
		for _, video := range videos {
			if video == nil || done[video.family] {
				continue
			}
			done[video.family] = true
			f, ok := c.families.Get(video.family)
			if !ok {
				continue
			}
			for e := range f.listed() {
				if work, kind := e.workOf(); work == e && !yield(Group{kind, work.Key}) {
					return
				}
			}
		}
	}
}

// Relatives yields the videos that are, or could be, parts or versions of the same film or episode as a video, including it.
func (c *Catalog) Relatives(id state.MediaID) iter.Seq[*Video] {
	return func(yield func(*Video) bool) {
		own := c.EntryOf(id)
		if own == nil {
			return
		}
		near := c.familyOf(id).entries
		if own.Series != nil {
			near = own.Series.Episodes[max(0, own.Number()-maxCompared):min(len(own.Series.Episodes), own.Number()+maxCompared)]
		}
		if own.Series == nil && len(near) > 4*maxCompared { // clips with one title
			near = []*Entry{own}
		}
		for _, e := range near {
			if e != own && (e.Year != own.Year || e.main.Season != own.main.Season || e.main.Episode != own.main.Episode) {
				continue
			}
			for _, video := range e.Videos {
				if !yield(video) {
					return
				}
			}
		}
	}
}

func (g Group) grouping(v *state.View) state.Grouping {
	if g.Kind == state.AlbumWork {
		return state.AlbumGrouping(v)
	}
	return Of(v).grouping(v, g.Kind)
}

// Items returns the items of the group.
func (g Group) Items(v *state.View) []*state.Media { return slices.Collect(g.grouping(v).Items(g.Key)) }

// Record returns the change that lists the items of the group under its work. It is empty if they are, and may be
// too large for one log entry. It leaves the [state.Listing.Basis] of songs as it is.
func (g Group) Record(v *state.View) (change state.UpdateCatalog, works []state.Work) {
	items := g.Items(v)
	if len(items) == 0 {
		return change, nil
	}
	change.Owner, works = items[0].Owner, g.grouping(v).Record(g.Key)
	refs := map[state.WorkRef]bool{}
	for _, w := range works {
		refs[w.Ref()] = true
		if old, _ := v.Work(w.Ref()); old != w {
			change.Works = append(change.Works, w)
		}
	}
	for _, m := range items {
		now := m.Listing
		if !refs[now.Work] {
			now.Work = works[0].Ref()
		}
		if g.Kind != state.AlbumWork {
			if at, ok := Of(v).videos.Get(m.ID); ok {
				now.Slot, now.Variant, now.Basis = at.video.slot(), at.entry.variant, at.video.basis
				now.Named, now.Label = at.video.named, at.video.cut
			}
		}
		if now != m.Listing {
			change.Items = append(change.Items, state.ListedItem{ID: m.ID, Was: m.Listing, Listing: now})
		}
	}
	return change, works
}

// Register returns the commands that give the group a record before something refers to it, and the works that it
// then has. Unlike Record, it changes nothing that is recorded already: only the leader does that, after it has
// derived the tags.
func (g Group) Register(v *state.View) ([]state.UpdateCatalog, []state.Work) {
	change, works := g.Record(v)
	change.Works = slices.DeleteFunc(change.Works, func(w state.Work) bool {
		_, recorded := v.Work(w.Ref())
		return recorded
	})
	change.Items = slices.DeleteFunc(change.Items, func(one state.ListedItem) bool {
		_, recorded := v.Work(one.Was.Work)
		return recorded && len(change.Works) == 0
	})
	for i := range change.Items {
		change.Items[i].AsFound = true
	}
	return Batches([]state.UpdateCatalog{change}), works
}

// batchSize is the number of items in one log entry. A large entry would hold up other commands.
const batchSize = 200

// Batches packs the changes of groups into commands of a moderate size. It leaves out empty ones.
func Batches(changes []state.UpdateCatalog) (all []state.UpdateCatalog) {
	slices.SortStableFunc(changes, func(a, b state.UpdateCatalog) int { return cmp.Compare(a.Owner, b.Owner) })
	for _, c := range changes {
		for len(c.Works)+len(c.Items) > 0 {
			if n := len(all); n == 0 || all[n-1].Owner != c.Owner || len(all[n-1].Items)+len(all[n-1].Works) >= batchSize {
				all = append(all, state.UpdateCatalog{Owner: c.Owner})
			}
			last, some := &all[len(all)-1], c.Items[:min(len(c.Items), batchSize)]
			last.Works, last.Items = append(last.Works, c.Works...), append(last.Items, some...)
			c.Works, c.Items = nil, c.Items[len(some):]
		}
	}
	return all
}
