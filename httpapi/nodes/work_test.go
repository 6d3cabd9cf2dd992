package nodes_test

import (
	"testing"

	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestForWhomTheMeshWorks(t *testing.T) {
	r := apitest.New(t)
	r.Put("ana", "song.mp3", "sound")
	r.Put("bob", "song.mp3", "sound")
	r.Queue("bob", "song.mp3")
	list := apitest.Read[struct{ Users []api.UserWork }](r.Do(apitest.Request{Method: "GET", Path: "/cluster/work", As: "root"}).Want(200)).Users
	if len(list) != 1 || list[0] != (api.UserWork{Username: "bob", Waiting: 1}) {
		t.Errorf("there is %+v", list)
	}
}
