package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kong"
	"github.com/coreos/go-systemd/v22/daemon"
	"github.com/dustin/go-humanize"

	"malla/cluster/cgroup"
	"malla/httpapi/cli"
	"malla/node"
	"malla/node/awake"
)

// serveCmd runs a node.
type serveCmd struct {
	HTTP            string   `name:"http" default:":8000" env:"MALLA_HTTP" help:"Listen address for the API and the web page."`
	TLSCert         string   `name:"tls-cert" env:"MALLA_TLS_CERT" placeholder:"FILE" help:"HTTPS certificate chain, in PEM format. The node then redirects plain HTTP at the same address to HTTPS, except for requests from its own machine. It reloads the file when it changes."`
	TLSKey          string   `name:"tls-key" env:"MALLA_TLS_KEY" placeholder:"FILE" help:"Private key of the certificate."`
	TLSDomain       []string `name:"tls-domain" env:"MALLA_TLS_DOMAIN" placeholder:"NAME" help:"Get HTTPS certificates for these domain names automatically, from Let's Encrypt or --tls-acme-url. With this flag you accept the terms of that certificate authority. Give all nodes the same names."`
	TLSEmail        string   `name:"tls-email" env:"MALLA_TLS_EMAIL" placeholder:"ADDRESS" help:"Email address for notices from the certificate authority."`
	TLSACME         string   `name:"tls-acme-url" env:"MALLA_TLS_ACME_URL" placeholder:"URL" help:"ACME directory URL of a certificate authority other than Let's Encrypt."`
	Redirect        string   `name:"http-redirect" env:"MALLA_HTTP_REDIRECT" placeholder:"ADDR" help:"Additional listen address that redirects browsers to HTTPS, such as :80."`
	DLNA            string   `name:"dlna" default:":8200" env:"MALLA_DLNA" placeholder:"ADDR" help:"Listen address for TVs (DLNA), used if malla settings televisions= shares something; none turns DLNA off on this node."`
	JellyfinWeb     string   `name:"jellyfin-web" env:"MALLA_JELLYFIN_WEB" placeholder:"DIR" help:"Folder with a build of jellyfin-web, which the official Jellyfin apps for phones, desktops and LG need. Anybody can read its files."`
	JellyfinHTTP    string   `name:"jellyfin-http" default:":8096" env:"MALLA_JELLYFIN_HTTP" placeholder:"ADDR" help:"Listen address for those apps, used with --jellyfin-web."`
	Gossip          string   `default:":7946" env:"MALLA_GOSSIP" help:"Listen address for gossip (TCP and UDP)."`
	Peer            string   `default:":7947" env:"MALLA_PEER" help:"Listen address for connections between nodes."`
	Advertise       string   `env:"MALLA_ADVERTISE" placeholder:"HOST" help:"Host name or IP address at which other nodes reach this one. If empty, it is detected automatically."`
	NodeURL         string   `name:"node-url" env:"MALLA_NODE_URL" placeholder:"URL" help:"URL at which browsers and commands reach this node, if it is in a container or behind a forwarded port, such as http://nas:8001. They use it for failover. Without a public URL, the setup link starts with it."`
	Data            string   `default:"data" env:"MALLA_DATA" placeholder:"DIR" help:"Directory for everything that the node stores."`
	Join            []string `env:"MALLA_JOIN" placeholder:"CODE" help:"Join code from malla nodes invite. With the mesh secret, gossip addresses of nodes (HOST:PORT) work too."`
	ConvertOnly     bool     `negatable:"" env:"MALLA_CONVERT_ONLY" help:"Only help with conversions, at low priority. The node stores nothing and needs no open port, and you can switch it off at any time. It remembers this flag and --slots. A code from malla nodes invite --convert-only implies it, and gives no secret. A node that has files first moves them to the others."`
	BootstrapExpect int      `env:"MALLA_BOOTSTRAP_EXPECT" placeholder:"N" help:"Form one new mesh from N nodes started with the same command line."`
	Rejoin          bool     `help:"Move the Raft log aside and fetch it from the other nodes again. Use this if it is corrupt or the mesh was recovered on another node. The log stays in place until a node with a leader responds. The node keeps its id and its files, and does not vote until it has caught up. Use this flag for one start, and never on all nodes."`
	SecretFile      string   `env:"MALLA_SECRET_FILE" placeholder:"FILE" help:"File with the mesh secret, readable only by its owner. You can set MALLA_SECRET instead. If neither is set, the node uses DIR/secret, where every node keeps a copy. If malla secret rotate has put a newer secret into the data directory, that one is used."`
	NoStoreSecret   bool     `env:"MALLA_NO_STORE_SECRET" help:"Keep no copy of the secret in the data directory. The node then needs MALLA_SECRET or --secret-file at every start."`
	NoDiscovery     bool     `env:"MALLA_NO_DISCOVERY" help:"Never look for lost nodes on the local network. If all nodes get new addresses, they then need --join."`
	Voters          int      `default:"5" env:"MALLA_VOTERS" help:"Number of voting nodes, if there are enough: 1, 3, 5 or 7. The others keep a full copy of the state as standbys. Initial value for a new mesh; change it later with malla settings."`
	Upgrade         string   `default:"finish" enum:"finish,hold" env:"MALLA_UPGRADE" help:"What to do once all nodes run a new version: finish enables its new features; hold waits, so that you can still downgrade. Give all nodes the same value. You can also change it with malla settings."`
	RaftTiming      string   `default:"auto" enum:"auto,lan,wan,local" env:"MALLA_RAFT_TIMING" help:"Timeouts between nodes. auto: like lan, but longer and with less traffic while a node is far away. lan: the mesh replaces a dead leader in about a second; if the leader pauses for a quarter of a second, that may cause an election. wan: in three to seven seconds, for networks with latencies of hundreds of milliseconds. local: in half a second, for nodes on one machine that always has idle CPU cores. Give all nodes the same value."`
	Copies          int      `default:"3" env:"MALLA_COPIES" help:"Number of copies of each chunk, on different nodes. Initial value for a new mesh; change it later with malla settings."`
	Ack             string   `default:"majority" enum:"majority,all" env:"MALLA_ACK" help:"Copies that must be on disk before the mesh acknowledges an upload: majority or all. With all, the mesh refuses uploads while fewer nodes than copies are running. Initial value for a new mesh; change it later with malla settings."`
	Slots           int      `default:"-1" env:"MALLA_SLOTS" placeholder:"CORES" help:"Number of tasks that this node runs at once; 0 for none. Default: one for each core that it may use."`
	CardSlots       int      `default:"2" env:"MALLA_CARD_SLOTS" help:"Number of conversions that each graphics card encodes at once. Playback gets one more. With 0, this node uses no card."`
	AllowSleep      bool     `env:"MALLA_ALLOW_SLEEP" help:"Let this computer go to sleep while the node has work."`
	Name            string   `env:"MALLA_NAME" help:"Name of the node, unique in the mesh. If empty, the host name, with a number if that is taken. A node with an empty data directory and the name of a stopped node replaces that node."`
	Zone            string   `env:"MALLA_ZONE" help:"Location of the node, such as a building. The mesh puts copies into different zones."`
	PublicURL       string   `name:"public-url" env:"MALLA_PUBLIC_URL" placeholder:"URL" help:"Public URL of the mesh, used in shared links. Initial value for a new mesh; change it later with malla settings."`
	TrustedProxies  []string `env:"MALLA_TRUSTED_PROXIES" placeholder:"NETWORK" help:"Addresses or networks of trusted proxies in front of malla. The node accepts Forwarded, X-Forwarded-For, -Proto and -Host only from them. Default: proxies on this machine; none trusts no proxy."`
	Signup          string   `default:"open" enum:"open,approval,invite,closed" env:"MALLA_SIGNUP" help:"Who can create an account: open, approval, invite or closed. Initial value for a new mesh; change it later with malla settings."`
	Reserve         string   `env:"MALLA_RESERVE" placeholder:"SIZE" help:"Disk space that malla keeps free. Default: 5GB, or a tenth of a disk smaller than 50GB."`
	StreamCache     string   `default:"10GB" env:"MALLA_STREAM_CACHE" placeholder:"SIZE" help:"Maximum size of the cache for streamed video segments; 0 turns it off. It never uses more than half of the free disk space."`
	Capacity        string   `env:"MALLA_CAPACITY" placeholder:"SIZE" help:"Weight of this node: a larger value gives it a larger share of the files. It is not a limit. Default: the size of the disk minus the reserve."`
	ScrubEvery      string   `default:"30d" env:"MALLA_SCRUB_EVERY" placeholder:"TIME" help:"How often the node reads and checks everything on its disk: 30d, 12h; 0 for never."`
	MetricsToken    string   `env:"MALLA_METRICS_TOKEN" placeholder:"TOKEN" help:"Bearer token that /metrics and /sd require."`
	TrashKeep       string   `default:"7d" env:"MALLA_TRASH_KEEP" placeholder:"TIME" help:"How long deleted files stay in the trash: 7d, 12h; 0 deletes immediately. Initial value for a new mesh; change it later with malla settings."`
	JobsKeep        string   `default:"30d" env:"MALLA_JOBS_KEEP" placeholder:"TIME" help:"How long finished conversions are listed: 30d, 12h. Initial value for a new mesh; change it later with malla settings."`
	MaxDuration     string   `default:"100h" env:"MALLA_MAX_DURATION" placeholder:"TIME" help:"Maximum duration of an audio or video file: 100h, 14d. Initial value for a new mesh; change it later with malla settings."`
	LeaveOnStop     bool     `env:"MALLA_LEAVE_ON_STOP" help:"On a stop signal, move this node's files to other nodes and leave the mesh permanently, however long that takes. A second signal stops the node immediately, and it stays a member."`
	LogLevel        string   `default:"info" enum:"debug,info,warn,error" env:"MALLA_LOG_LEVEL" help:"debug, info, warn or error."`
	LogFile         string   `env:"MALLA_LOG_FILE" placeholder:"FILE" help:"Write the log to this file instead of standard error. At 100 MB the node starts a new file; it keeps the last five, compressed."`
	LogFormat       string   `default:"text" enum:"text,json" env:"MALLA_LOG_FORMAT" help:"text or json."`
	Page            string   `env:"MALLA_PAGE" placeholder:"DIR" help:"Serve the web page live from this directory (web in malla's source), for development."`
}

// Help is shown by malla serve --help.
func (serveCmd) Help() string {
	return `Start one node, and it forms a new mesh:

    malla serve

To add a node, create a join code, and start the new node with it:

    malla nodes invite
    malla serve --data data2 --join CODE

If a default port or the host name is taken, a new node chooses another. It remembers its
secret, name, ports, zone, advertised address and the other nodes, so --data is enough to
restart it. A convert-only node also remembers that role, and --slots. Pass other flags,
such as those for HTTPS, at every start.

A node that left its mesh, or was removed from it, exits with code 6 at every start. Tell
your supervisor not to restart it then (systemd: RestartPreventExitStatus=6).`
}

// Run serves until ctx ends.
func (c serveCmd) Run(ctx context.Context, program kong.Vars, line *kong.Context) (err error) {
	defer func() {
		if setting := new(node.SettingError); errors.As(err, &setting) {
			err = cli.WithCode(cli.ExitUsage, err)
		}
	}()
	disableDumps()
	tuneGC(ctx)
	// Go considers only the CPU limit of the innermost cgroup. Like Go, use at least two.
	if n := max(2, cgroup.Processors()); os.Getenv("GOMAXPROCS") == "" && n < runtime.GOMAXPROCS(0) {
		runtime.GOMAXPROCS(n)
	}
	cfg, err := c.config(program["version"])
	if err != nil {
		return node.InvalidSetting(err)
	}
	cfg.Given = explicitFlags(line)
	if !c.AllowSleep {
		cfg.StayAwake = awake.While
	}
	stop, err := sendTraces(ctx, cfg.Name, cfg.Version, cfg.Logger)
	if err != nil {
		return node.InvalidSetting(err)
	}
	defer stop()
	for {
		switch err := c.serve(ctx, cfg); {
		case errors.Is(err, node.ErrRemoved):
			return cli.WithCode(cli.ExitRemoved, err)
		case !errors.Is(err, node.ErrRestart):
			return err
		default:
			cfg.Logger.Info("restarting", "why", err)
		}
	}
}

// explicitFlags returns the names of the flags that were set on the command line or in the environment.
func explicitFlags(line *kong.Context) []string {
	names := []string{}
	for _, p := range line.Path {
		if p.Flag != nil {
			names = append(names, p.Flag.Name)
		}
	}
	for _, f := range line.Flags() {
		if slices.ContainsFunc(f.Envs, func(name string) bool { _, there := os.LookupEnv(name); return there }) {
			names = append(names, f.Name)
		}
	}
	return names
}

// serve runs one node until ctx is done or the node fails.
func (c serveCmd) serve(ctx context.Context, cfg node.Config) error {
	n, err := open(ctx, cfg)
	if err != nil || n == nil {
		return err
	}
	defer func() {
		if err := n.Close(); err != nil {
			cfg.Logger.Warn("close", "err", err)
		}
	}()
	read := expectHeap(n.StateSize())
	err = n.Start()
	read()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx) // a node that restarts must not greet later
	defer cancel()
	go greet(ctx, n, os.Stdout, cfg.Logger)
	select {
	case <-ctx.Done():
		cfg.Logger.Info("stopping")
		notify(cfg.Logger, daemon.SdNotifyStopping, "Stops")
		if c.LeaveOnStop {
			return leave(n)
		}
		return nil
	case err := <-n.Failed():
		return err
	}
}

// open creates a node. It returns nil, nil if ctx is done first: FFmpeg alone may take a minute to
// answer on a busy machine. The data directory is then left as after a crash.
func open(ctx context.Context, cfg node.Config) (*node.Node, error) {
	var n *node.Node
	made := make(chan error, 1)
	go func() {
		var err error
		n, err = node.New(cfg)
		made <- err
	}()
	select {
	case err := <-made:
		return n, err
	case <-ctx.Done():
		cfg.Logger.Info("stopped during startup")
		return nil, nil
	}
}

// leave removes the node from the mesh. A fatal node error aborts it, except that being removed
// already counts as success.
func leave(n *node.Node) error {
	ctx, cancel := context.WithCancelCause(context.Background())
	defer cancel(nil)
	go func() {
		select {
		case err := <-n.Failed():
			cancel(err)
		case <-ctx.Done():
		}
	}()
	if err := n.Leave(ctx); err != nil && !errors.Is(context.Cause(ctx), node.ErrRemoved) {
		return fmt.Errorf("this node stays a member of the mesh: %w", cmp.Or(context.Cause(ctx), err))
	}
	return nil
}

// config builds the node's configuration from the flags and the environment.
func (c serveCmd) config(version string) (node.Config, error) {
	reserve, capacity, err := uint64(0), uint64(0), error(nil)
	if c.Reserve != "" {
		if reserve, err = humanize.ParseBytes(c.Reserve); err != nil {
			return node.Config{}, fmt.Errorf("--reserve %q: expected a size such as 5GB or 500MB", c.Reserve)
		}
		reserve = max(1, reserve) // 0 would select the default
	}
	if c.Capacity != "" {
		if capacity, err = humanize.ParseBytes(c.Capacity); err != nil || capacity == 0 {
			return node.Config{}, fmt.Errorf("--capacity %q: expected a size such as 4TB or 500GB", c.Capacity)
		}
	}
	streams, err := humanize.ParseBytes(c.StreamCache)
	if err != nil || streams > math.MaxInt64 {
		return node.Config{}, fmt.Errorf("--stream-cache %q: expected a size such as 10GB or 500MB, or 0 for none", c.StreamCache)
	}
	keep, err := parseDays(c.TrashKeep)
	if err != nil || keep < 0 {
		return node.Config{}, fmt.Errorf("--trash-keep %q: expected a duration of at least an hour, such as 7d or 12h, or 0 to keep nothing", c.TrashKeep)
	}
	scrub, err := parseDays(c.ScrubEvery)
	if err != nil {
		return node.Config{}, fmt.Errorf("--scrub-every %q: expected a duration of at least an hour, such as 30d or 12h, or 0 for never", c.ScrubEvery)
	}
	jobsKeep, err := parseDays(c.JobsKeep)
	if err != nil || jobsKeep <= 0 {
		return node.Config{}, fmt.Errorf("--jobs-keep %q: expected a duration of at least an hour, such as 30d or 12h", c.JobsKeep)
	}
	longest, err := parseDays(c.MaxDuration)
	if err != nil || longest <= 0 {
		return node.Config{}, fmt.Errorf("--max-duration %q: expected a duration of at least an hour, such as 100h or 14d", c.MaxDuration)
	}
	cfg := node.Defaults()
	cfg.HTTP, cfg.Gossip, cfg.Peer, cfg.Advertise, cfg.Data = c.HTTP, c.Gossip, c.Peer, c.Advertise, c.Data
	cfg.TLSCert, cfg.TLSKey, cfg.Redirect, cfg.DLNA, cfg.NodeURL = c.TLSCert, c.TLSKey, c.Redirect, c.DLNA, c.NodeURL
	cfg.JellyfinWeb, cfg.JellyfinHTTP, cfg.NoDiscovery = c.JellyfinWeb, c.JellyfinHTTP, c.NoDiscovery
	cfg.TLSDomains, cfg.TLSEmail, cfg.TLSACME = trimmed(c.TLSDomain), c.TLSEmail, c.TLSACME
	cfg.Timing.Network = node.Network(c.RaftTiming)
	cfg.BootstrapExpect, cfg.Voters, cfg.SecretFile, cfg.Copies = c.BootstrapExpect, c.Voters, c.SecretFile, c.Copies
	cfg.Name, cfg.Zone, cfg.PublicURL, cfg.Signup = cmp.Or(c.Name, podName()), c.Zone, c.PublicURL, node.Signup(c.Signup)
	cfg.Rejoin, cfg.CheckLog, cfg.HoldUpgrade = c.Rejoin, checkLog(), c.Upgrade == "hold"
	cfg.Reserve, cfg.MetricsToken, cfg.Page, cfg.Version = reserve, c.MetricsToken, c.Page, version
	cfg.ScrubEvery, cfg.Capacity, cfg.Ack, cfg.JobsKeep, cfg.MaxDuration = scrub, capacity, node.Ack(c.Ack), jobsKeep, longest
	if cfg.StreamCache = int64(streams); streams == 0 {
		cfg.StreamCache = -1
	}
	if scrub == 0 {
		cfg.ScrubEvery = -1
	}
	if cfg.TrashKeep = keep; keep == 0 {
		cfg.TrashKeep = -1
	}
	switch {
	case c.Slots < -1:
		return node.Config{}, fmt.Errorf("--slots %d: expected a number of tasks, or 0 for none", c.Slots)
	case c.Slots == 0:
		cfg.Slots = -1
	case c.Slots > 0:
		cfg.Slots = c.Slots
	}
	if c.CardSlots < 0 {
		return node.Config{}, fmt.Errorf("--card-slots %d: expected a number of conversions, or 0 to use no graphics card", c.CardSlots)
	}
	cfg.CardSlots = cmp.Or(c.CardSlots, -1)
	cfg.Join, cfg.TrustedProxies, cfg.ConvertOnly = trimmed(c.Join), trimmed(c.TrustedProxies), c.ConvertOnly
	cfg.Secret, cfg.NoStoreSecret = os.Getenv("MALLA_SECRET"), c.NoStoreSecret
	os.Unsetenv("MALLA_SECRET") // hide it from child processes
	if err := cfg.Validate(); err != nil {
		return node.Config{}, err
	}
	cfg.Logger, err = c.logger()
	return cfg, err
}

// podName returns the name of this Kubernetes pod, or "". Only one pod has a name at a time, so
// unlike a host name it identifies the node, even if the pod returns with an empty volume and
// another address.
func podName() string {
	if os.Getenv("KUBERNETES_SERVICE_HOST") == "" {
		return ""
	}
	host, _ := os.Hostname()
	name, _, _ := strings.Cut(host, ".")
	return name
}

// trimmed trims the spaces from each element of list and drops empty elements.
func trimmed(list []string) []string {
	var all []string
	for _, one := range list {
		if one = strings.TrimSpace(one); one != "" {
			all = append(all, one)
		}
	}
	return all
}

// parseDays parses a duration that must be zero or at least an hour.
func parseDays(text string) (time.Duration, error) {
	d, err := cli.ParseDuration(text)
	if err == nil && d != 0 && d < time.Hour {
		err = errors.New("too short")
	}
	return d, err
}
