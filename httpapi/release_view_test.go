package httpapi

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"testing"

	"malla/httpapi/endpoint"
	s3api "malla/httpapi/s3"

	"malla/blobs"
	"malla/cluster/state"
	"malla/cluster/state/statetest"
	"malla/httpapi/api"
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
	shortStreams
	*stillLine
}

const slowName = "slow.mp3"

func (s slowMakers) Open(ctx context.Context, item state.Media, part, burn string) (blobs.Reader, string, error) {
	if part == "v720/2.m4s" {
		_, err := s.stand()
		return nil, "", err
	}
	return s.shortStreams.Open(ctx, item, part, burn)
}

func (s slowMakers) tag(context.Context, state.Media) (*os.File, error) {
	_, err := s.stand()
	return nil, err
}

// TestLongRequestsHoldNoView: what only an old view refers to must not stay in memory for as
// long as a download or an upload lasts.
func TestLongRequestsHoldNoView(t *testing.T) {
	const place = "Songs/song.mp3"
	of := func(path string) func(*rig, string) req {
		return func(_ *rig, id string) req {
			return req{method: "GET", path: strings.ReplaceAll(path, "ID", id), as: "ana"}
		}
	}
	app := func(more string) func(*rig, string) req {
		return func(r *rig, id string) req {
			return req{method: "GET", path: "/rest/stream?id=" + id + more + "&" + r.appPassword("ana").Encode()}
		}
	}
	link := func(path string, terms api.ShareTerms) func(*rig, string) req {
		return func(r *rig, id string) req {
			_, token := r.made("ana", api.NewShare{Media: []string{id}, ShareTerms: terms})
			return req{method: "GET", path: endpoint.LinkPath + token + strings.ReplaceAll(path, "ID", id)}
		}
	}
	for name, ask := range map[string]func(r *rig, id string) req{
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
		"a file by WebDAV": func(r *rig, _ string) req {
			return req{method: "GET", path: "/dav/" + place, header: r.appKey("ana", true)}
		},
		"a file by S3": func(r *rig, _ string) req {
			return r.signedS3(r.s3App("ana", true), req{method: "GET", path: s3api.Prefix + "/" + place})
		},
		"a file with new tags": func(r *rig, id string) req {
			r.do(req{method: "PATCH", path: "/media/" + id, as: "ana", body: map[string]any{"tags": map[string]string{"title": "Another"}}}).want(200)
			return req{method: "GET", path: "/media/" + id + "?download=1", as: "ana"}
		},
		"a backup": func(r *rig, _ string) req { return req{method: "GET", path: "/cluster/backup", as: "root"} },

		"an upload by WebDAV": func(r *rig, _ string) req {
			return req{method: "PUT", path: "/dav/new.mp3", header: r.appKey("ana", true)}
		},
		"an upload by S3": func(r *rig, _ string) req {
			return r.signedS3(r.s3App("ana", true), req{method: "PUT", path: s3api.Prefix + "/Songs/new.mp3"})
		},
		"an upload by a link": func(r *rig, _ string) req {
			_, token := r.made("ana", api.NewShare{Inbox: true, ShareTerms: api.ShareTerms{Room: new(int64(1 << 30))}})
			return req{method: "POST", path: endpoint.LinkPath + token + "/files?name=new.mp3"}
		},
		"a resumable upload": func(r *rig, _ string) req {
			made := r.tus("ana", "POST", "/files/", nil, "Upload-Length", "100000000", "Upload-Metadata", meta("new.mp3")).want(201)
			return req{method: "PATCH", path: made.header.Get("Location"), as: "ana", header: []string{"Tus-Resumable", "1.0.0", "Upload-Offset", "0", "Content-Type", api.OffsetType}}
		},
		"a resumable upload that begins": func(r *rig, _ string) req {
			return req{method: "POST", path: "/files/", as: "ana", header: []string{"Tus-Resumable", "1.0.0", "Upload-Length", "100000000", "Upload-Metadata", meta("new.mp3"), "Content-Type", api.OffsetType}}
		},
		"an upload that is read": func(*rig, string) req {
			return req{method: "POST", path: "/files/", as: "ana", body: "sound", header: []string{"Tus-Resumable", "1.0.0", "Upload-Length", "5", "Upload-Metadata", meta(slowName), "Content-Type", api.OffsetType}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			ctx, end := context.WithCancel(t.Context())
			standing := make(chan struct{})
			line := &stillLine{httptest.NewRecorder(), ctx, sync.OnceFunc(func() { close(standing) }), false}
			makers := slowMakers{stillLine: line}
			r := newRig(t, func(cfg *Config) {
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
			r.token("root")
			r.upgraded()
			q := ask(r, r.putAt("ana", place, "the sound of a song").ID)

			request := httptest.NewRequestWithContext(ctx, q.method, r.url+q.path, nil)
			if text, whole := q.body.(string); whole {
				request.Body, request.ContentLength = io.NopCloser(strings.NewReader(text)), int64(len(text))
			} else if q.method != "GET" {
				request.Body, request.ContentLength = line, 100_000_000
			}
			for i := 0; i < len(q.header); i += 2 {
				request.Header.Set(q.header[i], q.header[i+1])
			}
			if q.as != "" {
				request.Header.Set("Authorization", "Bearer "+r.token(q.as))
			}
			ended := make(chan struct{})
			go func() {
				defer close(ended)
				defer func() { _ = recover() }() // as a server does: the answer breaks off
				r.api.Handler().ServeHTTP(line, request)
			}()
			defer func() { end(); <-ended }()
			select {
			case <-standing:
			case <-ended:
				t.Fatalf("it did not begin: %+v", line.ResponseWriter)
			}

			statetest.LetsGo(t, r.log.View, r.log.must)
			select {
			case <-ended:
				t.Error("it has ended")
			default:
			}
		})
	}
}
