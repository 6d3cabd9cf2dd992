package metadata

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"time"

	"malla/blobs/retry"
)

const (
	maxResponse    = 10 << 20 // bytes
	maxRedirects   = 5
	requestTimeout = time.Minute
	maxRetryAfter  = 24 * time.Hour
)

var (
	// errUnusable means that asking again will not help: the thing does not exist, is too large,
	// or is on another host.
	errUnusable = errors.New("no usable answer")
	errRefused  = errors.New("the service refuses the key")
)

// A client sends requests to one host, within its rate limit. Its errors never contain the query or
// the headers, where the key is.
type client struct {
	base      string // scheme and host
	files     string // another scheme and host that redirects may lead to, including subdomains; may be empty
	interval  time.Duration
	transport http.RoundTripper // nil: the default

	mu   sync.Mutex // guards the field below
	next time.Time  // earliest time of the next request
}

type request struct {
	path   string
	query  url.Values
	agent  string
	bearer string // may be empty
}

// get returns the body of a successful response.
func (c *client) get(ctx context.Context, r request) ([]byte, error) {
	if err := c.awaitTurn(ctx); err != nil {
		return nil, err
	}
	data, err := c.send(ctx, r)
	c.delay(c.interval) // the service counts from the arrival, which a slow connection delays
	if withURL, ok := errors.AsType[*url.Error](err); ok {
		err = withURL.Err
	}
	if err != nil {
		return nil, fmt.Errorf("ask %s: %w", c.base, err)
	}
	return data, nil
}

// getJSON decodes a response into v. Fields of an unexpected type stay empty, because one changed
// field must not lose the rest.
func (c *client) getJSON(ctx context.Context, r request, v any) error {
	data, err := c.get(ctx, r)
	if err != nil {
		return err
	}
	err = json.Unmarshal(data, v)
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); err == nil || ok && wrong.Field != "" {
		return nil
	}
	return fmt.Errorf("read the answer of %s: %w", c.base, err)
}

func (c *client) send(ctx context.Context, r request) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, c.base+r.path, nil)
	if err != nil {
		return nil, err
	}
	req.URL.RawQuery = r.query.Encode()
	req.Header.Set("User-Agent", r.agent)
	if r.bearer != "" {
		req.Header.Set("Authorization", "Bearer "+r.bearer)
	}
	res, err := (&http.Client{Transport: c.transport, Timeout: requestTimeout, CheckRedirect: c.checkRedirect}).Do(req)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	switch status := res.StatusCode; {
	case status == http.StatusUnauthorized:
		return nil, errRefused
	case status == http.StatusTooManyRequests || status >= http.StatusInternalServerError:
		c.delay(retryAfter(res.Header.Get("Retry-After"), time.Now()))
		return nil, fmt.Errorf("status %d", status)
	case status == http.StatusForbidden && len(r.query) > 0: // a blocked client, which says nothing about the title
		return nil, fmt.Errorf("status %d", status)
	case status != http.StatusOK:
		return nil, fmt.Errorf("%w: status %d", errUnusable, status)
	}
	data, err := io.ReadAll(io.LimitReader(res.Body, maxResponse+1))
	if len(data) > maxResponse {
		return nil, fmt.Errorf("%w: more than %d bytes", errUnusable, maxResponse)
	}
	return data, err
}

// checkRedirect allows only the service's own hosts, so that it cannot send a node into the home
// network.
func (c *client) checkRedirect(req *http.Request, via []*http.Request) error {
	scheme, host, _ := strings.Cut(c.files, "://")
	switch to := req.URL; {
	case len(via) > maxRedirects:
		return fmt.Errorf("%w: too many redirects", errUnusable)
	case to.Scheme+"://"+to.Host == c.base:
	case host != "" && (to.Host == host || strings.HasSuffix(to.Host, "."+host)):
		to.Scheme = scheme // never plain HTTP instead of HTTPS
	default:
		return fmt.Errorf("%w: redirect to another host", errUnusable)
	}
	return nil
}

// awaitTurn blocks until the rate limit allows a request.
func (c *client) awaitTurn(ctx context.Context) error {
	for {
		c.mu.Lock()
		wait := time.Until(c.next)
		if wait <= 0 {
			c.next = time.Now().Add(c.interval)
		}
		c.mu.Unlock()
		if wait <= 0 {
			return nil
		}
		if !retry.Sleep(ctx, wait) {
			return ctx.Err()
		}
	}
}

// delay holds back all requests for at least d.
func (c *client) delay(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if until := time.Now().Add(d); until.After(c.next) {
		c.next = until
	}
}

// retryAfter parses the header Retry-After, which has seconds or a date (RFC 9110, section 10.2.3).
func retryAfter(header string, now time.Time) time.Duration {
	if at, err := http.ParseTime(header); err == nil {
		return min(max(at.Sub(now), 0), maxRetryAfter)
	}
	seconds, _ := strconv.ParseUint(header, 10, 31)
	return min(time.Duration(seconds)*time.Second, maxRetryAfter)
}
