// Package transfer moves the bodies of long requests and responses. It ends those whose client stalls or loses access.
package transfer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"sync"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
)

const (
	FirstByteTimeout = 5 * time.Second // timeout for the first byte of a body
	ReadStall        = time.Minute     // idle timeout during a file upload
	drainTimeout     = time.Second     // time allowed to drain an unread body before the response
	maxDrainBytes    = 256 << 10       // most bytes to drain

	LingerTime  = 5 * time.Second // time to keep reading after the response, so that the client receives it
	lingerBytes = 64 << 20

	minRate = 16 << 10 // bytes per second, on average
)

// RecheckEvery is how often a long request is rechecked against the latest state.
const RecheckEvery = 2 * time.Second

// A Pace is the slowest that a client may send a body. Only time spent waiting for the client
// counts, not time spent storing the data.
type Pace struct {
	stall time.Duration // idle timeout
	grace time.Duration // time allowed beyond what the minimum rate needs; 0: no minimum rate
}

// wait returns the timeout for the next read, given the bytes received and the time spent waiting
// so far.
func (p Pace) wait(got int64, waited time.Duration) time.Duration {
	wait := p.stall
	if got == 0 {
		wait = FirstByteTimeout
	}
	if p.grace > 0 {
		wait = min(wait, p.grace+time.Duration(got/minRate)*time.Second-waited)
	}
	return max(wait, 0)
}

// The paces of different kinds of bodies.
var (
	shortPace = Pace{FirstByteTimeout, 15 * time.Second} // for bodies that are not files
	FilePace  = Pace{ReadStall, 30 * time.Second}
	PartPace  = Pace{stall: ReadStall} // for resumable uploads
)

// A Body is a request body with read timeouts. Without them, net/http would wait forever, even
// for data that no handler reads. Handlers must not set read deadlines themselves: one that expired
// after the last byte would look like a disconnect and cancel the request.
//
// A nil Body stands for a request without one. Only Read, Close and Interrupt need a real one.
type Body struct {
	src        io.ReadCloser
	conn       *http.ResponseController
	size       int64 // Content-Length; -1 if unknown
	expects    bool  // the client sent Expect and waits for 100 Continue
	pace       Pace
	authorized func() bool // reports whether the uploader is still authorized; nil: no check
	checkedAt  time.Time   // time of the last authorization check

	mu     sync.Mutex // guards the fields below, and orders deadline changes
	got    int64
	waited time.Duration
	read   bool  // reading has started
	closed bool  // the handler has closed the body
	err    error // why reading ended; io.EOF if the body is complete
}

// WrapBody replaces the request's body with a Body and returns it, or returns nil if there is
// no body.
func WrapBody(w http.ResponseWriter, r *http.Request) *Body {
	if r.Body == nil || r.Body == http.NoBody {
		return nil
	}
	b := &Body{src: r.Body, conn: http.NewResponseController(w), size: r.ContentLength, expects: r.Header.Get("Expect") != "", pace: shortPace}
	r.Body = b
	return b
}

// Read implements [io.Reader].
func (b *Body) Read(p []byte) (int, error) {
	if err := b.begin(); err != nil {
		return 0, err
	}
	began := time.Now()
	n, err := b.src.Read(p)
	if b.revoked(err) {
		n, err = 0, ErrUploadRevoked
	}
	b.recordRead(n, time.Since(began), err)
	return n, err
}

// ErrUploadRevoked aborts an upload whose sender was signed out meanwhile.
var ErrUploadRevoked = fmt.Errorf("you no longer have permission for this upload: %w", auth.ErrSignIn)

// revoked reports whether the uploader has lost authorization. It checks periodically and at EOF.
// Short bodies are not checked, because they end quickly.
func (b *Body) revoked(err error) bool {
	now := time.Now()
	if b.authorized == nil || b.pace == shortPace || err != io.EOF && now.Sub(b.checkedAt) < RecheckEvery {
		return false
	}
	b.checkedAt = now
	return !b.authorized()
}

func (b *Body) begin() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.closed {
		return http.ErrBodyReadAfterClose
	}
	if b.err != nil {
		return b.err
	}
	b.read = true
	b.conn.SetReadDeadline(time.Now().Add(b.pace.wait(b.got, b.waited))) // not supported by every connection
	return nil
}

func (b *Body) recordRead(n int, waited time.Duration, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.got += int64(n)
	b.waited += waited
	if b.err == nil {
		b.err = err
	}
	if err == io.EOF {
		b.conn.SetReadDeadline(time.Time{})
	}
}

// Close implements [io.Closer]. It only stops further reads; the server owns the connection.
func (b *Body) Close() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.closed = true
	return nil
}

// Interrupt makes a blocked Read and all later ones fail.
func (b *Body) Interrupt() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.closed = true
	if b.err == nil {
		b.conn.SetReadDeadline(time.Unix(1, 0))
	}
}

// SetPace sets the pace for a long body.
func (b *Body) SetPace(p Pace) {
	if b != nil {
		b.pace = p
	}
}

// SetAuthCheck makes reads fail once may returns false.
func (b *Body) SetAuthCheck(may func() bool) {
	if b != nil {
		b.authorized = may
	}
}

// Failed returns the error that ended the body early, or nil if it is complete or still open.
func (b *Body) Failed() error {
	if b == nil {
		return nil
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.err == io.EOF {
		return nil
	}
	return b.err
}

// Drain is called when the response starts. It discards a small unread remainder, and reports
// whether the connection can be reused.
func (b *Body) Drain() bool {
	if b == nil {
		return true
	}
	if b.AwaitsContinue() {
		return false
	}
	left, err := b.startDrain(drainTimeout)
	if err == nil && left <= maxDrainBytes {
		if _, err = io.CopyN(io.Discard, b.src, maxDrainBytes+1); err == io.EOF {
			b.recordRead(0, 0, err)
		}
	}
	return err == io.EOF
}

// Linger keeps reading the body for a while after the response. Otherwise browsers report a broken
// connection instead of showing the response. Proxies such as Caddy also send bodies that a browser
// or curl would hold back.
func (b *Body) Linger(ctx context.Context, flush func() error) {
	if b == nil {
		return
	}
	_, err := b.startDrain(LingerTime)
	if err == io.EOF {
		return
	}
	hurry := func() { b.conn.SetReadDeadline(time.Unix(1, 0)) }
	defer hurry() // otherwise net/http keeps reading
	if err != nil || flush() != nil {
		return
	}
	defer context.AfterFunc(ctx, hurry)()
	if _, err := io.CopyN(io.Discard, b.src, lingerBytes); errors.Is(err, http.ErrBodyReadAfterClose) && b.AwaitsContinue() {
		b.lingerOnConnection(ctx)
	}
}

// lingerOnConnection reads a body that was sent without waiting for 100 Continue, which net/http withholds after the response.
// It takes over the connection, so the response must not be chunked.
func (b *Body) lingerOnConnection(ctx context.Context) {
	conn, buffered, err := b.conn.Hijack()
	if err != nil {
		return
	}
	defer conn.Close()
	left, _ := b.startDrain(LingerTime)
	if left < 0 {
		left = lingerBytes
	}
	if ctx.Err() == nil {
		io.CopyN(io.Discard, buffered, min(left, lingerBytes))
	}
}

// AwaitsContinue reports whether the client is still waiting for 100 Continue.
func (b *Body) AwaitsContinue() bool {
	if b == nil {
		return false
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.expects && !b.read
}

// startDrain sets the deadline for draining the body. It returns the number of bytes left, negative if
// unknown, and an error if no more will come.
func (b *Body) startDrain(wait time.Duration) (left int64, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.err == nil {
		b.conn.SetReadDeadline(time.Now().Add(wait))
	}
	return b.size - b.got, b.err
}

// ErrTooSlow is the response to a body that arrives too slowly or not at all.
var ErrTooSlow = api.StatusProblem(http.StatusRequestTimeout, "the request body did not arrive in time: send it again")

// IsTimeout reports whether err is a read timeout.
func IsTimeout(err error) bool { return errors.Is(err, os.ErrDeadlineExceeded) }

// ErrBody marks an error from reading the request body.
var ErrBody = errors.New("request body interrupted")

// MarkErrors wraps the read errors of src in [ErrBody], to distinguish them from storage errors.
func MarkErrors(src io.Reader) io.Reader { return bodyReader{src} }

type bodyReader struct{ src io.Reader }

func (b bodyReader) Read(p []byte) (int, error) {
	n, err := b.src.Read(p)
	if err != nil && err != io.EOF {
		err = fmt.Errorf("%w: %w", ErrBody, err)
	}
	return n, err
}

// Interrupted returns the client error for a body that ended early or could not be read.
func Interrupted(err error) error {
	if IsTimeout(err) {
		return ErrTooSlow
	}
	if errors.Is(err, ErrUploadRevoked) {
		return ErrUploadRevoked
	}
	return state.Errorf(state.Invalid, "the upload was interrupted, and nothing was saved")
}
