package releases_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// afterSaveSpace starts a node on the data of testdata/rules/make_level10.sh, whose upgrade is held.
func afterSaveSpace(t *testing.T) *httpapi.Client {
	_, alice := e2e.AfterRulesIn(t, "level10.tar.gz", func(*node.Config) {})
	return alice
}

// idleVersions waits until no rule has work, and returns the IDs of the versions by their names.
func idleVersions(t *testing.T, c *httpapi.Client, count int) (ids map[string]string) {
	t.Helper()
	nodetest.Eventually(t, "the rules have finished", func() error {
		for _, listed := range e2e.Sure(c.Rules(t.Context())) {
			if r := e2e.Sure(c.Rule(t.Context(), listed.ID)); r.Converting+r.Remaining.Files > 0 {
				return fmt.Errorf("got %+v", r)
			}
		}
		ids = map[string]string{}
		for _, f := range e2e.Sure(c.Tree(t.Context(), "Versions")) {
			ids[path.Base(f.Path)] = f.ID
		}
		if len(ids) != count {
			return fmt.Errorf("got %v, want %d versions", ids, count)
		}
		return nil
	})
	return ids
}

// formatsOf returns what ffprobe says about the pixels, the colours and the audio of an item.
func formatsOf(t *testing.T, c *httpapi.Client, id string) string {
	file := nodetest.File(t, "film", nodetest.Read(t, e2e.Sure(c.Open(t.Context(), id, 0)).Body))
	probe := exec.CommandContext(t.Context(), "ffprobe", "-of", "default=nw=1:nk=1", "-show_entries", "stream=codec_name,pix_fmt,color_transfer", file)
	return strings.Join(strings.Fields(string(e2e.Sure(probe.Output()))), " ")
}

// addRulesAgain repeats the requests that have made the rules, which must change nothing.
func addRulesAgain(t *testing.T, c *httpapi.Client) {
	t.Helper()
	for _, r := range e2e.Sure(c.Rules(t.Context())) {
		if again := e2e.Sure(c.AddRule(t.Context(), r.NewRule)); again.ID != r.ID {
			t.Errorf("%s for %s: got a second rule, want the first", r.Preset, *r.Folder)
		}
		if got, want := strings.Contains(string(r.Options), "preserve"), r.Preset != "mine"; got != want {
			t.Errorf("%s for %s: got %s, want preserve: %v", r.Preset, *r.Folder, r.Options, want)
		}
	}
}

func TestUpgradeMakesOnlyLossySaveSpaceVersionsAgain(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	alice, ctx := afterSaveSpace(t), t.Context()
	before, oldJobs := idleVersions(t, alice, 6), e2e.Sure(alice.Jobs(ctx, "", 0))
	addRulesAgain(t, alice)

	e2e.Sure(alice.ChangeSettings(ctx, map[string]any{"upgrade": "finish"}))
	nodetest.Eventually(t, "a version is made again", func() error {
		if _, err := alice.Info(ctx, before["hdr_save-space.mkv"]); err == nil {
			return fmt.Errorf("the old one is still there")
		}
		return nil
	})
	addRulesAgain(t, alice)
	after := idleVersions(t, alice, 6)
	for name, want := range map[string]string{
		"hdr_save-space.mkv":   "hevc yuv420p10le smpte2084 ac3",
		"twin_save-space.mkv":  "hevc yuv420p10le smpte2084 ac3",
		"deep_save-space.mkv":  "hevc yuv420p10le unknown ac3",
		"audio_save-space.mkv": "hevc yuv420p unknown ac3",
	} {
		if got := formatsOf(t, alice, after[name]); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
		delete(before, name)
		delete(after, name)
	}
	if !maps.Equal(before, after) {
		t.Errorf("got the other versions %v, want %v", after, before)
	}

	var converted []string
	for _, job := range e2e.Sure(alice.Jobs(ctx, "", 0)) {
		if !slices.ContainsFunc(oldJobs, func(old api.Job) bool { return old.ID == job.ID }) {
			converted = append(converted, job.InputFile)
		}
	}
	slices.Sort(converted)
	if want := []string{"audio.mp4", "deep.mkv", "hdr.mkv", "twin.mkv"}; !slices.Equal(converted, want) {
		t.Errorf("got new jobs for %v, want %v", converted, want)
	}
}

func TestSaveSpaceWorksWhileTheUpgradeIsHeld(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	alice, ctx := afterSaveSpace(t), t.Context()
	for _, name := range []string{"save-space", "av1"} {
		e2e.Sure(alice.AddRule(ctx, api.NewRule{Folder: new("Own"), Preset: name, MinHeight: 10}))
		for options, refused := range map[string]bool{`{"crf": 20}`: false, `{"preserve": false}`: false, `{"preserve": true}`: true} {
			p, err := alice.SavePreset(ctx, api.NewPreset{Name: "based", BasedOn: name, Options: json.RawMessage(options)})
			if refused != (err != nil) || refused == strings.Contains(string(p.Options), `"hdr":"keep"`) {
				t.Errorf("%s with %s: got %s, %v, want it refused: %v, or else to keep HDR", name, options, p.Options, err, refused)
			}
		}
	}
	if got, want := formatsOf(t, alice, idleVersions(t, alice, 7)["own_av1.mkv"]), "av1 yuv420p10le smpte2084 ac3"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	data, _ := e2e.BackupOf(t, alice, false)
	for name, record := range recordsOfBackup(t, data) {
		if strings.Contains(fmt.Sprint(record), "preserve") {
			t.Errorf("%s: got %v, want only what the last release can read", name, record)
		}
	}
}
