package cli

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/node/nodetest/suite"
)

var slowLaptop = api.IdleNode{Node: "laptop", Idle: api.IdleSpeed.Explained()}

func TestIdleNodeIsExplainedToAnyUser(t *testing.T) {
	r := apitest.New(t, func(cfg *httpapi.Config) { cfg.IdleNodes = func() []api.IdleNode { return []api.IdleNode{slowLaptop} } })
	r.Mesh.Set(r.Mesh.Self(),
		api.NodeStatus{ID: "n3", Name: "laptop", State: "alive", Idle: &slowLaptop.Idle},
		api.NodeStatus{ID: "n4", Name: "attic", State: "alive", Idle: new(api.IdlePaused.Explained()), Availability: api.Availability{Paused: true}})
	job := r.Queue("ana", "a.wav")
	user, visitor := newShell(t), newShell(t)
	user.env.Token = r.Tokens["ana"]

	const want = "laptop has no work: it is too slow: the others finish sooner without it. It helps with longer films, or with more films at once.\n"
	for _, got := range []string{user.ok("job", job, "-s", r.URL), user.ok("nodes", "-s", r.URL), visitor.ok("status", "-s", r.URL)} {
		if !strings.Contains(got, want) || strings.Count(got, "has no work") != 1 {
			t.Errorf("got\n%s\nwant only %q", got, want)
		}
	}
}

// withSlowLaptop adds an idle node to each job that it fetches.
type withSlowLaptop struct{ http.RoundTripper }

func (w withSlowLaptop) RoundTrip(req *http.Request) (*http.Response, error) {
	res, err := w.RoundTripper.RoundTrip(req)
	if err != nil || req.Method != http.MethodGet || !strings.HasPrefix(req.URL.Path, "/jobs/") || res.StatusCode != http.StatusOK {
		return res, err
	}
	defer res.Body.Close()
	var job api.Job
	if err := json.NewDecoder(res.Body).Decode(&job); err != nil {
		return nil, err
	}
	job.IdleNodes = []api.IdleNode{slowLaptop}
	text, err := json.Marshal(job)
	res.Body = io.NopCloser(bytes.NewReader(text))
	return res, err
}

func TestIdleNodeIsExplainedOnceForAFolderAndInItsSummary(t *testing.T) {
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.network = withSlowLaptop{r.network}
		r.songs("in/a.wav", "in/b.wav")
		_, said, code := r.run("", "transcode", r.at("in"), r.at("out"), "--format", "flac")
		progress, summary, _ := strings.Cut(said, "Converted 2 files")
		if code != 0 || strings.Count(progress, slowLaptop.String()) != 1 || !strings.Contains(summary, "laptop did not help: it is too slow") {
			t.Errorf("got %d and\n%s\nwant the reason once, and again in the summary", code, said)
		}
	})
}

func TestIdleNodeIsExplainedByShrink(t *testing.T) {
	suite.Slow(t)
	withTranscodeRig(t, 1, func(t *testing.T, r *transcodeRig) {
		r.network = withSlowLaptop{r.network}
		r.filmWithTracks("films/A.mkv")
		_, said, code := r.run("", append([]string{"shrink", r.at("films")}, removingTracks...)...)
		if code != 0 || strings.Count(said, slowLaptop.String()) != 1 || !strings.Contains(said, "laptop did not help: it is too slow") {
			t.Errorf("got %d and\n%s\nwant the reason once, and again in the summary", code, said)
		}
	})
}
