package apitest

import (
	"bufio"
	"cmp"
	"context"
	"net/http"
	"strings"
	"testing"
	"time"
)

// EventStream is one open stream of events.
type EventStream struct {
	t      testing.TB
	lines  chan string
	Status int
	Last   string // id of the last event
}

// Next returns the next event of one of those names. It fails the test where the
// stream ends or nothing comes.
func (e *EventStream) Next(names ...string) (name, data string) {
	e.t.Helper()
	id := ""
	timeout := time.After(10 * time.Second)
	for {
		select {
		case line, open := <-e.lines:
			if !open {
				e.t.Fatal("the stream ended")
			}
			switch field, value, _ := strings.Cut(line, ": "); field {
			case "id":
				id = value
			case "event":
				name = value
			case "data":
				data = value
			case "":
				e.Last = cmp.Or(id, e.Last)
				for _, n := range names {
					if n == name {
						return name, data
					}
				}
				id, name, data = "", "", ""
			}
		case <-timeout:
			e.t.Fatalf("no event of %v came", names)
		}
	}
}

// Ends waits for the end of the stream.
func (e *EventStream) Ends() {
	e.t.Helper()
	timeout := time.After(10 * time.Second)
	for {
		select {
		case _, open := <-e.lines:
			if !open {
				return
			}
		case <-timeout:
			e.t.Fatal("the stream does not end")
		}
	}
}

// OpenEvents opens an event stream as a user.
func (r *Rig) OpenEvents(path, as string, header ...string) *EventStream {
	r.T.Helper()
	ctx, cancel := context.WithCancel(r.T.Context())
	r.T.Cleanup(cancel)
	request, err := http.NewRequestWithContext(ctx, "GET", r.URL+path, nil)
	if err != nil {
		r.T.Fatal(err)
	}
	if as != "" {
		request.Header.Set("Authorization", "Bearer "+r.Token(as))
	}
	for i := 0; i+1 < len(header); i += 2 {
		request.Header.Set(header[i], header[i+1])
	}
	res, err := http.DefaultClient.Do(request)
	if err != nil {
		r.T.Fatal(err)
	}
	e := &EventStream{t: r.T, lines: make(chan string), Status: res.StatusCode}
	go func() {
		defer res.Body.Close()
		defer close(e.lines)
		scan := bufio.NewScanner(res.Body)
		for scan.Scan() {
			select {
			case e.lines <- scan.Text():
			case <-ctx.Done():
				return
			}
		}
	}()
	return e
}
