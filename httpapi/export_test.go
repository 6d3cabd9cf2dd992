package httpapi

import (
	"malla/cluster/state"
	"malla/httpapi/transfer"
)

// PacedWriter returns the writer that a long response would use.
func (a *API) PacedWriter(allowed func(*state.View) bool) *transfer.Writer {
	return (&call{api: a}).PacedWriter(allowed)
}
