package ingest

import (
	"io"
	"slices"
	"sync"

	"malla/node/media/matroska"
)

// maxArrivals is how many uploads are remembered. Those that were abandoned give way to new ones.
const maxArrivals = 16

// Arrivals lists the frames of Matroska files while they are uploaded, so that indexing need not
// read them again. The zero value is ready, and is safe for concurrent use.
type Arrivals struct {
	mu  sync.Mutex // guards the field below
	all []arrival  // the one that got bytes last is last
}

type arrival struct {
	upload string
	blocks *matroska.BlockLister
}

// Watch returns a reader of r, which has the bytes of an upload from an offset on. An upload is
// forgotten unless all its bytes pass through exactly once.
func (a *Arrivals) Watch(upload string, offset int64, r io.Reader) io.Reader {
	return io.TeeReader(r, &arrivalWriter{to: a, upload: upload, offset: offset})
}

type arrivalWriter struct {
	to     *Arrivals
	upload string
	offset int64
}

func (w *arrivalWriter) Write(b []byte) (int, error) {
	blocks := w.to.take(w.upload)
	if w.offset == 0 {
		blocks = &matroska.BlockLister{}
	}
	if blocks != nil && blocks.Size() == w.offset {
		if _, err := blocks.Write(b); err == nil {
			w.to.put(arrival{w.upload, blocks})
		}
	}
	w.offset += int64(len(b))
	return len(b), nil
}

func (a *Arrivals) put(one arrival) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.all = append(a.all, one); len(a.all) > maxArrivals {
		a.all = slices.Delete(a.all, 0, 1)
	}
}

// take removes the list of an upload and returns it, or nil. a may be nil.
func (a *Arrivals) take(upload string) *matroska.BlockLister {
	if a == nil || upload == "" {
		return nil
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	at := slices.IndexFunc(a.all, func(one arrival) bool { return one.upload == upload })
	if at < 0 {
		return nil
	}
	blocks := a.all[at].blocks
	a.all = slices.Delete(a.all, at, at+1)
	return blocks
}
