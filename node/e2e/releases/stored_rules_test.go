package releases_test

import (
	"encoding/json"
	"fmt"
	"path"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

func TestUpgradeHoldsOriginalsWhoseAudioWasEncoded(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	_, alice := e2e.AfterOldRules(t, func(cfg *node.Config) { cfg.HoldUpgrade = true })
	e2e.Sure(alice.EmptyTrash(ctx, e2e.Sure(alice.Trash(ctx, api.TrashQuery{})).Index))
	left := e2e.Sure(alice.Trash(ctx, api.TrashQuery{}))
	if left.Total != 1 || left.Held != 1 || !left.Items[0].Held || left.Items[0].Name != "disc.mkv" {
		t.Fatalf("got %+v after emptying the trash, want only disc.mkv, held", left)
	}
	if back := e2e.Sure(alice.Restore(ctx, left.Items[0].ID)); back.Name != "disc.mkv" || e2e.Sure(alice.Trash(ctx, api.TrashQuery{})).Held != 0 {
		t.Errorf("got %+v, want the original back and nothing held", back)
	}
	options := json.RawMessage(`{"audio_codec": "copy"}`)
	_, errJob := alice.Convert(ctx, api.ConvertRequest{InputFile: "disc.mkv", OutputFormat: "mp4", Options: options})
	if _, err := alice.SavePreset(ctx, api.NewPreset{Name: "Kids tablet", Format: "mp4"}); err == nil || !strings.Contains(err.Error(), "upgrade") {
		t.Errorf("got %v, want a name with a space refused until the upgrade is finished", err)
	}
	if p, err := alice.SavePreset(ctx, api.NewPreset{Name: "Tablet", Format: "mp4"}); err != nil || p.Name != "tablet" {
		t.Errorf("got %+v, %v, want the name in lower case", p, err)
	}
	_, errPreset := alice.SavePreset(ctx, api.NewPreset{Name: "same", Format: "mp4", Options: options})
	if got := fmt.Sprint(errJob, errPreset); strings.Count(got, "format level 10") != 2 {
		t.Errorf("got %s, want a job and a preset refused until the upgrade is finished", got)
	}
}

func TestUpgradeMakesOnlySurroundVersionsAgain(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	ctx := t.Context()
	_, alice := e2e.AfterOldRules(t, func(*node.Config) {})
	const oldSize = 25_000 // more than a second at 128 kbit/s
	nodetest.Eventually(t, "both surround versions are larger", func() error {
		files, err := alice.Tree(ctx, "")
		sizes := map[string]int64{}
		for _, f := range files {
			sizes[path.Base(f.Path)] = f.Size
		}
		if sizes["surround_shrink.mp4"] < oldSize || sizes["twin_shrink.mp4"] < oldSize {
			return fmt.Errorf("got %v, %v", sizes, err)
		}
		return nil
	})
	made := map[string]int{}
	for _, job := range e2e.Sure(alice.Jobs(ctx, "", 0)) {
		made[job.InputFile]++
	}
	if made["stereo.mkv"] > 1 || made["surround.mkv"] > 2 {
		t.Errorf("got the jobs %v, want one more for each surround film, and no other", made)
	}
}
