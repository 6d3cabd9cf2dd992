package browser_test

import (
	"testing"

	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

func TestEncodersThatAreMissingAreNamedInABrowser(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	suite.Chromium(t)
	m := nodetest.New(t, 3, func(i int, cfg *node.Config) {
		if i < 2 {
			e2e.WithoutEncoders("libx265")(i, cfg)
		}
	})
	_, convert := e2e.UploadShortFilm(t, m.Node(0).Admin())
	page := adminDashboard(t, m.Node(0), "root", "correct horse")
	m.Node(2).Stop()
	if _, err := convert("libx265"); err != nil {
		t.Fatal(err)
	}
	do(t, page, "look at the job", to("conversions"), visible("#jobs .job-notes"))
	mentions(t, page, "#jobs .job-notes", "No available node has the encoder libx265")
}
