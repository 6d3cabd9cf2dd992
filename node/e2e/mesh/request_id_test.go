package mesh_test

import (
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

// tracerProvider serves every repetition of a test, because tracers stay with the first provider of a process.
var tracerProvider = sync.OnceValue(func() *trace.TracerProvider {
	provider := trace.NewTracerProvider()
	otel.SetTracerProvider(provider)
	otel.SetTextMapPropagator(propagation.TraceContext{})
	return provider
})

// TestRequestIDIsFollowedAcrossNodes finds the id of a request in the log of a node that another one
// asked for its sake, and in those of the tasks that it began.
func TestRequestIDIsFollowedAcrossNodes(t *testing.T) {
	t.Parallel()
	provider := tracerProvider()
	simnet.Run(t, func(t *testing.T) {
		collected := tracetest.NewInMemoryExporter()
		processor := trace.NewSimpleSpanProcessor(collected)
		provider.RegisterSpanProcessor(processor)
		t.Cleanup(func() { provider.UnregisterSpanProcessor(processor) })
		m := nodetest.New(t, 2)
		m.Node(0).Set(m.Node(0).Admin(), map[string]any{"jobs_keep": 24 * 3600}) // then the nodes have agreed on their version
		ana := m.Node(0).User("ana")
		send := func(id, path, kind, body string) {
			t.Helper()
			req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, m.Node(0).URL()+path, strings.NewReader(body))
			if err != nil {
				t.Fatal(err)
			}
			for name, value := range map[string]string{"X-Request-Id": id, "Content-Type": kind, "Authorization": "Bearer " + ana.Token} {
				req.Header.Set(name, value)
			}
			res, err := simnet.Client(t).Do(req)
			if err != nil {
				t.Fatal(err)
			}
			defer res.Body.Close()
			if res.StatusCode != http.StatusOK {
				t.Fatalf("%s: %s", path, res.Status)
			}
		}
		body, kind := e2e.Form(t, "song.mp3", e2e.Generated(t, "song.mp3"))
		send("upload-1", "/upload", kind, body)
		if len(m.Node(1).Logged("request from a node", "path=/chunks/", "req=upload-1")) == 0 {
			t.Error("the second node does not say for which upload it got a chunk")
		}
		steps := map[string]string{} // of the upload -> its trace
		for _, s := range collected.GetSpans() {
			if slices.Contains(s.Attributes, attribute.String("malla.request", "upload-1")) {
				steps[s.Name] = s.SpanContext.TraceID().String()
			}
		}
		if asked := steps["POST /upload"]; asked == "" || steps["PUT /chunks/{ref}"] != asked {
			t.Errorf("the traces of the upload are %v", steps)
		}
		send("convert-1", "/convert", "application/json", `{"input_file":"song.mp3","output_format":"wav"}`)
		nodetest.Eventually(t, "the task says by which request it came", func() error {
			for i := range m.Len() {
				if len(m.Node(i).Logged("task finished", "req=convert-1")) == 1 {
					return nil
				}
			}
			return errors.New("no node does")
		})
	})
}
