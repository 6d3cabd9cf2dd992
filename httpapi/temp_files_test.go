package httpapi_test

import (
	"archive/zip"
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/httpapi/auth"
)

func addTempFile(r *apitest.Rig, name string) api.TempFile {
	return apitest.Read[api.TempFile](r.Do(apitest.Request{Method: "POST", Path: "/temp-files?name=" + name, As: "ana", Body: "sound"}).Want(200))
}

func signedAddress(r *apitest.Rig, path string) string {
	return apitest.Read[api.SignedURL](r.Do(apitest.Request{Method: "POST", Path: path + "/url", As: "ana"}).Want(200)).URL
}

func TestTempFileHasASignedAddress(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	one, other := addTempFile(r, "one.wav"), addTempFile(r, "other.wav")
	address := signedAddress(r, one.URL)
	if got := r.Do(apitest.Request{Method: "GET", Path: address}).Want(200).Body; string(got) != "sound" {
		t.Errorf("got %q, want the file", got)
	}
	r.Do(apitest.Request{Method: "GET", Path: strings.Replace(address, one.ID, other.ID, 1)}).Want(403)
	r.Clock.Advance(auth.LinkTime(0) + time.Minute)
	r.Do(apitest.Request{Method: "GET", Path: address}).Want(403)
}

func TestTempFileIsKeptOnce(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	there := r.Put("ana", "same.wav", "sound")
	fresh, same := addTempFile(r, "new.wav"), addTempFile(r, "same.wav")
	for range 2 {
		for path, want := range map[string]api.KeptFile{fresh.URL: {ID: fresh.ID, Name: "new.wav"}, same.URL: {ID: there.ID, Name: "same.wav"}} {
			r.Do(apitest.Request{Method: "POST", Path: path + "/keep", As: "bob"}).Want(404)
			if got := apitest.Read[api.KeptFile](r.Do(apitest.Request{Method: "POST", Path: path + "/keep", As: "ana"}).Want(200)); got != want {
				t.Errorf("got %v, want %v", got, want)
			}
		}
	}
	if n := r.Log.View().CountMedia(r.User("ana").ID, ""); n != 2 {
		t.Errorf("got %d items, want 2", n)
	}
}

func TestBatchHasItsResultsInOneZipFile(t *testing.T) {
	r := apitest.New(t)
	ask := api.ConvertRequest{OutputFormat: "mp3", Batch: "b"}
	for _, name := range []string{"a.wav", "b.wav", "c.wav"} {
		ask.InputFiles = append(ask.InputFiles, r.Put("ana", name, "sound of "+name).ID)
	}
	convert := apitest.Request{Method: "POST", Path: "/convert", As: "ana", Body: ask}
	r.Do(convert).Refused(400, "batch")
	r.Do(apitest.Request{Method: "POST", Path: "/temp-files/any/keep", As: "ana"}).Want(409)
	r.Upgrade()
	jobs := apitest.Read[api.Converting](r.Do(convert).Want(200)).Jobs
	r.Do(apitest.Request{Method: "POST", Path: "/batches/b/url", As: "ana"}).Want(409)
	for i, notes := range [][]state.Note{{{Code: "ends_early"}}, nil} {
		r.Assign(jobs[i].JobID)
		r.Finish(jobs[i].JobID, "result of "+jobs[i].JobID, notes...)
	}
	r.Do(apitest.Request{Method: "DELETE", Path: "/batches/b", As: "ana"}).Want(200)
	r.Do(apitest.Request{Method: "DELETE", Path: "/media/a_converted.mp3", As: "ana"}).Want(200)
	list := func() []api.Batch {
		return apitest.Read[api.BatchList](r.Do(apitest.Request{Method: "GET", Path: "/batches", As: "ana"}).Want(200)).Batches
	}
	if all := list(); len(all) != 1 || all[0].Jobs != 3 || all[0].Completed != 2 || all[0].Canceled != 1 || all[0].Results != 1 || all[0].Flawed != 1 {
		t.Errorf("got %+v, want three jobs: two completed, one of them flawed, one canceled, and one result", all)
	}
	body := r.Do(apitest.Request{Method: "GET", Path: signedAddress(r, "/batches/b")}).Want(200).Body
	z, err := zip.NewReader(bytes.NewReader(body), int64(len(body)))
	if err != nil || !slices.EqualFunc(z.File, []string{"b_converted.mp3"}, func(f *zip.File, name string) bool { return f.Name == name }) {
		t.Errorf("got the zip file %q, %v, want only the result that is left", body, err)
	}
	if r.Clock.Advance(25 * time.Hour); len(list()) > 0 {
		t.Error("the batch is still listed after a day")
	}
}
