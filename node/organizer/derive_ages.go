package organizer

import (
	"cmp"
	"context"
	"slices"
	"time"

	"malla/cluster/state"
	"malla/node/library/catalog"
	"malla/node/library/naming"
	"malla/node/pipeline"
)

// An ageDeriver keeps [state.Media.MinAge] up to date.
type ageDeriver struct {
	*Organizer
	videos pipeline.Queue[state.MediaID]
	last   *catalog.Catalog          // of the previous step
	rated  map[*catalog.Entry]uint64 // see [catalog.Ages.RatedSeries]
}

func (o *Organizer) newAgeDeriver() pipeline.Stage { return &ageDeriver{Organizer: o} }

func (d *ageDeriver) Step(ctx context.Context, v *state.View, changes state.Changes) time.Duration {
	now := catalog.Of(v)
	if now.Version() > v.Index() { // the ages would mix two states
		d.note(v, changes, now)
		return 0
	}
	ages := catalog.AgesIn(v)
	d.note(v, changes, now)
	d.noteSeries(ages.RatedSeries())
	var news []state.VideoAge
	for id := range d.videos.Due(time.Now()) {
		if m := v.Item(id); m != nil && m.Content.Kind == "video" {
			if age := ages.Of(m); !equal(age.Age, m.MinAge) || !equal(age.Rated, m.Rated) {
				news = append(news, age)
				continue
			}
		}
		d.videos.Done(id)
	}
	var err error
	for some := range slices.Chunk(news, batchSize) {
		if err == nil {
			err = pipeline.Commit(ctx, d.cfg.Proposer, state.SetAges{Videos: some})
		}
		for _, one := range some {
			finish(&d.videos, one.ID, err)
		}
	}
	if err != nil {
		d.cfg.Logger.Info("cannot save age ratings; will retry", "files", len(news), "err", err)
	}
	return d.videos.Wait(time.Now())
}

func equal[T comparable](a, b *T) bool { return a == b || a != nil && b != nil && *a == *b }

// note queues the videos whose age may have changed.
func (d *ageDeriver) note(v *state.View, changes state.Changes, now *catalog.Catalog) {
	before := cmp.Or(d.last, now)
	d.last = now
	noted := map[state.MediaID]bool{}
	add := func(id state.MediaID) {
		if noted[id] {
			return
		}
		noted[id] = true
		for _, c := range []*catalog.Catalog{before, now} {
			for video := range c.Relatives(id) {
				d.videos.Add(video.ID)
			}
		}
		for excerpt := range v.ConversionsOf(id) {
			d.videos.Add(excerpt.ID)
		}
	}
	// An .nfo file that is named like no video counts for the episode with its numbers.
	folders := map[place]bool{}
	items, _ := catalog.Affected(v, changes)
	for _, m := range items {
		if m.Content.Kind != "video" {
			continue
		}
		d.videos.Add(m.ID)
		if changes.All {
			continue
		}
		add(m.ID)
		if was := before.Video(m.ID); was == nil || was != now.Video(m.ID) {
			folders[place{m.Owner, m.Folder}] = true
		}
	}
	for _, f := range changes.Files {
		if !changes.All && f.Content.Kind == state.Sidecar && catalog.IsNFO(f.FileName()) {
			folders[place{f.Owner, f.Folder}] = true
		}
	}
	for _, left := range changes.Left {
		if left.Kind == "video" {
			add(left.File)
		}
		if left.Kind == "video" || catalog.IsNFO(left.Name) {
			folders[place{left.Owner, left.Folder}] = true
		}
	}
	for at := range folders {
		for m := range v.VideosLike(at.owner, at.folder, "") {
			if video := now.Video(m.ID); at.folder != "" && video != nil && video.Kind == naming.Episode {
				add(m.ID)
			}
		}
	}
}

// noteSeries queues the episodes of the series whose rating by the owner, or whose episodes, have changed.
func (d *ageDeriver) noteSeries(rated map[*catalog.Entry]uint64) {
	for _, pair := range [][2]map[*catalog.Entry]uint64{{rated, d.rated}, {d.rated, rated}} {
		for series, at := range pair[0] {
			if pair[1][series] == at {
				continue
			}
			for video := range series.AllVideos() {
				d.videos.Add(video.ID)
			}
		}
	}
	d.rated = rated
}
