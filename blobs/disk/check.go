package disk

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"malla/blobs"
	"malla/blobs/files"
)

// CheckConfig configures [Check].
type CheckConfig struct {
	Dir    string // directory of a [Store] that is not open
	Repair bool   // quarantine damaged chunks and remove incomplete files; nothing else is changed
	// Progress, if not nil, is called with the number of chunks checked, the total number, and the
	// intact bytes so far. Calls do not overlap.
	Progress func(done, of int64, bytes int64)
}

// CheckResult is the result of [Check]. File names are relative to the store's directory.
type CheckResult struct {
	Chunks    int64 // number of intact chunks
	Bytes     int64 // their total size
	Manifests int64 // how many of them are manifests
	Complete  int64 // blobs whose chunks are all in this store; few in a mesh of several nodes
	Findings  []blobs.Finding
}

// Check hashes every chunk of a store that is not open, and lists damaged and unexpected files. An
// error means that the check is incomplete.
func Check(ctx context.Context, cfg CheckConfig) (*CheckResult, error) {
	return check(ctx, cfg, readUncached)
}

func check(ctx context.Context, cfg CheckConfig, read func(path string, buf []byte) (int, error)) (*CheckResult, error) {
	if _, err := os.Stat(cfg.Dir); err != nil {
		return nil, fmt.Errorf("check chunks: %w", err)
	}
	c := &checker{cfg: cfg, read: read, have: map[blobs.Ref]bool{}, manifests: map[blobs.Ref][]blobs.Ref{}}
	chunks, err := c.list()
	if err != nil {
		return nil, fmt.Errorf("check chunks: %w", err)
	}
	// Two at a time: one is read while the other is hashed.
	todo := make(chan blobs.Ref)
	var wg sync.WaitGroup
	for range 2 {
		wg.Go(func() {
			buf := make([]byte, blobs.ChunkSize+1)
			for ref := range todo {
				c.chunk(ref, buf, int64(len(chunks)))
			}
		})
	}
	for _, ref := range chunks {
		if ctx.Err() != nil {
			break
		}
		todo <- ref
	}
	close(todo)
	wg.Wait()
	if err := errors.Join(ctx.Err(), c.err); err != nil {
		return nil, fmt.Errorf("check chunks: %w", err)
	}
	for _, chunks := range c.manifests {
		if c.allHere(chunks) {
			c.found.Complete++
		}
	}
	c.found.Manifests = int64(len(c.manifests))
	return &c.found, nil
}

type checker struct {
	cfg  CheckConfig
	read func(path string, buf []byte) (int, error) // reads a whole file from the disk

	mu        sync.Mutex // guards the fields below
	found     CheckResult
	done      int64
	have      map[blobs.Ref]bool        // intact chunks
	manifests map[blobs.Ref][]blobs.Ref // manifest -> its chunks
	err       error                     // why some chunks could not be checked
}

func (c *checker) addFinding(f blobs.Finding) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.found.Findings = append(c.found.Findings, f)
}

func (c *checker) path(file string) string { return filepath.Join(c.cfg.Dir, file) }

// file returns the path of a chunk relative to the store's directory.
func (c *checker) file(ref blobs.Ref) string {
	s := Store{}
	return s.path(ref)
}

// list returns the refs of all chunks and records findings for other files.
func (c *checker) list() (refs []blobs.Ref, err error) {
	err = filepath.WalkDir(c.cfg.Dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		file, err := filepath.Rel(c.cfg.Dir, path)
		if err != nil {
			return err
		}
		dir, name := filepath.Split(file)
		switch dir = filepath.Clean(dir); {
		case dir == "staging" || file == ScrubFile+".new":
			c.incomplete(file)
		case dir == "quarantine":
			c.addFinding(blobs.Finding{Kind: blobs.FoundQuarantined, File: file, Text: "found corrupt earlier"})
		case filepath.Dir(dir) == "chunks":
			ref, err := blobs.ParseRef(filepath.Base(dir) + name)
			if err != nil || !d.Type().IsRegular() {
				c.addFinding(blobs.Finding{Kind: blobs.FoundStray, File: file, Text: "is not a chunk"})
				return nil
			}
			refs = append(refs, ref)
		case file != ScrubFile:
			c.addFinding(blobs.Finding{Kind: blobs.FoundStray, File: file, Text: "does not belong here"})
		}
		return nil
	})
	return refs, err
}

// ScrubFile is the file in a store's directory in which a node saves its scrub progress.
const ScrubFile = "scrub.json"

func (c *checker) incomplete(file string) {
	f := blobs.Finding{Kind: blobs.FoundIncomplete, File: file, Text: "was being written when the node stopped"}
	if c.cfg.Repair {
		f.Fix("removed", os.Remove(c.path(file)))
	}
	c.addFinding(f)
}

// chunk checks one chunk. buf must be longer than [blobs.ChunkSize].
func (c *checker) chunk(ref blobs.Ref, buf []byte, of int64) {
	data, problem, err := c.examine(ref, buf)
	switch {
	case errors.Is(err, fs.ErrPermission), files.IsResourceShortage(err): // other chunks would fail in the same way
		c.mu.Lock()
		c.err = errors.Join(c.err, err)
		c.mu.Unlock()
		return
	case err != nil:
		c.addFinding(blobs.Finding{Kind: blobs.FoundDamaged, File: c.file(ref), Text: "cannot be read and was left in place: " + err.Error()})
	case problem != "":
		c.damaged(ref, problem)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.done++
	if err == nil && problem == "" {
		c.countIntact(ref, data)
	}
	if c.cfg.Progress != nil {
		c.cfg.Progress(c.done, of, c.found.Bytes)
	}
}

// examine returns the chunk's bytes and what is wrong with them, if anything. A bad chunk is read
// twice, because a bit may have flipped in memory.
func (c *checker) examine(ref blobs.Ref, buf []byte) (data []byte, problem string, err error) {
	for range 2 {
		n, err := c.read(c.path(c.file(ref)), buf)
		if err != nil {
			return nil, "", err
		}
		data = buf[:n]
		switch {
		case n > blobs.ChunkSize:
			problem = "is longer than any chunk"
		case blobs.RefOf(data) != ref:
			problem = fmt.Sprintf("its %d bytes do not match its name", n)
		default:
			return data, "", nil
		}
	}
	return data, problem, nil
}

// readUncached reads the file from the disk, not from the page cache.
func readUncached(path string, buf []byte) (int, error) {
	f, err := os.Open(path)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	forget(f)
	defer forget(f)
	n, err := io.ReadFull(f, buf)
	if err == io.EOF || err == io.ErrUnexpectedEOF {
		err = nil
	}
	return n, err
}

func (c *checker) damaged(ref blobs.Ref, problem string) {
	file := c.file(ref)
	f := blobs.Finding{Kind: blobs.FoundDamaged, File: file, Text: problem}
	if c.cfg.Repair {
		to := c.path("quarantine")
		err := os.MkdirAll(to, 0o700)
		if err == nil {
			err = os.Rename(c.path(file), filepath.Join(to, fmt.Sprintf("%s.%d", ref, time.Now().UnixNano())))
		}
		f.Fix("moved to quarantine", err)
	}
	c.addFinding(f)
}

// countIntact counts an intact chunk. The caller holds c.mu. A chunk that begins like a manifest but does
// not decode may be a user's file, so it is only reported as odd.
func (c *checker) countIntact(ref blobs.Ref, data []byte) {
	c.have[ref] = true
	c.found.Chunks++
	c.found.Bytes += int64(len(data))
	if !blobs.HasManifestMagic(data) {
		return
	}
	m, err := blobs.DecodeManifest(data)
	if err != nil {
		c.found.Findings = append(c.found.Findings, blobs.Finding{
			Kind: blobs.FoundOdd, File: ref.String(), Text: "starts like a manifest but is not valid: " + err.Error(),
		})
		return
	}
	c.manifests[ref] = m.Chunks
}

func (c *checker) allHere(chunks []blobs.Ref) bool {
	return !slices.ContainsFunc(chunks, func(ref blobs.Ref) bool { return !c.have[ref] })
}
