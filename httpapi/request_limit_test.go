package httpapi_test

import (
	"strings"
	"testing"
	"time"

	"malla/httpapi/apitest"
)

func TestRequestsAMinute(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	r.Token("ana")
	r.Do(apitest.Request{Method: "PATCH", Path: "/users/ana", As: "root", Body: map[string]any{"limits": map[string]any{"requests": 2}}}).Want(200)
	ask := func(status int) {
		t.Helper()
		r.Do(apitest.Request{Method: "GET", Path: "/usage", As: "ana"}).Want(status)
	}
	ask(200)
	ask(200)
	ask(429)
	r.Do(apitest.Request{Method: "GET", Path: "/usage", As: "root"}).Want(200)
	r.Clock.Advance(time.Minute)
	ask(200)
	for field, bad := range map[string]any{"color": 2, "bytes": "50GB", "limit_requests": 0} {
		r.Do(apitest.Request{
			Method: "PATCH", Path: "/users/ana", As: "root",
			Body: map[string]any{"role": "admin", "limits": map[string]any{strings.TrimPrefix(field, "limit_"): bad}},
		}).Refused(400, field)
	}
	r.Do(apitest.Request{Method: "PATCH", Path: "/settings", As: "root", Body: map[string]any{"limit_requests": 1}}).Want(200)
	for range 3 {
		r.Do(apitest.Request{Method: "GET", Path: "/usage", As: "root"}).Want(200) // else nobody could mend that
	}
}
