package dav_test

import (
	"context"
	"testing"
	"time"

	"malla/httpapi"
	"malla/httpapi/apitest"
)

// A busyLog confirms reads only for callers that would wait two seconds.
type busyLog struct{ *apitest.Log }

func (l busyLog) ReadIndex(ctx context.Context) (uint64, error) {
	if end, ok := ctx.Deadline(); ok && time.Until(end) < 2*time.Second {
		return 0, context.DeadlineExceeded
	}
	return l.Log.ReadIndex(ctx)
}

func TestBusyMeshDelaysAChangeButNotARead(t *testing.T) {
	r := apitest.New(t, func(c *httpapi.Config) { c.Proposer = busyLog{c.Proposer.(*apitest.Log)} })
	key := r.AppKey("ana", true)
	r.DAV(key, "PUT", "a.txt", "text").Want(201)
	r.DAV(key, "COPY", "a.txt", "", "Destination", "/dav/b.txt").Want(201)
	r.DAV(key, "GET", "c.txt", "").Want(503)
	r.DAV(key, "PROPFIND", "c.txt", "", "Depth", "0").Want(503)
}
