package browser_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/node"
	"malla/node/certs/certstest"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// TestHTTPSServesThePage, which plays on when the node that served the page dies.
func TestHTTPSServesThePage(t *testing.T) {
	t.Parallel()
	suite.Chromium(t)
	pair := certstest.New(t, "127.0.0.1")
	m := nodetest.New(t, 3, func(_ int, cfg *node.Config) { cfg.TLSCert, cfg.TLSKey = pair.Write(t, t.TempDir()) })
	nodetest.Eventually(t, "all nodes tell of HTTPS", func() error {
		for _, told := range m.Node(0).Nodes() {
			if !strings.HasPrefix(told.URL, "https://") {
				return fmt.Errorf("%s is at %s", told.Name, told.URL)
			}
		}
		return nil
	})
	trusting := startChromium(t, chromedp.IgnoreCertErrors)
	t.Cleanup(trusting.stop)
	page := trusting.newPage(t)
	signUp(t, page, m.Node(0).PageURL())
	do(t, page, "upload a song, and play it", chromedp.SetUploadFiles(chromedp.CSS("#file-input"), []string{nodetest.File(t, "song.wav", e2e.Sound(100))}), click(in("song.wav", "play")))
	plays(t, page, "audio song.wav")
	noComplaints(t, page)
	m.Node(0).Kill()
	isTrue(t, page, "it plays at another node", `[...document.querySelectorAll('audio')].some((media) => !media.paused && media.currentTime > 2 && !media.src.startsWith(location.origin))`)
}
