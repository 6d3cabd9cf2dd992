package transcode

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"malla/httpapi/api"
)

func TestCardTipComesOnceAndOnlyForACardThatWorks(t *testing.T) {
	encoders := ""
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.WriteString(w, `{"nodes": [{"id": "n1", "self": true, "hardware_encoders": [`+encoders+`]}]}`)
		if r.URL.Path == "/nodes/n1/cards" { // it now tests them
			encoders = `"hevc_nvenc"`
		}
	}))
	defer node.Close()
	mesh, dir, began := Mesh{Client: &api.Client{Base: node.URL}, Temporary: true}, t.TempDir(), time.Now()
	film, song := api.Job{FPS: 20, StartedAt: began}, api.Job{StartedAt: began}
	chosen := api.Job{FPS: 20, StartedAt: began, Options: []byte(`{"encoder":"software"}`)}

	tip := newCardTip(dir)
	for i, row := range []struct {
		name string
		job  api.Job
		want bool
	}{{"just begun", film, false}, {"not tested yet", film, false}, {"a song", song, false}, {"the user has chosen", chosen, false}, {"due", film, true}} {
		if got := tip.isDue(t.Context(), mesh, row.job, began.Add(time.Duration(i)*time.Minute)); got != row.want {
			t.Errorf("%s: got %v, want %v", row.name, got, row.want)
		}
	}
	if newCardTip(dir).isDue(t.Context(), mesh, film, began.Add(time.Hour)) {
		t.Error("the next command tells the user again")
	}
}
