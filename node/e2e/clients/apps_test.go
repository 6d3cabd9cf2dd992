package clients_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os/exec"
	"strings"
	"testing"

	"malla/cluster/state"
	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// TestMusicAppSurvivesTheDeathOfANode has an app read a library of three nodes, of which one dies
// before it plays.
func TestMusicAppSurvivesTheDeathOfANode(t *testing.T) {
	t.Parallel()
	library := suite.NodeModule(t, "subsonic-api/lib/index.js")
	m := nodetest.New(t, 3)
	nd := m.Node(0)
	ana := nd.User("ana")
	for _, name := range []string{"One.wav", "Two.wav"} {
		item := e2e.Upload(t, ana, name, e2e.Sound(130))
		if _, err := ana.Edit(t.Context(), item.ID, httpapi.MediaChange{Tags: map[string]*string{"artist": new("Tide"), "album": new("Shore")}}); err != nil {
			t.Fatal(err)
		}
	}
	made, err := ana.AddApp(t.Context(), httpapi.NewApp{Name: "phone"})
	if err != nil {
		t.Fatal(err)
	}
	app := exec.CommandContext(t.Context(), "node", "testdata/musicapp.mjs", library, nd.URL(), made.Username, made.Password)
	app.Stderr = t.Output()
	said, err := app.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	tell, err := app.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := app.Start(); err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewReader(said)
	if line, err := lines.ReadString('\n'); line != "half\n" {
		t.Fatalf("it says %q, %v, want line \"half\\n\"", line, err)
	}
	m.Node(2).Kill()
	if _, err := io.WriteString(tell, "go on\n"); err != nil {
		t.Fatal(err)
	}
	var saw struct {
		Songs, Album, Small, End, Plays, Position int
		IsWhole, IsStarred, Current               bool
		Type                                      string
		Left                                      []string
	}
	if err := json.NewDecoder(lines).Decode(&saw); err != nil {
		t.Fatal(err)
	}
	if err := app.Wait(); err != nil {
		t.Error(err)
	}
	const second = 8000 // bytes of 64 kbit/s
	switch {
	case saw.Songs != 2 || saw.Album != 2 || !saw.IsWhole:
		t.Errorf("before a node died it saw %+v", saw)
	case saw.Type != "audio/mpeg" || saw.Small/second != 130 || saw.End/second != 70:
		t.Errorf("a song made smaller is %+v", saw)
	case !saw.IsStarred || saw.Plays != 1 || !saw.Current || saw.Position != 12_000 || len(saw.Left) != 1 || saw.Left[0] != "Two":
		t.Errorf("after its changes it saw %+v", saw)
	}
}

// TestAppsSendLongLists sends the longest playlists and queues as Tempus, Supersonic, Feishin
// and Amperfy do: with the id of each song in the address.
func TestAppsSendLongLists(t *testing.T) {
	t.Parallel()
	m := nodetest.New(t, 1)
	ana := m.Node(0).User("ana")
	song := e2e.Upload(t, ana, "One.wav", e2e.Sound(1)).ID
	var app httpapi.App
	nodetest.Eventually(t, "there is an app", func() (err error) { // a new mesh agrees on its version first
		app, err = ana.AddApp(t.Context(), httpapi.NewApp{Name: "phone"})
		return err
	})
	for _, row := range []struct {
		call, name string
		songs      int
		want       string
	}{
		{"createPlaylist", "songId", state.MaxPlaylist, fmt.Sprintf(`songCount="%d"`, state.MaxPlaylist)},
		{"savePlayQueue", "id", state.MaxPlayQueue, `status="ok"`},
	} {
		who := url.Values{"u": {app.Username}, "p": {app.Password}, "c": {"test"}, "v": {"1.16.1"}, "name": {"Long"}}
		res, err := simnet.Client(t).Get(m.Node(0).URL() + "/rest/" + row.call + ".view?" + who.Encode() + strings.Repeat("&"+row.name+"="+song, row.songs))
		if err != nil {
			t.Fatal(err)
		}
		begin, err := io.ReadAll(io.LimitReader(res.Body, 1000))
		if res.Body.Close(); err != nil || res.StatusCode != http.StatusOK || !strings.Contains(string(begin), row.want) {
			t.Errorf("%s of %d songs: %s, %v: %s", row.call, row.songs, res.Status, err, begin)
		}
	}
}

// TestAppsGetTheFormatThatTheyWant asks as Ultrasonic and Symfonium do.
func TestAppsGetTheFormatThatTheyWant(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 1)
		ana := m.Node(0).User("ana")
		const seconds = 20
		song := e2e.Upload(t, ana, "One.wav", e2e.Sound(seconds)).ID
		var app httpapi.App
		nodetest.Eventually(t, "there is an app", func() (err error) {
			app, err = ana.AddApp(t.Context(), httpapi.NewApp{Name: "phone"})
			return err
		})
		for format, want := range map[string]struct{ kind, begins string }{"opus": {"audio/ogg", "OggS"}, "aac": {"audio/aac", "\xff\xf1"}, "mp3": {"audio/mpeg", "\xff\xfb"}} {
			who := url.Values{"u": {app.Username}, "p": {app.Password}, "c": {"test"}, "v": {"1.16.1"}, "id": {song}, "maxBitRate": {"64"}, "format": {format}, "estimateContentLength": {"true"}}
			res, err := simnet.Client(t).Get(m.Node(0).URL() + "/rest/stream.view?" + who.Encode())
			if err != nil {
				t.Fatal(err)
			}
			data, err := io.ReadAll(res.Body)
			const second = 8000 // bytes of 64 kbit/s
			if res.Body.Close(); err != nil || res.Header.Get("Content-Type") != want.kind || !strings.HasPrefix(string(data), want.begins) || int64(len(data)) != res.ContentLength || len(data)/second != seconds {
				t.Errorf("%s is %s of %d bytes, %v: %.10q", format, res.Header.Get("Content-Type"), len(data), err, data)
			}
		}
	})
}
