package node

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"time"

	"malla/cluster/state"
	"malla/httpapi"
	"malla/httpapi/dlna"
	"malla/node/ssdp"
)

// NoTelevisions is the value of [Config].DLNA that disables DLNA on a node.
const NoTelevisions = "none"

// openDLNA creates the DLNA server.
func (n *Node) openDLNA(api *httpapi.API) {
	n.dlna = dlna.New(dlna.Config{
		UUID:    n.deviceID(),
		Version: n.cfg.Version,
		View:    n.state.View,
		Now:     n.cluster.Now,
		Near:    isLocalNetwork,
		Cut:     n.isCutOff,
		Open:    n.replica.Open,
		Song:    n.importer.Tagged,
		Whole:   n.streams.SingleFile,
		Look:    api.Look,
		Text:    n.captions,
		Icon:    asset{n.pages(), "/assets/icons/192.png"},
		Logger:  n.log,
	})
}

// captions returns subtitles embedded in a film.
func (n *Node) captions(ctx context.Context, film state.Media, part string) ([]byte, error) {
	body, _, err := n.streams.Open(ctx, film, part, "")
	if err != nil {
		return nil, err
	}
	defer body.Close()
	return io.ReadAll(body)
}

// deviceID returns the mesh's UPnP device ID. It is derived from the mesh ID, which never changes.
func (n *Node) deviceID() string {
	id := sha256.Sum256([]byte("televisions of mesh " + n.secrets.MeshID()))
	id[6], id[8] = id[6]&0x0f|0x80, id[8]&0x3f|0x80 // UUID version 8 (RFC 9562, section 5.8)
	return fmt.Sprintf("uuid:%x-%x-%x-%x-%x", id[:4], id[4:6], id[6:8], id[8:10], id[10:16])
}

// isLocalNetwork reports whether addr is in one of this machine's networks.
func isLocalNetwork(addr netip.Addr) bool {
	networks, err := ssdp.Networks()
	return err == nil && slices.ContainsFunc(networks, func(to ssdp.Network) bool { return to.Prefix.Contains(addr) })
}

// isCutOff reports whether this node has been disconnected from the mesh for longer than the
// settings allow. DLNA may have been turned off meanwhile.
func (n *Node) isCutOff() bool {
	most := n.settings().CutOff
	return most != 0 && n.disconnectedFor() > most
}

// An asset serves one file of the web interface, whatever the request path.
type asset struct {
	pages http.Handler
	path  string
}

func (a asset) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	r = r.Clone(r.Context())
	r.URL.Path = a.path
	a.pages.ServeHTTP(w, r)
}

// runDLNA serves DLNA whenever the settings enable it.
func (n *Node) runDLNA(ctx context.Context) error {
	if n.cfg.DLNA == NoTelevisions {
		return nil
	}
	for {
		view := n.state.View()
		changed := view.Changed() // fetched early, or the view would stay in memory while DLNA is served
		s, _ := view.Settings()
		if !view.Televised().Empty() && !n.isCutOff() {
			if err := n.serveDLNA(ctx, s.Televisions); err != nil {
				n.log.Warn("cannot start the DLNA server for TVs on this node", "err", err, "cure", "set --dlna to another address")
			}
		}
		select {
		case <-changed:
		case <-time.After(dlnaRecheckEvery): // the node can become cut off without a state change
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

const dlnaRecheckEvery = 5 * time.Second

// serveDLNA serves and announces DLNA until the chosen setting changes.
func (n *Node) serveDLNA(ctx context.Context, chosen state.Televisions) error {
	listener, err := net.Listen("tcp4", n.cfg.DLNA)
	if err != nil { // another node on this machine may be using the port
		host, _, _ := net.SplitHostPort(n.cfg.DLNA)
		var again error
		if listener, again = net.Listen("tcp4", net.JoinHostPort(host, "0")); again != nil {
			return err
		}
		n.log.Info("the DLNA address is in use; using another one", "wanted", n.cfg.DLNA, "address", listener.Addr())
	}
	ctx, end := context.WithCancel(ctx)
	defer end()
	server := &http.Server{
		Handler: n.dlna, ReadHeaderTimeout: 5 * time.Second, IdleTimeout: time.Minute, MaxHeaderBytes: 16 << 10,
		BaseContext: func(net.Listener) context.Context { return ctx }, ErrorLog: slog.NewLogLogger(n.log.Handler(), slog.LevelDebug),
	}
	var all sync.WaitGroup
	all.Go(func() {
		defer end()
		if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
			n.log.Warn("the DLNA server failed", "err", err)
		}
	})
	all.Go(func() {
		defer end()
		_ = ssdp.Run(ctx, ssdp.Config{ // returns only when ctx is done
			UUID: n.deviceID(), Self: string(n.id), Types: dlna.Types(), Server: dlna.ServerName(n.cfg.Version), Logger: n.log,
			Location: func(from netip.Addr) string {
				return "http://" + netip.AddrPortFrom(from, uint16(portOf(listener.Addr()))).String() + dlna.DescriptionPath
			},
		})
	})
	all.Go(func() { _ = n.dlna.Run(ctx) }) // likewise
	n.waitForDLNAChange(ctx, chosen)
	end()
	err = server.Close()
	all.Wait()
	return err
}

// waitForDLNAChange blocks until the chosen setting changes, there is nothing to serve, or this node
// is cut off.
func (n *Node) waitForDLNAChange(ctx context.Context, chosen state.Televisions) {
	for {
		view := n.state.View()
		if s, _ := view.Settings(); s.Televisions != chosen || view.Televised().Empty() || n.isCutOff() {
			return
		}
		select {
		case <-view.Changed():
		case <-time.After(dlnaRecheckEvery):
		case <-ctx.Done():
			return
		}
	}
}
