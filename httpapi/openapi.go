package httpapi

import (
	"embed"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/openapi"
	"malla/httpapi/problem"
	"malla/web"
)

// typeSources holds the files that declare request and response types. The comments on their types and
// fields become the descriptions in the OpenAPI document.
//
//go:embed api/accounts.go api/consistency.go api/findings.go api/findings_text.go api/jobs.go api/library.go api/links.go
//go:embed api/matches.go api/media.go api/mesh.go api/node_pause.go api/problem.go api/settings.go api/sources.go api/waiting.go
//go:embed api/wire.go api/zones.go api/early.go api/batches.go api/checks.go api/space.go api/idle.go api/cards.go api/raft.go
//go:embed api/join_codes.go api/preferences.go api/presets.go api/rules.go api/webhooks.go api/shrink.go api/temp_files.go api/plan.go
//go:embed sharing/grants.go settings/settings.go uploads/form.go playback/archive.go
var typeSources embed.FS

// answers holds the responses to the example requests. TestExamples keeps it up to date.
//
//go:embed openapi_answers.json
var answers []byte

// openAPI serves the OpenAPI document.
func (c *call) openAPI() error {
	document, err := c.api.openapi()
	if err != nil {
		return err
	}
	document.ServeHTTP(c.w, c.r)
	return nil
}

// describe builds the OpenAPI document from the route table.
func (a *API) describe() (http.Handler, error) {
	d := openapi.Document{
		Title: "malla", Version: a.cfg.Version, Text: introduction + problemTable(), License: "Apache-2.0",
		Keys: map[string]openapi.SecurityScheme{
			"token":  {In: "header", Text: "The `access_token` from a sign-in, or an API token."},
			"cookie": {In: "cookie", Name: "malla_" + a.cfg.MeshID, Text: "The session cookie that is set at sign-in. Pages from other origins cannot use it."},
			"signed": {In: "query", Name: "s", Text: "The signature in an address from `POST /media/{ref}/url`. Use that address unchanged."},
		},
		Headers: map[string]string{api.IndexHeader: "Index of the mesh state that the response reflects"},
		Refusal: api.Problem{}, Like: map[any]any{state.Limit{}: new(int64)}, Sources: typeSources,
		Groups: headings, Fields: fieldSchemas(), Schemas: a.sharedSchemas(),
	}
	var shown map[string]json.RawMessage // route -> example response
	if err := json.Unmarshal(answers, &shown); err != nil {
		return nil, fmt.Errorf("read example responses: %w", err)
	}
	for _, rt := range a.table.routes {
		if rt.foreign {
			continue
		}
		o := a.operationOf(rt.Route)
		o.Answer = shown[rt.Method+" "+rt.Path]
		d.Operations = append(d.Operations, o)
	}
	text, err := d.JSON()
	if err != nil {
		return nil, fmt.Errorf("describe the API: %w", err)
	}
	return web.Static("application/json", text), nil
}

// operationOf returns the OpenAPI operation of a route.
func (a *API) operationOf(rt endpoint.Route) openapi.Operation {
	o := rt.Doc
	o.Method, o.Path = rt.Method, rt.Path
	o.With = append(a.pathParams(rt.Path), o.With...)
	if rt.Method == http.MethodGet && !statelessRoutes[rt.Path] {
		o.With = append(o.With, consistencyParam)
	}
	if o.Gives == nil {
		o.Gives = api.Done{}
	}
	if o.Keys == nil {
		o.Keys = map[auth.Right][]string{
			auth.User: {"token", "cookie"}, auth.Admin: {"token", "cookie"}, auth.Link: {"token", "cookie", "signed"}, auth.Scraper: {"", "token"},
		}[rt.Right]
	}
	o.More = strings.TrimSpace(o.More + "\n\n" + accessText(rt))
	return o
}

// pathParams returns the path parameters of a route pattern.
func (a *API) pathParams(pattern string) []openapi.Parameter {
	var open []openapi.Parameter
	parts := strings.Split(pattern, "/")
	for i, part := range parts {
		if name := strings.TrimLeft(part, ":*"); name != part {
			open = append(open, openapi.PathParam(name, a.table.pathParams[parts[i-1]]))
		}
	}
	return open
}

// accessText describes who may call a route.
func accessText(rt endpoint.Route) string {
	who := map[auth.Right]string{
		auth.User: "For signed-in users.", auth.Admin: "For administrators.", auth.Link: "For signed-in users, or with a signed address.",
		auth.Scraper: "Requires the token of `--metrics-token`, if one is set.",
	}[rt.Right]
	switch scope := rt.Scope & auth.AnyScope; {
	case who == "", rt.Right == auth.Scraper, scope == auth.AnyScope:
		return who
	case scope == 0:
		return who + " API tokens are not accepted."
	}
	return who + " An API token needs the scope " + rt.Scope.String() + "."
}

// problemTable returns a Markdown table of the problem types.
func problemTable() string {
	known := problem.Kinds()
	slices.SortFunc(known, func(a, b problem.Kind) int {
		return strings.Compare(fmt.Sprint(a.Status, a.Name), fmt.Sprint(b.Status, b.Name))
	})
	text := "\n\n| status | `type` | |\n|---|---|---|\n"
	for _, o := range known {
		text += fmt.Sprintf("| %d | `%s%s` | %s |\n", o.Status, api.ProblemType, o.Name, o.Title)
	}
	return text
}

var consistencyParam = openapi.Query("consistency",
	"How up to date the response must be. `stale`: the node's current state, without waiting. `session`: at least as new as the `X-Malla-Index` that you send. `strong`: includes every change that any node has confirmed",
	[]string{string(api.Stale), string(api.Session), string(api.Strong)})
