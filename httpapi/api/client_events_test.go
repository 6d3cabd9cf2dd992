package api_test

import (
	"errors"
	"testing"

	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestClientFollowsEvents(t *testing.T) {
	r := apitest.New(t)
	c := &api.Client{Base: r.URL, Token: r.Token("ana")}
	stop := errors.New("enough")
	added := false
	err := c.Events(t.Context(), "", func(e api.Event) error {
		switch e.Name {
		case "ready":
			r.Put("ana", "song.mp3", "sound")
		case "media":
			if added {
				return nil // what the job is made of
			}
			m, deleted, err := e.Media()
			if err != nil || m.Name != "song.mp3" || deleted || e.ID == "" {
				t.Errorf("%+v %v %v", m, deleted, err)
			}
			added = true
			r.Queue("ana", "song.mp3")
		case "job":
			if j, err := e.Job(); err != nil || j.Status != api.Pending {
				t.Errorf("%+v %v, want Status %q", j, err, api.Pending)
			}
			return stop
		}
		return nil
	})
	if !errors.Is(err, stop) || !added {
		t.Error(err)
	}
}
