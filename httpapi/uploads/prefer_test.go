package uploads

import (
	"net/http"
	"testing"
)

func FuzzPreferHeader(f *testing.F) {
	f.Add("wait=10")
	f.Add(`x="a,b"; y`)
	f.Fuzz(func(t *testing.T, other string) {
		if !prefersAsync(http.Header{"Prefer": {other, " Respond-Async ; a=b"}}) || prefersAsync(http.Header{"Prefer": {"respond-asyncs"}}) {
			t.Errorf("wrong result beside %q", other)
		}
	})
}
