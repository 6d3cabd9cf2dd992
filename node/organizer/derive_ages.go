package organizer

import (
	"cmp"
	"context"
	"path"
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
	last   *catalog.Catalog              // of the previous step
	series map[string]string             // key of a series -> its [catalog.Ages.Summary]
	works  uint64                        // [state.View.WorksChanged] of the previous step
	kept   uint64                        // log index of the previous step
	rated  []catalog.Group               // the series that had a rating of their owner then
	stale  pipeline.Queue[catalog.Group] // series whose summary may have changed
}

func (o *Organizer) newAgeDeriver() pipeline.Stage {
	return &ageDeriver{Organizer: o, series: map[string]string{}}
}

func (d *ageDeriver) Step(ctx context.Context, v *state.View, changes state.Changes) time.Duration {
	now := catalog.Of(v)
	if now.Version() > v.Index() { // the ages would mix two states
		d.note(v, changes, now)
		return 0
	}
	ages := catalog.AgesIn(v)
	d.note(v, changes, now)
	d.noteSeries(v, now, ages)
	d.noteKeptRatings(v)
	var news []state.VideoAge
	for id := range d.videos.Due(time.Now()) {
		if m := v.Item(id); m != nil && m.Content.Kind == "video" && !awaitsRecord(v, now, m) {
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

// awaitsRecord reports whether a video that children cannot see yet may still inherit the rating of a file that it replaces.
func awaitsRecord(v *state.View, c *catalog.Catalog, m *state.Media) bool {
	return m.MinAge == nil && v.Level() >= state.CatalogLevel && c.GroupOf(m.ID).Key != "" && m.Listing.Basis != c.Video(m.ID).Basis()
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
			if video := c.Video(id); video != nil {
				for _, other := range v.VideosNamed(video.Owner, video.Named()) {
					d.videos.Add(other.ID)
				}
			}
		}
		for excerpt := range v.ConversionsOf(id) {
			d.videos.Add(excerpt.ID)
		}
	}
	// An .nfo file that is named like no video counts for the episode with its numbers.
	folders := map[place]bool{}
	items, gone := catalog.Affected(v, changes)
	videos := videosOf(before, now, items, gone)
	for _, c := range []*catalog.Catalog{before, now} {
		for g := range c.GroupsAround(videos) {
			d.stale.Add(g)
		}
	}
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
		for _, m := range slices.AppendSeq(slices.Collect(v.VideosLike(at.owner, at.folder, "")), v.VideosFormerlyLike(at.owner, at.folder, "")) {
			if video := now.Video(m.ID); at.folder != "" && video != nil && video.Kind == naming.Episode {
				add(m.ID)
			}
		}
	}
}

// noteSeries queues the episodes of the series in which something has changed that applies to them all.
func (d *ageDeriver) noteSeries(v *state.View, now *catalog.Catalog, ages *catalog.Ages) {
	if d.works != v.WorksChanged() {
		for w := range v.RatedSeries() { // its folder may have episodes that are listed under another title
			if f, ok := v.Folder(w.RatedIn); ok && w.RatedAt > d.works {
				d.note(v, state.Changes{Folders: []*state.Folder{&f}}, now)
			}
		}
		before := d.rated
		d.works, d.rated = v.WorksChanged(), ages.RatedSeries()
		for _, g := range slices.Concat(before, d.rated) {
			d.stale.Add(g)
		}
	}
	for g := range d.stale.Due(time.Now()) {
		d.stale.Done(g)
		series := now.SeriesWithKey(g.Key)
		if series == nil {
			delete(d.series, g.Key)
			continue
		}
		if summary := ages.Summary(series); summary != d.series[g.Key] {
			d.series[g.Key] = summary
			for video := range series.AllVideos() {
				d.videos.Add(video.ID)
			}
		}
	}
}

// noteKeptRatings queues the videos in the folders that a video with the owner's rating has left.
func (d *ageDeriver) noteKeptRatings(v *state.View) {
	folders := map[place]bool{}
	for r := range v.RatingsKeptSince(d.kept) {
		if dir := path.Dir(r.Path); dir == "." {
			folders[place{r.Owner, state.Root}] = true
		} else if f, ok := v.FolderAt(r.Owner, dir); ok {
			folders[place{r.Owner, f.ID}] = true
		}
	}
	for at := range folders {
		for m := range v.VideosLike(at.owner, at.folder, "") {
			d.videos.Add(m.ID)
		}
	}
	d.kept = v.Index()
}
