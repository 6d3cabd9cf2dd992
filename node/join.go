package node

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"time"

	"malla/cluster"
	"malla/cluster/joincode"
	"malla/cluster/state"
	"malla/cluster/transport"
	"malla/node/joining"
	"malla/node/ssdp"
)

// joinPatience is how long a new node tries to reach the nodes in its join code.
const joinPatience = 15 * time.Second

// checkJoin validates --join, which holds addresses or one code.
func (c Config) checkJoin() error {
	for _, seed := range c.Join {
		if !joincode.Resembles(seed) {
			if err := checkAddress(seed); err != nil {
				return fmt.Errorf("--join %q: want HOST:PORT, the gossip address of a node of the mesh, or a join code from malla nodes invite", seed)
			}
			continue
		}
		if _, err := joincode.Parse(seed); err != nil {
			return fmt.Errorf("--join: %w", err)
		}
		if len(c.Join) > 1 {
			return errors.New("--join: pass either one join code or addresses")
		}
		if c.BootstrapExpect > 1 {
			return errors.New("--bootstrap-expect creates a new mesh, but a join code is for an existing one: remove one of them")
		}
	}
	return nil
}

// joinCode returns the code in --join, if there is one.
func (c Config) joinCode() (joincode.Code, bool) {
	if !slices.ContainsFunc(c.Join, joincode.Resembles) {
		return joincode.Code{}, false
	}
	code, err := joincode.Parse(c.Join[0])
	return code, err == nil
}

// redeem returns the secret of the mesh that the code names, and replaces the code in the
// configuration with addresses. given is the configured secret, if any.
//
// A member needs no code, so it can restart with one that has expired. But a new code helps it if
// it missed a rotation, or if all others have moved.
func (n *Node) redeem(code joincode.Code, given transport.Secret) (transport.Secret, error) {
	var none transport.Secret
	unlock, err := lockData(n.cfg.Data)
	if err != nil {
		return none, fmt.Errorf("--data %s: a node is using it: to add another node on this machine, give it its own directory with --data", n.cfg.Data)
	}
	if err := unlock(); err != nil {
		return none, err
	}
	if given != none && !code.IsFor(given.MeshID()) {
		return none, InvalidSetting(errors.New(
			"--join: the join code is for another mesh than the secret in MALLA_SECRET or --secret-file: remove that setting, since a code needs no secret"))
	}
	n.cfg.Join = n.identity.Seeds
	own, stored := none, none
	if n.past.Member {
		stored, err = transport.StoredSecret(n.cfg.Data)
		if err != nil && !errors.Is(err, os.ErrNotExist) && given == none {
			return none, err
		}
		own = cmp.Or(given, stored)
	}
	patience := joinPatience
	switch {
	case own == none:
		n.cfg.Logger.Info("joining a mesh with a code", "through", code.Addresses)
	case !code.IsFor(own.MeshID()):
		return none,
			InvalidSetting(fmt.Errorf(
				"--join: the join code is for another mesh than the data in %s: join with an empty directory (--data), or start without --join to use this data",
				n.cfg.Data))
	case n.identity.Code == code.Token.ID():
		return own, nil
	default:
		patience = 0
	}
	welcome, err := joining.Redeem(n.life.ctx, n.cfg.Sockets, code, n.identity.Name, patience)
	switch {
	case err != nil && own != none:
		n.cfg.Logger.Info("ignoring the join code: this node is a member already", "err", err)
		return own, nil
	case errors.Is(err, joining.ErrRefused):
		return none, InvalidSetting(fmt.Errorf("--join: %w", err))
	case err != nil:
		return none, fmt.Errorf("--join: %w", err)
	case given != none && given != welcome.Secret && stored != welcome.Secret: // it would win at the next start
		return none,
			InvalidSetting(errors.New("the secret in MALLA_SECRET or --secret-file is out of date: remove that setting, since a join code needs no secret"))
	}
	n.cfg.Join, n.identity.Code = welcome.Seeds(), code.Token.ID()
	if n.past.Member {
		return welcome.Secret, nil
	}
	ip, err := cluster.AdvertisedIP(cluster.Config{Advertise: n.identity.Advertise, Gossip: n.identity.Gossip, Join: n.cfg.Join, Sockets: n.cfg.Sockets})
	n.place = joining.Newcomer{Name: n.identity.Name, Named: n.identity.Named, IP: ip, Dir: n.cfg.Data}.Place(welcome.Members)
	n.identity.Name, n.identity.Seeds = n.place.Name, n.cfg.Join
	return welcome.Secret, err
}

// openHost lets this node hand the secret to invited nodes.
func (n *Node) openHost() *joining.Host {
	host := joining.NewHost(joining.HostConfig{
		Self: n.id, State: n.state, Secret: n.secrets.Current, CatchUp: n.catchUp, Propose: n.cluster.Propose,
		Alive: certsMesh{n}.Alive, Audited: n.writeback.Log, Now: n.cluster.Now, Addresses: n.cluster.PeerAddrs, Logger: n.log,
	})
	n.link.HandleInvited(func(conn net.Conn) { host.Serve(n.life.ctx, conn) })
	return host
}

// localNetwork returns where this node looks for nodes that it has lost, or nil.
func (c Config) localNetwork() cluster.LocalNetwork {
	if c.NoDiscovery || c.Sockets != nil { // multicast would bypass the sockets
		return nil
	}
	return ssdp.Calls{}
}

// hostName returns the default name of a node.
func hostName() string {
	host, _ := os.Hostname()
	if host, _, _ = strings.Cut(host, "."); state.CheckNodeName(host) != nil {
		return "node"
	}
	return host
}
