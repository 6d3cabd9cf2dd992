package s3_test

import (
	"context"
	"net/http"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"

	"malla/httpapi/api"
	"malla/httpapi/apitest"
	s3api "malla/httpapi/s3"
)

// newClient is Amazon's own library for an app.
func newClient(address string, app api.App, client *http.Client) *s3.Client {
	return s3.New(s3.Options{
		BaseEndpoint: aws.String(address + s3api.Prefix), UsePathStyle: true, Region: "us-east-1", HTTPClient: client,
		RetryMaxAttempts: 1, Credentials: aws.CredentialsProviderFunc(func(context.Context) (aws.Credentials, error) {
			return aws.Credentials{AccessKeyID: app.ID, SecretAccessKey: app.Password}, nil
		}),
	})
}

// newRig is a rig whose clock is right: the library signs with the real time.
func newRig(t *testing.T) (*apitest.Rig, api.App) {
	r := apitest.New(t)
	r.Clock.Advance(time.Since(r.Clock.Now()))
	return r, r.S3App("ana", true)
}
