package s3_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"

	"malla/httpapi/api"
	"malla/httpapi/s3/s3test"
)

func TestSignatureOfTheTestsIsThatOfTheSDK(t *testing.T) {
	app, now := api.App{ID: "key", Password: "secret"}, time.Now()
	signer := v4.NewSigner(func(o *v4.SignerOptions) { o.DisableURIPathEscaping = true })
	for _, path := range []string{"/", "/s3/C%23/a%20b.txt?uploads", "/s3/b?prefix=a%20b%2Fc&list-type=2"} {
		ours, err := http.NewRequest(http.MethodPut, "http://127.0.0.1:8000"+path, nil)
		if err != nil {
			t.Fatal(err)
		}
		ours.Header.Set("X-Amz-Meta-Title", " two  words")
		s3test.Sign(ours, []byte("text"), app, now)
		theirs, key := ours.Clone(t.Context()), aws.Credentials{AccessKeyID: app.ID, SecretAccessKey: app.Password}
		theirs.Header.Del("Authorization")
		err = signer.SignHTTP(t.Context(), key, theirs, ours.Header.Get("X-Amz-Content-Sha256"), "s3", "us-east-1", now)
		if got, want := ours.Header.Get("Authorization"), theirs.Header.Get("Authorization"); err != nil || got != want {
			t.Errorf("%s: got %q, want %q (%v)", path, got, want, err)
		}
	}
}
