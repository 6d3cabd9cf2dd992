package sources_test

import (
	"strings"
	"testing"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestServedFoldersAreForTheirOwnerAndAdministrators(t *testing.T) {
	for as, want := range map[string]bool{"ana": true, "root": true, "bob": false} {
		r := apitest.New(t)
		r.Upgrade()
		r.PutAt("ana", "Pinned/a.mp3", "sound")
		apitest.Step("POST", "/pins", "ana", api.NewPin{Folder: new("Pinned")})(r)
		r.Log.Must(t, state.AddSource{Source: state.Source{ID: "s", Node: "n1", Dir: "/mnt/a", As: "Served", Owner: r.User("ana").ID}})
		for path, name := range map[string]string{"/zones": "Served", "/pins": "Pinned"} {
			if got := strings.Contains(string(r.Do(apitest.Request{Method: "GET", Path: path, As: as}).Want(200).Body), name); got != want {
				t.Errorf("%s sees the folder in %s: got %v, want %v", as, path, got, want)
			}
		}
		if got := apitest.At(r.Subsonic(as, r.AppPassword(as).Get("p"), "startScan"), "scanStatus.scanning"); got != want {
			t.Errorf("%s starts a scan: got %v, want %v", as, got, want)
		}
	}
}
