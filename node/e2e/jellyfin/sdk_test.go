package jellyfin_test

import (
	"bufio"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// TestSDKContinuesAtAnotherNode runs an app that uses Jellyfin's own TypeScript SDK, and kills its node
// during playback.
func TestSDKContinuesAtAnotherNode(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	sdk := suite.NodeModule(t, "@jellyfin/sdk/lib")
	h := newHome(t, 3)
	film := clip(t, "heat.mkv", 200)
	h.put("Films/Heat (1995).mkv", film)
	made := must(h.ana.AddApp(t.Context(), api.NewApp{Name: "tv"}))
	first := (h.Leader() + 1) % 3
	second := h.Node((first + 1) % 3)

	app := exec.CommandContext(t.Context(), "node", "testdata/app.mjs", sdk, h.Node(first).URL(), second.URL(), made.Username, made.Password)
	app.Stderr = t.Output()
	in, out := must(app.StdinPipe()), bufio.NewReader(must(app.StdoutPipe()))
	if err := app.Start(); err != nil {
		t.Fatal(err)
	}
	line, _ := out.ReadString('\n')
	equal(t, "at the first node", strings.TrimSpace(line), fmt.Sprintf(`{"libraries":["Films","Series"],"found":["Heat"],"range":[206,100,"bytes 0-99/%d"],"segment":true}`, len(film)))
	h.Node(first).Kill()
	in.Close()
	equal(t, "at the second node", strings.TrimSpace(string(must(io.ReadAll(out)))), `{"sameServer":true,"segments":true,"resume":[["Heat",120000000]]}`)
	if err := app.Wait(); err != nil {
		t.Fatal(err)
	}
	web := h.Node(h.Leader()).User("ana")
	nodetest.Eventually(t, "the web page knows the position", func() error {
		if item := must(web.Info(t.Context(), h.items["Heat (1995).mkv"].ID)); item.Position != 12 {
			return fmt.Errorf("it is %v", item.Position)
		}
		return nil
	})
}
