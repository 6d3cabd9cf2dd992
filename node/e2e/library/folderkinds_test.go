package library_test

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"net/url"
	"path"
	"slices"
	"testing"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

// tagged is a song with those texts in front, by the names that ID3v2.3 has for them.
func tagged(song []byte, frames ...string) []byte {
	var all []byte
	for i := 0; i < len(frames); i += 2 {
		all = append(all, frames[i]...)
		all = binary.BigEndian.AppendUint32(all, uint32(len(frames[i+1])+1))
		all = append(append(all, 0, 0, 0), frames[i+1]...)
	}
	size := len(all)
	head := []byte{'I', 'D', '3', 3, 0, 0, byte(size >> 21 & 127), byte(size >> 14 & 127), byte(size >> 7 & 127), byte(size & 127)}
	return slices.Concat(head, all, song)
}

// TestFoldersTellWhatTheirFilesAre brings files one after the other: what a folder is shows only
// when there are several.
func TestFoldersTellWhatTheirFilesAre(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		ana := nodetest.New(t, 1).Node(0).User("ana")
		song, film := e2e.Generated(t, "song.mp3"), e2e.Generated(t, "film.mp4")
		add := func(where string, data []byte) httpapi.Media {
			t.Helper()
			m, err := ana.UploadFile(t.Context(), httpapi.File{Name: path.Base(where), Path: where, Body: bytes.NewReader(data), Size: int64(len(data))})
			if err != nil {
				t.Fatal(err)
			}
			return m
		}
		for i, artist := range []string{"Ana", "Bob feat. Ana", "Cleo"} {
			add(fmt.Sprintf("Music/Soundtracks/Summer/%d.mp3", i+1), tagged(song, "TPE1", artist, "TALB", "Summer", "TRCK", fmt.Sprint(i+1)))
		}
		for _, folder := range []string{"Hits (1981)", "Hits (1992)"} {
			add("Music/Queen/"+folder+"/1.mp3", tagged(song, "TPE2", "Queen", "TALB", "Hits", "TRCK", "1", "TYER", folder[6:10]))
		}
		add("Car/1.mp3", tagged(song, "TPE2", "Queen", "TALB", "Hits", "TRCK", "1", "TYER", "1981")) // the same file once more
		first := add("Music/Dora - Rain (2004)/01 - Cloud.mp3", tagged(song, "TSSE", "x"))
		albums := func(what string, want ...string) {
			t.Helper()
			nodetest.Eventually(t, what, func() error {
				list, err := ana.Albums(t.Context(), url.Values{"sort": {"-created"}})
				if err != nil {
					return err
				}
				var got []string
				for _, a := range list.Albums {
					got = append(got, fmt.Sprintf("%s by %s, %d, %d songs", a.Title, a.Artist, a.Year, a.Count))
				}
				if slices.Sort(got); !slices.Equal(got, want) {
					return fmt.Errorf("the albums are %q, want %q", got, want)
				}
				return nil
			})
		}
		albums("folders are albums", "Hits by Queen, 1981, 1 songs", "Hits by Queen, 1992, 1 songs", "Rain by Dora, 2004, 1 songs", "Summer by Various Artists, 0, 3 songs")
		if _, err := ana.Edit(t.Context(), first.ID, httpapi.MediaChange{Tags: map[string]*string{"album": new("Storm")}}); err != nil {
			t.Fatal(err)
		}
		add("Music/Dora - Rain (2004)/02 - Sun.mp3", tagged(song, "TSSE", "y"))
		albums("what people edited stays", "Hits by Queen, 1981, 1 songs", "Hits by Queen, 1992, 1 songs", "Rain by Dora, 2004, 1 songs", "Storm by Dora, 2004, 1 songs", "Summer by Various Artists, 0, 3 songs")

		add("Music/Eva/demo.mp3", tagged(song, "TSSE", "demo")) // Eva is an album, until she has one
		for i, name := range []string{"Arrival", "Departure"} {
			add("Films/Night Bus/"+name+".mp4", append(film, byte(i)))
		}
		episodes := func(what string, want int) {
			t.Helper()
			nodetest.Eventually(t, what, func() error {
				list, err := ana.Media(t.Context(), httpapi.MediaQuery{Shelf: "episode"})
				if err != nil {
					return err
				}
				if len(list.Items) != want || want > 0 && (list.Items[1].Series != "Night Bus" || list.Items[1].Episode != 2) {
					return fmt.Errorf("the episodes are %+v", list.Items)
				}
				return nil
			})
		}
		episodes("they are films", 0)
		if err := ana.SetFolderKind(t.Context(), "Films/Night Bus", "series"); err != nil {
			t.Fatal(err)
		}
		episodes("they are episodes", 2)
		add("Music/Eva/Blue/1.mp3", tagged(song, "TPE2", "Eva", "TALB", "Blue"))
		albums("Eva has one", "Blue by Eva, 0, 1 songs", "Hits by Queen, 1981, 1 songs", "Hits by Queen, 1992, 1 songs", "Rain by Dora, 2004, 1 songs", "Storm by Dora, 2004, 1 songs", "Summer by Various Artists, 0, 3 songs")
		if err := ana.SetFolderKind(t.Context(), "Films/Night Bus", "boat"); err == nil {
			t.Error("a folder is a boat")
		}
		if err := ana.SetFolderKind(t.Context(), "Films/Night Bus", ""); err != nil {
			t.Fatal(err)
		}
		episodes("they are films again", 0)
	})
}
