package node_test

import (
	"encoding/json"
	"fmt"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/node"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// afterOldRules starts a node on the data of testdata/rules/make.sh, and signs in.
func afterOldRules(t *testing.T, change func(*node.Config)) (*nodetest.Node, *httpapi.Client) {
	t.Helper()
	dir := t.TempDir()
	unpack(t, "testdata/rules/level9.tar.gz", dir)
	n := nodetest.New(t, 1, func(_ int, cfg *node.Config) {
		cfg.Data, cfg.Name, cfg.Secret = filepath.Join(dir, "data"), "release", ""
		change(cfg)
	}).Node(0)
	alice := n.Client()
	sure(alice.Login(t.Context(), "alice", "wonderland 1865"))
	return n, alice
}

func TestUpgradeHoldsOriginalsWhoseAudioWasEncoded(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	_, alice := afterOldRules(t, func(cfg *node.Config) { cfg.HoldUpgrade = true })
	sure(alice.EmptyTrash(ctx, sure(alice.Trash(ctx, api.TrashQuery{})).Index))
	left := sure(alice.Trash(ctx, api.TrashQuery{}))
	if left.Total != 1 || left.Held != 1 || !left.Items[0].Held || left.Items[0].Name != "disc.mkv" {
		t.Fatalf("got %+v after emptying the trash, want only disc.mkv, held", left)
	}
	if back := sure(alice.Restore(ctx, left.Items[0].ID)); back.Name != "disc.mkv" || sure(alice.Trash(ctx, api.TrashQuery{})).Held != 0 {
		t.Errorf("got %+v, want the original back and nothing held", back)
	}
	options := json.RawMessage(`{"audio_codec": "copy"}`)
	_, errJob := alice.Convert(ctx, api.ConvertRequest{InputFile: "disc.mkv", OutputFormat: "mp4", Options: options})
	_, errPreset := alice.SavePreset(ctx, api.NewPreset{Name: "same", Format: "mp4", Options: options})
	if got := fmt.Sprint(errJob, errPreset); strings.Count(got, "format level 10") != 2 {
		t.Errorf("got %s, want a job and a preset refused until the upgrade is finished", got)
	}
}

func TestUpgradeMakesOnlySurroundVersionsAgain(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	_, alice := afterOldRules(t, func(*node.Config) {})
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
	for _, job := range sure(alice.Jobs(ctx, "", 0)) {
		made[job.InputFile]++
	}
	if made["stereo.mkv"] > 1 || made["surround.mkv"] > 2 {
		t.Errorf("got the jobs %v, want one more for each surround film, and no other", made)
	}
}

func TestTrashPageAsksAboutHeldOriginals(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	needsChromium(t)
	n, _ := afterOldRules(t, func(*node.Config) {})
	page := adminDashboard(t, n, "alice", "wonderland 1865")
	do(t, page, "follow the notice", click(link("library")), click("#trash-held a"))
	mentions(t, page, `#trash [data-name="disc.mkv"]`, "until you decide")
	do(t, page, "restore", click(`#trash [data-name="disc.mkv"] [data-action=restore]`), chromedp.WaitNotPresent(chromedp.CSS("#trash-held")))
}

// sure returns the result of a call that must succeed.
func sure[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
