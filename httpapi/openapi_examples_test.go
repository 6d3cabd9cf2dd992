package httpapi

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"maps"
	"net/url"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/jsonschema-go/jsonschema"

	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/openapi"
)

var update = flag.Bool("update", false, "keep the answers to the examples as those that the document shows")

// beforehand is what has to happen before some examples, or what they need besides.
var beforehand = map[string]func(r *rig, q *req){
	"POST /auth/setup": func(_ *rig, q *req) { q.as = "" },
	"POST /auth/reset": func(r *rig, q *req) {
		link := read[api.Link](r.do(req{method: "POST", path: "/users/ana/reset", as: "root", body: struct{}{}}).want(200)).URL
		words, _ := url.ParseQuery(link[strings.Index(link, "#")+1:])
		q.body = api.ResetPassword{Token: words.Get("reset"), Password: "battery staple"}
	},
	"POST /users/:id/restore": func(r *rig, _ *req) { r.do(req{method: "DELETE", path: "/users/ana", as: "root"}).want(200) },
	"POST /users/:id/erase":   func(r *rig, _ *req) { r.do(req{method: "DELETE", path: "/users/ana", as: "root"}).want(200) },
	"DELETE /cluster/join-codes/:id": func(r *rig, q *req) {
		q.path = "/cluster/join-codes/" + read[api.JoinCode](r.do(req{method: "POST", path: "/cluster/join-codes", as: "root"}).want(200)).ID
	},
	"DELETE /invitations/:id": func(r *rig, q *req) {
		q.path = "/invitations/" + read[api.Invitation](r.do(req{method: "POST", path: "/invitations", as: "root", body: struct{}{}}).want(200)).ID
	},
	"POST /convert": func(r *rig, _ *req) { r.put("ana", "song.wav", "sound") },
	"POST /jobs/:id/retry": func(r *rig, q *req) {
		r.do(req{method: "DELETE", path: strings.TrimSuffix(q.path, "/retry"), as: "ana"}).want(200)
	},
	"DELETE /trash": func(_ *rig, q *req) { q.path += "?confirm=true" },
	"POST /upload": func(r *rig, q *req) {
		body, kind := form(r.t, "song.mp3", "sound")
		q.body, q.header = body, []string{"Content-Type", kind}
	},
	"POST /files/": func(_ *rig, q *req) {
		q.body, q.header = "sound", []string{"Tus-Resumable", "1.0.0", "Content-Type", api.OffsetType, "Upload-Length", "5", "Upload-Metadata", "filename YS5tcDM="}
	},
	"PATCH /files/:id": func(_ *rig, q *req) {
		q.body, q.header = "0123456789", []string{"Tus-Resumable", "1.0.0", "Content-Type", api.OffsetType, "Upload-Offset", "0"}
	},
	"POST /w/:token/files": func(r *rig, q *req) {
		_, token := r.made("ana", api.NewShare{Inbox: true, ShareTerms: api.ShareTerms{Room: new(int64(1000))}})
		q.path, q.body = "/w/"+token+"/files?name=song.mp3", "sound"
	},
	"GET /events": func(_ *rig, q *req) { q.method = "HEAD" }, // a stream would not end
}

// unanswered are routes that need another service (see provider_test.go), are off by default, or always refuse.
var unanswered = []string{"POST /auth/provider", "PUT /auth/provider", "DELETE /library", "GET /jellyfin/*path", "POST /jellyfin/*path", "DELETE /jellyfin/*path"}

// TestExamples asks every route of a real API for what its example in the document says.
// That the answers are those of the document, documented looks at.
func TestExamples(t *testing.T) {
	d, err := theDocument()
	if err != nil {
		t.Fatal(err)
	}
	answers := map[string]json.RawMessage{}
	for _, rt := range routes() {
		name := rt.method + " " + rt.path
		if slices.Contains(unanswered, name) {
			continue
		}
		bodies := d.Paths[openapi.PathTemplate(rt.path)][strings.ToLower(rt.method)].RequestBody.Content
		for _, kind := range append(slices.Sorted(maps.Keys(bodies)), "")[:max(1, len(bodies))] {
			t.Run(name+" "+kind, func(t *testing.T) {
				p := example(t, rt, kind, bodies[kind].Examples.Example.Value)
				if p.status >= 400 {
					t.Fatalf("%s: %d %s", p.what, p.status, p.body)
				}
				if rt.method != "HEAD" && strings.HasPrefix(p.header.Get("Content-Type"), "application/json") && rt.path != "/openapi.json" {
					answers[name] = short(t, p)
				}
			})
		}
	}
	if *update {
		text, err := json.MarshalIndent(answers, "", "\t")
		if err == nil {
			err = os.WriteFile("openapi_answers.json", append(text, '\n'), 0o644)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// example asks a route for what an example says.
func example(t *testing.T, rt route, kind string, body json.RawMessage) *reply {
	r := newRig(t, func(c *Config) {
		c.Backup = func(_ context.Context, w io.Writer, _ bool) error {
			_, err := io.WriteString(w, "a backup")
			return err
		}
	})
	q := r.aRequest(rt)
	if q.as = "ana"; rt.right == auth.Admin {
		q.as = "root"
	}
	r.upgraded()
	if body != nil {
		var v any
		if err := json.Unmarshal(body, &v); err != nil {
			t.Fatal(err)
		}
		q.header = []string{"Content-Type", kind}
		switch fields, _ := v.(map[string]any); {
		case kind == "application/x-www-form-urlencoded":
			words := url.Values{}
			for name, value := range fields {
				words.Set(name, strings.Trim(fmt.Sprint(value), "[]"))
			}
			q.body = words.Encode()
		case fields == nil:
			q.body = v
		default:
			q.body, q.header = string(body), nil
		}
	}
	if f := beforehand[rt.method+" "+rt.path]; f != nil {
		f(r, &q)
	}
	return r.do(r.signedFor(rt, q))
}

// short is an answer as the document shows it: tokens are long.
func short(t *testing.T, p *reply) json.RawMessage {
	var v any
	p.read(&v)
	text, err := json.Marshal(shorter(v))
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func shorter(v any) any {
	switch v := v.(type) {
	case map[string]any:
		for name, value := range v {
			v[name] = shorter(value)
		}
	case []any:
		for i, value := range v {
			v[i] = shorter(value)
		}
	case string:
		if len(v) > 160 {
			return v[:20] + "…"
		}
	}
	return v
}

// TestAnswersInTheDocument holds the answers that it shows to what is answered today. They
// may lack what came since.
func TestAnswersInTheDocument(t *testing.T) {
	d, err := theDocument()
	if err != nil {
		t.Fatal(err)
	}
	some := &described{resolved: map[string]*jsonschema.Resolved{}}
	some.Components.Schemas = map[string]*jsonschema.Schema{}
	for name, s := range d.Components.Schemas {
		loose := *s
		loose.Required = nil
		some.Components.Schemas[name] = &loose
	}
	for address, methods := range d.Paths {
		for method, o := range methods {
			for status, answer := range o.Responses {
				body := answer.Content["application/json"]
				if body.Examples.Example.Value == nil {
					continue
				}
				if err := some.check(body.Schema, body.Examples.Example.Value); err != nil {
					t.Errorf("%s %s shows another answer (%s) than there is: %v. Make them anew: go test ./httpapi -run TestExamples -args -update", method, address, status, err)
				}
			}
		}
	}
}
