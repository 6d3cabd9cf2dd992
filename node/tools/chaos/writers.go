package main

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"malla/blobs"
	"malla/blobs/retry"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/node/tools/sender"
	"malla/node/tools/testmedia"
)

// writers are people whose files replace each other. They begin once the mesh is upgraded:
// the version before does not keep all that is replaced.
func (l *load) writers() (acts []act) {
	for _, write := range []act{l.putCard, l.serveFolder, l.writeDAV, l.writeS3, l.anyWay, l.rename, l.restore} {
		acts = append(acts, func(ctx context.Context, r *rand.Rand, n int) {
			if l.upgraded.Load() {
				write(ctx, r, n)
				retry.Sleep(ctx, time.Second)
			}
		})
	}
	return acts
}

// changeFolder makes one change in a folder of this machine: a recording under a name that
// another one may have had, new tags, or another name.
func changeFolder(dir string, r *rand.Rand, seed uint64) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	path := filepath.Join(dir, fmt.Sprintf("ZOOM%04d.WAV", 1+r.IntN(5)))
	data, err := os.ReadFile(path)
	switch {
	case err == nil && r.IntN(4) == 0:
		return os.Rename(path, filepath.Join(dir, fmt.Sprintf("Take %d.wav", r.IntN(20))))
	case err == nil && r.IntN(2) == 0:
		data = tagged(data, fmt.Sprintf("Take %08d", seed%1e8))
	default:
		data = testmedia.Noise(seed, 50_000+r.IntN(100_000))
	}
	aside := filepath.Join(dir, ".new")
	return errors.Join(os.WriteFile(aside, data, 0o600), os.Rename(aside, path))
}

// tagged is the same recording with another title.
func tagged(wav []byte, title string) []byte {
	le := binary.LittleEndian
	sound := 44 + int(le.Uint32(wav[40:]))
	list := le.AppendUint32([]byte("LIST"), uint32(12+len(title)))
	list = le.AppendUint32(append(list, "INFOINAM"...), uint32(len(title)))
	wav = append(append(wav[:sound:sound], list...), title...)
	le.PutUint32(wav[4:], uint32(len(wav)-8))
	return wav
}

// putCard brings the files of one of two memory cards: they have the same names, but are
// other recordings.
func (l *load) putCard(ctx context.Context, r *rand.Rand, n int) {
	card := filepath.Join(l.dir, fmt.Sprint("card", 1+n%2), "STEREO")
	if err := changeFolder(card, r, l.seed+uint64(n)); err != nil {
		l.ledger.refuse("malla put", err)
		return
	}
	put := exec.CommandContext(ctx, l.program, "put", card)
	put.Env = append(os.Environ(), "MALLA_TOKEN="+l.token, "MALLA_SERVER="+l.client(r).Base, "XDG_CONFIG_HOME="+filepath.Join(l.dir, "home"))
	said, err := put.CombinedOutput()
	switch {
	case err == nil:
		l.keepFolder(card)
	case ctx.Err() == nil:
		why := strings.Split(strings.TrimSpace(string(said)), ": ")
		l.ledger.refuse("malla put", errors.New(why[len(why)-1])) // before that are names of files
	}
}

// contentsOf reads a folder: SHA-256 -> name of the file.
func contentsOf(dir string) (map[string]string, error) {
	found, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	contents := map[string]string{}
	for _, f := range found {
		data, err := os.ReadFile(filepath.Join(dir, f.Name()))
		if err != nil {
			return nil, err
		}
		contents[hashOf(data)] = f.Name()
	}
	return contents, nil
}

// keepFolder notes that the mesh has all that is in a folder.
func (l *load) keepFolder(dir string) {
	files, err := contentsOf(dir)
	if err != nil {
		l.ledger.refuse("folder", err)
		return
	}
	l.ledger.keep(files)
}

func hashOf(data []byte) string {
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:])
}

// writeDAV is a file manager.
func (l *load) writeDAV(ctx context.Context, r *rand.Rand, n int) {
	l.client(r).MakeFolder(ctx, "Documents") // mostly it is there; else the next requests say so
	l.write(ctx, r, n, sender.WebDAV, "Documents")
}

// writeS3 is a program for backups.
func (l *load) writeS3(ctx context.Context, r *rand.Rand, n int) {
	if r.IntN(30) > 0 {
		l.write(ctx, r, n, sender.S3, "Backup")
		return
	}
	data := testmedia.Noise(l.seed+uint64(n), blobs.ChunkSize+50_000+r.IntN(100_000))
	s := l.sender
	s.Node = func() string { return l.client(r).Base }
	switch _, err := s.Multipart(ctx, sender.File{Folder: "Backup", Name: fmt.Sprintf("%d.wav", r.IntN(8)), Data: data}); {
	case err == nil:
		l.ledger.keep(map[string]string{hashOf(data): "a file that came by S3 in parts"})
	case ctx.Err() == nil:
		l.ledger.refuse("S3", err)
	}
}

// write writes, moves or deletes one of a few files at a random node.
func (l *load) write(ctx context.Context, r *rand.Rand, n int, by sender.Protocol, folder string) {
	file := func() string { return fmt.Sprintf("%s/%d.wav", by.Root+folder, r.IntN(8)) }
	method, data := http.MethodPut, testmedia.Noise(l.seed+uint64(n), 50_000+r.IntN(100_000))
	switch {
	case r.IntN(4) == 0:
		method, data = http.MethodDelete, nil
	case by.Name == "WebDAV" && r.IntN(3) == 0:
		method, data = "MOVE", nil
	}
	req, err := http.NewRequestWithContext(ctx, method, l.client(r).Base+file(), bytes.NewReader(data))
	if err != nil {
		return // its address is not right: nothing is ever confirmed
	}
	if method == "MOVE" {
		req.Header.Set("Destination", file())
	}
	by.Sign(l.sender, req, data)
	res, err := http.DefaultClient.Do(req)
	if err == nil {
		res.Body.Close()
		if res.StatusCode >= 300 {
			err = fmt.Errorf("%s: %s", method, res.Status)
		}
	}
	switch {
	case err == nil && data != nil:
		l.ledger.keep(map[string]string{hashOf(data): "a file that came by " + by.Name})
	case err != nil && ctx.Err() == nil:
		l.ledger.refuse(by.Name, cmp.Or(errors.Unwrap(err), err)) // without the address
	}
}

// rename moves a file or a folder within the library.
func (l *load) rename(ctx context.Context, r *rand.Rand, n int) {
	var err error
	if f, ok := l.ledger.anyFile(r); ok && r.IntN(4) > 0 {
		_, err = l.client(r).Edit(ctx, f.id, httpapi.MediaChange{Path: fmt.Sprintf("Sorted %d/%d %s", r.IntN(5), n, f.name)})
	} else {
		from := []string{"STEREO", "Documents", "Backup", "served", "Sorted 1"}[r.IntN(5)]
		err = l.client(r).MoveFolder(ctx, from, fmt.Sprintf("Moved/%s %d", from, n))
		err = unless(err, http.StatusNotFound) // nobody has made it again yet
	}
	if err != nil && ctx.Err() == nil {
		l.ledger.refuse("rename", err)
	}
}

// restore takes something out of the trash, but for what somebody else looks after.
func (l *load) restore(ctx context.Context, r *rand.Rand, _ int) {
	c := l.client(r)
	trash, err := c.Trash(ctx, httpapi.TrashQuery{Limit: 50})
	if len(trash.Items) > 0 {
		if item := trash.Items[r.IntN(len(trash.Items))]; !strings.HasPrefix(item.Name, "tidied-") {
			_, err = c.Restore(ctx, item.ID)
			err = unless(err, http.StatusNotFound) // an earlier request came into force late
		}
	}
	if err != nil && ctx.Err() == nil {
		l.ledger.refuse("restore", err)
	}
}

// unless returns the error, or nil if it is a refusal with that status.
func unless(err error, status int) error {
	if api.StatusOf(err) == status {
		return nil
	}
	return err
}
