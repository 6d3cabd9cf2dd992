package node

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/netip"
	"strings"
	"sync"
	"time"

	"malla/blobs/retry"
	"malla/httpapi/jellyfin"
)

// runJellyfinDiscovery lets Jellyfin apps find this node while both they and TVs are allowed. The
// port is free otherwise, so that Jellyfin itself can run on the same machine.
func (n *Node) runJellyfinDiscovery(ctx context.Context) error {
	if n.cfg.DLNA == NoTelevisions {
		return nil
	}
	for {
		if err := n.waitForDiscovery(ctx, true); err != nil {
			return err
		}
		if err := n.serveJellyfinDiscovery(ctx); err != nil {
			n.log.Warn("Jellyfin apps cannot find this node by themselves", "err", err, "cure", "enter its address in the app")
			if err := n.waitForDiscovery(ctx, false); err != nil {
				return err
			}
		}
	}
}

// waitForDiscovery waits until the settings turn discovery on or off.
func (n *Node) waitForDiscovery(ctx context.Context, on bool) error {
	for ctx.Err() == nil {
		if on == (n.settings().Jellyfin && !n.state.View().Televised().Empty()) {
			return nil
		}
		retry.Sleep(ctx, time.Second) // cheaper than waking up for every change of the state
	}
	return ctx.Err()
}

func (n *Node) serveJellyfinDiscovery(ctx context.Context) error {
	host, _, _ := net.SplitHostPort(n.cfg.DLNA)
	conn, err := net.ListenPacket("udp4", net.JoinHostPort(host, jellyfin.DiscoveryPort))
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancel(ctx)
	var closer sync.WaitGroup
	defer closer.Wait()
	defer stop()
	closer.Go(func() {
		_ = n.waitForDiscovery(ctx, false)
		conn.Close()
	})
	if err := jellyfin.ServeDiscovery(conn.(*net.UDPConn), n.secrets.MeshID(), n.addressFor); !errors.Is(err, net.ErrClosed) {
		return err
	}
	return nil
}

// addressFor returns the URL at which a device in a local network reaches this node, or "" for other
// devices.
func (n *Node) addressFor(device netip.Addr) string {
	if !device.IsLoopback() && !isLocalNetwork(device) {
		return ""
	}
	if public := n.settings().PublicURL; public != "" && (n.jellyfinWeb == nil || n.certs != nil) {
		return strings.TrimSuffix(public, "/")
	}
	route, err := net.DialUDP("udp4", nil, net.UDPAddrFromAddrPort(netip.AddrPortFrom(device, 1))) // sends nothing
	if err != nil {
		return ""
	}
	defer route.Close()
	own := route.LocalAddr().(*net.UDPAddr).AddrPort().Addr().Unmap()
	return origin(n.certs != nil, netip.AddrPortFrom(own, uint16(portOf(cmp.Or(n.jellyfinWeb, n.public).Addr()))).String())
}
