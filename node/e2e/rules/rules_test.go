package rules_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
	"malla/node/tools/testmedia"
)

func TestRuleFollowsItsFolder(t *testing.T) {
	t.Parallel()
	h, ctx := newHome(t, 1), t.Context()
	a, b := h.put("Music/One/a.wav", song(1)), h.put("Other/b.wav", song(2))
	ask := api.NewRule{Folder: new("Music"), Preset: "car"}
	if p := must(h.PreviewRule(ctx, ask)); p.Files != 1 || p.Bytes <= 0 || p.Bytes >= p.InputBytes {
		t.Errorf("got the preview %+v, want Files 1 and Bytes more than 0 and Bytes less than %v", p, p.InputBytes)
	}
	id := h.add(ask)
	if again := h.add(ask); again != id {
		t.Error("the same request has made a second rule")
	}
	first := h.versions("a_car.mp3")
	if all := must(h.Versions(ctx, a)).Items; len(all) != 2 {
		t.Errorf("the song has %d versions, want 2", len(all))
	}

	check(h.MoveFolder(ctx, "Music", "Songs"))
	must(h.Edit(ctx, a, api.MediaChange{Path: "Songs/renamed.wav"}))
	h.mesh.Node(0).Kill()
	h.mesh.Node(0).Restart()
	h.Client = h.At(h.mesh.Node(0).URL())
	must(h.Edit(ctx, b, api.MediaChange{Path: "Songs/b.wav"}))
	both := h.versions("a_car.mp3", "b_car.mp3")
	if both["a_car.mp3"] != first["a_car.mp3"] || len(must(h.Jobs(ctx, "", 0))) != 2 {
		t.Error("a file was converted again")
	}

	all := h.add(api.NewRule{Folder: new("/"), Preset: "car"})
	check(h.DeleteRule(ctx, id))
	h.rule(all, "the other rule has the versions", func(r api.Rule) bool { return r.Versions == 2 })
	if !maps.Equal(both, h.versions("a_car.mp3", "b_car.mp3")) {
		t.Error("the other rule has made its own versions")
	}
	must(h.Delete(ctx, b))
	must(h.Delete(ctx, both["a_car.mp3"]))
	h.versions("renamed_car.mp3")
	check(h.DeleteRule(ctx, all))
	h.versions()
	if trash := must(h.Trash(ctx, api.TrashQuery{})); trash.Total != 3 {
		t.Errorf("got the trash %+v, want b, its version and the deleted version", trash)
	}
}

func TestRuleFollowsAPlaylistWithinItsLimit(t *testing.T) {
	t.Parallel()
	h, ctx := newHome(t, 1), t.Context()
	a, b := h.put("Music/a.wav", song(1)), h.put("Music/b.wav", song(2))
	list := must(h.AddPlaylist(ctx, api.NewPlaylist{Name: "Trip", Media: []string{a}}))
	id := h.add(api.NewRule{Playlist: list.ID, Preset: "car"})
	one := h.rule(id, "it has a version", func(r api.Rule) bool { return r.Versions == 1 })
	must(h.ChangeRule(ctx, id, api.RuleChange{MaxBytes: new(one.Bytes + 1)}))
	must(h.ChangePlaylist(ctx, list.ID, api.PlaylistChange{Add: []string{b}}))
	if r := must(h.Rule(ctx, id)); r.Remaining.OverLimit != 1 {
		t.Errorf("got %+v, want a file over the limit", r.Remaining)
	}
	must(h.ChangeRule(ctx, id, api.RuleChange{MaxBytes: new(int64(0))}))
	h.versions("a_car.mp3", "b_car.mp3")
	check(h.RemovePlaylist(ctx, list.ID))
	h.versions()
	h.rule(id, "it says that the playlist is gone", func(r api.Rule) bool { return r.Status == api.RuleOrphaned })
}

func TestRuleKeepsTheNextEpisodes(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	h := newHome(t, 1)
	var episodes []string
	for n := range 4 {
		episodes = append(episodes, h.put(fmt.Sprintf("TV/Tide/S01E0%d.avi", n+1), video(t, "e.avi", "-metadata", fmt.Sprint("comment=", n))))
	}
	h.add(api.NewRule{NextEpisodes: 2, Preset: "small"})
	check(h.SetPosition(t.Context(), episodes[0], api.Progressed{Seen: new(true)}))
	h.versions("S01E02_small.mp4", "S01E03_small.mp4")
	check(h.SetPosition(t.Context(), episodes[1], api.Progressed{Seen: new(true)}))
	h.versions("S01E03_small.mp4", "S01E04_small.mp4")
}

func TestRuleSavesSpace(t *testing.T) {
	t.Parallel()
	h, ctx := newHome(t, 1), t.Context()
	large := h.put("Films/large.mkv", video(t, "a.mkv", "-f", "lavfi", "-i", "sine=d=3", "-c:v", "ffv1", "-c:a", "aac"))
	h.put("Films/small.mkv", video(t, "b.mkv", "-c:v", "mpeg4", "-q:v", "31"))
	list := must(h.AddPlaylist(ctx, api.NewPlaylist{Name: "Tonight", Media: []string{large}}))
	link, before := must(h.Share(ctx, large, 10)), must(h.Info(ctx, large))
	must(h.SavePreset(ctx, api.NewPreset{Name: "shrink", Format: "mp4", Options: json.RawMessage(`{"crf": 15, "preset": "veryfast"}`)}))
	id := h.add(api.NewRule{Folder: new("Films"), Preset: "shrink", Replace: true})
	r := h.rule(id, "both files are done", func(r api.Rule) bool { return r.Replaced+r.Skipped+r.Failed == 2 })
	after := must(h.Info(ctx, large))
	if r.Replaced != 1 || after.Name != "large.mp4" || r.Saved != before.Size-after.Size || len(r.Problems) != 1 || !strings.Contains(r.Problems[0].Reason, "of its size") {
		t.Fatalf("got %+v and %+v", r, after)
	}
	if got := must(nodetest.Get(ctx, link.URL)); int64(len(got)) != after.Size || must(h.Playlist(ctx, list.ID)).Entries[0].Item.Name != after.Name {
		t.Error("the link or the playlist does not have the new file")
	}
	if trash := must(h.Trash(ctx, api.TrashQuery{})).Items; len(trash) != 1 || trash[0].Size != before.Size {
		t.Errorf("got the trash %+v, want the original", trash)
	}
}

func TestRuleNamesTheFieldThatIsWrong(t *testing.T) {
	t.Parallel()
	h := newHome(t, 1)
	must(h.SavePreset(t.Context(), api.NewPreset{Name: "clip", Format: "mp4", Options: json.RawMessage(`{"to": 10}`)}))
	for _, row := range [][2]string{
		{"folder", `{"preset": "car"}`}, {"folder", `{"folder": "Nowhere", "preset": "car"}`}, {"folder", `{"folder": "..", "preset": "car"}`},
		{"folder", `{"folder": "/", "next_episodes": 1, "preset": "phone"}`}, {"playlist", `{"playlist": "x", "preset": "car"}`},
		{"preset", `{"folder": "/"}`}, {"preset", `{"folder": "/", "preset": "nope"}`}, {"preset", `{"folder": "/", "preset": "clip"}`},
		{"preset", `{"folder": "/", "preset": "phone", "replace": true}`}, {"preset", `{"folder": "/", "preset": "car", "replace": true}`},
		{"preset", `{"next_episodes": 1, "preset": "car"}`}, {"replace", `{"next_episodes": 1, "preset": "lossless", "replace": true}`},
		{"min_ssim", `{"folder": "/", "preset": "lossless", "replace": true, "min_ssim": 0.5}`}, {"codecs", `{"folder": "/", "preset": "car", "codecs": ["a b"]}`},
		{"max_bytes", `{"folder": "/", "preset": "car", "max_bytes": -1}`},
	} {
		var ask api.NewRule
		check(json.Unmarshal([]byte(row[1]), &ask))
		_, err := h.AddRule(t.Context(), ask)
		if p := new(api.Problem); !errors.As(err, &p) || p.Field != row[0] {
			t.Errorf("%s: got %v, want an error for %s", row[1], err, row[0])
		}
	}
}

func TestRuleVersionGoesToAMusicAppThatAsksForItsFormat(t *testing.T) {
	t.Parallel()
	h, ctx := newHome(t, 1), t.Context()
	id := h.put("Music/a.wav", testmedia.Noise(1, 3*testmedia.NoiseRate))
	h.add(api.NewRule{Folder: new("Music"), Preset: "car"})
	version := nodetest.Read(t, must(h.Open(ctx, h.versions("a_car.mp3")["a_car.mp3"], 0)).Body)
	app := must(h.AddApp(ctx, api.NewApp{Name: "phone"}))
	who := url.Values{"u": {app.Username}, "p": {app.Password}, "c": {"test"}, "v": {"1.16.1"}, "id": {id}}
	for ask, want := range map[string]bool{
		"maxBitRate=192": true, "format=mp3&maxBitRate=320": true, "maxBitRate=96": false, "format=opus": false, "format=mp3&timeOffset=1": false, "format=raw": false,
	} {
		if got := must(nodetest.Get(ctx, h.Base+"/rest/stream.view?"+ask+"&"+who.Encode())); bytes.Equal(got, version) != want {
			t.Errorf("%s: got %d bytes; the version has %d", ask, len(got), len(version))
		}
	}
}
