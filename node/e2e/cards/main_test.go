// These tests use meshes whose nodes have pretended graphics cards.
package cards_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"malla/httpapi/api"
	"malla/node"
	"malla/node/e2e"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest"
	"malla/node/tools/testmedia"
)

func TestMain(m *testing.M) { e2e.Main(m) }

// withCards gives each node its card, or none for nil.
func withCards(cards ...*ffmpegtest.Card) func(int, *node.Config) {
	return func(i int, cfg *node.Config) {
		if cards[i] != nil {
			cfg.FFmpeg, cfg.CardTestHeight = cards[i].Tools, 72
		}
	}
}

// awaitTests waits until a node has finished all tests of its card, and the client's node has heard that.
func awaitTests(t *testing.T, c *api.Client, nd *nodetest.Node) {
	t.Helper()
	nodetest.Eventually(t, nd.Name()+" has tested its card", func() error {
		nodes, err := c.Nodes(t.Context())
		isKnown := func(s api.NodeStatus) bool { return s.Name == nd.Name() && len(s.HardwareEncoders) > 0 }
		if len(nd.Logged("hardware encoders are available")) == 0 || !slices.ContainsFunc(nodes, isKnown) {
			return fmt.Errorf("got %+v, %v", nodes, err)
		}
		return nil
	})
}

// A film shows the number of each frame.
type film struct {
	name, id string
	frames   []int
}

func upload(t *testing.T, c *api.Client, name string, seconds float64, args ...string) film {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := testmedia.Numbered(t.Context(), path, seconds, append(args, "-g", "24", "-preset", "ultrafast")...); err != nil {
		t.Fatal(err)
	}
	item := e2e.Upload(t, c, name, e2e.Sure(os.ReadFile(path)))
	return film{name, item.ID, e2e.Sure(testmedia.Numbers(t.Context(), path))}
}

// uploadLarge returns a film that is just enough work for a card to be split.
func uploadLarge(t *testing.T, c *api.Client) film {
	t.Helper()
	return upload(t, c, "large.mp4", 27, "-s", "1920x1080", "-sws_flags", "neighbor")
}

func optionsFor(encoder string) json.RawMessage {
	return json.RawMessage(`{"copy": "never", "preset": "ultrafast", "encoder": "` + encoder + `"}`)
}

func (f film) convert(t *testing.T, c *api.Client, encoder string) string {
	t.Helper()
	asked, err := c.Convert(t.Context(), api.ConvertRequest{InputFile: f.name, OutputFormat: "mp4", Options: optionsFor(encoder)})
	if err != nil {
		t.Fatal(err)
	}
	return asked.JobID
}

// await waits for a job, and checks its encoder and every frame.
func (f film) await(t *testing.T, c *api.Client, id, encoder string) api.Job {
	t.Helper()
	job := e2e.WaitJob(t, c, id)
	if job.Status != api.Completed || job.Encoder != encoder {
		t.Fatalf("got %+v, want it completed by %s", job, encoder)
	}
	got, err := testmedia.Numbers(t.Context(), nodetest.File(t, job.OutputFile, e2e.Content(t, c, job.OutputFile)))
	if err != nil || !slices.Equal(got, f.frames) {
		t.Errorf("got the frames %v, %v, want each of %d once and in order", got, err, len(f.frames))
	}
	return job
}

// awaitRun waits until a card has begun to encode a video that is no test.
func awaitRun(t *testing.T, card *ffmpegtest.Card) {
	t.Helper()
	nodetest.Eventually(t, "a card has work", func() error {
		if len(card.Runs(realWork)) == 0 {
			return errors.New("it has none")
		}
		return nil
	})
}

// realWork is in the arguments of the runs that read the input of a task.
const realWork = "-hwaccel:"
