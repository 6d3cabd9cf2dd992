package node

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"malla/cluster"
	"malla/cluster/transport"
	"malla/node/joining"
)

// given reports whether a flag with the given value and default was set explicitly.
func (c Config) given(flag, value, usual string) bool {
	return value != usual || slices.Contains(c.Given, flag)
}

// recall sets the node's identity from the flags that were given, else from the data directory,
// else from the defaults.
func (n *Node) recall() (err error) {
	if n.past, err = cluster.ReadPast(clusterDir(n.cfg.Data)); err != nil {
		return err
	}
	if n.identity, err = joining.Load(n.cfg.Data); err != nil {
		return InvalidSetting(err)
	}
	code, coded := n.cfg.joinCode()
	switch again := len(n.cfg.Join) == 0 || coded && code.Token.ID() == n.identity.Code; {
	case n.past.Member, n.wasHelper:
		n.identity.Seeds = nil
	case len(n.identity.Seeds) > 0 && again: // it was stopped while it joined, and must not start a mesh
		n.past.Member = true
		if !coded {
			n.cfg.Join = n.identity.Seeds
		}
	default: // nothing depends on what a node chose before it reached a mesh
		n.identity = joining.Identity{Code: n.identity.Code, Seeds: n.identity.Seeds}
	}
	c, usual, id := n.cfg, Defaults(), &n.identity
	n.remembered = id.Name != ""
	for _, f := range []struct {
		flag, value, usual string
		kept               *string
	}{
		{"http", c.HTTP, usual.HTTP, &id.HTTP}, {"gossip", c.Gossip, usual.Gossip, &id.Gossip}, {"peer", c.Peer, usual.Peer, &id.Peer},
		{"advertise", c.Advertise, "", &id.Advertise}, {"zone", c.Zone, "", &id.Zone},
	} {
		if !n.remembered || c.given(f.flag, f.value, f.usual) {
			*f.kept = f.value
		}
	}
	id.Name, id.Named = cmp.Or(c.Name, id.Name, hostName()), id.Named || c.Name != ""
	if id.HTTPS && !c.https() {
		c.Logger.Warn("this node used HTTPS before, but now serves plain HTTP: pass its --tls flags at every start")
	}
	id.HTTPS = c.https()
	n.cfg.Advertise, n.cfg.Zone = id.Advertise, id.Zone
	if c.ConvertOnly || slices.Contains(c.Given, "convert-only") {
		id.ConvertOnly = c.ConvertOnly
	}
	if n.cfg.ConvertOnly = id.ConvertOnly; id.ConvertOnly && !n.past.Member && !n.wasHelper && (len(c.Join) == 0 || c.BootstrapExpect > 1) {
		return InvalidSetting(errors.New("--convert-only cannot create a mesh: pass --join with a code from malla nodes invite, and no --bootstrap-expect"))
	}
	return nil
}

// A port is one of the addresses in a node's identity.
type port struct {
	flag   string
	addr   *string // in the identity
	value  string  // in the configuration
	usual  string
	before string // of the node that this one replaces
	step   int    // to the next port to try
}

func (n *Node) httpPort() port {
	return port{"http", &n.identity.HTTP, n.cfg.HTTP, Defaults().HTTP, n.place.Replaces.HTTP, 1}
}

func (n *Node) gossipPort() port {
	return port{"gossip", &n.identity.Gossip, n.cfg.Gossip, Defaults().Gossip, n.place.Replaces.Gossip, 2}
}

func (n *Node) peerPort() port {
	return port{"peer", &n.identity.Peer, n.cfg.Peer, Defaults().Peer, n.place.Replaces.Peer, 2}
}

// occupy binds a port with bind, which returns the bound address, and records it in the identity.
// A new node tries others if the default is taken.
func (n *Node) occupy(p port, bind func(addr string) (string, error)) error {
	tries, given := []string{*p.addr}, n.cfg.given(p.flag, p.value, p.usual)
	switch {
	case given:
	case !n.past.Member && len(n.cfg.Join) == 0 && slices.Contains(n.cfg.Given, "join"): // a script failed to get its code
	case !n.past.Member:
		tries = slices.DeleteFunc(n.place.Addresses(p.usual, p.before, p.step), func(addr string) bool { return n.cfg.wants(addr, p.flag) })
	case n.identity.Unsettled: // another new node may have taken the port meanwhile
		tries = n.place.Addresses(*p.addr, "", p.step)
	}
	var first error
	for _, addr := range tries {
		bound, err := bind(addr)
		if err == nil {
			*p.addr = joining.WithPortOf(addr, bound)
		}
		if !errors.Is(err, transport.ErrListen) {
			return err
		}
		first = cmp.Or(first, fmt.Errorf("--%s %s: %w", p.flag, addr, err))
	}
	if !given && n.remembered {
		return fmt.Errorf("%w. The node in %s had this address before: stop what uses it, or pass another --%s. An additional node needs its own --data",
			first, n.cfg.Data, p.flag)
	}
	return first
}

// wants reports whether the port of addr was given with another flag than but.
func (c Config) wants(addr, but string) bool {
	usual := Defaults()
	for flag, f := range map[string][2]string{"gossip": {c.Gossip, usual.Gossip}, "peer": {c.Peer, usual.Peer}, "http-redirect": {c.Redirect, ""}} {
		if flag != but && c.given(flag, f[0], f[1]) && joining.WithPortOf(addr, f[0]) == addr {
			return true
		}
	}
	return false
}

// remember stores the identity. The data directory must be locked.
func (n *Node) remember() error {
	n.identity.Unsettled = false
	err := n.identity.Save(n.cfg.Data)
	if err != nil && n.past.Member { // it must also start on a full disk
		n.log.Warn("this node needs the same flags at its next start", "err", err)
		return nil
	}
	return err
}

// rename stores another name for the next start, after the mesh has refused this one. A name that
// was given is forgotten, or a later start without it could replace the node that has it.
func (n *Node) rename(taken []string) (string, error) {
	next := n.identity
	if next.Named {
		next.Name, next.Named = hostName(), false
	} else {
		next.Name = joining.NextName(hostName(), n.name, taken)
	}
	next.Unsettled = true
	return next.Name, next.Save(n.cfg.Data)
}

// rememberInvitation stores what a new node got for its code, so that it continues to join after a
// restart without the code.
func (n *Node) rememberInvitation() error {
	if n.place.Name == "" {
		return nil
	}
	id := n.identity
	id.Unsettled = true
	if err := id.Save(n.cfg.Data); err != nil {
		return err
	}
	return n.storeSecret()
}
