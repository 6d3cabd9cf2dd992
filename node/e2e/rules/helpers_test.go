package rules_test

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"maps"
	"net/http"
	"path"
	"slices"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/tools/testmedia"
)

// A home is a mesh with the user ana, who has the preset car.
type home struct {
	*api.Client
	t    *testing.T
	mesh *nodetest.Mesh
}

func newHome(t *testing.T, nodes int) *home {
	m := nodetest.New(t, nodes)
	h := &home{m.Node(0).User("ana"), t, m}
	must(h.SavePreset(t.Context(), api.NewPreset{Name: "car", Format: "mp3"}))
	return h
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func song(seed uint64) []byte { return testmedia.Noise(seed, testmedia.NoiseRate/4) }

func video(t *testing.T, name string, args ...string) []byte {
	return e2e.Encode(t, name, append([]string{"-f", "lavfi", "-i", "testsrc2=s=160x120:r=10:d=3"}, args...)...)
}

func (h *home) put(where string, data []byte) string {
	return must(h.UploadFile(h.t.Context(), api.File{Name: path.Base(where), Path: where, Body: bytes.NewReader(data), Size: int64(len(data)), Replace: true})).ID
}

func (h *home) add(ask api.NewRule) string { return must(h.AddRule(h.t.Context(), ask)).ID }

// versions waits until the rules' versions have exactly these file names, and returns their IDs by name.
func (h *home) versions(want ...string) (ids map[string]string) {
	h.t.Helper()
	slices.Sort(want)
	nodetest.Eventually(h.t, fmt.Sprint("the versions are ", want), func() error {
		files, err := h.Tree(h.t.Context(), "")
		ids = map[string]string{}
		for _, f := range files {
			if strings.HasPrefix(f.Path, "Versions/") {
				ids[path.Base(f.Path)] = f.ID
			}
		}
		if got := slices.Sorted(maps.Keys(ids)); err != nil || !slices.Equal(got, want) {
			return fmt.Errorf("got %v, %v", got, err)
		}
		return nil
	})
	return ids
}

// rule waits until a rule passes a test.
func (h *home) rule(id, what string, passes func(api.Rule) bool) (r api.Rule) {
	h.t.Helper()
	nodetest.Eventually(h.t, what, func() (err error) {
		if r, err = h.Rule(h.t.Context(), id); err != nil || !passes(r) {
			return fmt.Errorf("got %+v, %v", r, err)
		}
		return nil
	})
	return r
}

// idle waits until a rule has nothing to do.
func (h *home) idle(id string) api.Rule {
	h.t.Helper()
	return h.rule(id, "the rule has finished", func(r api.Rule) bool { return r.Converting+r.Remaining.Files == 0 })
}

// overwrite writes a file as a file manager does.
func (h *home) overwrite(where string, data []byte) {
	app := must(h.AddApp(h.t.Context(), api.NewApp{Name: rand.Text(), Files: true}))
	e2e.DAVPut(h.t, h.mesh.Node(0), app.Username, app.Password, where, data)
}

func (h *home) get(route string) []byte {
	req := must(http.NewRequestWithContext(h.t.Context(), "GET", h.Base+route, nil))
	req.Header.Set("Authorization", "Bearer "+h.Token)
	return nodetest.Read(h.t, must(http.DefaultClient.Do(req)).Body)
}

// titled returns the same tone with another title.
func titled(t *testing.T, title string) []byte {
	return e2e.Encode(t, "a.wav", "-f", "lavfi", "-i", "sine=d=1", "-metadata", "title="+title)
}
