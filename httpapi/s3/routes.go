package s3

import (
	"cmp"
	"errors"
	"net/http"
	"strings"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/httpapi/openapi"
)

type (
	doc  = openapi.Operation
	with = []openapi.Parameter
)

const (
	// Prefix is the URL path under which the top-level folders of a library are served as buckets.
	Prefix = "/s3"
	// LibraryBucket is the bucket that contains the whole library. It is served at the root, for clients
	// that do not support a path before the bucket name.
	LibraryBucket = "library"
)

// New returns the S3 routes.
func New(env endpoint.Env) endpoint.Group {
	buckets := func(c endpoint.Request) error { return problemOf(serve(env, c, Prefix, "")) }
	whole := func(c endpoint.Request) error { return problemOf(serve(env, c, "/"+LibraryBucket, LibraryBucket)) }
	routes := []endpoint.Route{
		{
			Method: "GET",
			Path:   "/s3",
			Handle: buckets,
			Doc: doc{
				Text: "List your buckets: the top-level folders of your library",
				More: "The Amazon S3 API, with Signature Version 4. The access key is the ID of an app, and the secret is " +
					"its app password. See `docs/apps.md` in the manual.",
				Gives: openapi.Body{Kind: "text/xml"},
			},
		},
		{
			Method: "GET",
			Path:   "/s3/*path",
			Handle: buckets,
			Doc: doc{
				Text:  "Download a file, or list a bucket",
				With:  with{endpoint.RangeParam},
				Gives: openapi.Body{Kind: "*/*"},
			},
		},
		{
			Method: "PUT",
			Path:   "/s3/*path",
			Handle: buckets,
			Doc: doc{
				Text:  "Write or copy a file of any kind, or a part of one, or create a bucket",
				More:  "The app needs permission to change files, here and for all routes below.",
				Takes: openapi.Body{Kind: "*/*"},
			},
		},
		{
			Method: "POST",
			Path:   "/s3/*path",
			Handle: buckets,
			Doc: doc{
				Text:  "Start or complete a multipart upload, or move up to 1,000 files to the trash",
				Gives: openapi.Body{Kind: "text/xml"},
			},
		},
		{
			Method: "DELETE",
			Path:   "/s3/*path",
			Handle: buckets,
			Doc:    doc{Text: "Move a file to the trash, abort a multipart upload, or delete an empty bucket"},
		},
		{
			Method: "GET",
			Path:   "/library",
			Handle: whole,
			Doc: doc{
				Text:  "List your library as one S3 bucket named `library`",
				More:  "For clients that do not support a path before the bucket name.",
				Gives: openapi.Body{Kind: "text/xml"},
			},
		},
		{
			Method: "PUT",
			Path:   "/library",
			Handle: whole,
			Doc:    doc{Text: "Create the bucket, as some clients do before they use it"},
		},
		{
			Method: "POST",
			Path:   "/library",
			Handle: whole,
			Doc:    doc{Text: "Move up to 1,000 files to the trash"},
		},
		{
			Method: "DELETE",
			Path:   "/library",
			Handle: whole,
			Doc:    doc{Text: "Delete the bucket (always fails)"},
		},
		{
			Method: "GET",
			Path:   "/library/*path",
			Handle: whole,
			Doc: doc{
				Text:  "Download a file from this bucket",
				With:  with{endpoint.RangeParam},
				Gives: openapi.Body{Kind: "*/*"},
			},
		},
		{
			Method: "PUT",
			Path:   "/library/*path",
			Handle: whole,
			Doc: doc{
				Text:  "Write or copy a file, or a part of one",
				Takes: openapi.Body{Kind: "*/*"},
			},
		},
		{
			Method: "POST",
			Path:   "/library/*path",
			Handle: whole,
			Doc: doc{
				Text:  "Start or complete a multipart upload",
				Gives: openapi.Body{Kind: "text/xml"},
			},
		},
		{
			Method: "DELETE",
			Path:   "/library/*path",
			Handle: whole,
			Doc:    doc{Text: "Move a file to the trash, or abort a multipart upload"},
		},
	}
	for i := range routes {
		routes[i].Refuse = func(c endpoint.Request, p *api.Problem) bool {
			errorOf(p).Write(c.W(), c.R().URL.Path, c.ID())
			return true
		}
	}
	return endpoint.Group{Name: "Apps", Public: true, Foreign: true, Routes: routes}
}

func serve(env endpoint.Env, c endpoint.Request, prefix, whole string) error {
	signature, err := signIn(env, c)
	if err != nil {
		return err
	}
	if err := c.Admit(); err != nil {
		return err
	}
	user, err := endpoint.PathLibrary(c)
	if err != nil {
		return err
	}
	answer := Call{User: user, Name: c.Caller().User.Name, W: c.W(), R: c.R(), Request: c, Signature: signature, Prefix: prefix, Whole: whole}
	return answer.Answer()
}

// Serves reports whether a URL path belongs to the S3 API.
func Serves(path string) bool {
	return path == Prefix || strings.HasPrefix(path, Prefix+"/") || path == "/"+LibraryBucket || strings.HasPrefix(path, "/"+LibraryBucket+"/")
}

// shortPath returns an S3 path without [Prefix], or "" if the result would name another resource: a
// signature for /library/a.txt must not be valid for /s3/library/a.txt.
func shortPath(path string) string {
	short, ok := strings.CutPrefix(path, Prefix)
	if !ok || Serves(short) {
		return ""
	}
	return cmp.Or(short, "/")
}

// signIn authenticates the request by its signature, which must be made with an app password.
func signIn(env endpoint.Env, c endpoint.Request) (*Signature, error) {
	signature, err := ReadSignature(c.R(), shortPath(c.R().URL.Path), env.Now())
	if err != nil {
		return nil, err
	}
	id := state.TokenID(signature.Key)
	right, err := c.SignIn(signature.Key+"\n"+signature.Given, func(view *state.View) (state.Token, bool) {
		return auth.AppByID(view, id, env.Keys(), signature.Verify)
	})
	if err != nil || right {
		return signature, err
	}
	if _, known := c.View().Token(id); known { // this reveals nothing: IDs cannot be guessed
		return nil, ErrSignature
	}
	return nil, ErrNoAccess
}

// problemOf converts a [Refusal] to a problem whose kind is the S3 error code. Other errors are
// returned unchanged.
func problemOf(err error) error {
	if refused := (*Refusal)(nil); errors.As(err, &refused) {
		return &api.Problem{Type: api.ProblemType + refused.Code, Title: http.StatusText(refused.Status), Status: refused.Status, Detail: refused.Text}
	}
	return err
}

// codes maps problem kinds to S3 error codes. Clients use the code to decide whether to retry.
var codes = map[string]Refusal{
	"unauthorized":    {Status: http.StatusForbidden, Code: "AccessDenied"},
	"denied":          {Status: http.StatusForbidden, Code: "AccessDenied"},
	"invalid":         {Status: http.StatusBadRequest, Code: "InvalidArgument"},
	"not_found":       {Status: http.StatusNotFound, Code: "NoSuchKey"},
	"conflict":        {Status: http.StatusConflict, Code: "OperationAborted"},
	"stale":           {Status: http.StatusConflict, Code: "OperationAborted"},
	"busy":            {Status: http.StatusServiceUnavailable, Code: "SlowDown"},
	"full":            {Status: http.StatusInsufficientStorage, Code: "QuotaExceeded"},
	"no_leader":       {Status: http.StatusServiceUnavailable, Code: "ServiceUnavailable"},
	"unavailable":     {Status: http.StatusServiceUnavailable, Code: "ServiceUnavailable"},
	api.KindUncertain: {Status: http.StatusServiceUnavailable, Code: "ServiceUnavailable"},
	"internal":        {Status: http.StatusInternalServerError, Code: "InternalError"},
	"too_large":       {Status: http.StatusBadRequest, Code: "EntityTooLarge"},
	"408":             {Status: http.StatusBadRequest, Code: "RequestTimeout"},
	"412":             {Status: http.StatusPreconditionFailed, Code: "PreconditionFailed"},
	"416":             {Status: http.StatusRequestedRangeNotSatisfiable, Code: "InvalidRange"},
}

func errorOf(p *api.Problem) *Refusal {
	kind := strings.TrimPrefix(p.Type, api.ProblemType)
	told, known := codes[kind]
	if !known {
		told = Refusal{Status: p.Status, Code: kind}
	}
	told.Text = p.Detail
	return &told
}
