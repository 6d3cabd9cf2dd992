package cli

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/httpapi"
	"malla/httpapi/s3/s3test"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// keeper takes random steps, and remembers every version that the mesh has confirmed.
type keeper struct {
	*served
	chance    *rand.Rand
	app       httpapi.App
	card      string            // that is put
	disk      string            // that a node serves, with copies
	confirmed map[string]string // SHA-256 -> how it came
	steps     []string
}

// places are few, so that files clash.
var places = []string{"Music/ZOOM0001.WAV", "Music/ZOOM0002.WAV", "Music/A/song.wav", "Music/notes.txt"}

func (k *keeper) place() string { return places[k.chance.IntN(len(places))] }

// version is a file that nobody has seen: a text, a recording, or one of four recordings with
// other tags.
func (k *keeper) version(place string) []byte {
	title := fmt.Sprint("title ", k.chance.Uint64())
	if strings.HasSuffix(place, ".txt") {
		return []byte(title)
	}
	return titled(tone(0.2, float64(300+100*k.chance.IntN(4))), title)
}

func (k *keeper) confirm(how string, data []byte) {
	k.confirmed[hashOf(data)] = fmt.Sprintf("step %d: %s", len(k.steps), how)
}

func hashOf(data []byte) string {
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:])
}

// change writes, replaces, renames and removes files in a folder.
func (k *keeper) change(dir string) {
	k.t.Helper()
	for range 1 + k.chance.IntN(3) {
		place := k.place()
		at := filepath.Join(dir, filepath.FromSlash(place))
		switch k.chance.IntN(5) {
		case 0:
			if err := os.Remove(at); err != nil && !errors.Is(err, fs.ErrNotExist) {
				k.t.Fatal(err)
			}
		case 1:
			if err := os.Rename(at, filepath.Join(dir, "Music", fmt.Sprint(len(k.steps), filepath.Ext(at)))); err != nil && !errors.Is(err, fs.ErrNotExist) {
				k.t.Fatal(err)
			}
		default:
			lays(k.t, at, k.version(place))
		}
	}
	lays(k.t, filepath.Join(dir, "Music", "always.txt"), []byte("always"))
}

// filesOf are the files of a folder.
func (k *keeper) filesOf(dir string) (all [][]byte) {
	k.t.Helper()
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		all = append(all, data)
		return err
	})
	if err != nil {
		k.t.Fatal(err)
	}
	return all
}

// library has the files of the library by their hashes, at any node.
func (k *keeper) library() map[string]httpapi.PlacedFile {
	k.t.Helper()
	files, err := k.admin.Tree(k.t.Context(), "")
	if err != nil {
		k.t.Fatal(err)
	}
	all := map[string]httpapi.PlacedFile{}
	for _, f := range files {
		all[f.SHA256] = f
	}
	return all
}

// put copies a folder, as one of many memory cards.
func (k *keeper) put() {
	if k.chance.IntN(2) == 0 {
		if err := os.RemoveAll(k.card); err != nil {
			k.t.Fatal(err)
		}
	}
	k.change(k.card)
	args := []string{"put", filepath.Join(k.card, "Music")}
	args = append(args, [][]string{nil, {"--follow"}, {"--replace"}}[k.chance.IntN(3)]...)
	k.shell.ok(args...)
	for _, data := range k.filesOf(k.card) {
		k.confirm(strings.Join(args[2:], "")+" put", data)
	}
}

// serve changes the folder that a node serves, and waits until others have copies.
func (k *keeper) serve() {
	k.change(k.disk)
	k.awaitCopies()
}

// awaitCopies waits until other nodes have the files of the served folder. One that is deleted before
// that stays in the library as missing, and malla then refuses to remove the folder or its node.
func (k *keeper) awaitCopies() {
	files := k.filesOf(k.disk)
	nodetest.Eventually(k.t, "the library has what is in the folder of the node", func() error {
		have := k.library()
		for _, x := range k.trash() { // the file of what was deleted stays in the folder
			have[x.SHA256] = httpapi.PlacedFile{}
		}
		for _, data := range files {
			if _, is := have[hashOf(data)]; !is {
				return fmt.Errorf("it lacks %s", hashOf(data))
			}
		}
		return nil
	})
	for _, f := range k.sources() {
		if _, err := k.admin.WaitCopied(k.t.Context(), f.ID, nil); err != nil {
			k.t.Fatal(err)
		}
	}
	for _, data := range files {
		k.confirm("folder of a node", data)
	}
}

func (k *keeper) sources() []httpapi.Source {
	k.t.Helper()
	all, err := k.admin.Sources(k.t.Context())
	if err != nil {
		k.t.Fatal(err)
	}
	return all
}

// unserve removes the folder of the node, and adds it again.
func (k *keeper) unserve() {
	for _, f := range k.sources() {
		k.shell.ok("folders", "rm", f.Dir)
	}
	k.shell.ok("folders", "add", k.disk, "--as", "/", "--copies", "1", "--node", k.mesh.Node(1).Name())
}

// request is one of a program that knows paths only. It returns the status.
func (k *keeper) request(method, url string, body []byte, s3 bool, header ...string) int {
	k.t.Helper()
	req, err := http.NewRequestWithContext(k.t.Context(), method, k.mesh.Node(k.chance.IntN(2)).URL()+url, bytes.NewReader(body))
	if err != nil {
		k.t.Fatal(err)
	}
	for i := 0; i+1 < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}
	if s3 {
		s3test.Sign(req, body, k.app, time.Now())
	} else {
		req.SetBasicAuth(k.app.Username, k.app.Password)
	}
	res, err := simnet.Client(k.t).Do(req)
	if err != nil {
		k.t.Fatal(err)
	}
	res.Body.Close()
	return res.StatusCode
}

// write replaces a file as programs do that know paths only.
func (k *keeper) write(how, prefix string, s3 bool) {
	place := k.place()
	data := k.version(place)
	switch status := k.request(http.MethodPut, prefix+place, data, s3); {
	case status < 300:
		k.confirm(how, data)
	case status != http.StatusConflict || s3: // there is no such folder
		k.t.Errorf("%s: status %d", how, status)
	}
}

// move moves or copies a file over another one.
func (k *keeper) move(method string) {
	from, to := k.place(), k.place()
	if status := k.request(method, "/dav/"+from, nil, false, "Destination", "/dav/"+to, "Overwrite", "T"); status >= 300 && from != to &&
		status != http.StatusNotFound && status != http.StatusConflict {
		k.t.Errorf("%s %s to %s: status %d", method, from, to, status)
	}
}

// remove deletes a file, and may have the last deleted one back.
func (k *keeper) remove() {
	all := k.library()
	shas := slices.Sorted(maps.Keys(all))
	if _, err := k.admin.Delete(k.t.Context(), all[shas[k.chance.IntN(len(shas))]].ID); err != nil {
		k.t.Fatal(err)
	}
	if k.chance.IntN(2) == 0 {
		k.restore(1)
	}
}

// trash is everything in the trash, the last deleted first.
func (k *keeper) trash() []httpapi.Trashed {
	k.t.Helper()
	all, err := k.admin.Trash(k.t.Context(), httpapi.TrashQuery{})
	if err != nil {
		k.t.Fatal(err)
	}
	return all.Items
}

// restore has at most so many files back from the trash.
func (k *keeper) restore(limit int) {
	k.t.Helper()
	all := k.trash()
	for _, x := range all[:min(limit, len(all))] {
		if _, err := k.admin.Restore(k.t.Context(), x.ID); err != nil {
			k.t.Fatal(err)
		}
	}
}

// check finds every confirmed version in the library or in the trash, and reads it.
func (k *keeper) check() {
	k.t.Helper()
	k.restore(1 << 20)
	have := k.library()
	for _, sha := range slices.Sorted(maps.Keys(k.confirmed)) {
		f, is := have[sha]
		if !is {
			k.t.Errorf("%s, %s: lost", k.confirmed[sha], sha)
			continue
		}
		content, err := k.admin.Open(k.t.Context(), f.ID, 0)
		if err != nil {
			k.t.Errorf("%s, now %s: %v", k.confirmed[sha], f.Path, err)
			continue
		}
		data, err := io.ReadAll(content.Body)
		content.Body.Close()
		if err != nil || hashOf(data) != sha {
			k.t.Errorf("%s, now %s: it has other bytes, %v", k.confirmed[sha], f.Path, err)
		}
	}
}

// Whatever people and programs do with files of the same names, in whichever order: every version
// that the mesh has confirmed is in the library or in the trash, byte for byte.
func TestSyncLosesNoConfirmedVersion(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		k := &keeper{served: newServed(t), chance: suite.Rand(t), card: filepath.Join(t.TempDir(), "card"), disk: filepath.Join(t.TempDir(), "disk"),
			confirmed: map[string]string{}}
		var err error
		if k.app, err = k.admin.AddApp(t.Context(), httpapi.NewApp{Name: "files", Files: true}); err != nil {
			t.Fatal(err)
		}
		k.change(k.disk)
		k.shell.ok("folders", "add", k.disk, "--as", "/", "--copies", "1", "--node", k.node.Name())
		k.awaitCopies()
		steps := []struct {
			name string
			take func()
		}{
			{"put", k.put}, {"put", k.put}, {"folder", k.serve}, {"folder", k.serve},
			{"WebDAV", func() { k.write("WebDAV", "/dav/", false) }}, {"S3", func() { k.write("S3", "/s3/library/", true) }},
			{"move", func() { k.move("MOVE") }}, {"copy", func() { k.move("COPY") }},
			{"delete", k.remove}, {"remove folder", k.unserve},
		}
		defer func() {
			if t.Failed() {
				t.Log("steps: ", strings.Join(k.steps, ", "))
			}
		}()
		k.serve()
		for i := range 24 {
			if i == 16 {
				k.steps = append(k.steps, "a node leaves")
				k.shell.ok("nodes", "leave", k.node.Name())
				k.node.Stop()
				if len(k.sources()) == 0 {
					k.shell.ok("folders", "add", k.disk, "--as", "/", "--copies", "1", "--node", k.mesh.Node(1).Name())
				}
			}
			s := steps[k.chance.IntN(len(steps))]
			k.steps = append(k.steps, s.name)
			s.take()
		}
		k.check()
	})
}
