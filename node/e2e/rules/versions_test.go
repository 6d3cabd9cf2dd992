package rules_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/tools/testmedia"
)

// played returns the file that a browser plays for an item.
func (h *home) played(id string) string {
	var p api.Playback
	check(json.Unmarshal(h.get("/media/"+id+"/playback?supports=video/mp4,h264,aac"), &p))
	if p.Version == nil {
		return id
	}
	return p.Version.ID
}

func (h *home) convert(id, format, options string) string {
	job := must(h.Convert(h.t.Context(), api.ConvertRequest{InputFile: id, OutputFormat: format, Options: json.RawMessage(options)}))
	return e2e.WaitJob(h.t, h.Client, job.JobID).OutputID
}

func TestVersionOfAnOldEditIsNotPlayed(t *testing.T) {
	t.Parallel()
	h, where := newHome(t, 1), "Films/Wedding (2020).avi"
	old := h.put(where, video(t, "a.avi"))
	if version := h.convert(old, "mp4", "{}"); h.played(old) != version {
		t.Error("the player does not take a conversion of the film")
	}
	h.overwrite(where, video(t, "a.avi", "-metadata", "title=Remuxed"))
	if h.played(old) != old {
		t.Error("the player takes a conversion from before the header was changed")
	}
	edit := h.put(where, video(t, "a.avi", "-vf", "negate"))
	h.put("Films/Wedding (2020) 3D HSBS.mp4", video(t, "a.mp4"))
	if h.played(edit) != edit || must(h.Versions(t.Context(), edit)).Items[0].ID != edit {
		t.Error("the player or the list takes the old edit, or another release")
	}
}

func TestVersionThatLacksSomethingIsNotPlayed(t *testing.T) {
	t.Parallel()
	h := newHome(t, 1)
	text := nodetest.File(t, "a.srt", []byte("1\n00:00:00,500 --> 00:00:01,500\nHello\n"))
	film := h.put("Films/Boat (1981).mkv", e2e.Encode(t, "a.mkv", strings.Fields("-f lavfi -i testsrc2=s=64x48:r=1:d=120 -f lavfi -i sine=r=8000:d=2 -i "+text+
		" -map 0 -map 1 -map 1 -map 2 -c:v mpeg4 -c:a aac -c:s copy -metadata:s:a:0 language=ger -metadata:s:a:1 language=eng")...))
	for _, options := range []string{`{"to": 118}`, `{"audio_languages": "eng"}`, `{"subtitle_languages": "none"}`, `{"crop": "0:0:16:16"}`, `{}`} {
		if version := h.convert(film, "mp4", options); (h.played(film) == version) != (options == `{}`) {
			t.Errorf("%s: the player takes %s, and the conversion is %s", options, h.played(film), version)
		}
	}
	h.put("Films/Boat (1981).es.ac3", e2e.Encode(t, "a.ac3", "-f", "lavfi", "-i", "sine=r=32000:d=120"))
	if h.played(film) != film {
		t.Error("the player takes a version without the audio track beside the film")
	}
}

func TestVersionThatStuttersOrIsMonoIsNotPlayed(t *testing.T) {
	t.Parallel()
	h := newHome(t, 1)
	film := h.put("Films/Boat (1981).avi", video(t, "a.avi", "-f", "lavfi", "-i", "sine=d=3", "-ac", "2"))
	for _, options := range []string{`{"fps": 2}`, `{"channels": 1}`, `{}`} {
		if version := h.convert(film, "mp4", options); (h.played(film) == version) != (options == `{}`) {
			t.Errorf("%s: the player takes %s, and the conversion is %s", options, h.played(film), version)
		}
	}
}

func TestVersionReturnsFromTheTrashWithItsOriginal(t *testing.T) {
	t.Parallel()
	h, ctx := newHome(t, 1), t.Context()
	id, rule := h.put("Music/a.wav", song(1)), h.add(api.NewRule{Folder: new("Music"), Preset: "car"})
	before := h.versions("a_car.mp3")
	must(h.Delete(ctx, id))
	h.versions()
	must(h.Restore(ctx, id))
	if r := h.idle(rule); r.Versions != 1 || !maps.Equal(before, h.versions("a_car.mp3")) || len(must(h.Trash(ctx, api.TrashQuery{})).Items) > 0 {
		t.Errorf("got %+v, want the same version, and an empty trash", r)
	}
}

func TestVersionWithoutForcedBitmapSubtitlesIsNotPlayed(t *testing.T) {
	t.Parallel()
	h, films := newHome(t, 1), map[string]string{}
	subtitles := nodetest.File(t, "a.sup", testmedia.PGS(160, 120, 8))
	for _, flag := range []string{"forced", "0"} {
		films[flag] = h.put("Films/Disc "+flag+".mkv", video(t, "a.mkv", "-i", subtitles, "-c:v", "mpeg4", "-map", "0", "-map", "1", "-c:s", "copy",
			"-disposition:s", flag, "-default_mode", "passthrough"))
	}
	h.idle(h.add(api.NewRule{Folder: new("Films"), Preset: "phone"}))
	for flag, film := range films {
		if got := h.played(film); (got == film) != (flag == "forced") {
			t.Errorf("with the flag %s, the player takes %s for %s", flag, got, film)
		}
	}
}

func TestVersionStaysInPlaylistsWhenTheOlderFileIsPurged(t *testing.T) {
	t.Parallel()
	h, ctx, film := newHome(t, 1), t.Context(), video(t, "a.mp4")
	old := h.put("Films/Pond (2020) - 480p.mp4", film)
	list := must(h.AddPlaylist(ctx, api.NewPlaylist{Name: "Evening", Media: []string{old}}))
	for _, size := range []string{"720p", "1080p"} {
		next := h.put("Films/Pond (2020) - "+size+".mp4", slices.Concat(film, box("free", size)))
		listed := func() error {
			if entries := must(h.Playlist(ctx, list.ID)).Entries; len(entries) != 1 || entries[0].Item.ID != next {
				return fmt.Errorf("got %+v, want the file in %s", entries, size)
			}
			return nil
		}
		nodetest.Eventually(t, "the new file has the place of the old", func() error {
			must(h.Delete(ctx, old))
			err := listed()
			if err != nil { // the leader has not recorded them as versions yet
				must(h.Restore(ctx, old))
			}
			return err
		})
		check(h.Purge(ctx, old))
		check(listed())
		old = next
	}
}

func TestVersionOutlastsARetagAndItsRuleWhileItIsPlayed(t *testing.T) {
	t.Parallel()
	h, ctx := newHome(t, 1), t.Context()
	h.put("Music/a.wav", titled(t, "Old"))
	rule := h.add(api.NewRule{Folder: new("Music"), Preset: "car"})
	version := h.versions("a_car.mp3")["a_car.mp3"]
	h.overwrite("Music/a.wav", titled(t, "New"))
	h.put("Music/b.wav", song(2))
	h.idle(rule)
	if h.versions("a_car.mp3", "b_car.mp3")["a_car.mp3"] != version {
		t.Fatal("a retag has deleted the version")
	}
	check(h.SetPosition(ctx, version, api.Progressed{Seconds: new(0.5)}))
	h.mesh.Node(0).Stop() // which saves the position
	h.mesh.Node(0).Restart()
	h.Client = h.At(h.mesh.Node(0).URL())
	check(h.DeleteRule(ctx, rule))
	h.versions("a_car.mp3")
}

func TestAlbumsOfOneNameAreApartAtOnce(t *testing.T) {
	t.Parallel()
	h := newHome(t, 1)
	for _, year := range []string{"1980", "2003"} {
		h.put("Music/"+year+" - Band/1.wav", e2e.Tone(t, "a.wav", 1, "album=Band", "track=1", "title="+year))
	}
	if got := must(h.Albums(t.Context(), nil)).Albums; len(got) != 2 {
		t.Errorf("got %+v, want two albums", got)
	}
}
