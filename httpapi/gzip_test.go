package httpapi_test

import (
	"compress/gzip"
	"fmt"
	"io"
	"net/http"
	"testing"

	"malla/httpapi/apitest"
)

func TestLongAnswersArePackedForWhoTakesThat(t *testing.T) {
	r := apitest.New(t)
	for i := range 20 {
		r.Put("ana", fmt.Sprintf("song %d.mp3", i), "sound")
	}
	ask := func(method, accept string) *http.Response {
		t.Helper()
		q, err := http.NewRequest(method, r.URL+"/media", nil)
		if err != nil {
			t.Fatal(err)
		}
		q.Header.Set("Authorization", "Bearer "+r.Token("ana"))
		q.Header.Set("Accept-Encoding", accept)
		res, err := http.DefaultClient.Do(q)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { res.Body.Close() })
		return res
	}
	plain, err := io.ReadAll(ask("GET", "identity").Body)
	if err != nil {
		t.Fatal(err)
	}
	res := ask("GET", "br, gzip")
	unpacked, err := gzip.NewReader(res.Body)
	if err != nil {
		t.Fatal(err)
	}
	if text, err := io.ReadAll(unpacked); string(text) != string(plain) {
		t.Errorf("packed it is %d bytes, else %d: %v", len(text), len(plain), err)
	}
	if res.ContentLength*4 > int64(len(plain)) {
		t.Errorf("%d bytes take %d when packed", len(plain), res.ContentLength)
	}
	if head := ask("HEAD", "gzip"); head.ContentLength != res.ContentLength {
		t.Errorf("HEAD says %d bytes, GET sends %d", head.ContentLength, res.ContentLength)
	}
}
