// Package dlna serves the library to TVs over DLNA. It implements a UPnP AV MediaServer:1 with
// ContentDirectory:1 and ConnectionManager:1. It only translates; [state.View.Televised] decides
// what is visible.
//
// TVs have no account, password or HTTPS, so the server answers only the local network and is
// read-only.
//
// Object IDs are paths derived from the library's contents. They are the same on every node, so a
// TV keeps its place when another node takes over.
package dlna

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"os"
	"time"

	"malla/blobs"
	"malla/cluster/state"
)

// Config holds what the server needs from its node.
type Config struct {
	UUID    string // "uuid:…", the same on all nodes
	Version string
	View    func() *state.View
	Now     func() time.Time
	Near    func(netip.Addr) bool // reports whether an address is in one of this machine's networks
	Cut     func() bool           // reports whether this node is cut off and may not know what is visible

	Open  func(ctx context.Context, ref blobs.Ref) (blobs.Reader, error)
	Song  func(ctx context.Context, item state.Media) (*os.File, error)             // extracts a cue track to a file of its own
	Whole func(ctx context.Context, item state.Media) (blobs.Reader, string, error) // returns a version that every TV plays, and its content type
	Look  func(ctx context.Context, item *state.Media, part string) ([]byte, error) // returns one of an item's previews
	Text  func(ctx context.Context, film state.Media, part string) ([]byte, error)  // returns embedded subtitles as WebVTT
	Icon  http.Handler                                                              // serves a PNG of 192 by 192 pixels

	Logger *slog.Logger
}

// Server is a DLNA media server.
type Server struct {
	Config
	routes  http.ServeMux
	events  subscriptions
	changes changes
}

// DescriptionPath is the URL path of the device description.
const DescriptionPath = "/device.xml"

// New returns a server with the given configuration.
func New(cfg Config) *Server {
	s := &Server{Config: cfg, events: subscriptions{all: map[string]*subscription{}, added: make(chan struct{}, 1)}}
	s.routes.HandleFunc("GET "+DescriptionPath, s.describe)
	s.routes.HandleFunc("GET /service/{service}/actions.xml", s.describeService)
	s.routes.HandleFunc("POST /service/{service}/control", s.control)
	s.routes.HandleFunc("SUBSCRIBE /service/{service}/events", s.subscribe)
	s.routes.HandleFunc("UNSUBSCRIBE /service/{service}/events", s.unsubscribe)
	s.routes.HandleFunc("GET /file/{name}", s.serveFile)
	s.routes.HandleFunc("GET /whole/{name}", s.serveTranscoded)
	s.routes.HandleFunc("GET /captions/{name}", s.serveCaptions)
	s.routes.HandleFunc("GET /cover/{of}/{name}", s.serveCover)
	s.routes.Handle("GET /icon.png", cfg.Icon)
	return s
}

// ServeHTTP serves only clients on the local network that address this machine by its IP address
// there. A DNS rebinding attack would use a host name, and a request forwarded by a router or
// container another address.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	from, err := netip.ParseAddrPort(r.RemoteAddr)
	if err != nil || !s.Near(from.Addr().Unmap()) {
		http.Error(w, "only TVs on the same network can connect", http.StatusForbidden)
		return
	}
	if asked := hostOf(r); asked != "" && asked != localAddr(r).Addr().String() {
		http.Error(w, "use the IP address of this machine, not a host name", http.StatusMisdirectedRequest)
		return
	}
	if s.Cut() || s.View().Televised().Empty() {
		http.Error(w, "nothing is shared with TVs at the moment", http.StatusServiceUnavailable)
		return
	}
	w.Header().Set("Server", ServerName(s.Version))
	s.routes.ServeHTTP(w, r)
}

// localAddr returns the local address on which the request arrived.
func localAddr(r *http.Request) netip.AddrPort {
	at, ok := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	if !ok {
		return netip.AddrPort{}
	}
	here := at.AddrPort()
	return netip.AddrPortFrom(here.Addr().Unmap(), here.Port())
}

// baseURL returns the base of the URLs sent to the TV.
func baseURL(r *http.Request) string { return "http://" + localAddr(r).String() }

func hostOf(r *http.Request) string {
	if host, _, err := net.SplitHostPort(r.Host); err == nil {
		return host
	}
	return r.Host
}

// ServerName returns the value of the Server header in the format that UPnP requires.
func ServerName(version string) string { return "Linux/1.0 UPnP/1.0 DLNADOC/1.50 malla/" + version }
