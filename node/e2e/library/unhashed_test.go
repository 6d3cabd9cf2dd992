package library_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/blobs"
	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

// unhashedMesh returns three nodes, of which the second serves a song that stays unhashed until somebody needs its hash.
func unhashedMesh(t *testing.T, copies int, song []byte) (m *nodetest.Mesh, admin *httpapi.Client, path string, item httpapi.Media) {
	t.Helper()
	m = nodetest.New(t, 3, nodetest.Looks)
	admin, path = m.Node(0).Admin(), filepath.Join(t.TempDir(), "nas", "song.wav")
	m.Node(0).Set(admin, map[string]any{"pause_analysis": true})
	e2e.WriteOld(t, path, song)
	if _, err := admin.AddSource(t.Context(), httpapi.NewSource{Dir: filepath.Dir(path), Node: m.Node(1).Name(), Copies: copies}); err != nil {
		t.Fatal(err)
	}
	nodetest.Eventually(t, "the song is listed", func() (err error) {
		item, err = admin.Info(t.Context(), "song.wav")
		return err
	})
	if item.SHA256 != "" || item.Duration == 0 {
		t.Fatalf("got %+v, want a song without a hash", item)
	}
	return m, admin, path, item
}

func awaitHash(t *testing.T, admin *httpapi.Client, id string, song []byte) {
	t.Helper()
	nodetest.Eventually(t, "the song is hashed", func() error {
		if now, err := admin.Info(t.Context(), id); err != nil || now.SHA256 != blobs.RefOf(song).String() {
			return fmt.Errorf("it is %+v, %v", now, err)
		}
		return nil
	})
}

func TestUnhashedSongPlaysEverywhereAndKeepsItsID(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		song := e2e.Sound(10)
		m, admin, _, item := unhashedMesh(t, 2, song)
		for i := range m.Len() {
			if got := e2e.Content(t, admin.At(m.Node(i).URL()), item.ID); !bytes.Equal(got, song) {
				t.Errorf("node %d: got %d other bytes, want the song", i, len(got))
			}
		}
		list, err := admin.AddPlaylist(t.Context(), httpapi.NewPlaylist{Name: "early", Media: []string{item.ID}})
		if err != nil {
			t.Fatal(err)
		}
		folders, _ := admin.Sources(t.Context())
		if f := folders[0]; f.Unhashed != 1 || f.UnhashedBytes != item.Size || !f.HashingPaused {
			t.Errorf("got %+v, want one file that waits", f)
		}
		copies, err := admin.Copies(t.Context(), item.ID)
		if left, _ := admin.Uncopied(t.Context(), folders[0].ID); err != nil || copies.Enough || left.Copying != 1 {
			t.Errorf("got %+v, %v and %+v, want that it is not stored yet", copies, err, left)
		}
		m.Node(1).Kill()
		m.Node(1).Restart()
		m.Node(0).Set(admin, map[string]any{"pause_analysis": false})
		awaitHash(t, admin, item.ID, song)
		if _, err := admin.WaitCopied(t.Context(), folders[0].ID, func(httpapi.Uncopied) {}); err != nil {
			t.Fatal(err)
		}
		nodetest.Eventually(t, "the song offers a waveform", func() error {
			if item, err = admin.Info(t.Context(), item.ID); err != nil || item.Waveform == "" {
				return fmt.Errorf("it is %+v, %v", item, err)
			}
			return nil
		})
		if got, err := admin.Look(t.Context(), item.Waveform); err != nil || !strings.Contains(string(got), "peaks") {
			t.Errorf("got %.40s, %v, want the waveform", got, err)
		}
		m.Node(1).Kill()
		if got := e2e.Content(t, admin, item.ID); !bytes.Equal(got, song) {
			t.Errorf("got %d other bytes from the copies, want the song", len(got))
		}
		if list, err = admin.Playlist(t.Context(), list.ID); err != nil || len(list.Entries) != 1 {
			t.Errorf("got %+v, %v, want the song in its playlist", list, err)
		}
	})
}

func TestUnhashedSongIsNeverMixedWithItsNextVersion(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		song := e2e.Sound(300)
		_, admin, path, item := unhashedMesh(t, 0, song)
		content, err := admin.Open(t.Context(), item.ID, 0)
		if err != nil {
			t.Fatal(err)
		}
		defer content.Body.Close()
		other := slices.Concat(song[:44], bytes.Repeat([]byte{7}, len(song)-44))
		info, _ := os.Stat(path)
		f, err := os.OpenFile(path, os.O_WRONLY, 0)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := f.Write(other); err != nil || f.Close() != nil || os.Chtimes(path, time.Time{}, info.ModTime()) != nil {
			t.Fatal("cannot change the song: ", err)
		}
		if got, err := io.ReadAll(content.Body); !bytes.HasPrefix(song, got) || err == nil && len(got) < len(song) {
			t.Errorf("got %d bytes and %v, want only those of the first version", len(got), err)
		}
	})
}

func TestUnhashedSongIsHashedForWhoeverNeedsThat(t *testing.T) {
	for name, need := range map[string]func(*testing.T, *httpapi.Client, string) error{
		"conversion": func(t *testing.T, admin *httpapi.Client, id string) error {
			asked, err := admin.Convert(t.Context(), httpapi.ConvertRequest{InputFile: id, OutputFormat: "flac"})
			if err != nil {
				return err
			}
			if job, err := admin.WaitJob(t.Context(), asked.JobID, nil); err != nil || job.OutputFile == "" {
				return fmt.Errorf("got %+v, %v", job, err)
			}
			return nil
		},
		"upload": func(t *testing.T, admin *httpapi.Client, id string) error {
			got, err := admin.Upload(t.Context(), "song.wav", bytes.NewReader(e2e.Sound(10)), -1, nil)
			if err == nil && got.Item.ID != id {
				err = fmt.Errorf("got item %s, want %s", got.Item.ID, id)
			}
			return err
		},
		"removal": func(t *testing.T, admin *httpapi.Client, _ string) error {
			folders, err := admin.Sources(t.Context())
			if err != nil {
				return err
			}
			return admin.RemoveSource(t.Context(), folders[0].ID)
		},
		"backup": func(t *testing.T, admin *httpapi.Client, _ string) error {
			body, err := admin.Backup(t.Context(), true)
			if err == nil && len(nodetest.Read(t, body)) < len(e2e.Sound(10)) {
				err = io.ErrUnexpectedEOF
			}
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			simnet.Run(t, func(t *testing.T) {
				_, admin, _, item := unhashedMesh(t, 1, e2e.Sound(10))
				if err := need(t, admin, item.ID); err != nil {
					t.Fatal(err)
				}
				awaitHash(t, admin, item.ID, e2e.Sound(10))
			})
		})
	}
}

func TestUnhashedSongOfADeadNodeIsNotReplacedByAnUpload(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		song := e2e.Sound(10)
		m, admin, _, item := unhashedMesh(t, 0, song)
		m.Node(1).Kill()
		nodetest.Eventually(t, "the node is known to be down", func() error {
			if folders, err := admin.Sources(t.Context()); err != nil {
				return err
			} else if left, err := admin.Uncopied(t.Context(), folders[0].ID); err != nil || left.Why == "" {
				return fmt.Errorf("it is %+v, %v", left, err)
			}
			return nil
		})
		other := slices.Clone(song)
		other[len(other)/31]++ // between the samples
		got, err := admin.Upload(t.Context(), "song.wav", bytes.NewReader(other), -1, nil)
		if err != nil {
			t.Fatal(err)
		}
		m.Node(1).Restart()
		m.Node(0).Set(admin, map[string]any{"pause_analysis": false})
		awaitHash(t, admin, item.ID, song)
		if !bytes.Equal(e2e.Content(t, admin, got.Item.ID), other) {
			t.Errorf("item %s is not the upload", got.Item.ID)
		}
	})
}

func TestUnhashedSongStaysInTheTrashWhenItsCopiedFolderIsRemoved(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		_, admin, _, item := unhashedMesh(t, 1, e2e.Sound(10))
		folders, err := admin.Sources(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if _, err := admin.Delete(t.Context(), item.ID); err != nil {
			t.Fatal(err)
		}
		if err := admin.RemoveSource(t.Context(), folders[0].ID); err != nil {
			t.Fatal(err)
		}
		if _, err := admin.Restore(t.Context(), item.ID); err != nil || !bytes.Equal(e2e.Content(t, admin, item.ID), e2e.Sound(10)) {
			t.Errorf("got %v, want the song back", err)
		}
	})
}

func TestUnhashedSongIsHashedBeforeItsMirrorIsRemoved(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m, admin, nas, item := unhashedMesh(t, 0, e2e.Sound(10))
		m.Node(1).Kill()
		path := filepath.Join(t.TempDir(), "nas", "song.wav")
		e2e.WriteOld(t, path, e2e.Sound(10))
		var mirror httpapi.Source
		nodetest.Eventually(t, "the mirror is added", func() (err error) {
			mirror, err = admin.AddSource(t.Context(), httpapi.NewSource{Dir: filepath.Dir(path), Node: m.Node(0).Name(), Copies: 1})
			return err
		})
		nodetest.Eventually(t, "its song has no copy", func() error {
			if left, err := admin.Uncopied(t.Context(), mirror.ID); err != nil || left.Files != 1 || len(left.Paths) != 1 || left.Why == "" {
				return fmt.Errorf("it is %+v, %v", left, err)
			}
			return nil
		})
		if err := admin.RemoveCopiedSource(t.Context(), mirror.ID); err == nil {
			t.Fatal("the mirror was removed")
		}
		m.Node(1).Restart()
		nodetest.Eventually(t, "its song is about to be copied", func() error {
			if left, err := admin.Uncopied(t.Context(), mirror.ID); err != nil || left.Files != 0 {
				return fmt.Errorf("it is %+v, %v", left, err)
			}
			return nil
		})
		awaitHash(t, admin, item.ID, e2e.Sound(10))
		if _, err := admin.WaitCopied(t.Context(), mirror.ID, func(httpapi.Uncopied) {}); err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(admin.RemoveCopiedSource(t.Context(), mirror.ID), os.Remove(path), os.Remove(nas)); err != nil {
			t.Fatal(err)
		}
		if !bytes.Equal(e2e.Content(t, admin, item.ID), e2e.Sound(10)) {
			t.Error("the song has no copy")
		}
	})
}
