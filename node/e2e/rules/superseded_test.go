package rules_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"testing"

	"malla/httpapi/api"
	"malla/node/e2e"
	"malla/node/nodetest"
)

func TestVersionOfAnOldEditLeavesPlaylistsAndTheHistory(t *testing.T) {
	t.Parallel()
	h, ctx := newHome(t, 1), t.Context()
	for _, where := range []string{"Clips/birthday.avi", "Films/Wedding (2020).avi"} {
		old := h.put(where, video(t, "a.avi", "-metadata", "title="+where))
		version, list := h.convert(old, "mp4", "{}"), must(h.AddPlaylist(ctx, api.NewPlaylist{Name: filepath.Base(where), Media: []string{old}}))
		check(h.SetPosition(ctx, version, api.Progressed{Seen: new(true)}))
		edit := h.put(where, video(t, "a.avi", "-vf", "negate", "-metadata", "title="+where))
		must(h.Edit(ctx, edit, api.MediaChange{Path: "Moved/" + where}))
		if got := must(h.Playlist(ctx, list.ID)).Entries; len(got) != 1 || got[0].Item.ID != edit {
			t.Errorf("%s: got the playlist %+v, want the new edit", where, got)
		}
		var history api.MediaList
		check(json.Unmarshal(h.get("/media?history=true"), &history))
		if isVersion := len(must(h.Versions(ctx, edit)).Items) > 1; isVersion != (where[0] == 'F') || isVersion && history.Items[0].ID != edit {
			t.Errorf("%s: got the history %+v; the conversion is a version: %v", where, history.Items, isVersion)
		}
		must(h.Restore(ctx, old))
		if h.played(old) != version {
			t.Errorf("%s: the restored file has lost its conversion", where)
		}
	}
}

func TestVersionOfAnOutdatedConversionIsNotPlayed(t *testing.T) {
	t.Parallel()
	h, where := newHome(t, 1), "Films/Turn (2002).avi"
	film := h.put(where, video(t, "a.avi"))
	first := h.convert(film, "mp4", "{}")
	h.overwrite(where, video(t, "a.avi", "-metadata", "title=Remuxed"))
	if h.convert(first, "mp4", `{"crf": 30}`); h.played(film) != film {
		t.Error("the player takes a conversion of an outdated one")
	}
	imported := h.put("Turn.mp4", video(t, "a.mp4"))
	if must(h.Edit(t.Context(), imported, api.MediaChange{OriginalID: film, Superseded: true})); h.played(film) != film {
		t.Error("the player takes an imported conversion that is outdated")
	}
	english := h.put("Films/Turn (2002) - English.mp4", video(t, "a.mp4", "-vf", "negate"))
	if h.played(film) == english {
		t.Error("the player takes another release")
	}
}

func TestVersionOfAnOverwrittenServedFileIsNotPlayed(t *testing.T) {
	t.Parallel()
	d := newHome(t, 1).serve(0, "a.wav")
	rule := d.add(api.NewRule{Folder: new("Nas"), Preset: "phone"})
	var played []string
	for _, filter := range []string{"null", "negate"} {
		data := video(t, "a.avi", "-vf", filter)
		e2e.WriteOld(t, filepath.Join(d.dir, "Pond (2001).avi"), data)
		d.scan()
		d.idle(rule)
		film := must(d.Info(t.Context(), "Nas/Pond (2001).avi")).ID
		if played = append(played, d.played(film)); !bytes.Equal(d.get("/media/"+film), data) || slices.Contains(played, film) {
			t.Fatalf("%s: the film has other bytes, or no version", filter)
		}
	}
	if played[0] == played[1] {
		t.Error("the player takes the version of the old edit")
	}
}

func TestVersionOfACueTrackFollowsItsRange(t *testing.T) {
	t.Parallel()
	h := newHome(t, 1)
	sheet := func(from, to int) []byte {
		return fmt.Appendf(nil, "FILE \"al.flac\" WAVE\nTRACK 01 AUDIO\nINDEX 01 00:00:00\nTRACK 02 AUDIO\nINDEX 01 00:0%d:00\nTRACK 03 AUDIO\nINDEX 01 00:0%d:00\n", from, to)
	}
	h.put("Album/al.flac", e2e.Encode(t, "a.flac", "-f", "lavfi", "-i", "anoisesrc=d=6:r=8000"))
	h.add(api.NewRule{Folder: new("Album"), Preset: "car"})
	var before []string
	for _, from := range []int{1, 2} {
		h.overwrite("Album/al.cue", sheet(from, from+2))
		nodetest.Eventually(t, "each track has a new version", func() error {
			var now []string
			for _, f := range must(h.Tree(t.Context(), "")) {
				if filepath.Ext(f.Path) == ".mp3" && !slices.Contains(before, f.ID) {
					now = append(now, f.ID)
				}
			}
			if len(now) != 3 {
				return fmt.Errorf("got %v", now)
			}
			before = now
			return nil
		})
	}
}

func TestOriginalsMakeNoRing(t *testing.T) {
	t.Parallel()
	h := newHome(t, 1)
	ids := []string{h.put("a.wav", song(1)), h.put("b.wav", song(2)), h.put("c.wav", song(3))}
	for i, id := range ids {
		if _, err := h.Edit(t.Context(), id, api.MediaChange{OriginalID: ids[(i+1)%3]}); (err != nil) != (i == 2) {
			t.Errorf("step %d: got %v", i, err)
		}
	}
}

func TestVersionOfAnOldEditIsMarkedHoweverItIsOverwritten(t *testing.T) {
	t.Parallel()
	h, ctx := newHome(t, 1), t.Context()
	app := must(h.AddApp(ctx, api.NewApp{Name: "moves", Files: true}))
	for way, overwrite := range map[string]func(where string, edit []byte){
		"emptied": func(where string, edit []byte) { h.overwrite(where, nil); h.overwrite(where, edit) },
		"twice":   func(where string, edit []byte) { h.put(where, video(t, "a.avi", "-vf", "hflip")); h.put(where, edit) },
		"moved": func(where string, edit []byte) {
			h.put("Clips/next.avi", edit)
			req := must(http.NewRequestWithContext(ctx, "MOVE", h.Base+"/dav/Clips/next.avi", nil))
			req.SetBasicAuth(app.Username, app.Password)
			req.Header.Set("Destination", h.Base+"/dav/"+where)
			answer := must(http.DefaultClient.Do(req))
			if text := nodetest.Read(t, answer.Body); answer.StatusCode >= 300 {
				t.Fatalf("got %s: %s", answer.Status, text)
			}
		},
	} {
		where := "Clips/" + way + ".avi"
		version := h.convert(h.put(where, video(t, "a.avi", "-metadata", "title="+way)), "mp4", "{}")
		overwrite(where, video(t, "a.avi", "-vf", "negate", "-metadata", "title="+way))
		files := must(h.Tree(ctx, ""))
		got := files[slices.IndexFunc(files, func(f api.PlacedFile) bool { return f.ID == version })].SupersededBy
		if want := must(h.Info(ctx, where)).ID; got != want {
			t.Errorf("%s: got the mark %q, want %s", way, got, want)
		}
	}
}

func TestVersionOfARuleIsPlayedAfterAnOverwriteIsUndone(t *testing.T) {
	t.Parallel()
	h, ctx, where := newHome(t, 1), t.Context(), "Films/Pond (2001).avi"
	old, rule := h.put(where, video(t, "a.avi")), h.add(api.NewRule{Folder: new("Films"), Preset: "phone"})
	h.idle(rule)
	version := h.played(old)
	must(h.Delete(ctx, h.put(where, video(t, "a.avi", "-vf", "negate"))))
	if must(h.Restore(ctx, old)); version == old || h.played(old) != version {
		t.Errorf("the player takes %s, and took %s", h.played(old), version)
	}
}

func TestVersionOfAnOldEditGetsNoLinkOfTheNewOne(t *testing.T) {
	t.Parallel()
	h, ctx := newHome(t, 1), t.Context()
	for _, superseded := range []bool{false, true} {
		name := fmt.Sprint("Films/Gala ", superseded, " (2021)")
		film := h.put(name+".avi", video(t, "a.avi", "-metadata", "title="+name))
		must(h.Edit(ctx, h.put(name+".mp4", video(t, "a.mp4", "-metadata", "title="+name)), api.MediaChange{OriginalID: film, Superseded: superseded}))
		link := must(h.MakeShare(ctx, api.NewShare{Media: []string{film}, ShareTerms: api.ShareTerms{AnyVersion: new(true)}}))
		must(h.Delete(ctx, film))
		got := must(h.Shares(ctx))
		if slices.ContainsFunc(got, func(s api.Share) bool { return s.ID == link.ID && s.MediaID != film }) == superseded {
			t.Errorf("outdated: %v; got the links %+v", superseded, got)
		}
	}
}
