package library_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"os"
	"path"
	"slices"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node"
	"malla/node/intros/introstest"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func withoutChromaprint(_ int, cfg *node.Config) {
	tools := *cfg.FFmpeg
	tools.Encoders = slices.DeleteFunc(slices.Clone(tools.Encoders), func(name string) bool { return name == "chromaprint" })
	cfg.FFmpeg = &tools
}

func TestNodesFingerprintEachFileOnce(t *testing.T) {
	suite.Long(t)
	introstest.Runner(t)
	t.Parallel()
	m := nodetest.New(t, 3, nodetest.Looks)
	lacking := m.Add(nodetest.Looks, withoutChromaprint)
	admin, ana := m.Node(0).Admin(), lacking.User("ana")
	if !must(admin.Settings(t.Context())).DetectIntros {
		t.Error("intro detection is off by default")
	}
	m.Node(0).Set(admin, map[string]any{"detect_intros": false, "jellyfin": true})

	ids, theme := map[string]string{}, introstest.Melody(1, 15)
	episode := func(seed uint64, at float64, args ...string) []byte {
		audio := slices.Concat(introstest.Melody(seed, at), theme, introstest.Melody(seed+1, 50-at))
		return must(os.ReadFile(introstest.Encode(t, audio, append(args, "-c:a", "flac")...)))
	}
	put := func(where string, data []byte) {
		name := path.Base(where)
		ids[name] = must(ana.UploadFile(t.Context(), api.File{Name: name, Path: where, Body: bytes.NewReader(data), Size: int64(len(data))})).ID
	}
	logged := func(texts ...string) (n int) {
		for i := range m.Len() {
			n += len(m.Node(i).Logged(texts...))
		}
		return n
	}
	waitFor := func(n int, texts ...string) {
		t.Helper()
		nodetest.Eventually(t, fmt.Sprint(n, " times ", texts), func() error {
			if got := logged(texts...); got < n {
				return fmt.Errorf("%d times", got)
			}
			return nil
		})
	}
	has := func(name string, want ...api.MediaSegment) {
		t.Helper()
		nodetest.Eventually(t, fmt.Sprint(name, " has ", want), func() error {
			got, err := ana.Segments(t.Context(), ids[name])
			if !slices.EqualFunc(got, want, func(a, b api.MediaSegment) bool {
				return a.Type == b.Type && math.Abs(a.Start-b.Start) <= 1 && math.Abs(a.End-b.End) <= 1
			}) {
				return fmt.Errorf("%v, %v", got, err)
			}
			return err
		})
	}
	intro := func(at float64) api.MediaSegment { return api.MediaSegment{Type: "intro", Start: at, End: at + 15} }

	first := episode(10, 2)
	put("Tide/Season 1/Tide S01E01.mkv", first)
	put("Tide/Season 1/Tide S01E02.mkv", episode(20, 9.4))
	put("Tide/Season 2/Tide S02E01.mkv", episode(30, 5)) // alone in its season
	waitFor(3, "previews created")
	if n := logged("fingerprint created"); n > 0 {
		t.Errorf("%d fingerprints while detection is off, want 0", n)
	}
	m.Node(0).Set(admin, map[string]any{"detect_intros": true})
	waitFor(2, "episode compared")
	has("Tide S01E01.mkv", intro(2))
	has("Tide S01E02.mkv", intro(9.4))

	chapters := nodetest.File(t, "chapters.txt", []byte(";FFMETADATA1\n[CHAPTER]\nTIMEBASE=1/1\nSTART=0\nEND=55\ntitle=Storm\n[CHAPTER]\nTIMEBASE=1/1\nSTART=55\nEND=65\ntitle=End Credits\n"))
	put("Elsewhere/Tide S01E03.mkv", episode(40, 12.7, "-i", chapters))
	put("Copies/Tide S01E01 720p.mkv", first)
	waitFor(4, "episode compared", "others=2")
	has("Tide S01E03.mkv", intro(12.7), api.MediaSegment{Type: "credits", Start: 55, End: 65})
	has("Tide S01E01 720p.mkv", intro(2))
	has("Tide S02E01.mkv")
	if n := logged("fingerprint created"); n != 3 || len(lacking.Logged("fingerprint created")) > 0 {
		t.Errorf("%d fingerprints for 3 files; on the node without Chromaprint: %q", n, lacking.Logged("fingerprint created"))
	}

	app := must(ana.AddApp(t.Context(), api.NewApp{Name: "tv"}))
	var answer struct {
		AccessToken string
		Items       []struct {
			ID, Type             string
			StartTicks, EndTicks float64
			MediaSources         []struct{ HasSegments bool }
		}
	}
	jellyfin := func(method, address, body string) {
		t.Helper()
		req := must(http.NewRequestWithContext(t.Context(), method, lacking.URL()+"/jellyfin"+address, strings.NewReader(body)))
		req.Header.Set("Authorization", fmt.Sprintf(`MediaBrowser Client="Test", Device="tv", DeviceId="tv", Version="1", Token=%q`, answer.AccessToken))
		if text := nodetest.Read(t, must(http.DefaultClient.Do(req)).Body); json.Unmarshal(text, &answer) != nil {
			t.Fatalf("%s: %s", address, text)
		}
	}
	jellyfin("POST", "/Users/AuthenticateByName", fmt.Sprintf(`{"Username":%q,"Pw":%q}`, app.Username, app.Password))
	jellyfin("GET", "/Items?recursive=true&includeItemTypes=Episode&fields=MediaSources", "")
	var shown []string
	for _, item := range answer.Items {
		if item.MediaSources[0].HasSegments {
			shown = append(shown, item.ID)
		}
	}
	if len(shown) != len(answer.Items)-1 {
		t.Errorf("%d of %d episodes have segments, want all but one", len(shown), len(answer.Items))
	}
	want := must(ana.Segments(t.Context(), ids["Tide S01E02.mkv"]))[0]
	if !slices.ContainsFunc(shown, func(id string) bool {
		jellyfin("GET", "/MediaSegments/"+id, "")
		got := answer.Items[0]
		return got.Type == "Intro" && math.Abs(got.StartTicks/1e7-want.Start) < 0.001 && math.Abs(got.EndTicks/1e7-want.End) < 0.001
	}) {
		t.Errorf("Jellyfin apps do not get %+v", want)
	}
}
