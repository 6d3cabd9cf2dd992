package httpapi

import (
	"testing"

	"malla/httpapi/api"
)

func TestForWhomTheMeshWorks(t *testing.T) {
	r := newRig(t)
	r.put("ana", "song.mp3", "sound")
	r.put("bob", "song.mp3", "sound")
	r.queue("bob", "song.mp3")
	list := read[struct{ Users []api.UserWork }](r.do(req{method: "GET", path: "/cluster/work", as: "root"}).want(200)).Users
	if len(list) != 1 || list[0] != (api.UserWork{Username: "bob", Waiting: 1}) {
		t.Errorf("there is %+v", list)
	}
}
