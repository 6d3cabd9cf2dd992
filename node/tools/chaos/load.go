package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"malla/blobs/retry"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/node/tools/mesh"
	"malla/node/tools/sender"
	"malla/node/tools/testmedia"
)

// load is what the users do while nodes die.
type load struct {
	mesh   *mesh.Mesh
	ledger *ledger
	token  string
	admin  string        // token of an administrator; "": nobody changes settings
	sender sender.Sender // has the credentials of programs that write files
	seed   uint64
	dir    string
	acts   []act // one for each of the people

	residents []*resident // one for each node
	offline   bool        // the setting, once all nodes are upgraded
	disks     disks

	program  string        // that people use to bring folders
	lasts    time.Duration // the run, about; 0: people upload as much as they can
	began    time.Time
	upgraded atomic.Bool // all nodes are
}

// An act is what somebody does, again and again: for the nth time in the whole run.
type act func(ctx context.Context, r *rand.Rand, n int)

// workers are people who bring and fetch as much as they can.
func (l *load) workers() []act {
	return []act{l.upload, l.upload, l.hangUp, l.film, l.convert, l.read, l.read}
}

// client begins at a random node and knows the others, as people do who reload
// the page at the next address.
func (l *load) client(r *rand.Rand) *httpapi.Client {
	order := r.Perm(l.mesh.Len())
	c := &httpapi.Client{Base: l.mesh.URL(order[0]), Token: l.token}
	for _, i := range order[1:] {
		c.Others = append(c.Others, l.mesh.URL(i))
	}
	return c
}

// run does it until the context ends, and returns when nobody is at it any more.
func (l *load) run(ctx context.Context) {
	l.began = time.Now()
	var users sync.WaitGroup
	for i, act := range l.acts {
		users.Go(func() {
			r := rand.New(rand.NewPCG(l.seed, uint64(i+1)))
			for n := 0; ctx.Err() == nil; n++ {
				act(ctx, r, i*100_000+n)
				retry.Sleep(ctx, time.Duration(100+r.IntN(400))*time.Millisecond)
			}
		})
	}
	users.Wait()
}

// most is how many bytes of files people upload in a long run. With all copies, and what
// else is made meanwhile, the nodes need about eight times as much.
const most = 2_500_000_000

// awaitTurn keeps people from filling the disk long before the run ends.
func (l *load) awaitTurn(ctx context.Context) {
	for l.lasts > 0 && float64(l.ledger.size()) > most*time.Since(l.began).Seconds()/l.lasts.Seconds() && retry.Sleep(ctx, time.Second) {
	}
}

// upload sends new noise of up to three megabytes, now and then of more than a
// chunk's size.
func (l *load) upload(ctx context.Context, r *rand.Rand, n int) {
	l.awaitTurn(ctx)
	size := 50_000 + r.IntN(3_000_000)
	if n%7 == 6 {
		size = 9_000_000 + r.IntN(9_000_000)
	}
	data := testmedia.Noise(l.seed+uint64(n), size)
	l.put(ctx, r, httpapi.File{Name: fmt.Sprintf("noise-%06d.wav", n), Body: bytes.NewReader(data), Size: int64(len(data))}, data)
}

// hangUp sends a short sound and leaves at about the time at which it is named. Whether
// it is in the library then is open, but what is there must be whole.
func (l *load) hangUp(ctx context.Context, r *rand.Rand, n int) {
	ctx, leave := context.WithCancel(ctx)
	defer leave()
	data := testmedia.Noise(l.seed+uint64(n), 50_000+r.IntN(100_000))
	patience := time.Duration(r.IntN(150)) * time.Millisecond
	l.client(r).UploadFile(ctx, httpapi.File{
		Name: fmt.Sprintf("left-%06d.wav", n), Body: bytes.NewReader(data), Size: int64(len(data)),
		Progress: func(sent int64) {
			if sent == int64(len(data)) {
				time.AfterFunc(patience, leave)
			}
		},
	})
	l.ledger.left.Add(1)
}

// film sends a new film, whose conversion takes long enough to be hit.
func (l *load) film(ctx context.Context, r *rand.Rand, n int) {
	l.awaitTurn(ctx)
	seconds := float64(4 + r.IntN(8))
	path := filepath.Join(l.dir, fmt.Sprintf("film-%06d.mp4", n))
	if err := testmedia.Film(ctx, path, seconds, n); err != nil {
		return // interrupted
	}
	defer os.Remove(path)
	data, err := os.ReadFile(path)
	if err != nil {
		l.ledger.refuse("upload", err)
		return
	}
	if f, ok := l.send(ctx, r, httpapi.File{Name: filepath.Base(path), Body: bytes.NewReader(data), Size: int64(len(data))}, data); ok {
		f.seconds, f.film = seconds, true
		l.ledger.addFile(f)
		l.ask(ctx, r, f, []string{"mp4", "avi", "mkv", "webm", "mov"}[n%5])
	}
	retry.Sleep(ctx, 3*time.Second)
}

// put sends a sound and enters it into the ledger.
func (l *load) put(ctx context.Context, r *rand.Rand, what httpapi.File, data []byte) {
	if f, ok := l.send(ctx, r, what, data); ok {
		f.seconds = float64(len(data)-44) / testmedia.NoiseRate
		l.ledger.addFile(f)
	}
}

// send uploads a file with that content, with tus or now and then as a form. It returns false
// unless other nodes know the file. One that is waiting to sync is checked at the end.
func (l *load) send(ctx context.Context, r *rand.Rand, what httpapi.File, data []byte) (file, bool) {
	var m httpapi.Media
	var err error
	c, began := l.client(r), time.Now()
	c.MayWait = r.IntN(2) == 0
	if what.Started == nil && what.Path == "" && r.IntN(4) == 0 {
		var form httpapi.Uploaded
		form, err = c.Upload(ctx, what.Name, what.Body, what.Size, nil)
		m = form.Item
	} else {
		m, err = c.UploadFile(ctx, what)
	}
	if err != nil {
		if ctx.Err() == nil {
			l.ledger.refuse("upload", err)
		}
		return file{}, false
	}
	f := file{id: m.ID, name: m.Name, sha256: hashOf(data), size: int64(len(data))}
	if f.waiting = m.Waiting == api.WaitingUpload; f.waiting {
		l.ledger.addUnique(f, began)
	} else if m.SHA256 != f.sha256 || m.Size != f.size {
		l.ledger.lie(fmt.Sprintf("upload of %s was acknowledged as %d bytes with SHA-256 %s, sent were %d with %s",
			what.Name, m.Size, m.SHA256, f.size, f.sha256))
	}
	return f, !f.waiting
}

// convert asks for a sound format of a small file, each at most once: asking
// twice would rightly give one output.
func (l *load) convert(ctx context.Context, r *rand.Rand, n int) {
	l.awaitTurn(ctx)
	f, ok := l.ledger.anyFile(r)
	if !ok || f.film || f.size > 4_000_000 {
		return
	}
	formats := []string{"mp3", "flac", "aac", "ogg", "m4a"}
	format := formats[n%len(formats)]
	_, jobs, _ := l.ledger.content()
	for _, j := range jobs {
		if j.input.id == f.id && j.format == format {
			return
		}
	}
	l.ask(ctx, r, f, format)
	retry.Sleep(ctx, 500*time.Millisecond)
}

func (l *load) ask(ctx context.Context, r *rand.Rand, f file, format string) {
	asked, err := l.client(r).Convert(ctx, httpapi.ConvertRequest{InputFile: f.id, OutputFormat: format})
	if err != nil {
		if ctx.Err() == nil {
			l.ledger.refuse("conversion", err)
		}
		return
	}
	l.ledger.addJob(job{id: asked.JobID, input: f, format: format})
}

// read reads an acknowledged file from wherever it is to be had. A refusal may
// happen while nodes die; other bytes may not.
func (l *load) read(ctx context.Context, r *rand.Rand, _ int) {
	f, ok := l.ledger.anyFile(r)
	if !ok {
		return
	}
	sum := sha256.New()
	_, err := l.client(r).Download(ctx, f.id, sum, 0, nil)
	switch {
	case ctx.Err() != nil:
	case err != nil:
		l.ledger.refuse("read", err)
	case hex.EncodeToString(sum.Sum(nil)) != f.sha256:
		l.ledger.lie(f.name + " was read with other bytes than were acknowledged")
	default:
		l.ledger.reads.Add(1)
	}
}
