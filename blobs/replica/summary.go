package replica

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync"

	"malla/blobs"
)

// Two nodes compare the chunks that both should have by exchanging digests: one for everything and,
// if that differs, one per bucket. Refs are listed only for buckets that differ.
//
//	POST /chunks/summary  body: SHA-256 of the expected summary -> empty if it matches, else the node's 256 digests
//	POST /chunks/lacking  body: SHA-256 of the previous response -> 204 if unchanged, else the refs that the node is missing
//
// The Malla-Node header identifies the caller.
const (
	nodeHeader = "Malla-Node"

	digestSize  = 4 + 8
	summarySize = 256 * digestSize
	rootSize    = sha256.Size
	maxLacking  = 1 << 20 // refs per response
	maxAsking   = 8       // nodes asked at once
)

// digest summarizes a set of chunks. It is not collision resistant: crafted chunks could hide a
// missing copy from other nodes, but never from the node that lacks it.
type digest struct {
	count uint32
	sum   uint64
}

func (d *digest) add(ref blobs.Ref) {
	d.count++
	d.sum += binary.BigEndian.Uint64(ref[8:]) // the leading bytes within a bucket are too similar
}

type summary [256]digest

func (s *summary) encode() []byte {
	out := make([]byte, 0, summarySize)
	for _, d := range s {
		out = binary.BigEndian.AppendUint32(out, d.count)
		out = binary.BigEndian.AppendUint64(out, d.sum)
	}
	return out
}

func (s *summary) root() [rootSize]byte { return sha256.Sum256(s.encode()) }

func decodeSummary(in []byte) (*summary, error) {
	if len(in) != summarySize {
		return nil, fmt.Errorf("a summary of %d bytes, want %d", len(in), summarySize)
	}
	s := new(summary)
	for i := range s {
		at := in[i*digestSize:]
		s[i] = digest{binary.BigEndian.Uint32(at), binary.BigEndian.Uint64(at[4:])}
	}
	return s, nil
}

// scanResult is the result of this node's last scan, from which it answers other nodes.
type scanResult struct {
	nodes   []blobs.Peer
	buckets buckets
}

// with returns per-bucket digests of the chunks that this node and the given one should both have,
// and of those that are on this disk.
func (l *scanResult) with(node string) (want, here *summary) {
	i := members{nodes: l.nodes}.index(node)
	want, here = new(summary), new(summary)
	for k, b := range l.buckets {
		if i >= 0 {
			want[k], here[k] = b.pairs[i].want, b.pairs[i].here
		}
	}
	return want, here
}

func (p *repair) publish(m members) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lastScan = &scanResult{m.nodes, p.buckets}
}

// last returns the last scan, or [blobs.ErrUnavailable] before the first one.
func (p *repair) last() (*scanResult, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.lastScan == nil {
		return nil, fmt.Errorf("%w: this node has not scanned its disk yet", blobs.ErrUnavailable)
	}
	return p.lastScan, nil
}

// readRoot reads the hash in the body of a request.
func readRoot(req *http.Request) (root [rootSize]byte, err error) {
	if _, err = io.ReadFull(req.Body, root[:]); err != nil {
		err = fmt.Errorf("%w: a digest is %d bytes: %w", blobs.ErrBadRef, rootSize, err)
	}
	return root, err
}

func (r *Replica) serveSummary(w http.ResponseWriter, req *http.Request) error {
	theirs, err := readRoot(req)
	if err != nil {
		return err
	}
	l, err := r.repair.last()
	if err != nil {
		return err
	}
	if _, here := l.with(req.Header.Get(nodeHeader)); here.root() != theirs {
		_, err = w.Write(here.encode())
	}
	return err
}

func (r *Replica) serveLacking(w http.ResponseWriter, req *http.Request) error {
	known, err := readRoot(req)
	if err != nil {
		return err
	}
	l, err := r.repair.last()
	if err != nil {
		return err
	}
	var refs []blobs.Ref
	for _, b := range l.buckets {
		for _, s := range b.missing {
			refs = append(refs, s.ref)
		}
	}
	list := encodeRefs(refs[:min(len(refs), maxLacking)])
	if sha256.Sum256(list) == known {
		w.WriteHeader(http.StatusNoContent)
		return nil
	}
	_, err = w.Write(list)
	return err
}

// postRoot posts a hash to the node and returns the response body, or nil for status 204.
func (r *Replica) postRoot(ctx context.Context, node, what string, root [rootSize]byte, limit int64) ([]byte, error) {
	ctx, kick, stop := watchdog(ctx, r.cfg.Stall)
	defer stop()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, chunksPath+what, bytes.NewReader(root[:]))
	if err != nil {
		return nil, err
	}
	req.Header.Set(nodeHeader, r.cfg.Self)
	resp, err := r.peers.send(ctx, node, req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	if resp.StatusCode == http.StatusNoContent {
		return nil, nil
	}
	data, err := io.ReadAll(io.LimitReader(&progressReader{Reader: resp.Body, kick: kick}, limit))
	if err != nil {
		return nil, cause(ctx, err)
	}
	return append([]byte{}, data...), nil
}

// forEachNode calls ask for each node, with limited concurrency, and waits for all calls.
func forEachNode(nodes []string, ask func(node string)) {
	var wg sync.WaitGroup
	slots := make(chan struct{}, maxAsking)
	for _, node := range nodes {
		slots <- struct{}{}
		wg.Go(func() {
			defer func() { <-slots }()
			ask(node)
		})
	}
	wg.Wait()
}

// fullNode lists the chunks that a node with a full disk lacks.
type fullNode struct {
	root  [rootSize]byte // hash of its last response
	lacks map[blobs.Ref]bool
}

// askFull asks the full nodes which of their chunks they lack, so that other nodes can stand in. It
// marks the affected buckets in changed.
func (p *repair) askFull(ctx context.Context, m members, changed *[256]bool) lacksFunc {
	full := m.others(func(peer blobs.Peer) bool { return peer.Full && m.counts(peer) })
	before := p.full
	p.full = map[string]fullNode{}
	var mu sync.Mutex // guards p.full and changed
	forEachNode(full, func(node string) {
		f := before[node]
		list, err := p.r.postRoot(ctx, node, "lacking", f.root, maxLacking*int64(refSize))
		if err != nil && ctx.Err() == nil {
			p.r.cfg.Logger.Warn("could not query a node whose disk is full", "node", node, "err", err)
		}
		mu.Lock()
		defer mu.Unlock()
		if refs, bad := decodeRefs(bytes.NewReader(list), maxLacking); list != nil && err == nil && bad == nil {
			now := fullNode{sha256.Sum256(list), make(map[blobs.Ref]bool, len(refs))}
			for _, ref := range refs {
				now.lacks[ref] = true
				changed[ref[0]] = changed[ref[0]] || !f.lacks[ref]
			}
			for ref := range f.lacks {
				changed[ref[0]] = changed[ref[0]] || !now.lacks[ref]
			}
			f = now
		}
		p.full[node] = f
	})
	for node, f := range before {
		if _, still := p.full[node]; !still {
			for ref := range f.lacks {
				changed[ref[0]] = true
			}
		}
	}
	return p.lacking(m)
}

// lacking returns a lookup of what the full nodes lacked when they were last asked.
func (p *repair) lacking(m members) lacksFunc {
	return func(node int, ref blobs.Ref) bool { return p.full[m.nodes[node].ID].lacks[ref] }
}

// compare compares summaries with every other node and offers each the chunks it seems to lack. It
// returns the number of failures.
func (p *repair) compare(ctx context.Context, m members, lacks lacksFunc) (failed int) {
	l := &scanResult{m.nodes, p.buckets}
	others := m.others(func(peer blobs.Peer) bool { return m.counts(peer) })
	differ := make(map[string]*[256]bool, len(others))
	var any [256]bool
	var mu sync.Mutex // guards failed, differ and any
	forEachNode(others, func(node string) {
		want, _ := l.with(node)
		theirs, err := p.summaryOf(ctx, node, want)
		mu.Lock()
		defer mu.Unlock()
		switch {
		case err != nil:
			if failed++; ctx.Err() == nil {
				p.r.cfg.Logger.Info("could not compare chunks with a node", "node", node, "err", err)
			}
		case theirs != nil:
			differ[node] = new([256]bool)
			for i := range want {
				differ[node][i] = want[i] != theirs[i]
				any[i] = any[i] || differ[node][i]
			}
		}
	})
	if len(differ) > 0 && !p.offerParts(ctx, m, lacks, differ, p.referenced.in(&any)) {
		failed++
	}
	return failed
}

// summaryOf returns the node's summary of the shared chunks, or nil if it equals want.
func (p *repair) summaryOf(ctx context.Context, node string, want *summary) (*summary, error) {
	answer, err := p.r.postRoot(ctx, node, "summary", want.root(), summarySize+1)
	if err != nil || len(answer) == 0 {
		return nil, err
	}
	return decodeSummary(answer)
}

// offerParts offers each node the local chunks of the buckets in which it differs. It reports
// whether all nodes responded.
func (p *repair) offerParts(ctx context.Context, m members, lacks lacksFunc, differ map[string]*[256]bool, wanted [256][]sizedRef) bool {
	offers := map[string][]blobs.Ref{}
	self := m.index(m.self)
	var holders []int
	for i, part := range wanted {
		for _, w := range part {
			holders = m.holders(holders[:0], w.ref, lacks)
			if !slices.Contains(holders, self) || p.buckets[i].lacks(w.ref) {
				continue
			}
			for _, h := range holders {
				if d := differ[m.nodes[h].ID]; d != nil && d[i] {
					offers[m.nodes[h].ID] = append(offers[m.nodes[h].ID], w.ref)
				}
			}
		}
	}
	return p.ask(ctx, queryOffer, offers, func(blobs.Ref, bool) {})
}

// ask queries each node about its refs and reports whether all nodes responded. It calls each for
// every answer, never concurrently.
func (p *repair) ask(ctx context.Context, q query, asks map[string][]blobs.Ref, each func(ref blobs.Ref, yes bool)) bool {
	nodes := make([]string, 0, len(asks))
	for node := range asks {
		nodes = append(nodes, node)
	}
	all := true
	var mu sync.Mutex // guards all, and each
	forEachNode(nodes, func(node string) {
		var err error
		for upload, refs := range p.byUpload(q, asks[node]) {
			if err == nil {
				err = p.r.peers.ask(ctx, node, q, upload, refs, func(ref blobs.Ref, yes bool) {
					mu.Lock()
					defer mu.Unlock()
					each(ref, yes)
				})
			}
		}
		if err == nil {
			return
		}
		if ctx.Err() == nil {
			p.r.cfg.Logger.Warn("could not query a node about chunks", "node", node, "question", q, "err", err)
		}
		mu.Lock()
		defer mu.Unlock()
		all = false
	})
	return all
}
