package organizer

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"path"
	"slices"
	"testing"
	"time"

	"malla/cluster/state"
)

func TestIncrementalRoundsEqualFullPass(t *testing.T) {
	const seeds, rounds = 12, 60
	for seed := range uint64(seeds) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			f, r := newFixture(t), rand.New(rand.NewPCG(seed, 0))
			for range rounds {
				for range 1 + r.IntN(3) {
					cmd := f.randomChange(r)
					_, err := f.Log.Propose(t.Context(), cmd) // some are refused, such as a move to a name that is taken
					t.Logf("%T %+[1]v: %v", cmd, err)
				}
				switch r.IntN(20) {
				case 0:
					f.restart()
				case 1:
					f.organizer, f.ages = f.newLeader()
				case 2, 3:
					f.round(f.organizer, f.ages) // more changes arrive before it has caught up
					continue
				}
				f.catchUp()
			}
		})
	}
}

// pick returns a random element, or the zero value if there is none.
func pick[T any](r *rand.Rand, all ...T) (one T) {
	if len(all) > 0 {
		one = all[r.IntN(len(all))]
	}
	return one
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
	sub := pick(r, "Soup", "Stew", "Music", "CD1", "CD2", "Season 1")
	dir = pick(r, dir, dir, path.Join(dir, sub), sub)
	name := pick(r, "IMG_1.mov", "IMG_1.jpg", "IMG_1.mov", "IMG_1.jpg", "01.mp3", "02.mp3", "Bob - Rain.mp3",
		"Heat.mkv", "Sea S01E01.mkv", "Heat.nfo", "movie.nfo", "tvshow.nfo")
	tags := map[string][]string{
		".mp3": pick(r, nil, []string{"album=Stew"}, []string{"artist=Ana", "album=Soup", "track=1", pick(r, "date=1999", "date=2005")}),
		".nfo": {pick(r, "age_rating=6", "age_rating=16")},
	}[path.Ext(name)]
	keep := pick(r, 0, time.Hour)
	move := func(to string) state.Command {
		return state.PlaceFiles{Owner: owner, Files: []state.Placement{{ID: file.ID, Path: to}}, Over: r.IntN(2) == 0, Keep: keep, At: now}
	}
	add := f.add(path.Join(dir, name), tags...)
	switch r.IntN(20) {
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
	case 11:
		add.Place = cmp.Or(v.PathOf(file), add.Place)
	}
	return add
}
