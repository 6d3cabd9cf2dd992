package node_test

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"malla/httpapi"
	"malla/node/nodetest"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
)

// footage makes media once for all tests of this package.
var footage = struct {
	once sync.Once
	dir  string
	err  error
}{}

// TestMain runs more tests at once than there are processors: most of them wait,
// for nodes or for a page.
func TestMain(m *testing.M) {
	flag.Parse()
	if n := runtime.GOMAXPROCS(0); n < 4 && flag.Lookup("test.parallel").Value.String() == strconv.Itoa(n) {
		flag.Set("test.parallel", "4")
	}
	code := m.Run()
	if footage.dir != "" {
		os.RemoveAll(footage.dir)
	}
	os.Exit(code)
}

// generated returns the bytes of song.mp3, film.mp4 or long.mp4.
func generated(t *testing.T, name string) []byte {
	t.Helper()
	footage.once.Do(func() {
		footage.dir, footage.err = os.MkdirTemp("", "malla-footage-")
		if footage.err != nil {
			return
		}
		for name, length := range map[string]string{"song.mp3": "3", "film.mp4": "2", "long.mp4": "10"} {
			args := []string{"-v", "error", "-f", "lavfi", "-i", "aevalsrc=0.3*sin(2*PI*220*t)+0.2*sin(2*PI*(330+40*sin(t))*t)+0.02*random(0):sample_rate=44100:duration=" + length}
			if filepath.Ext(name) == ".mp4" {
				args = append(args, "-f", "lavfi", "-i", "testsrc2=size=320x240:rate=25:duration="+length, "-pix_fmt", "yuv420p", "-movflags", "+faststart")
			}
			args = append(args, "-ac", "2", "-metadata", "title=Malla example", "-metadata", "artist=Malla", filepath.Join(footage.dir, name))
			if said, err := exec.Command("ffmpeg", args...).CombinedOutput(); err != nil {
				footage.err = fmt.Errorf("%w: %s", err, said)
				return
			}
		}
	})
	if footage.err != nil {
		t.Fatalf("generate footage: %v", footage.err)
	}
	data, err := os.ReadFile(filepath.Join(footage.dir, name))
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func upload(t *testing.T, c *httpapi.Client, name string, data []byte) httpapi.Media {
	t.Helper()
	done, err := c.Upload(t.Context(), name, bytes.NewReader(data), int64(len(data)), nil)
	if err != nil {
		t.Fatalf("upload %s: %v", name, err)
	}
	return done.Item
}

// download reads an item from a node and compares its hash with what the API
// says and with what was uploaded.
func download(c *httpapi.Client, name string, want []byte) error {
	var got bytes.Buffer
	if _, err := c.Download(context.Background(), name, &got, 0, nil); err != nil {
		return fmt.Errorf("download %s: %w", name, err)
	}
	if !bytes.Equal(got.Bytes(), want) {
		return fmt.Errorf("%s came back with other bytes: %d of them instead of %d", name, got.Len(), len(want))
	}
	info, err := c.Info(context.Background(), name)
	if err != nil {
		return err
	}
	if sum := sha256.Sum256(want); info.SHA256 != hex.EncodeToString(sum[:]) {
		return fmt.Errorf("%s: the API says SHA-256 %s", name, info.SHA256)
	}
	return nil
}

func waitJob(t *testing.T, c *httpapi.Client, id string) httpapi.Job {
	t.Helper()
	ctx, cancel := poll.Context(t, t.Context(), 4*time.Minute) // conversions stand behind all else that the machine does
	defer cancel()
	job, err := c.WaitJob(ctx, id, nil)
	if err != nil {
		t.Fatalf("wait for job %s: %v", id, cmp.Or(context.Cause(ctx), err))
	}
	return job
}

// as moves a signed-in client to another node.
func as(c *httpapi.Client, nd *nodetest.Node) *httpapi.Client {
	return c.At(nd.URL())
}

func TestSingleNodeDoesEverything(t *testing.T) {
	t.Parallel()
	m := nodetest.New(t, 1)
	c := m.Node(0).User("ana")
	film := generated(t, "film.mp4")
	item := upload(t, c, "film.mp4", film)
	if item.Kind != "video" || item.Duration < 1.9 || item.Duration > 2.1 || item.Codecs != "avc1.64001e, mp4a.40.2" {
		t.Errorf("item: %+v", item)
	}
	title := "Über den Bergen"
	nodetest.Eventually(t, "the film has another title", func() error { // a new mesh agrees on its version first
		_, err := c.Edit(t.Context(), "film.mp4", httpapi.MediaChange{Tags: map[string]*string{"title": &title}})
		return err
	})
	asked, err := c.Convert(t.Context(), httpapi.ConvertRequest{InputFile: "film.mp4", OutputFormat: "webm"})
	if err != nil {
		t.Fatal(err)
	}
	job := waitJob(t, c, asked.JobID)
	if job.Status != httpapi.Completed || job.OutputFile != "film_converted.webm" || job.Progress != 100 {
		t.Fatalf("job: %+v, want Status %q and OutputFile \"film_converted.webm\" and Progress 100", job, httpapi.Completed)
	}
	if made, err := c.Info(t.Context(), job.OutputFile); err != nil || made.Title != title {
		t.Errorf("what was made is called %q: %v, want made.Title %q", made.Title, err, title)
	}
	shared, err := c.Share(t.Context(), job.OutputFile, 5)
	if err != nil {
		t.Fatal(err)
	}
	res, err := http.Get(shared.URL)
	if err != nil {
		t.Fatal(err)
	}
	if data := nodetest.Read(t, res.Body); res.StatusCode != 200 || len(data) == 0 || res.Header.Get("Content-Type") != "video/webm" {
		t.Errorf("share: status %d, %d bytes of %s, want 200 and some video/webm",
			res.StatusCode, len(data), res.Header.Get("Content-Type"))
	}
	nd := m.Node(0)
	nd.Stop()
	nd.Restart()
	if err := download(as(c, nd), "film.mp4", film); err != nil {
		t.Errorf("after a restart: %v", err)
	}
}

func TestMeshServesAnUploadOnEveryNode(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 3)
		song, film := generated(t, "song.mp3"), generated(t, "film.mp4")
		c := m.Node(0).User("ana")
		upload(t, c, "song.mp3", song)
		watched := upload(t, c, "film.mp4", film).ID
		for _, nd := range []*nodetest.Node{m.Node(1), m.Node(2)} {
			other := as(c, nd)
			for name, want := range map[string][]byte{"song.mp3": song, "film.mp4": film} {
				nodetest.Eventually(t, name+" is on the other node", func() error { return download(other, name, want) })
			}
		}
		second := as(c, m.Node(1))
		asked, err := second.Convert(t.Context(), httpapi.ConvertRequest{InputFile: "song.mp3", OutputFormat: "flac"})
		if err != nil {
			t.Fatal(err)
		}
		if job := waitJob(t, as(second, m.Node(2)), asked.JobID); job.Status != httpapi.Completed {
			t.Fatalf("job: %+v, want Status %q", job, httpapi.Completed)
		}
		nodes, err := c.Nodes(t.Context())
		if err != nil || len(nodes) != 3 {
			t.Errorf("nodes: %v %v, want length 3", nodes, err)
		}
		// Who goes on at another node finds there what they did, at once.
		for i := range 15 {
			shared, err := c.Share(t.Context(), "song.mp3", 5)
			if err != nil {
				t.Fatal(err)
			}
			c = as(c, m.Node((i+1)%3))
			list, err := c.Shares(t.Context())
			if err != nil || !slices.ContainsFunc(list, func(s httpapi.Share) bool { return s.ID == shared.ID }) {
				t.Errorf("share %d is not on %s: %v", i, m.Node((i+1)%3).Name(), err)
			}
		}
		allWatch(t, m, c, watched)
		threeDownloads(t, m, c, song)
	})
}

func onlyOneOutput(t *testing.T, c *httpapi.Client, input, output string) {
	t.Helper()
	list, err := c.Media(t.Context(), httpapi.MediaQuery{})
	if err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(list.Objects); got != fmt.Sprint([]string{input, output}) {
		t.Errorf("library: %s", got)
	}
}

func TestCancelStopsTheWork(t *testing.T) {
	t.Parallel()
	m := nodetest.New(t, 1)
	c := m.Node(0).User("ana")
	film := upload(t, c, "film.mp4", generated(t, "long.mp4"))
	asked, err := c.Convert(t.Context(), httpapi.ConvertRequest{InputFile: "film.mp4", OutputFormat: "webm"})
	if err != nil {
		t.Fatal(err)
	}
	nodetest.Eventually(t, "the job is under way", func() error {
		job, err := c.Job(t.Context(), asked.JobID)
		if err == nil && job.Progress == 0 {
			err = errors.New("no progress yet")
		}
		return err
	})
	if err := c.Cancel(t.Context(), asked.JobID); err != nil {
		t.Fatal(err)
	}
	nodetest.Eventually(t, "nothing runs", func() error {
		if self := m.Node(0).Busy(); self != 0 {
			return fmt.Errorf("%d tasks run", self)
		}
		return nil
	})
	scratch, err := os.ReadDir(filepath.Join(m.Node(0).Data(), "scratch", "tasks"))
	if err != nil || len(scratch) != 0 {
		t.Errorf("left behind: %v, %v, want none", scratch, err)
	}
	if job, err := c.Job(t.Context(), asked.JobID); err != nil || !job.Canceled || job.Status != httpapi.Failed {
		t.Errorf("job: %+v, %v, want Canceled true and Status %q", job, err, httpapi.Failed)
	}
	leavesNothing(t, m.Node(0), c, film.ID)
}
