package library_test

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

// samplesOf are those of a file with sound, in 16 bits.
func samplesOf(t *testing.T, name string, data []byte) []byte {
	t.Helper()
	return e2e.Encode(t, "samples.raw", "-i", nodetest.File(t, name, data), "-f", "s16le")
}

// becomesSongs waits until the library has those songs, by their titles.
func becomesSongs(t *testing.T, c *httpapi.Client, want ...string) (songs []httpapi.Media) {
	t.Helper()
	nodetest.Eventually(t, fmt.Sprintf("the songs are %q", want), func() error {
		list, err := c.Media(t.Context(), httpapi.MediaQuery{Sort: "artist"})
		if err != nil {
			return err
		}
		var titles []string
		for _, m := range list.Items {
			titles = append(titles, fmt.Sprint(m.Track, " ", m.Title))
		}
		if songs = list.Items; strings.Join(titles, "|") != strings.Join(want, "|") {
			return fmt.Errorf("they are %q", titles)
		}
		return nil
	})
	return songs
}

const liveSheet = "\ufeffPERFORMER \"The Quartet\"\r\nTITLE \"Live\"\r\nREM DATE 1959\r\nFILE \"C:\\rips\\Quartet.wav\" WAVE\r\n" +
	"TRACK 01 AUDIO\r\nTITLE \"One\"\r\nINDEX 01 00:00:01\r\n" +
	"TRACK 02 AUDIO\r\nTITLE \"Two\"\r\nPERFORMER \"A Guest\"\r\nINDEX 00 00:06:00\r\nINDEX 01 00:07:11\r\n" +
	"TRACK 03 AUDIO\r\nTITLE \"Three\"\r\nINDEX 01 00:13:74\r\n"

// An album in one file has its songs, in whatever order it and its sheet come. Each is exact to
// the sample, and the file and its sheet stay as they are.
func TestCueSheetSplitsAnAlbumIntoSongs(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		nd := nodetest.New(t, 1, nodetest.Looks).Node(0)
		ana := nd.User("ana")
		album := e2e.Encode(t, "album.flac", "-f", "lavfi", "-i", "anoisesrc=duration=20:sample_rate=44100:seed=7", "-ac", "2", "-sample_fmt", "s16", "-metadata", "album=Wrong", "-metadata", "genre=Jazz")
		e2e.Put(t, ana, "Music/Quartet.cue", []byte(liveSheet))
		whole := e2e.Put(t, ana, "Music/Quartet.flac", album)
		songs := becomesSongs(t, ana, "1 One", "2 Two", "3 Three")

		const frame = 588 * 4 // bytes of samples at 44.1 kHz
		samples := samplesOf(t, "album.flac", album)
		bounds := []int{1, 7*75 + 11, 13*75 + 74, len(samples) / frame}
		for i, m := range songs {
			if m.Album != "Live" || m.AlbumArtist != "The Quartet" || m.Genre != "Jazz" || m.Year != 1959 || m.Type != "audio/flac" || m.Within == nil || m.Within.ID != whole.ID {
				t.Errorf("%s is %+v", m.Name, m)
			}
			var file bytes.Buffer
			if err := ana.Save(t.Context(), m.ID, &file); err != nil {
				t.Fatal(err)
			}
			if got, want := samplesOf(t, m.Name, file.Bytes()), samples[bounds[i]*frame:bounds[i+1]*frame]; !bytes.Equal(got, want) {
				t.Errorf("%s has %d bytes of samples, want %d", m.Name, len(got), len(want))
			}
		}
		if want := "A Guest"; songs[1].Artist != want {
			t.Errorf("the second song is by %q, want %q", songs[1].Artist, want)
		}

		// One of them becomes another format, alone.
		converting, err := ana.Convert(t.Context(), httpapi.ConvertRequest{InputFile: songs[1].ID, OutputFormat: "wav"})
		if err != nil {
			t.Fatal(err)
		}
		job, err := ana.WaitJob(t.Context(), converting.JobID, nil)
		if err != nil || job.OutputID == "" {
			t.Fatalf("the conversion is %+v, %v, want OutputID not empty", job, err)
		}
		var wav bytes.Buffer
		if _, err := ana.Download(t.Context(), job.OutputID, &wav, 0, nil); err != nil {
			t.Fatal(err)
		}
		if !bytes.Equal(samplesOf(t, "two.wav", wav.Bytes()), samples[bounds[1]*frame:bounds[2]*frame]) {
			t.Error("the converted song is another one")
		}
		if _, err := ana.Delete(t.Context(), job.OutputID); err != nil {
			t.Fatal(err)
		}

		for path, want := range map[string][]byte{"Music/Quartet.cue": []byte(liveSheet), "Music/Quartet.flac": album} {
			files, err := ana.Tree(t.Context(), "Music")
			if err != nil || len(files) != 2 {
				t.Fatalf("the folder has %+v, %v, want length 2", files, err)
			}
			var got bytes.Buffer
			for _, f := range files {
				if f.Path == path {
					if _, err := ana.Download(t.Context(), f.ID, &got, 0, nil); err != nil {
						t.Fatal(err)
					}
				}
			}
			if !bytes.Equal(got.Bytes(), want) {
				t.Errorf("%s comes back changed", path)
			}
		}

		// Its sheet is corrected, breaks, and goes.
		e2e.Put(t, ana, "Music/Quartet.cue", []byte(strings.Replace(liveSheet, "One", "Uno", 1)))
		if again := becomesSongs(t, ana, "1 Uno", "2 Two", "3 Three"); again[2].ID != songs[2].ID {
			t.Error("a corrected sheet makes other items")
		}
		e2e.Put(t, ana, "Music/Quartet.cue", []byte(strings.Replace(liveSheet, "00:13:74", "59:00:00", 1)))
		becomesSongs(t, ana, "0 ")
		nodetest.Eventually(t, "its owner is told why", func() error {
			files, err := ana.Tree(t.Context(), "Music")
			for _, f := range files {
				if strings.Contains(f.Problem, `song 3 begins at 59:00, but "Quartet.flac" ends at 0:20`) {
					return err
				}
			}
			return errors.Join(err, fmt.Errorf("there are %+v", files))
		})
		e2e.Put(t, ana, "Music/Quartet.cue", []byte(liveSheet))
		becomesSongs(t, ana, "1 One", "2 Two", "3 Three")
		if err := ana.RemoveFolder(t.Context(), "Music"); err != nil {
			t.Fatal(err)
		}
		becomesSongs(t, ana)

		// The sheet may be in the file.
		e2e.Put(t, ana, "Other/inside.flac", e2e.Encode(t, "inside.flac", "-f", "lavfi", "-i", "anoisesrc=duration=20:sample_rate=8000", "-metadata", "CUESHEET="+strings.TrimPrefix(liveSheet, "\ufeff")))
		becomesSongs(t, ana, "1 One", "2 Two", "3 Three")
	})
}
