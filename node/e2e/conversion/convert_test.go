package conversion_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"malla/httpapi/api"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
	"malla/node/tools/testmedia"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func withSong(t *testing.T, c *api.Client) *api.Client {
	data := testmedia.Noise(1, testmedia.NoiseRate/4)
	must(c.Upload(t.Context(), "a.wav", bytes.NewReader(data), int64(len(data)), nil))
	return c
}

func fieldOf(_ any, err error) string {
	if p := new(api.Problem); errors.As(err, &p) {
		return p.Field
	}
	return "no problem"
}

func TestConvertWithPresetsAndSeveralOutputs(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	node, ctx := nodetest.New(t, 1).Node(0), t.Context()
	root, ana := node.Admin(), withSong(t, node.User("ana"))
	must(root.SavePreset(ctx, api.NewPreset{Name: "Speech", BasedOn: "podcast", Options: json.RawMessage(`{"channels": 1}`), Everybody: true}))
	must(root.SavePreset(ctx, api.NewPreset{Name: "private", Format: "ogg"}))
	if all := must(ana.Presets(ctx)); all[0].Source != api.BuiltInPreset || all[len(all)-1].Name != "Speech" || all[len(all)-2].Source != api.BuiltInPreset {
		t.Errorf("got %+v, want first %q, and speech after the last %q", all, api.BuiltInPreset, api.BuiltInPreset)
	}
	outputs := func(all ...api.Output) api.ConvertRequest {
		return api.ConvertRequest{InputFile: "a.wav", Outputs: all, Metadata: json.RawMessage(`{"order": 17}`)}
	}
	for _, row := range [][2]string{
		{"everybody", fieldOf(ana.SavePreset(ctx, api.NewPreset{Name: "a", Format: "mp3", Everybody: true}))},
		{"name", fieldOf(ana.SavePreset(ctx, api.NewPreset{Name: "phone", Format: "mp3"}))},
		{"name", fieldOf(ana.SavePreset(ctx, api.NewPreset{Name: "a/b", Format: "mp3"}))},
		{"format", fieldOf(ana.SavePreset(ctx, api.NewPreset{Name: "a", Format: "doc"}))},
		{"outputs[1].preset", fieldOf(ana.Convert(ctx, outputs(api.Output{OutputFormat: "flac"}, api.Output{Preset: "private"})))},
		{"outputs[1].options.bitrate", fieldOf(ana.Convert(ctx, outputs(api.Output{OutputFormat: "flac"}, api.Output{Preset: "speech", Options: json.RawMessage(`{"bitrate": "x"}`)})))},
		{"metadata", fieldOf(ana.Convert(ctx, api.ConvertRequest{InputFile: "a.wav", Preset: "speech", Metadata: json.RawMessage(`{"a": "` + strings.Repeat("x", 2048) + `"}`)}))},
	} {
		if row[0] != row[1] {
			t.Errorf("got an error for %q, want %q", row[1], row[0])
		}
	}
	queued := must(ana.Convert(ctx, outputs(api.Output{OutputFormat: "flac"}, api.Output{Preset: "speech", Options: json.RawMessage(`{"bitrate": "64k"}`)}))).Jobs
	job := must(ana.WaitJob(ctx, queued[1].JobID, nil))
	if len(must(ana.Jobs(ctx, "", 0))) != 2 || job.Status != api.Completed || string(job.Metadata) != `{"order":17}` || string(job.Options) != `{"bitrate":"64k","channels":1,"loudness":-16}` {
		t.Errorf("got %+v with %s", job, job.Options)
	}
	if public := must(node.Client().Jobs(ctx, "", 0)); public[0].Metadata != nil {
		t.Error("anybody can read the metadata")
	}
}

// lossy loses the response to the first request for a conversion.
type lossy struct{ lost atomic.Bool }

func (l *lossy) RoundTrip(req *http.Request) (*http.Response, error) {
	res, err := http.DefaultTransport.RoundTrip(req)
	if err == nil && req.URL.Path == "/convert" && !l.lost.Swap(true) {
		res.Body.Close()
		return nil, errors.New("the connection broke")
	}
	return res, err
}

func TestConvertWithAnIdempotencyKey(t *testing.T) {
	t.Parallel()
	m, ctx := nodetest.New(t, 2), t.Context()
	ana, bob := withSong(t, m.Node(0).User("ana")), withSong(t, m.Node(0).User("bob"))
	ana.HTTP = &http.Client{Transport: &lossy{}}
	ask := api.ConvertRequest{InputFile: "a.wav", OutputFormat: "mp3", Options: json.RawMessage(`{"bitrate": "64k", "channels": 1}`), IdempotencyKey: "k"}
	first := must(ana.Convert(ctx, ask))
	must(ana.Delete(ctx, "a.wav"))
	ask.Options = json.RawMessage(`{"channels":1,"bitrate":"64k"}`)
	if again := must(ana.At(m.Node(1).URL()).Convert(ctx, ask)); again.JobID != first.JobID || len(must(ana.Jobs(ctx, "", 0))) != 1 {
		t.Errorf("got %+v, want only %+v", again, first)
	}
	if must(bob.Convert(ctx, ask)).JobID == first.JobID {
		t.Error("another user has got the job")
	}
	if ask.OutputFormat = "ogg"; fieldOf(bob.Convert(ctx, ask)) != api.IdempotencyHeader {
		t.Error("the key was accepted with another body")
	}
}

func TestConvertRepeatsAnIncompleteRequest(t *testing.T) {
	t.Parallel()
	var keys []string
	mesh := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		keys = append(keys, r.Header.Get(api.IdempotencyHeader))
		json.NewEncoder(w).Encode(api.Converting{OK: true, Incomplete: len(keys) == 1})
	}))
	defer mesh.Close()
	if answer := must((&api.Client{Base: mesh.URL}).Convert(t.Context(), api.ConvertRequest{})); answer.Incomplete || len(keys) != 2 || keys[0] != keys[1] {
		t.Errorf("got %+v after requests with the keys %q", answer, keys)
	}
}
