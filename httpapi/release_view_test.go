package httpapi_test

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"testing"

	"malla/blobs"
	"malla/cluster/state"
	"malla/cluster/state/statetest"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
	"malla/httpapi/endpoint"
	s3api "malla/httpapi/s3"
	"malla/node/nodetest/suite"
)

// A stillLine is a connection on which nothing moves any more: it takes no answer, and
// gives the first bytes of a body.
type stillLine struct {
	http.ResponseWriter
	ctx    context.Context // ends it
	stands func()
	given  bool
}

func (l *stillLine) Write([]byte) (int, error) { return l.stand() }

func (l *stillLine) Read(p []byte) (int, error) {
	if l.given {
		return l.stand()
	}
	l.given = true
	return copy(p, "the first bytes"), nil
}

func (l *stillLine) Close() error { return nil }

func (l *stillLine) stand() (int, error) {
	l.stands()
	<-l.ctx.Done()
	return 0, l.ctx.Err()
}

// Slow makers never come to an end with a clip, nor with a file that is written anew or
// read to its end.
type slowMakers struct {
	apitest.Streams
	*stillLine
}

const slowName = "slow.mp3"

func (s slowMakers) Open(ctx context.Context, item state.Media, part, burn string) (blobs.Reader, string, error) {
	if part == "v720/2.m4s" {
		_, err := s.stand()
		return nil, "", err
	}
	return s.Streams.Open(ctx, item, part, burn)
}

func (s slowMakers) tag(context.Context, state.Media) (*os.File, error) {
	_, err := s.stand()
	return nil, err
}

// TestLongRequestsHoldNoView: what only an old view refers to must not stay in memory for as
// long as a download or an upload lasts.
func TestLongRequestsHoldNoView(t *testing.T) {
	suite.Slow(t)
	const place = "Songs/song.mp3"
	of := func(path string) func(*apitest.Rig, string) apitest.Request {
		return func(_ *apitest.Rig, id string) apitest.Request {
			return apitest.Request{Method: "GET", Path: strings.ReplaceAll(path, "ID", id), As: "ana"}
		}
	}
	app := func(more string) func(*apitest.Rig, string) apitest.Request {
		return func(r *apitest.Rig, id string) apitest.Request {
			return apitest.Request{Method: "GET", Path: "/rest/stream?id=" + id + more + "&" + r.AppPassword("ana").Encode()}
		}
	}
	link := func(path string, terms api.ShareTerms) func(*apitest.Rig, string) apitest.Request {
		return func(r *apitest.Rig, id string) apitest.Request {
			_, token := r.AddShare("ana", api.NewShare{Media: []string{id}, ShareTerms: terms})
			return apitest.Request{Method: "GET", Path: endpoint.LinkPath + token + strings.ReplaceAll(path, "ID", id)}
		}
	}
	for name, ask := range map[string]func(r *apitest.Rig, id string) apitest.Request{
		"a file":                  of("/media/ID"),
		"a clip of a film":        of("/media/ID/hls/v720/0.m4s"),
		"a clip that is made":     of("/media/ID/hls/v720/2.m4s"),
		"several files":           of("/archive?media=ID"),
		"events":                  of("/events"),
		"events for everybody":    of("/events?public=1"),
		"a song for an app":       app(""),
		"a smaller song":          app("&maxBitRate=64"),
		"a file by a link":        link("/media/ID", api.ShareTerms{}),
		"a counted file":          link("/media/ID", api.ShareTerms{Downloads: new(3)}),
		"all files of a link":     link("/archive", api.ShareTerms{}),
		"an episode of a podcast": link("/episodes/ID.mp3", api.ShareTerms{}),
		"a file by WebDAV": func(r *apitest.Rig, _ string) apitest.Request {
			return apitest.Request{Method: "GET", Path: "/dav/" + place, Header: r.AppKey("ana", true)}
		},
		"a file by S3": func(r *apitest.Rig, _ string) apitest.Request {
			return r.SignedS3(r.S3App("ana", true), apitest.Request{Method: "GET", Path: s3api.Prefix + "/" + place})
		},
		"a file with new tags": func(r *apitest.Rig, id string) apitest.Request {
			r.Do(apitest.Request{
				Method: "PATCH", Path: "/media/" + id, As: "ana",
				Body: map[string]any{"tags": map[string]string{"title": "Another"}},
			}).Want(200)
			return apitest.Request{Method: "GET", Path: "/media/" + id + "?download=1", As: "ana"}
		},
		"a backup": func(r *apitest.Rig, _ string) apitest.Request {
			return apitest.Request{Method: "GET", Path: "/cluster/backup", As: "root"}
		},

		"an upload by WebDAV": func(r *apitest.Rig, _ string) apitest.Request {
			return apitest.Request{Method: "PUT", Path: "/dav/new.mp3", Header: r.AppKey("ana", true)}
		},
		"an upload by S3": func(r *apitest.Rig, _ string) apitest.Request {
			return r.SignedS3(r.S3App("ana", true), apitest.Request{Method: "PUT", Path: s3api.Prefix + "/Songs/new.mp3"})
		},
		"an upload by a link": func(r *apitest.Rig, _ string) apitest.Request {
			_, token := r.AddShare("ana", api.NewShare{Inbox: true, ShareTerms: api.ShareTerms{Room: new(int64(1 << 30))}})
			return apitest.Request{Method: "POST", Path: endpoint.LinkPath + token + "/files?name=new.mp3"}
		},
		"a resumable upload": func(r *apitest.Rig, _ string) apitest.Request {
			made := r.Tus("ana", "POST", "/files/", nil, "Upload-Length", "100000000", "Upload-Metadata", apitest.UploadMetadata("new.mp3")).Want(201)
			return apitest.Request{
				Method: "PATCH", Path: made.Header.Get("Location"), As: "ana",
				Header: []string{"Tus-Resumable", "1.0.0", "Upload-Offset", "0", "Content-Type", api.OffsetType},
			}
		},
		"a resumable upload that begins": func(r *apitest.Rig, _ string) apitest.Request {
			return apitest.Request{Method: "POST", Path: "/files/", As: "ana", Header: []string{"Tus-Resumable", "1.0.0", "Upload-Length",
				"100000000", "Upload-Metadata", apitest.UploadMetadata("new.mp3"), "Content-Type", api.OffsetType}}
		},
		"an upload that is read": func(*apitest.Rig, string) apitest.Request {
			return apitest.Request{Method: "POST", Path: "/files/", As: "ana", Body: "sound", Header: []string{"Tus-Resumable", "1.0.0",
				"Upload-Length", "5", "Upload-Metadata", apitest.UploadMetadata(slowName), "Content-Type", api.OffsetType}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			ctx, end := context.WithCancel(t.Context())
			standing := make(chan struct{})
			line := &stillLine{httptest.NewRecorder(), ctx, sync.OnceFunc(func() { close(standing) }), false}
			makers := slowMakers{stillLine: line}
			r := apitest.New(t, func(cfg *httpapi.Config) {
				cfg.Streams, cfg.Tagged = makers, makers.tag
				arrive := cfg.Arrive
				cfg.Arrive = func(ctx context.Context, one state.Arrival) (state.Media, uint64, error) {
					if one.Name == slowName {
						_, err := line.stand()
						return state.Media{}, 0, err
					}
					return arrive(ctx, one)
				}
				cfg.Backup = func(_ context.Context, to io.Writer, _ bool) error {
					_, err := io.WriteString(to, "all there is")
					return err
				}
			})
			r.Token("root")
			r.Upgrade()
			q := ask(r, r.PutAt("ana", place, "the sound of a song").ID)

			request := httptest.NewRequestWithContext(ctx, q.Method, r.URL+q.Path, nil)
			if text, whole := q.Body.(string); whole {
				request.Body, request.ContentLength = io.NopCloser(strings.NewReader(text)), int64(len(text))
			} else if q.Method != "GET" {
				request.Body, request.ContentLength = line, 100_000_000
			}
			for i := 0; i < len(q.Header); i += 2 {
				request.Header.Set(q.Header[i], q.Header[i+1])
			}
			if q.As != "" {
				request.Header.Set("Authorization", "Bearer "+r.Token(q.As))
			}
			ended := make(chan struct{})
			go func() {
				defer close(ended)
				defer func() { _ = recover() }() // as a server does: the answer breaks off
				r.API.Handler().ServeHTTP(line, request)
			}()
			defer func() { end(); <-ended }()
			select {
			case <-standing:
			case <-ended:
				t.Fatalf("it did not begin: %+v", line.ResponseWriter)
			}

			statetest.LetsGo(t, r.Log.View, r.Log.Must)
			select {
			case <-ended:
				t.Error("it has ended")
			default:
			}
		})
	}
}
