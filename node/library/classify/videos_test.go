package classify

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"malla/cluster/state"
)

func TestFoldersOfVideos(t *testing.T) {
	film := func(part string) map[string]string {
		want := map[string]string{"video_kind": "film", "title": "Old Film", "date": "1960"}
		if part != "" {
			want["part"] = part
		}
		return want
	}
	extra := map[string]string{"video_kind": "extra", "title": "Old Film", "date": "1960"}
	own := map[string]string{"video_kind": "own"}
	episode := func(n string) map[string]string {
		return map[string]string{"show": "Night Bus", "season_number": "1", "episode_sort": n, "date": "2004"}
	}
	for _, test := range []struct {
		name, folder string
		files        []string
		want         []map[string]string
	}{
		{"a DVD", "Films/Old Film (1960)/VIDEO_TS", []string{"VIDEO_TS.VOB", "VTS_01_0.VOB", "VTS_01_1.VOB", "VTS_01_2.VOB", "VTS_02_1.VOB"}, []map[string]string{extra, extra, film("1"), film("2"), extra}},
		{"a Blu-ray", "Films/Old Film (1960)/BDMV/STREAM", []string{"00000.m2ts:900", "00001.m2ts", "01900.m2ts"}, []map[string]string{film(""), extra, extra}},
		{"a camcorder's card", "Camcorder/Summer/PRIVATE/AVCHD/BDMV/STREAM", []string{"00000.MTS", "00001.MTS"}, []map[string]string{own, own}},
		{"a film on two discs", "Films/Old Film (1960)", []string{"CD1/old.avi", "CD2/old.avi"}, []map[string]string{film("1"), film("2")}},
		{"two Video CDs", "Films/Old Film (1960)", []string{"CD2/MPEGAV/AVSEQ01.DAT", "CD1/MPEGAV/AVSEQ01.DAT"}, []map[string]string{film("2"), film("1")}},
		{"episodes with a number alone", "Videos/Night Bus (2004)", []string{"1.mkv", "2.mkv", "10.mkv"}, []map[string]string{episode("1"), episode("2"), episode("10")}},
		{"a holiday", "Videos/2019-07-14 Beach", []string{"Waves.mp4", "Ana swims.mp4"}, []map[string]string{own, own}},
		{"a clip beside those of a phone", "Phone", []string{"VID_20190714_101010.mp4", "VID_20190714_111010.mp4", "Cake.mp4"}, []map[string]string{nil, nil, own}},
		{"Live Photos", "Photos/2023/07", []string{"IMG_0001.MOV", "IMG_0002.MOV:long"}, []map[string]string{{"video_kind": "extra"}, nil}},
		{"a theme", "Films/Old Film (1960)", []string{"Old Film.mkv", "theme.mkv", "backdrops/leaves.mkv"}, []map[string]string{nil, {"video_kind": "extra"}, {"video_kind": "extra"}}},
		{"films", "Films", []string{"1.mkv", "2.mkv", "3.mkv", "Heat (1995).mkv"}, []map[string]string{nil, nil, nil, nil}},
		{"a film and its sequel", "Films/Old Film", []string{"Old Film 1.mkv", "Old Film 2.mkv"}, []map[string]string{nil, nil}},
	} {
		t.Run(test.name, func(t *testing.T) {
			f := Folder{Path: WholeFolder(test.folder), Next: 2027, Pictures: map[string]bool{"IMG_0001": true, "IMG_0002": true}}
			for _, name := range test.files {
				name, long, _ := strings.Cut(name, ":")
				f.Files = append(f.Files, File{
					strings.TrimPrefix(strings.TrimPrefix(test.folder, f.Path)+"/"+name, "/"),
					&state.Media{Name: name, Content: state.Content{Kind: "video", Duration: 3 + float64(len(long))*100}},
				})
			}
			if got := f.Tags(); !slices.EqualFunc(got, test.want, maps.Equal[map[string]string, map[string]string]) {
				t.Errorf("got %v, want %v", got, test.want)
			}
		})
	}
}

func TestSoundsThatBelongToFilms(t *testing.T) {
	for where, want := range map[string]bool{
		"TV/Night Bus/theme.mp3": true, "Night Bus/theme-music/1.mp3": true, "Films/Old/Old.de.ac3": true, "TV/Night Bus/theme.jpg": false,
		"Ana/Drive/theme.mp3": false, "Music/Films/Score.dts": false, "Audiobooks/Series/Salt.mka": false, "Films/Talk.mp3": false,
	} {
		if got := Accompanies(where); got != want {
			t.Errorf("%s belongs to a film: %v, want %v", where, got, want)
		}
	}
}
