package clients_test

import (
	"bytes"
	"net/http"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/mmcdole/gofeed"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// TestPodcastOfAMesh subscribes to a playlist with a song that apps play, one that is made
// for them, and a film, and goes on at another node when the first one dies.
func TestPodcastOfAMesh(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 3)
		ana := m.Node(0).User("ana")
		e2e.Upload(t, ana, "plain.mp3", e2e.Generated(t, "song.mp3"))
		e2e.Upload(t, ana, "made.ogg", e2e.Tone(t, "made.ogg", 40, "title=Made"))
		e2e.Upload(t, ana, "old.mkv", e2e.OldFilm(t, 10))
		list, err := ana.AddPlaylist(t.Context(), httpapi.NewPlaylist{Name: "Talks", Media: []string{"plain.mp3", "made.ogg", "old.mkv"}})
		if err != nil {
			t.Fatal(err)
		}
		made, err := ana.MakeShare(t.Context(), httpapi.NewShare{Playlist: list.ID})
		if err != nil {
			t.Fatal(err)
		}
		parser := gofeed.NewParser()
		parser.Client = simnet.Client(t)
		feed, err := parser.ParseURLWithContext(made.Feed, t.Context())
		if err != nil || len(feed.Items) != 3 {
			t.Fatalf("%v: %v, want 3 Items", feed, err)
		}
		files := map[string][]byte{}
		for i, seconds := range []float64{10, 40, 3} { // the last one is on top
			file := feed.Items[i].Enclosures[0]
			head, err := simnet.Client(t).Head(file.URL)
			if err != nil {
				t.Fatal(err)
			}
			head.Body.Close()
			data, err := e2e.Browse(simnet.Client(t), file.URL)
			if err != nil || strconv.Itoa(len(data)) != file.Length || strconv.FormatInt(head.ContentLength, 10) != file.Length || file.Type != "audio/mpeg" {
				t.Fatalf("%s: %d bytes, %d before, %+v: %v", feed.Items[i].Title, len(data), head.ContentLength, file, err)
			}
			files[file.URL] = data
			if lasts := heardFor(t, data); lasts < seconds-0.1 || lasts > seconds+0.2 {
				t.Errorf("%s lasts %v seconds, not %v", feed.Items[i].Title, lasts, seconds)
			}
		}
		first, second := m.Node(0).URL(), m.Node(1).URL()
		m.Node(0).Kill()
		for url, whole := range files {
			req, _ := http.NewRequestWithContext(t.Context(), "GET", strings.Replace(url, first, second, 1), nil)
			req.Header.Set("Range", "bytes=1000-")
			nodetest.Eventually(t, "another node has the rest", func() error {
				res, err := simnet.Client(t).Do(req)
				if err != nil {
					return err
				}
				if rest := nodetest.Read(t, res.Body); res.StatusCode != http.StatusPartialContent || !bytes.Equal(rest, whole[1000:]) {
					t.Errorf("%s: %s, %d bytes that are not those of before", url, res.Status, len(rest))
				}
				return nil
			})
		}
	})
}

var decodedTime = regexp.MustCompile(`time=(\d+):(\d+):([\d.]+)`)

// heardFor is how many seconds of sound ffmpeg hears in a file.
func heardFor(t *testing.T, data []byte) float64 {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "ffmpeg", "-nostdin", "-hide_banner", "-i", nodetest.File(t, "episode.mp3", data), "-f", "null", "-").CombinedOutput()
	found := decodedTime.FindAllStringSubmatch(string(out), -1)
	if err != nil || len(found) == 0 {
		t.Fatalf("%v\n%s", err, out)
	}
	seconds := 0.0
	for _, part := range found[len(found)-1][1:] {
		n, _ := strconv.ParseFloat(part, 64)
		seconds = 60*seconds + n
	}
	return seconds
}
