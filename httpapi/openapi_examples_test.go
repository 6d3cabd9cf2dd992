package httpapi_test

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

	"malla/cluster/state"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/openapi"
)

var update = flag.Bool("update", false, "keep the answers to the examples as those that the document shows")

// beforehand is what has to happen before some examples, or what they need besides.
var beforehand = map[string]func(r *apitest.Rig, q *apitest.Request){
	"POST /auth/setup": func(_ *apitest.Rig, q *apitest.Request) { q.As = "" },
	"POST /auth/reset": func(r *apitest.Rig, q *apitest.Request) {
		link := apitest.Read[api.Link](r.Do(apitest.Request{Method: "POST", Path: "/users/ana/reset", As: "root", Body: struct{}{}}).Want(200)).URL
		words, _ := url.ParseQuery(link[strings.Index(link, "#")+1:])
		q.Body = api.ResetPassword{Token: words.Get("reset"), Password: "battery staple"}
	},
	"POST /users/:id/restore": func(r *apitest.Rig, _ *apitest.Request) {
		r.Do(apitest.Request{Method: "DELETE", Path: "/users/ana", As: "root"}).Want(200)
	},
	"POST /users/:id/erase": func(r *apitest.Rig, _ *apitest.Request) {
		r.Do(apitest.Request{Method: "DELETE", Path: "/users/ana", As: "root"}).Want(200)
	},
	"DELETE /cluster/join-codes/:id": func(r *apitest.Rig, q *apitest.Request) {
		q.Path = "/cluster/join-codes/" +
			apitest.Read[api.JoinCode](r.Do(apitest.Request{Method: "POST", Path: "/cluster/join-codes", As: "root"}).Want(200)).ID
	},
	"DELETE /invitations/:id": func(r *apitest.Rig, q *apitest.Request) {
		q.Path = "/invitations/" +
			apitest.Read[api.Invitation](r.Do(apitest.Request{Method: "POST", Path: "/invitations", As: "root", Body: struct{}{}}).Want(200)).ID
	},
	"POST /convert":          func(r *apitest.Rig, _ *apitest.Request) { r.Put("ana", "song.wav", "sound") },
	"POST /convert/plan":     func(r *apitest.Rig, _ *apitest.Request) { r.Put("ana", "song.wav", "sound") },
	"POST /convert/outcomes": func(r *apitest.Rig, _ *apitest.Request) { r.Put("ana", "song.wav", "sound") },
	"POST /jobs/:id/retry": func(r *apitest.Rig, q *apitest.Request) {
		r.Do(apitest.Request{Method: "DELETE", Path: strings.TrimSuffix(q.Path, "/retry"), As: "ana"}).Want(200)
	},
	"DELETE /trash": func(_ *apitest.Rig, q *apitest.Request) { q.Path += "?confirm=true" },
	"POST /upload": func(r *apitest.Rig, q *apitest.Request) {
		body, kind := apitest.Form(r.T, "song.mp3", "sound")
		q.Body, q.Header = body, []string{"Content-Type", kind}
	},
	"POST /files/": func(_ *apitest.Rig, q *apitest.Request) {
		q.Body, q.Header =
			"sound", []string{"Tus-Resumable", "1.0.0", "Content-Type", api.OffsetType, "Upload-Length", "5", "Upload-Metadata", "filename YS5tcDM="}
	},
	"PATCH /files/:id": func(_ *apitest.Rig, q *apitest.Request) {
		q.Body, q.Header = "0123456789", []string{"Tus-Resumable", "1.0.0", "Content-Type", api.OffsetType, "Upload-Offset", "0"}
	},
	"PUT /files/:id/tail": func(r *apitest.Rig, q *apitest.Request) {
		header := []string{"Tus-Resumable", "1.0.0", "Upload-Length", "10", "Upload-Metadata", "filename YS5ta3Y=,temporary dHJ1ZQ=="}
		q.Path, q.Body = r.Do(apitest.Request{Method: "POST", Path: "/files/", As: "ana", Header: header}).Want(201).Header.Get("Location")+"/tail", "89"
	},
	"POST /w/:token/files": func(r *apitest.Rig, q *apitest.Request) {
		_, token := r.AddShare("ana", api.NewShare{Inbox: true, ShareTerms: api.ShareTerms{Room: new(int64(1000))}})
		q.Path, q.Body = "/w/"+token+"/files?name=song.mp3", "sound"
	},
	"GET /events": func(_ *apitest.Rig, q *apitest.Request) { q.Method = "HEAD" }, // a stream would not end
}

// unanswered are routes that need another service (see package accounts), or always refuse.
var unanswered = []string{"POST /auth/provider", "PUT /auth/provider", "DELETE /library"}

// TestExamples asks every route of a real API for what its example in the document says.
// That the answers are those of the document, documented looks at.
func TestExamples(t *testing.T) {
	d := apitest.OpenAPI(t)
	answers := map[string]json.RawMessage{}
	for _, rt := range routes(t) {
		name := rt.Method + " " + rt.Path
		if slices.Contains(unanswered, name) || isOff(rt) {
			continue
		}
		bodies := d.Paths[openapi.PathTemplate(rt.Path)][strings.ToLower(rt.Method)].RequestBody.Content
		for _, kind := range append(slices.Sorted(maps.Keys(bodies)), "")[:max(1, len(bodies))] {
			t.Run(name+" "+kind, func(t *testing.T) {
				p := example(t, rt, kind, bodies[kind].Examples.Example.Value)
				if p.Status >= 400 {
					t.Fatalf("%s: %d %s, want p.Status less than 400", p.What, p.Status, p.Body)
				}
				if rt.Method != "HEAD" && strings.HasPrefix(p.Header.Get("Content-Type"), "application/json") && rt.Path != "/openapi.json" {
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
func example(t *testing.T, rt endpoint.Route, kind string, body json.RawMessage) *apitest.Reply {
	r := apitest.New(t, func(c *httpapi.Config) {
		c.Backup = func(_ context.Context, w io.Writer, _ bool) error {
			_, err := io.WriteString(w, "a backup")
			return err
		}
		c.BeginEarly = func(context.Context, state.Upload, string, io.Reader) (int64, error) { return 0, nil }
	})
	q := aRequest(r, rt)
	if q.As = "ana"; rt.Right == auth.Admin {
		q.As = "root"
	}
	r.Upgrade()
	if body != nil {
		var v any
		if err := json.Unmarshal(body, &v); err != nil {
			t.Fatal(err)
		}
		q.Header = []string{"Content-Type", kind}
		switch fields, _ := v.(map[string]any); {
		case kind == "application/x-www-form-urlencoded":
			words := url.Values{}
			for name, value := range fields {
				words.Set(name, strings.Trim(fmt.Sprint(value), "[]"))
			}
			q.Body = words.Encode()
		case fields == nil:
			q.Body = v
		default:
			q.Body, q.Header = string(body), nil
		}
	}
	if f := beforehand[rt.Method+" "+rt.Path]; f != nil {
		f(r, &q)
	}
	return r.Do(signedFor(r, rt, q))
}

// short is an answer as the document shows it: tokens are long.
func short(t *testing.T, p *apitest.Reply) json.RawMessage {
	var v any
	p.Read(&v)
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
	d := apitest.OpenAPI(t)
	some := &apitest.Document{Resolved: map[string]*jsonschema.Resolved{}}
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
				if err := some.Check(body.Schema, body.Examples.Example.Value); err != nil {
					t.Errorf("%s %s shows another answer (%s) than there is: %v. Make them anew: go test ./httpapi -run TestExamples -args -update",
						method, address, status, err)
				}
			}
		}
	}
}
