package classify

import (
	"maps"
	"math/rand/v2"
	"path"
	"slices"
	"strconv"
	"testing"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/nodetest/suite"
)

func pick[T any](r *rand.Rand, from ...T) T { return from[r.IntN(len(from))] }

func shuffled[T any](r *rand.Rand, all []T) []T {
	all = slices.Clone(all)
	r.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all
}

// randomFile draws from few values, so that the files of a folder often agree or tie.
func randomFile(r *rand.Rand, id int, in string) File {
	kind, tags := "video", map[string]string{}
	if ending := path.Ext(in); ending == ".mp3" || ending == ".flac" {
		kind = "audio"
		tags = map[string]string{
			"album": pick(r, "", "Kelp", "Kelp", "KELP", "Kelp CD2", "Ida"), "title": pick(r, "", "Fog"),
			"artist":       pick(r, "", "Ida", "Ida", "IDA", "Ida feat. Tom", "Ida & Tom", "Tom"),
			"album_artist": pick(r, "", "", "", "Ida", "IDA", "Ida feat. Tom"), "genre": pick(r, "", "", "Audiobook"),
			"date": pick(r, "", "1970", "1993"), "track": pick(r, "", "1", "2", "3"), "disc": pick(r, "", "", "1", "2"),
			releaseTag: pick(r, "", "", "", "x", "y"),
		}
		maps.DeleteFunc(tags, func(_, value string) bool { return value == "" })
	}
	return File{in, &state.Media{
		ID: state.MediaID(strconv.Itoa(id)), Owner: "ana", Name: path.Base(in), Created: r.Uint64N(3),
		Content: state.Content{
			Kind: kind, Container: path.Ext(in), Duration: pick(r, 3.0, 100, 6000), Tags: state.TagsOf(tags),
			Blob: blobs.Blob{SHA256: blobs.RefOf([]byte{byte(r.IntN(3))})},
		},
	}}
}

var (
	songNames = []string{"01 Fog.mp3", "02 Ida - Ebb.mp3", "03 IDA - Tide.mp3", "01 Fog.flac", "a.mp3", "A.mp3", "CD1/a.mp3", "CD2/a.flac"}
	fileNames = [][]string{
		songNames, songNames,
		{"1.mkv", "01.mkv", "2.mkv", "3.mkv", "10.mkv", "sample.mkv", "Fog.mkv", "fog.mkv"},
		{"Owl.1.avi", "Owl.2.avi", "owl.3.avi", "Owl.2.mkv", "CD1/owl.avi", "CD2/owl.avi", "IMG_0001.mov", "k7Qa2Zo9Xu.mkv"},
		{"VIDEO_TS/VTS_01_1.VOB", "VIDEO_TS/VTS_02_1.VOB", "BDMV/STREAM/1.m2ts", "AVCHD/BDMV/STREAM/1.MTS", "A.mkv", "MPEGAV/A.DAT"},
	}
)

func randomFolder(r *rand.Rand, firstID int, names []string) Folder {
	f := Folder{
		Path: pick(r, "", "Music", "Ida/Kelp", "Ida/kelp", "Ida/Kelp (1993)", "Ida/Kelp (Deluxe)", "Kelp CD2", "Films/Owl (1987) 720p"),
		Kind: pick(r, "", "", "", pick(r, state.FolderKinds...)), Mixed: r.IntN(5) == 0, Next: 2027,
		Pictures: map[string]bool{"IMG_0001": true},
	}
	for i, in := range shuffled(r, names)[:1+r.IntN(len(names))] {
		f.Files = append(f.Files, randomFile(r, firstID+i, in))
	}
	return f
}

func tagsByID(f Folder) map[state.MediaID]state.Tags {
	all := map[state.MediaID]state.Tags{}
	for i, tags := range f.Tags() {
		all[f.Files[i].Item.ID] = state.TagsOf(tags)
	}
	return all
}

func TestTagsDependOnlyOnTheSetOfFiles(t *testing.T) {
	for seed := range uint64(500) {
		r := rand.New(rand.NewPCG(seed, 0))
		f := randomFolder(r, 0, pick(r, fileNames...))
		want := tagsByID(f)
		for _, step := range []string{"in another order", "with the tags applied"} {
			f.Files = shuffled(r, f.Files)
			if got := tagsByID(f); !maps.Equal(got, want) {
				t.Fatalf("seed %d, %s: got %v, want %v", seed, step, got, want)
			}
			for _, one := range f.Files {
				one.Item.Guessed = want[one.Item.ID]
			}
		}
	}
}

func TestEditionsDependOnlyOnTheSetOfSongs(t *testing.T) {
	suite.Slow(t)
	for seed := range uint64(500) {
		r := rand.New(rand.NewPCG(seed, 0))
		songs := map[string][]*state.Media{}
		for n := range 4 {
			f := randomFolder(r, 100*n, shuffled(r, songNames)[:4])
			for i, tags := range f.Tags() {
				f.Files[i].Item.Guessed = state.TagsOf(tags)
				songs[f.Path] = append(songs[f.Path], f.Files[i].Item)
			}
		}
		want := Editions(songs)
		for _, step := range []string{"in another order", "with the editions applied"} {
			for _, folder := range slices.Sorted(maps.Keys(songs)) {
				songs[folder] = shuffled(r, songs[folder])
			}
			if got := Editions(songs); !maps.Equal(got, want) {
				t.Fatalf("seed %d, %s: got %v, want %v", seed, step, got, want)
			}
			for _, m := range slices.Concat(slices.Collect(maps.Values(songs))...) {
				tags := map[string]string{state.EditionTag: want[m.ID]}
				maps.Copy(tags, m.Guessed.Map())
				m.Guessed = state.TagsOf(tags)
			}
		}
	}
}
