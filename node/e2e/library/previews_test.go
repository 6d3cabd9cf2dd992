package library_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"image"
	"image/jpeg"
	"net/http"
	"strings"
	"testing"

	"malla/blobs"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

// TestItemsGetLooks uploads a film and songs into a mesh of three, of which one node
// dies: what falls to it is made by another one.
func TestItemsGetLooks(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 3, nodetest.Looks)
		c := m.Node(0).User("ana")
		film := e2e.WaitPreviews(t, c, e2e.Upload(t, c, "film.mp4", e2e.Generated(t, "film.mp4")).ID)
		look := func(address string) []byte {
			data, err := c.Look(t.Context(), address)
			if err != nil {
				t.Fatal(err)
			}
			return data
		}
		for size, want := range map[string]image.Point{"": {320, 240}, "&size=160": {160, 120}, "&size=640": {320, 240}} {
			if p, err := jpeg.Decode(bytes.NewReader(look(film.Poster + size))); err != nil || p.Bounds().Size() != want {
				t.Errorf("poster%s: %v %v", size, p.Bounds(), err)
			}
		}
		var sound struct{ Peaks []int }
		if err := json.Unmarshal(look(film.Waveform), &sound); err != nil || len(sound.Peaks) != 800 || sound.Peaks[400] < 100 {
			t.Errorf("waveform: %v %v", err, sound.Peaks)
		}
		if cues, want := string(look(film.Thumbs)), "00:00:00.000 --> 00:00:01.000\nthumbs/0?v="; !strings.Contains(cues, want) {
			t.Errorf("thumbs: %s, want %q in it", cues, want)
		}
		{ // who has a link sees the pictures of the list, too
			link, err := c.SignURL(t.Context(), film.ID, 10)
			if err != nil {
				t.Fatal(err)
			}
			_, query, _ := strings.Cut(link.URL, "?")
			var name string
			nodetest.Eventually(t, "the other node has the pictures, too", func() error {
				list := e2e.Fetch(t, m.Node(1).URL()+"/media/"+film.ID+"/thumbs.vtt?"+query, "")
				at := bytes.Index(list.Data, []byte("thumbs/"))
				if at < 0 {
					return fmt.Errorf("%s: %s", list.Status, list.Data)
				}
				name, _, _ = strings.Cut(string(list.Data[at:]), "#")
				return nil
			})
			if page := e2e.Fetch(t, m.Node(1).URL()+"/media/"+film.ID+"/"+name, ""); page.StatusCode != http.StatusOK || page.Header.Get("Content-Type") != "image/jpeg" || page.Header.Get("Cache-Control") != "private, no-cache" {
				t.Errorf("%s: %s %v", name, page.Status, page.Header)
			}
			if without := e2e.Fetch(t, m.Node(1).URL()+film.Poster, ""); without.StatusCode != http.StatusUnauthorized {
				t.Errorf("a stranger: %s", without.Status)
			}
			kept := e2e.Fetch(t, m.Node(1).URL()+film.Poster+"&"+query, "")
			if again := e2e.Fetch(t, m.Node(1).URL()+film.Poster+"&"+query, kept.Header.Get("ETag")); again.StatusCode != http.StatusNotModified || !strings.Contains(again.Header.Get("Cache-Control"), "immutable") {
				t.Errorf("asked again: %s %v", again.Status, again.Header)
			}
		}
		if _, err := c.Look(t.Context(), "/media/"+film.ID+"/poster?size=9"); err == nil || !strings.Contains(err.Error(), "160, 320, 640 or 1280") {
			t.Errorf("a size that there is not: %v, want an error and \"160, 320, 640 or 1280\" in it", err)
		}
		copied := e2e.Upload(t, c, "again.mp4", e2e.Generated(t, "film.mp4"))
		if _, version, _ := strings.Cut(film.Poster, "?"); copied.Poster != "/media/"+copied.ID+"/poster?"+version {
			t.Errorf("a copy has its own poster: %s, %s, want copied.Poster %q", copied.Poster, film.Poster, "/media/"+copied.ID+"/poster?"+version)
		}

		// A song that falls to the third node, as long as the others take it for alive.
		var all []blobs.Holder
		for _, n := range m.Node(0).Nodes() {
			all = append(all, blobs.Holder{ID: n.ID, Weight: 1})
		}
		third := m.Node(2).Name()
		song := bytes.Clone(e2e.Generated(t, "song.mp3"))
		for placed := ""; placed != third; {
			song = append(song, 0)
			first := blobs.Place(blobs.RefOf(song), all, 3)[0].ID
			for _, n := range m.Node(0).Nodes() {
				if n.ID == first {
					placed = n.Name
				}
			}
		}
		m.Node(2).Kill()
		if item := e2e.WaitPreviews(t, c, e2e.Upload(t, c, "song.mp3", song).ID); item.Poster != "" || item.Waveform == "" {
			t.Errorf("a song without a cover: %+v, want Poster empty and Waveform not empty", item)
		}
	})
}
