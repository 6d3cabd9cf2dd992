package replica

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"malla/blobs"
)

// remote is the client for the [Replica.Handler] of other nodes.
type remote struct {
	do    func(ctx context.Context, node string, req *http.Request) (*http.Response, error)
	stall time.Duration
}

var errStalled = errors.New("the transfer stalled")

// watchdog returns a context that is canceled if kick is not called for d. The caller must call stop.
func watchdog(ctx context.Context, d time.Duration) (_ context.Context, kick, stop func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	timer := time.AfterFunc(d, func() { cancel(errStalled) })
	kick = func() { timer.Reset(d) }
	stop = func() {
		timer.Stop()
		cancel(nil)
	}
	return ctx, kick, stop
}

// progressReader is a reader that counts bytes and calls kick whenever it makes progress.
type progressReader struct {
	io.Reader
	kick func()
	n    int64
}

func (k *progressReader) Read(p []byte) (int, error) {
	n, err := k.Reader.Read(p)
	k.n += int64(n)
	if n > 0 {
		k.kick()
	}
	return n, err
}

func (k *progressReader) Close() error { return nil }

// get requests the chunk from the node, starting at offset from, and calls use with the unverified
// body and the size of the whole chunk, or -1 if that is unknown. It gives up if nothing arrives
// for the duration patience.
func (p remote) get(
	ctx context.Context, patience time.Duration, node string, ref blobs.Ref, from int64, use func(body *progressReader, size int64) error,
) error {
	ctx, kick, stop := watchdog(ctx, patience)
	defer stop()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, chunksPath+ref.String(), nil)
	if err != nil {
		return err
	}
	if from > 0 {
		req.Header.Set("Range", fmt.Sprintf("bytes=%d-", from))
	}
	resp, err := p.send(ctx, node, req)
	if err != nil {
		return fmt.Errorf("fetch %s from %s: %w", ref.Short(), node, err)
	}
	defer resp.Body.Close()
	body, size := &progressReader{Reader: resp.Body, kick: kick}, resp.ContentLength
	switch {
	case from == 0:
	case resp.StatusCode == http.StatusPartialContent:
		if !strings.HasPrefix(resp.Header.Get("Content-Range"), fmt.Sprintf("bytes %d-", from)) {
			return fmt.Errorf("fetch %s from %s: asked for byte %d, got %q", ref.Short(), node, from, resp.Header.Get("Content-Range"))
		}
		if size >= 0 {
			size += from
		}
	default: // older versions ignore the range
		if _, err := io.CopyN(io.Discard, body, from); err != nil {
			return fmt.Errorf("fetch %s from %s: %w", ref.Short(), node, cause(ctx, err))
		}
	}
	if err := use(body, size); err != nil {
		return fmt.Errorf("fetch %s from %s: %w", ref.Short(), node, cause(ctx, err))
	}
	return nil
}

// put sends the chunk to the node. After a nil error it is durable there. It calls moved while
// the node receives data.
func (p remote) put(ctx context.Context, node, upload string, ref blobs.Ref, c blobs.Chunk, moved func()) error {
	ctx, kick, stop := watchdog(ctx, p.stall)
	defer stop()
	body := func() (io.ReadCloser, error) {
		return &progressReader{Reader: io.NewSectionReader(c, 0, c.Size()), kick: func() { kick(); moved() }}, nil
	}
	first, _ := body()
	req, err := http.NewRequestWithContext(ctx, http.MethodPut, chunksPath+ref.String(), first)
	if err != nil {
		return err
	}
	req.ContentLength = c.Size()
	if req.ContentLength == 0 {
		req.Body = http.NoBody // otherwise the length counts as unknown
	}
	req.GetBody = body // lets the transport retry on another connection
	req.Header.Set(uploadHeader, upload)
	resp, err := p.send(ctx, node, req)
	if err != nil {
		return fmt.Errorf("put %s to %s: %w", ref.Short(), node, err)
	}
	return resp.Body.Close()
}

// ask queries the node about all refs, in batches, and calls each for every answer.
func (p remote) ask(ctx context.Context, node string, q query, upload string, refs []blobs.Ref, each func(ref blobs.Ref, yes bool)) error {
	for len(refs) > 0 {
		n := min(len(refs), q.batch())
		if err := p.askBatch(ctx, node, q, upload, refs[:n], each); err != nil {
			return fmt.Errorf("ask %s to %s %d chunks: %w", node, q, n, err)
		}
		refs = refs[n:]
	}
	return nil
}

func (p remote) askBatch(ctx context.Context, node string, q query, upload string, refs []blobs.Ref, each func(ref blobs.Ref, yes bool)) error {
	// No bytes flow while the other node reads its disk, so allow more time.
	ctx, _, stop := watchdog(ctx, 2*p.stall)
	defer stop()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, chunksPath+string(q), bytes.NewReader(encodeRefs(refs)))
	if err != nil {
		return err
	}
	req.Header.Set(uploadHeader, upload)
	resp, err := p.send(ctx, node, req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	answers, err := io.ReadAll(io.LimitReader(resp.Body, int64(len(refs))+1))
	if err != nil {
		return cause(ctx, err)
	}
	if len(answers) != len(refs) {
		return fmt.Errorf("got %d results for %d chunks", len(answers), len(refs))
	}
	for i, ref := range refs {
		each(ref, answers[i] == '1')
	}
	return nil
}

// send returns the response, whose body the caller must close, or the error that its status stands
// for.
func (p remote) send(ctx context.Context, node string, req *http.Request) (*http.Response, error) {
	resp, err := p.do(ctx, node, req)
	if err != nil {
		return nil, cause(ctx, err)
	}
	if resp.StatusCode/100 == 2 {
		return resp, nil
	}
	// Drain the body so that the connection can be reused.
	io.Copy(io.Discard, io.LimitReader(resp.Body, 4096))
	return nil, errors.Join(errorOf(resp.StatusCode), resp.Body.Close())
}

// cause returns errStalled if a stall canceled ctx, and err otherwise.
func cause(ctx context.Context, err error) error {
	if errors.Is(context.Cause(ctx), errStalled) {
		return errStalled
	}
	return err
}
