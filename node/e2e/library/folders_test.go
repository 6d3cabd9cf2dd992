package library_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/httpapi"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

// retagged returns a WAV file with a comment.
func retagged(wav []byte) []byte {
	wav = append(slices.Clone(wav), "LIST\x10\x00\x00\x00INFOICMT\x04\x00\x00\x00new\x00"...)
	binary.LittleEndian.PutUint32(wav[4:], uint32(len(wav)-8))
	return wav
}

// chunksOf is how many bytes a node's disk has of chunks.
func chunksOf(t *testing.T, nd *nodetest.Node) (sum int64) {
	t.Helper()
	err := filepath.WalkDir(filepath.Join(nd.Data(), "blobs", "chunks"), func(_ string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		info, err := d.Info()
		if err == nil {
			sum += info.Size()
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return sum
}

// A folder of a node's disk is in a library where it lies: what is there plays at every
// node, and nothing is copied. What changes there changes in the library.
func TestServedFolder(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 3, func(_ int, cfg *node.Config) { cfg.Timing.LookEvery = 300 * time.Millisecond })
		admin := m.Node(0).Admin()
		dir := filepath.Join(t.TempDir(), "nas")
		e2e.WriteOld(t, filepath.Join(dir, "A", "long.wav"), e2e.Sound(120))
		e2e.WriteOld(t, filepath.Join(dir, "A", "1.wav"), e2e.Sound(1))
		e2e.WriteOld(t, filepath.Join(dir, "A", "cover.txt"), []byte("not a picture"))
		e2e.WriteOld(t, filepath.Join(dir, "B", "2.wav"), e2e.Sound(2))
		if _, err := admin.AddSource(t.Context(), httpapi.NewSource{Dir: filepath.Join(m.Node(1).Data(), "blobs"), Node: m.Node(1).Name()}); err != nil {
			t.Fatal(err)
		}
		source, err := admin.AddSource(t.Context(), httpapi.NewSource{Dir: dir, Node: m.Node(1).Name()})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := admin.AddSource(t.Context(), httpapi.NewSource{Dir: filepath.Join(dir, "A"), Node: m.Node(1).Name()}); err == nil {
			t.Error("a folder is read twice")
		}

		paths := func() string {
			files, err := admin.Tree(t.Context(), "")
			if err != nil {
				return err.Error()
			}
			var all []string
			for _, f := range files {
				text := f.Path
				if strings.Contains(text, "_converted") {
					continue
				}
				if !f.MissingAt.IsZero() {
					text += " missing"
				}
				all = append(all, text)
			}
			slices.Sort(all)
			return strings.Join(all, ", ")
		}
		becomes := func(when, want string) {
			t.Helper()
			nodetest.Eventually(t, when+" there are "+want, func() error {
				if got := paths(); got != want {
					return errors.New("there are " + got)
				}
				return nil
			})
		}
		eventually := func(unless string, is func() bool) {
			t.Helper()
			nodetest.Eventually(t, "it is not so that "+unless, func() error {
				if !is() {
					return errors.New(unless)
				}
				return nil
			})
		}
		becomes("at first", "nas/A/1.wav, nas/A/cover.txt, nas/A/long.wav, nas/B/2.wav")
		before := chunksOf(t, m.Node(0)) + chunksOf(t, m.Node(1)) + chunksOf(t, m.Node(2))
		if before > 1<<20 { // pictures of the sounds
			t.Errorf("%d bytes were copied, want at most %v", before, 1<<20)
		}
		for i := range 3 {
			if got := e2e.Content(t, e2e.StrongAt(m.Node(i), admin), "long.wav"); !bytes.Equal(got, e2e.Sound(120)) {
				t.Errorf("node %d gives %d bytes", i, len(got))
			}
		}
		if after := chunksOf(t, m.Node(0)) + chunksOf(t, m.Node(1)) + chunksOf(t, m.Node(2)); after > before+1<<20 {
			t.Errorf("%d bytes were copied to be read", after-before)
		}
		job, err := admin.Convert(t.Context(), httpapi.ConvertRequest{InputFile: "1.wav", OutputFormat: "mp3"})
		if err != nil {
			t.Fatal(err)
		}
		if done, err := admin.WaitJob(t.Context(), job.JobID, nil); err != nil || done.Status != httpapi.Completed {
			t.Errorf("its conversion: %+v, %v, want Status %q", done, err, httpapi.Completed)
		}

		one, err := admin.Info(t.Context(), "1.wav")
		if err != nil {
			t.Fatal(err)
		}
		if on := e2e.Storing(m, one.SHA256); len(on) > 0 {
			t.Errorf("nodes %v store what they converted, want none", on)
		}
		e2e.WriteOld(t, filepath.Join(dir, "A", "1.wav"), retagged(e2e.Sound(1)))
		eventually("a retagged file is as it was", func() bool { now, err := admin.Info(t.Context(), one.ID); return err == nil && now.Size > one.Size })
		if err := os.Rename(filepath.Join(dir, "A"), filepath.Join(dir, "New")); err != nil {
			t.Fatal(err)
		}
		becomes("after a folder was renamed", "nas/B/2.wav, nas/New/1.wav, nas/New/cover.txt, nas/New/long.wav")
		if now, err := admin.Info(t.Context(), "1.wav"); err != nil || now.ID != one.ID {
			t.Errorf("it is another item: %+v, %v, want ID %q", now, err, one.ID)
		}
		if err := os.Rename(filepath.Join(dir, "New", "1.wav"), filepath.Join(dir, ".1")); err != nil {
			t.Fatal(err)
		}
		becomes("after a file was taken away", "nas/B/2.wav, nas/New/1.wav missing, nas/New/cover.txt, nas/New/long.wav")
		if _, err := admin.Open(t.Context(), one.ID, 0); err == nil || !strings.Contains(err.Error(), "missing from its folder") {
			t.Errorf("a missing file: %v, want an error and \"missing from its folder\" in it", err)
		}
		if err := os.Rename(filepath.Join(dir, ".1"), filepath.Join(dir, "New", "1.wav")); err != nil {
			t.Fatal(err)
		}
		becomes("when it is back", "nas/B/2.wav, nas/New/1.wav, nas/New/cover.txt, nas/New/long.wav")

		// The disk goes: only its mount point is left.
		if err := errors.Join(os.Rename(dir, dir+" away"), os.Mkdir(dir, 0o700)); err != nil {
			t.Fatal(err)
		}
		away := func() bool {
			all, err := admin.Sources(t.Context())
			i := slices.IndexFunc(all, func(s httpapi.Source) bool { return s.ID == source.ID })
			return err == nil && !all[i].AwayAt.IsZero()
		}
		eventually("nobody hears that the disk is away", away)
		becomes("without the disk", "nas/B/2.wav, nas/New/1.wav, nas/New/cover.txt, nas/New/long.wav")
		if err := errors.Join(os.Remove(dir), os.Rename(dir+" away", dir)); err != nil {
			t.Fatal(err)
		}
		eventually("nobody hears that the disk is back", func() bool { return !away() })
		if got := e2e.Content(t, e2e.StrongAt(m.Node(2), admin), "2.wav"); !bytes.Equal(got, e2e.Sound(2)) {
			t.Errorf("after that it has %d bytes", len(got))
		}
		if err := admin.RemoveSource(t.Context(), source.ID); err != nil {
			t.Fatal(err)
		}
		becomes("when the folder is read no more", "")
		if _, err := os.Stat(filepath.Join(dir, "B", "2.wav")); err != nil {
			t.Errorf("the folder is not as it was: %v", err)
		}
	})
}
