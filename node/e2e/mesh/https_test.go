package mesh_test

import (
	"context"
	"crypto/tls"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"malla/httpapi"
	"malla/node"
	"malla/node/certs/certstest"
	"malla/node/e2e"
	"malla/node/nodetest"
)

// byHTTPS is a client as browsers are, which trusts a certificate.
func byHTTPS(t *testing.T, pair certstest.Pair) *http.Client {
	wire := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: pair.Pool()}, ForceAttemptHTTP2: true}
	t.Cleanup(wire.CloseIdleConnections)
	return &http.Client{Transport: wire, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
}

func TestHTTPS(t *testing.T) {
	t.Parallel()
	listeners := nodetest.Listeners{}
	pair, redirect := certstest.New(t, "media.test", "127.0.0.1"), listeners.Open(t)
	nd := nodetest.New(t, 1, func(_ int, cfg *node.Config) {
		cfg.TLSCert, cfg.TLSKey = pair.Write(t, t.TempDir())
		cfg.Redirect, cfg.Sockets = redirect, listeners
		cfg.Timing.Raft = 100 * time.Millisecond // a node tells of HTTPS once the mesh has agreed on its level
	}).Node(0)
	at, err := url.Parse(nd.URL())
	if err != nil {
		t.Fatal(err)
	}
	if page := nd.PageURL(); page != "https://media.test:"+at.Port() {
		t.Errorf("the pages are at %s", page)
	}
	client := byHTTPS(t, pair)

	t.Run("what people do goes over one connection", func(t *testing.T) {
		ana := nd.Client()
		ana.HTTP = client
		if _, err := ana.Signup(t.Context(), "ana", "correct horse"); err != nil {
			t.Fatal(err)
		}
		heard := make(chan string, 10)
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		go ana.Events(ctx, "", func(e httpapi.Event) error {
			if m, _, err := e.Media(); err == nil && e.Name == "media" {
				heard <- m.Name
			}
			return nil
		})
		stranger := &httpapi.Client{Base: nd.URL(), HTTP: client}
		sound := e2e.Wave(2*e2e.ChunkSize, 1)
		if _, err := stranger.Upload(t.Context(), "refused.wav", strings.NewReader(string(sound)), int64(len(sound)), nil); err == nil {
			t.Error("an upload of nobody was taken")
		}
		nodetest.Eventually(t, "an upload is heard of", func() error {
			name := fmt.Sprint(time.Now().UnixNano(), ".wav")
			e2e.Upload(t, ana, name, sound)
			select {
			case <-heard:
				return e2e.Download(ana, name, sound)
			case <-time.After(time.Second):
				return fmt.Errorf("not of %s", name)
			}
		})
		res, err := client.Get(nd.URL() + "/health")
		if err != nil {
			t.Fatal(err)
		}
		res.Body.Close()
		if res.ProtoMajor != 2 {
			t.Errorf("by %s", res.Proto)
		}
	})

	t.Run("plain HTTP", func(t *testing.T) {
		for _, row := range []struct{ method, at, host, want string }{
			{"GET", at.Host, "media.test:" + at.Port(), "https://media.test:" + at.Port() + "/app/?a=b"},
			{"GET", redirect, "media.test", "https://media.test:" + at.Port() + "/app/?a=b"},
			{"GET", at.Host, at.Host, ""},
			{"POST", at.Host, "media.test", "400"},
		} {
			req, err := http.NewRequestWithContext(t.Context(), row.method, "http://"+row.at+"/app/?a=b", nil)
			if err != nil {
				t.Fatal(err)
			}
			req.Host = row.host
			res, err := client.Do(req)
			if err != nil {
				t.Errorf("%+v: %v", row, err)
				continue
			}
			res.Body.Close()
			if row.want != res.Header.Get("Location") && row.want != fmt.Sprint(res.StatusCode) {
				t.Errorf("%+v: %s, to %q", row, res.Status, res.Header.Get("Location"))
			}
		}
	})

	nodetest.Eventually(t, "the others are told of HTTPS", func() error {
		if told := nd.Nodes()[0].URL; told != nd.URL() {
			return fmt.Errorf("they are told %s", told)
		}
		return nil
	})
}
