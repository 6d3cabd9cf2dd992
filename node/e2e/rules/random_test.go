package rules_test

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"math/rand/v2"
	"path"
	"slices"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// A model is what the library should have.
type model struct {
	*home
	r       *rand.Rand
	files   map[string][]byte // by path
	trashed [][]byte
	rules   map[string][2]string // ID -> folder and preset
	made    uint64               // songs
}

var (
	modelFolders = []string{"A", "A/Deep", "B"}
	modelPresets = map[string]string{"car": ".mp3", "walk": ".ogg"}
)

func pick[T any](r *rand.Rand, all []T) T { return all[r.IntN(len(all))] }

func (m *model) newPath() string {
	m.made++
	return fmt.Sprintf("%s/%d.wav", pick(m.r, modelFolders), m.made)
}

// step makes one random change. The node that it uses may have only just started, and its leader may be dead.
func (m *model) step() {
	ctx, paths, rules := m.t.Context(), slices.Sorted(maps.Keys(m.files)), slices.Sorted(maps.Keys(m.rules))
	switch n := m.r.IntN(12); {
	case n < 3 || len(paths) == 0:
		where := m.newPath()
		m.files[where] = song(m.made)
		m.put(where, m.files[where])
	case n < 5:
		from, to := pick(m.r, paths), m.newPath()
		must(m.Edit(ctx, from, api.MediaChange{Path: to}))
		m.files[to] = m.files[from]
		delete(m.files, from)
	case n < 7:
		where := pick(m.r, paths)
		if m.trashed = append(m.trashed, m.files[where]); n == 5 {
			must(m.Delete(ctx, where))
			delete(m.files, where)
			break
		}
		m.made++
		m.files[where] = song(m.made)
		m.put(where, m.files[where])
	case n < 9 || len(rules) == 0:
		folder, preset := pick(m.r, append(modelFolders[:3:3], "/")), pick(m.r, []string{"car", "walk"})
		m.rules[m.add(api.NewRule{Folder: &folder, Preset: preset})] = [2]string{folder, preset}
	case n < 10:
		id := pick(m.r, rules)
		check(m.DeleteRule(ctx, id))
		delete(m.rules, id)
	default:
		m.restart(pick(m.r, []int{m.mesh.Leader(), m.r.IntN(m.mesh.Len())}))
	}
}

func (m *model) restart(i int) {
	m.mesh.Node(i).Kill()
	m.mesh.Node(i).Restart()
	m.mesh.WaitVotes()
	m.Client = m.At(m.mesh.Node(i).URL())
}

// wanted returns the extensions of the versions that a file should have.
func (m *model) wanted(where string) (all []string) {
	for _, rule := range m.rules {
		if ext := modelPresets[rule[1]]; (rule[0] == "/" || strings.HasPrefix(where, rule[0]+"/")) && !slices.Contains(all, ext) {
			all = append(all, ext)
		}
	}
	slices.Sort(all)
	return all
}

// settled returns an error unless the library has the model's files, each with its versions, and nothing else.
func (m *model) settled() error {
	ctx, count := m.t.Context(), 0
	for where, data := range m.files {
		versions, err := m.Versions(ctx, where)
		if err != nil {
			return fmt.Errorf("%s: %w", where, err)
		}
		var got []string
		for _, version := range versions.Items[1:] {
			got = append(got, path.Ext(version.Name))
		}
		if slices.Sort(got); !slices.Equal(got, m.wanted(where)) || versions.Items[0].SHA256 != fmt.Sprintf("%x", sha256.Sum256(data)) {
			return fmt.Errorf("%s has the versions %v, want %v; or other content", where, got, m.wanted(where))
		}
		count += len(versions.Items)
	}
	all, err := m.Media(ctx, api.MediaQuery{})
	jobs, _ := m.QueueStats(ctx)
	if err != nil || len(all.Items) != count || jobs.QueueLength != 0 {
		return fmt.Errorf("got %d files and %d open jobs, %v, want %d files", len(all.Items), jobs.QueueLength, err, count)
	}
	return nil
}

func TestRulesEndWithOneVersionOfEachFileWhileNodesFail(t *testing.T) {
	for n := range 8 {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			if n > 0 {
				suite.Long(t)
			}
			t.Parallel()
			m := &model{home: newHome(t, 3), r: suite.Rand(t), files: map[string][]byte{}, rules: map[string][2]string{}}
			must(m.SavePreset(t.Context(), api.NewPreset{Name: "walk", Format: "ogg"}))
			check(m.MakeFolder(t.Context(), "A/Deep"))
			check(m.MakeFolder(t.Context(), "B"))
			for range 30 {
				m.step()
			}
			nodetest.Eventually(t, "each file has its versions", m.settled)
			for where, data := range m.files {
				if got := nodetest.Read(t, must(m.Open(t.Context(), where, 0)).Body); !slices.Equal(got, data) {
					t.Errorf("%s has changed", where)
				}
			}
			var trashed, want []string
			for _, x := range must(m.Trash(t.Context(), api.TrashQuery{})).Items {
				if path.Ext(x.Name) == ".wav" { // their versions are there too
					trashed = append(trashed, x.SHA256)
				}
			}
			for _, data := range m.trashed {
				want = append(want, fmt.Sprintf("%x", sha256.Sum256(data)))
			}
			if slices.Sort(trashed); !slices.Equal(trashed, slices.Sorted(slices.Values(want))) {
				t.Errorf("the trash has %d files, want exactly the %d deleted originals", len(trashed), len(want))
			}
		})
	}
}
