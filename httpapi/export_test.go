package httpapi

import (
	"malla/cluster/state"
	"malla/httpapi/endpoint"
	"malla/httpapi/transfer"
)

// PacedWriter returns the writer that a long response would use.
func (a *API) PacedWriter(allowed func(*state.View) bool) *transfer.Writer {
	return (&call{api: a}).PacedWriter(allowed)
}

// Sets of routes that get special treatment.
var (
	ServedWhenIsolated = servedWhenIsolated
	SameOriginRoutes   = sameOriginRoutes
)

// Routes returns all routes. foreign has the names, such as "GET /s3", of those that the OpenAPI document leaves out.
func (a *API) Routes() (all []endpoint.Route, foreign map[string]bool) {
	foreign = map[string]bool{}
	for _, rt := range a.table.routes {
		all, foreign[rt.Method+" "+rt.Path] = append(all, rt.Route), rt.foreign
	}
	return all, foreign
}
