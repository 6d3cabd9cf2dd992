package httpapi_test

import (
	"context"
	"testing"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"malla/httpapi/apitest"
)

func TestTracesAreKeptOnlyForAdministrators(t *testing.T) {
	kept := tracetest.NewInMemoryExporter()
	traces := trace.NewTracerProvider(trace.WithSyncer(kept), trace.WithSampler(trace.ParentBased(trace.NeverSample())))
	t.Cleanup(func() { traces.Shutdown(context.Background()) })
	otel.SetTracerProvider(traces)
	otel.SetTextMapPropagator(propagation.TraceContext{})
	r := apitest.New(t)
	for _, row := range []struct {
		as   string
		kept int
	}{{"", 0}, {"ana", 0}, {"root", 1}} {
		if row.as != "" {
			r.Token(row.as)
		}
		kept.Reset()
		r.Do(apitest.Request{
			Method: "GET", Path: "/health", As: row.as,
			Header: []string{"Traceparent", "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"},
		}).Want(200)
		if n := len(kept.GetSpans()); n != row.kept {
			t.Errorf("%q has %d traces kept, want %d", row.as, n, row.kept)
		}
	}
}
