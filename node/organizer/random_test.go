package organizer

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/library/catalog"
	"malla/node/nodetest/suite"
)

func TestCatalogEqualsFullPassAndSharesNeverGrowByThemselves(t *testing.T) {
	suite.Slow(t)
	const rounds = 60
	stories, seeds := suite.Size(5, 40), suite.Rand(t)
	for range stories {
		seed := seeds.Uint64()
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			f, r := newFixture(t), rand.New(rand.NewPCG(seed, 0))
			f.Must(t, state.AddSource{Source: state.Source{ID: "s1", Node: "n1", Dir: "/disk", Owner: owner, AddedAt: now}})
			shares := &ownersIntent{fixture: f, links: map[state.ShareID]*intent{}, sorted: f.View()}
			for range rounds {
				for range 1 + r.IntN(3) {
					before, cmd := f.View(), f.randomChange(r)
					_, err := f.Log.Propose(t.Context(), cmd) // some are refused, such as a move to a name that is taken
					if err == nil {
						t.Log(describe(f.View(), cmd))
					}
					shares.noteChange(before)
					shares.check()
				}
				if r.IntN(8) == 0 {
					shares.shareSome(r)
				}
				switch r.IntN(20) {
				case 0:
					f.restart()
				case 1:
					f.leader = f.newLeader()
				case 2, 3:
					f.round() // more changes arrive before it has caught up
					shares.check()
					continue
				}
				f.catchUp()
				shares.sorted = f.View()
				shares.check()
			}
		})
	}
}

func describe(v *state.View, cmd state.Command) string {
	if add, ok := cmd.(state.AddMedia); ok {
		return fmt.Sprint(v.Index(), " add ", add.ID, " ", add.Place, " ", add.Content.Kind, " ", add.Content.Tags)
	}
	text, _ := json.Marshal(cmd)
	return fmt.Sprintf("%d %T %s", v.Index(), cmd, text)
}

// An ownersIntent knows which songs the owner has put into each shared album. It does not use what malla derives.
type ownersIntent struct {
	*fixture
	links  map[state.ShareID]*intent
	sorted *state.View // when the leader last caught up
}

// An intent is the songs that were on an album when it was shared. It also has those that the owner has later added, moved
// or retagged, if that put them into a folder of such a song, or if their own tags name the album.
type intent struct {
	songs   map[state.MediaID]bool
	folders map[state.FolderID]bool
	titles  map[string]bool
}

func ownAlbum(m *state.Media) string {
	return cmp.Or(m.Edited.Get("album"), m.Content.Tags.Get("album"))
}

func (in *intent) add(v *state.View, m *state.Media) {
	in.songs[m.ID], in.folders[catalog.FolderOfAlbum(v, m)] = true, true
	in.titles[ownAlbum(m)], in.titles[m.Song().Album] = true, true
	delete(in.titles, "")
}

func (o *ownersIntent) shareSome(r *rand.Rand) {
	v := o.View()
	song := pick(r, slices.DeleteFunc(slices.Collect(v.MediaOf(owner)), func(m *state.Media) bool { return state.AlbumGrouping(v).KeyOf(m) == "" })...)
	if song == nil {
		return
	}
	id, err := o.shareAlbumOf(song)
	if err != nil {
		o.t.Fatal(err)
	}
	o.t.Logf("%s is to the album of %s", id, song.ID)
	o.links[id] = &intent{map[state.MediaID]bool{}, map[state.FolderID]bool{}, map[string]bool{}}
	for m := range v.MediaOf(owner) {
		if m.Content.Kind == "audio" && m.AlbumKey() == song.AlbumKey() {
			o.links[id].add(v, m)
		}
	}
	o.noteChange(o.sorted) // what is just arriving in its folder counts too
}

func (o *ownersIntent) noteChange(before *state.View) {
	v := o.View()
	for _, in := range o.links {
		for m := range v.MediaOf(owner) {
			if in.songs[m.ID] {
				in.add(v, m)
			}
		}
		for m := range v.MediaOf(owner) {
			was := before.Item(m.ID)
			touched := was == nil || before.PathOf(was) != v.PathOf(m) || was.Edited != m.Edited || was.Content.Tags != m.Content.Tags
			if o.wasLeftOut(in, m.ID) {
				continue
			}
			if heir := o.View().MainVersion(m) == m && was != nil && in.songs[before.MainVersion(was).ID]; heir || touched && (in.folders[catalog.FolderOfAlbum(v, m)] || in.titles[ownAlbum(m)]) {
				in.add(v, m)
			}
		}
	}
}

// wasLeftOut reports whether a song was on the shared album without being shared, and has stayed with the same songs since.
func (o *ownersIntent) wasLeftOut(in *intent, id state.MediaID) bool {
	together := func(v *state.View, other state.MediaID) bool {
		a, b, albums := v.Item(id), v.Item(other), state.AlbumGrouping(v)
		return a != nil && b != nil && albums.KeyOf(a) != "" && albums.KeyOf(a) == albums.KeyOf(b)
	}
	for other := range in.songs {
		if !together(o.sorted, other) || !together(o.View(), other) {
			return false
		}
	}
	return true
}

func (o *ownersIntent) check() {
	o.t.Helper()
	v := o.View()
	for m := range v.MediaOf(owner) {
		meant := false
		for id, in := range o.links {
			link, _ := v.Link(id, now)
			_, gives := v.LinkedItem(&link, m.ID)
			if meant = meant || in.songs[m.ID]; !in.songs[m.ID] && (gives || slices.Contains(slices.Collect(v.LinkedItems(&link)), m)) {
				o.t.Fatalf("%s shows %s at %s, which the owner has not put there", id, m.ID, v.PathOf(m))
			}
		}
		if !meant && v.MayRead(friend, m) {
			o.t.Fatalf("the friend may read %s at %s, which the owner has not shared", m.ID, v.PathOf(m))
		}
	}
}

// pick returns a random element, or the zero value if there is none.
func pick[T any](r *rand.Rand, all ...T) (one T) {
	if len(all) > 0 {
		one = all[r.IntN(len(all))]
	}
	return one
}

// unhashed makes a new file one of a served folder, which is listed before its hash is known.
func unhashed(add state.AddMedia) state.AddMedia {
	add.Source, add.In, add.Put = "s1", add.Place, nil
	if add.Content.Kind != state.Sidecar {
		add.Content.Blob = blobs.Provisional([]byte(add.ID), add.Content.Blob.Size)
	}
	return add
}

// randomScan returns what a scan or the hasher may find out about a served file.
func (f *fixture) randomScan(r *rand.Rand, file *state.Media, otherPath string) state.Command {
	changed, sum := unhashed(f.add(file.In)), blobs.RefOf([]byte(file.ID))
	changed.Place, changed.Revises = f.View().PathOf(file), pick(r, blobs.Ref{}, file.Content.Blob.SHA256)
	otherPath = strings.TrimSuffix(otherPath, path.Ext(otherPath)) + path.Ext(file.In)
	hashed := state.HashedFile{In: file.In, Provisional: file.Content.Blob.Ref, Blob: blobs.Blob{Ref: sum, SHA256: sum, Size: 1}}
	return pick[state.Command](r,
		changed,
		state.SetHashes{Source: "s1", Files: []state.HashedFile{hashed}},
		state.PlaceFiles{Owner: owner, Files: []state.Placement{{ID: file.ID, Path: otherPath, In: otherPath}}},
		state.MarkMissing{Source: "s1", Files: []state.MediaID{file.ID}, At: pick(r, now, now, time.Time{})})
}

// randomChange returns a command that changes files or folders. It uses few names, so that files meet.
func (f *fixture) randomChange(r *rand.Rand) state.Command {
	v := f.View()
	var files []*state.Media
	for x := range v.Files(owner, "") {
		files = append(files, x.Thing)
	}
	file := cmp.Or(pick(r, files...), &state.Media{Name: "none"})
	trashed := cmp.Or(pick(r, slices.Collect(v.TrashOf(owner))...), &state.Trashed{})
	folder := cmp.Or(pick(r, slices.Collect(v.FoldersChanged(owner, 0))...), &state.Folder{ID: state.Root})
	dir := v.PathOfFolder(pick(r, file.Folder, folder.ID))
	sub := pick(r, "Soup", "Stew", "Music", "CD1", "CD2", "Season 1", "Heat (1995)", "Sea")
	dir = pick(r, dir, dir, path.Join(dir, sub), sub)
	name := pick(r, "IMG_1.mov", "IMG_1.jpg", "IMG_1.mov", "IMG_1.jpg", "01.mp3", "02.mp3", "Bob - Rain.mp3",
		"03.mp3", "Heat.mkv", "Heat (1995).mkv", "Heat (1995) - 720p.mkv", "Heat (1995) cd1.mkv", "Heat (1995) cd2.mkv", "Sea S01E01.mkv",
		"Sea S01E02.mkv", "Heat.nfo", "Heat (1995).nfo", "Sea S01E01.nfo", "movie.nfo", "season.nfo", "tvshow.nfo")
	tags := map[string][]string{
		".mp3": pick(r, nil, []string{"album=Stew"}, []string{"artist=Ana", "album=Soup", "track=1", pick(r, "date=1999", "date=2005")}),
		".nfo": {pick(r, "age_rating=6", "age_rating=16", "age_rating=odd"), pick(r, "title=Cold", "date=1995", "genre=Drama")},
	}[path.Ext(name)]
	keep := pick(r, 0, time.Hour)
	move := func(to string) state.Command {
		return state.PlaceFiles{Owner: owner, Files: []state.Placement{{ID: file.ID, Path: to}}, Over: r.IntN(2) == 0, Keep: keep, At: now}
	}
	add := f.add(path.Join(dir, name), tags...)
	switch r.IntN(26) {
	case 20, 21, 22:
		return unhashed(add)
	case 23, 24, 25:
		served := slices.DeleteFunc(files, func(m *state.Media) bool { return m.Source == "" })
		if len(served) == 0 {
			return unhashed(add)
		}
		return f.randomScan(r, pick(r, served...), path.Join(dir, name))
	case 0, 1:
		return state.RemoveMedia{Owner: owner, ID: file.ID, Keep: keep, At: now}
	case 2:
		return state.RemoveFiles{Owner: owner, Files: []state.MediaID{file.ID}, Keep: keep, At: now}
	case 3:
		return pick[state.Command](r,
			state.RestoreMedia{Owner: owner, ID: trashed.Media.ID},
			state.PurgeMedia{Owner: owner, ID: trashed.Media.ID})
	case 4, 5:
		return move(path.Join(dir, file.FileName()))
	case 6:
		return move(path.Join(v.PathOfFolder(file.Folder), name))
	case 7, 8:
		return state.MoveFolder{Owner: owner, ID: folder.ID, Path: path.Join(dir, sub)}
	case 9:
		return pick[state.Command](r,
			state.RemoveFolder{Owner: owner, ID: folder.ID, Keep: keep, At: now, Limit: pick(r, 1, 100)},
			state.SetFolderKind{Owner: owner, ID: folder.ID, Kind: pick(r, "", pick(r, state.FolderKinds...))})
	case 10:
		return state.EditMedia{Owner: owner, ID: file.ID, Tags: map[string]*string{pick(r, "album", "track"): pick(r, nil, new("2"))}}
	case 12:
		tag := pick(r, [2]string{"album", "Soup"}, [2]string{"artist", "Bob"}, [2]string{"title", "Cold"}, [2]string{"show", "Sea"},
			[2]string{"genre", "Xmas"}, [2]string{"age_rating", "18"})
		return state.EditMedia{Owner: owner, ID: file.ID, Tags: map[string]*string{tag[0]: pick(r, nil, &tag[1])}}
	case 13:
		return state.SetOriginals{Items: []state.Converted{{ID: file.ID, From: cmp.Or(pick(r, files...), file).ID}}}
	case 14:
		if g := catalog.Of(v).GroupOf(file.ID); g.Kind == state.SeriesWork {
			rate := state.RateSeries{Owner: owner, AgeRating: pick(r, "", "6", "17"), In: catalog.FolderOfSeries(v, file)}
			_, works := g.Record(v)
			for _, w := range works {
				rate.Works = append(rate.Works, w.Ref())
			}
			return rate
		}
	case 15, 16:
		if file.Content.Kind == "video" {
			f.Must(f.t, f.convertAway(file, "Out/converted.mkv"))
			f.t.Logf("m%04d is a conversion of %s", f.files, file.ID)
			return state.RemoveMedia{Owner: owner, ID: file.ID, Keep: keep, At: now}
		}
	case 11:
		add.Place = cmp.Or(v.PathOf(file), add.Place)
	}
	return add
}
