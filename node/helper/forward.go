package helper

import (
	"log/slog"
	"net/http"
	"net/http/httputil"

	"malla/node/helper/wire"
)

// Forwarder returns a handler that passes requests on to the host, through the tunnel. They need their own credentials.
// unavailable answers while there is no host.
func (h *Helper) Forwarder(unavailable func(http.ResponseWriter, *http.Request, error)) http.Handler {
	return &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			scheme := "http"
			if r.In.TLS != nil {
				scheme = "https"
			}
			r.Out.URL.Scheme, r.Out.URL.Host, r.Out.URL.RawQuery = "http", "host", r.In.URL.RawQuery
			r.Out.Header.Del("Upgrade") // HTTP/2 has none
			r.Out.Header.Del("Connection")
			r.Out.Header.Set(wire.ForwardedHeader, scheme)
		},
		Transport: toHost{h}, ErrorHandler: unavailable, ErrorLog: slog.NewLogLogger(h.log.Handler(), slog.LevelDebug),
	}
}

type toHost struct{ h *Helper }

func (t toHost) RoundTrip(r *http.Request) (*http.Response, error) {
	s, err := t.h.connected()
	if err != nil {
		return nil, err
	}
	return s.client.RoundTrip(r)
}
