package storage_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

// chunks counts the chunks that a node keeps and the uploads under way there.
func chunks(t *testing.T, nd *nodetest.Node) int {
	t.Helper()
	n := 0
	for _, dir := range []string{"blobs/chunks", "blobs/staging", "uploads"} {
		err := filepath.WalkDir(filepath.Join(nd.Data(), dir), func(_ string, d os.DirEntry, err error) error {
			if err == nil && !d.IsDir() {
				n++
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return n
}

// guessesOfAll tells how many of twelve wrong passwords two nodes check, asked in turns.
func guessesOfAll(t *testing.T, m *nodetest.Mesh) (checked int) {
	t.Helper()
	for i := range 12 {
		_, err := m.Node(i%2).Client().Login(t.Context(), "ana", fmt.Sprint("wrong horse ", i))
		var refused *httpapi.Problem
		if !errors.As(err, &refused) {
			t.Fatalf("a wrong password: %v", err)
		}
		if refused.Status != http.StatusTooManyRequests {
			checked++
		}
	}
	return checked
}

func TestBadUploadsAreRefusedAndLeaveNothing(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 2)
		c := m.Node(0).User("ana")
		film := e2e.Generated(t, "film.mp4")
		for _, row := range []struct {
			name   string
			data   []byte
			status int
			word   string
		}{
			{"text.mp4", []byte(strings.Repeat("this is no film\n", 1000)), 422, "not audio or video"},
			{"page.mp4", []byte("<html><script>alert(1)</script>"), 422, "not audio or video"},
			{"playlist.mp4", []byte("#EXTM3U\n#EXTINF:1,\n/etc/passwd\n"), 422, "not audio or video"},
			{"empty.mp4", nil, 400, "empty"},
			{"cut.mp4", film[:200], 422, "neither audio nor video"},
		} {
			_, err := c.Upload(t.Context(), row.name, bytes.NewReader(row.data), int64(len(row.data)), nil)
			e2e.WantProblem(t, row.name, err, row.status, row.word)
		}
		// An upload that breaks off: the body ends before its length.
		_, err := c.Upload(t.Context(), "broken.mp4", io.MultiReader(bytes.NewReader(film[:len(film)/2]), failing{}), int64(len(film)), nil)
		if err == nil {
			t.Error("half an upload was taken")
		}
		list, err := c.Media(t.Context(), httpapi.MediaQuery{})
		if err != nil || len(list.Objects) != 0 {
			t.Errorf("library: %v, %v, want none", list.Objects, err)
		}
		if n := guessesOfAll(t, m); n > 8 { // five, and one for each second that it takes
			t.Errorf("two nodes checked %d guesses: each counts for itself, want at most 8", n)
		}
		for i := range m.Len() {
			nodetest.Eventually(t, "nothing is left", func() error {
				if n := chunks(t, m.Node(i)); n != 0 {
					return fmt.Errorf("%d files in the stores of node %d", n, i+1)
				}
				return nil
			})
		}
	})
}

// failing is a connection that breaks.
type failing struct{}

func (failing) Read([]byte) (int, error) { return 0, errors.New("the cable was pulled") }

func TestBadConversionsNameTheField(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 1)
		c := m.Node(0).User("ana")
		e2e.Upload(t, c, "song.mp3", e2e.Generated(t, "song.mp3"))
		e2e.Upload(t, c, "film.mp4", e2e.Generated(t, "film.mp4"))
		for _, row := range []struct {
			ask    httpapi.ConvertRequest
			status int
			word   string
		}{
			{httpapi.ConvertRequest{InputFile: "song.mp3", OutputFormat: "exe"}, 400, "output_format"},
			{httpapi.ConvertRequest{InputFile: "song.mp3", OutputFormat: ""}, 400, "output_format"},
			{httpapi.ConvertRequest{InputFile: "song.mp3", OutputFormat: "mp4"}, 400, "no video"},
			{httpapi.ConvertRequest{InputFile: "film.mp4", OutputFormat: "mp4", Options: []byte(`{"crf":99}`)}, 400, "options.crf"},
			{httpapi.ConvertRequest{InputFile: "film.mp4", OutputFormat: "mp4", Options: []byte(`{"preset":"-i /etc/passwd"}`)}, 400, "options.preset"},
			{httpapi.ConvertRequest{InputFile: "song.mp3", OutputFormat: "flac", Options: []byte(`{"compression":"best"}`)}, 400, "options.compression"},
			{httpapi.ConvertRequest{InputFile: "song.mp3", OutputFormat: "mp3", Options: []byte(`{"bitrate":"1k"}`)}, 400, "options.bitrate"},
			{httpapi.ConvertRequest{InputFile: "nothing.mp3", OutputFormat: "mp3"}, 404, ""},
		} {
			_, err := c.Convert(t.Context(), row.ask)
			e2e.WantProblem(t, fmt.Sprintf("%+v", row.ask), err, row.status, row.word)
		}
		jobs, err := c.Jobs(t.Context(), "", 50)
		if err != nil || len(jobs) != 0 {
			t.Errorf("jobs: %v, %v, want none", jobs, err)
		}
	})
}

func TestOthersThingsAreNotThere(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 1)
		e2e.Must(t)(m.Node(0).Admin().ChangeNode(t.Context(), m.Node(0).Name(), api.NodeChange{Paused: new(true)})) // so that the job can be canceled
		ana, bob := m.Node(0).User("ana"), m.Node(0).User("bob")
		song := e2e.Generated(t, "song.mp3")
		item := e2e.Upload(t, ana, "song.mp3", song)
		asked, err := ana.Convert(t.Context(), httpapi.ConvertRequest{InputFile: "song.mp3", OutputFormat: "wav"})
		if err != nil {
			t.Fatal(err)
		}
		for _, row := range []struct {
			what string
			do   func(*httpapi.Client) error
		}{
			{"bytes by name", func(c *httpapi.Client) error { return e2e.Download(c, "song.mp3", song) }},
			{"bytes by id", func(c *httpapi.Client) error { return e2e.Download(c, item.ID, song) }},
			{"job", func(c *httpapi.Client) error { _, err := c.Job(t.Context(), asked.JobID); return err }},
			{"cancel", func(c *httpapi.Client) error { return c.Cancel(t.Context(), asked.JobID) }},
			{"share", func(c *httpapi.Client) error { _, err := c.Share(t.Context(), item.ID, 5); return err }},
			{"convert", func(c *httpapi.Client) error {
				_, err := c.Convert(t.Context(), httpapi.ConvertRequest{InputFile: item.ID, OutputFormat: "wav"})
				return err
			}},
			{"delete", func(c *httpapi.Client) error { _, err := c.Delete(t.Context(), item.ID); return err }},
		} {
			e2e.WantProblem(t, row.what, row.do(bob), 404, "")
			if err := row.do(ana); err != nil {
				t.Errorf("%s as the owner: got %v, want no error", row.what, err)
			}
		}
		_, err = m.Node(0).Client().Login(t.Context(), "ana", "not her password")
		e2e.WantProblem(t, "wrong password", err, 400, "wrong")
	})
}

func TestRefusalNamesAFullDiskFirst(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.Reserve = 1 << 60 })
		c := m.Node(0).User("ana")
		song := e2e.Generated(t, "song.mp3")
		_, err := c.Upload(t.Context(), "song.mp3", bytes.NewReader(song), int64(len(song)), nil)
		e2e.WantProblem(t, "upload to a full disk", err, http.StatusInsufficientStorage, "not have enough storage")
		if n := chunks(t, m.Node(0)); n != 0 {
			t.Errorf("%d files are left, want 0", n)
		}
	})
}
