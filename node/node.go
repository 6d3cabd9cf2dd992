// Package node runs one node of the mesh. It wires together the components, which know as little
// about each other as possible: package blobs stores and moves data, package cluster replicates the
// state, and neither calls the other.
//
// [New] opens everything and binds the addresses, [Node.Start] starts the background loops, and
// [Node.Close] stops them. The program, the demo and all tests use the same wiring.
package node

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"math"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"malla/blobs"
	"malla/blobs/disk"
	"malla/blobs/files"
	"malla/blobs/inplace"
	"malla/blobs/replica"
	"malla/blobs/upload"
	"malla/cluster"
	"malla/cluster/cgroup"
	"malla/cluster/joincode"
	"malla/cluster/raftlog"
	"malla/cluster/state"
	"malla/cluster/tracing"
	"malla/cluster/transport"
	"malla/httpapi"
	"malla/httpapi/dlna"
	"malla/node/cards"
	"malla/node/convert"
	"malla/node/convert/encode"
	"malla/node/convert/ladder"
	"malla/node/convert/worker"
	"malla/node/cuesheet"
	"malla/node/ffmpeg"
	"malla/node/folders"
	"malla/node/helper"
	"malla/node/helper/host"
	"malla/node/helper/wire"
	"malla/node/ingest"
	"malla/node/input/arriving"
	"malla/node/input/localfiles"
	"malla/node/joining"
	"malla/node/lockout"
	"malla/node/metadata"
	"malla/node/offline"
	"malla/node/organizer"
	"malla/node/previews"
	"malla/node/probe"
	"malla/node/rules"
	"malla/node/stream"
	"malla/node/writeback"
	"malla/web"
)

// Node is one node of the mesh. Create it with [New].
type Node struct {
	cfg     Config
	id      state.NodeID
	name    string
	key     ed25519.PrivateKey
	reserve uint64 // bytes to leave free on the disk
	secrets *transport.Keyring
	log     *slog.Logger
	life    *lifecycle

	past       cluster.Past
	identity   joining.Identity
	remembered bool                             // the identity is from an earlier start
	place      joining.Place                    // of a new node with a join code
	shrinking  atomic.Pointer[cluster.Recovery] // runs when the node closes

	helper    *helper.Helper // nil for a member; otherwise most other components are nil
	wasHelper bool           // its data directory has been that of a helper until this start
	lastLoad  atomic.Pointer[wire.Load]

	host    *host.Host
	hosting atomic.Bool  // host is set
	invited net.Listener // for the helpers of [Config].Invite; may be nil

	state       *state.State
	link        *transport.Link
	cluster     *cluster.Cluster
	chunks      *disk.Store
	replica     *replica.Replica
	uploads     *upload.Store
	queue       *offline.Queue // the state as users see it, with their offline changes
	pinned      pinnedBlobs
	peers       *peers
	ffmpeg      *ffmpeg.Runner // nil without FFmpeg
	prober      *probe.Prober
	importer    *ingest.Importer
	planner     *convert.Planner
	arrivals    ingest.Arrivals
	worker      *worker.Worker
	previews    *previews.Generator // nil without FFmpeg
	streams     *stream.Streams
	checker     *fileChecker
	leader      *leader
	api         *httpapi.API
	organizer   *organizer.Organizer
	cueSheets   *cuesheet.Syncer
	metadata    *metadata.Fetcher
	files       *inplace.Store // files in this node's served folders
	folders     *folders.Folders
	local       *localfiles.Files // nil without [Config].LocalFiles
	writeback   *writeback.Buffer
	dlna        *dlna.Server
	server      *http.Server
	newConns    newConns
	refusing    atomic.Bool  // the public listener was closed on purpose
	public      net.Listener // listener of the API
	jellyfinWeb net.Listener // listener for jellyfin-web; may be nil
	plain       net.Listener // listener that redirects to HTTPS; may be nil
	certs       certificates // nil if the node serves plain HTTP
	metrics     *prometheus.Registry

	encoders  atomic.Uint64   // bit set of the encoders of this node's FFmpeg
	builds    atomic.Uint64   // see [ffmpeg.Runner.Builds]
	stopping  atomic.Bool     // set once the node accepts no more tasks
	history   httpapi.History // recent statistics of the mesh
	startedAt time.Time       // start time
	full      atomic.Bool     // whether the disk was last reported as full

	cards      *cards.Tester // nil if it uses no graphics card
	cardGroups atomic.Uint64 // see [ffmpeg.CardGroups]
	announcing sync.Mutex    // keeps the changes of that and of encoders in order

	foldersHaveCopies atomic.Bool // while draining: other nodes have the required copies of its served folders

	formatFile sync.Mutex // held while the file "format" is changed

	requests    context.Context // base context of all user requests
	endRequests context.CancelFunc
}

// cacheSize is the size limit in bytes of the cache for chunks from other nodes.
const cacheSize = 2 << 30

// New opens the data directory and binds the addresses. The caller must close the node even if it
// is never started. After an error nothing stays open.
func New(cfg Config) (*Node, error) {
	cfg = cfg.withDefaults()
	if err := cfg.Validate(); err != nil {
		return nil, InvalidSetting(err)
	}
	metrics, err := newRegistry()
	if err != nil {
		return nil, err
	}
	n := &Node{cfg: cfg, life: newLifecycle(), state: state.New(), metrics: metrics, startedAt: time.Now()}
	if err := n.open(); err != nil {
		err = errors.Join(n.withLeftovers(context.Background(), err), n.life.close())
		if errors.Is(err, errChangedOver) {
			return New(cfg)
		}
		return nil, err
	}
	return n, nil
}

// open creates the components in dependency order.
func (n *Node) open() error {
	if err := n.openDirectory(); err != nil {
		return err
	}
	if joining, err := n.chooseRole(); err != nil {
		return err
	} else if joining != nil {
		return n.openHelper(*joining)
	}
	for _, step := range []func() error{n.openData, n.bind, n.openMesh, n.remember, n.openBlobs, n.openQueue, n.openWork, n.openAPI} {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// openDirectory creates and checks the data directory.
func (n *Node) openDirectory() error {
	if err := os.MkdirAll(n.cfg.Data, 0o700); err != nil {
		return InvalidSetting(fmt.Errorf("--data %s: %w", n.cfg.Data, err))
	}
	dir, err := filepath.Abs(n.cfg.Data)
	if err != nil {
		return fmt.Errorf("--data %s: %w", n.cfg.Data, err)
	}
	n.cfg.Data = dir
	if err := checkFormat(dir, dataFormat); err != nil {
		return fmt.Errorf("--data %s: %w", dir, err)
	}
	_, size, err := files.Disk(dir)
	if err != nil {
		size = math.MaxUint64
	}
	n.reserve = reserveOn(size, n.cfg.Reserve)
	return nil
}

// openData loads the identity and the secrets of a member.
func (n *Node) openData() error {
	dir := n.cfg.Data
	if n.wasHelper {
		if err := n.lockHelper(); err != nil {
			return err
		}
	}
	if err := n.recall(); err != nil {
		return fmt.Errorf("--data %s: %w", dir, err)
	}
	secret, err := n.findSecret()
	if err != nil {
		return err
	}
	outdated := false
	if n.secrets, outdated, err = transport.OpenKeyring(dir, secret); err != nil {
		return err
	}
	if err := n.rememberInvitation(); err != nil {
		return fmt.Errorf("--data %s: %w", dir, err)
	}
	if n.key, err = transport.LoadOrCreateKey(filepath.Join(dir, "node-key")); err != nil {
		return fmt.Errorf("--data %s: %w", dir, err)
	}
	if n.id, err = cluster.LoadOrCreateID(dir); err != nil {
		return fmt.Errorf("--data %s: %w", dir, err)
	}
	n.name = n.identity.Name
	n.log = tracing.Logger(n.cfg.Logger).With("node", n.name)
	if outdated {
		n.log.Warn("the secret passed to this node is out of date; using the one in its data directory", "file", filepath.Join(dir, transport.SecretFile))
	}
	return nil
}

// clusterDir returns the directory of the Raft files in a data directory.
func clusterDir(data string) string { return filepath.Join(data, "raft") }

// openMesh opens the link to the other nodes and the cluster that runs over it.
func (n *Node) openMesh() error {
	n.life.opened("shrink", n.finishShrink)
	if err := n.occupy(n.peerPort(), n.openLink); err != nil {
		return err
	}
	if err := n.openSpill(); err != nil {
		return err
	}
	return n.occupy(n.gossipPort(), n.openCluster)
}

// openLink opens the link at addr, and returns the bound address.
func (n *Node) openLink(addr string) (bound string, err error) {
	n.link, err = transport.Listen(transport.Config{
		Secret: n.secrets.Current(), Accept: n.secrets.Accepted()[1:], NodeID: string(n.id), Key: n.key, Listen: addr, Logger: n.log,
		Sockets: n.cfg.Sockets,
	})
	if err != nil {
		return "", err
	}
	n.life.opened("link", n.link.Close)
	return n.link.Addr().String(), nil
}

// openCluster opens the cluster with gossip at addr, and returns the bound address.
func (n *Node) openCluster(addr string) (bound string, err error) {
	n.cluster, err = cluster.New(cluster.Config{
		ID:              n.id,
		Name:            n.name,
		HostName:        !n.identity.Named,
		Rename:          n.rename,
		Zone:            n.cfg.Zone,
		Capacity:        n.capacity(),
		Version:         n.cfg.Version,
		Dir:             clusterDir(n.cfg.Data),
		Reserve:         n.reserve,
		Secrets:         n.secrets,
		SecretProven:    n.storeSecret,
		Gossip:          addr,
		Advertise:       n.cfg.Advertise,
		HTTP:            n.public.Addr().String(),
		HTTPS:           n.cfg.https(),
		URL:             n.cfg.nodeURL(),
		Join:            n.cfg.Join,
		BootstrapExpect: n.cfg.BootstrapExpect,
		Voters:          n.cfg.Voters,
		Hold:            n.cfg.HoldUpgrade,
		Rejoin:          n.cfg.Rejoin,
		CheckLog:        n.cfg.CheckLog,
		Link:            n.link,
		Sockets:         n.cfg.Sockets,
		LocalNetwork:    n.cfg.localNetwork(),
		FixedLoad:       n.cfg.FixedLoad,
		State:           n.state,
		Work:            n.work,
		ConvertOnly:     n.cfg.ConvertOnly,
		ServeHTTP:       n.serveGossipHTTP,
		Logger:          n.log,
		Timing: cluster.Timing{
			Raft: n.cfg.Timing.Raft, Network: n.cfg.Timing.Network, Probe: n.cfg.Timing.Probe, Overlap: n.cfg.Timing.Overlap,
			Vote: n.cfg.Timing.Vote, Stable: n.cfg.Timing.VoteStable, Lost: n.cfg.Timing.VoteLost,
		},
	})
	if err != nil {
		return "", err
	}
	n.life.opened("cluster", n.cluster.Close)
	return n.cluster.GossipAddr(), nil
}

// openBlobs opens the local chunk store, replication and the upload store.
func (n *Node) openBlobs() error {
	dir := n.cfg.Data
	var err error
	if n.chunks, err = disk.Open(disk.Config{Dir: filepath.Join(dir, "blobs"), Reserve: int64(n.reserve), Owned: n.checkData, Logger: n.log}); err != nil {
		return err
	}
	cache, err := disk.OpenCache(disk.CacheConfig{Dir: filepath.Join(dir, "cache"), Limit: cacheSize, Reserve: int64(n.reserve)})
	if err != nil {
		return err
	}
	private := folders.Private(n.cfg.Data)
	if n.cfg.LocalFiles != "" { // its only user may read whatever it can
		private = func(string) bool { return false }
	}
	n.files = inplace.New(private)

	n.peers = &peers{state: n.state, cluster: n.cluster, link: n.link, self: n.id}
	n.peers.helpers.peers, n.peers.idle.peers = n.peers, n.peers
	n.replica, err = replica.New(replica.Config{
		Self: string(n.id), Copies: n.cfg.Copies, Ack: n.cfg.Ack, Local: n.chunks, Cache: n.files.Overlay(cache), Peers: n.peers, Logger: n.log,
		Referenced: func(yield func(blobs.Blob, blobs.Copies) bool) { n.state.View().Blobs()(yield) },
		Held:       n.uploadChunks,
		InPlace:    func(ref blobs.Ref) bool { return n.state.View().InPlace(ref) },
		Describe:   n.describeBlob, Pinned: n.pinnedHere, Zones: n.zonePolicy,
		Newest: n.catchUp,
		Losses: &losses{state: n.state, proposer: n.cluster, log: n.log},
		Absent: n.awaitsNodes,
		Grace:  n.cfg.Timing.RepairWait, Every: n.cfg.Timing.RepairEvery, Pause: n.cfg.Timing.RepairEvery, CollectAfter: n.cfg.Timing.CollectAfter,
		ScrubEvery: n.cfg.ScrubEvery, ScrubFile: filepath.Join(dir, "blobs", disk.ScrubFile),
	})
	if err != nil {
		return err
	}
	n.replica.HoldWhile(n.awaitsReferences)
	n.life.opened("blobs", n.replica.Close)
	chunks := n.replica.Handler()
	n.link.Handle("/chunks/", chunks)
	n.link.Handle(replica.ProvisionalPath, chunks)
	n.link.Handle("GET "+sparesPath, http.HandlerFunc(n.serveSpares))
	n.uploads, err = upload.Open(upload.Config{
		Dir: filepath.Join(dir, "uploads"), Dest: n.replica, Parallel: n.replica.Parallel, Logger: n.log,
		Self: string(n.id), Peers: n.peers, BeforeKeep: n.blockDowngrade, Watch: n.arrivals.Watch,
	})
	if err != nil {
		return err
	}
	n.life.opened("format", n.allowDowngrade)
	n.life.opened("uploads", n.uploads.Close)
	n.link.Handle("/uploads/", n.uploads.Handler())
	return nil
}

// uploadChunks yields the chunks of unfinished uploads: those on this node and those recorded in the
// replicated state.
func (n *Node) uploadChunks(yield func(blobs.Ref) bool) {
	for _, refs := range []iter.Seq[blobs.Ref]{n.queue.Held, n.uploads.Held, n.state.View().UploadedChunks} {
		for ref := range refs {
			if !yield(ref) {
				return
			}
		}
	}
}

// openWork opens the components that probe and convert media. A node without FFmpeg only stores and
// serves files, and leaves the rest to other nodes.
func (n *Node) openWork() error {
	scratch := filepath.Join(n.cfg.Data, "scratch")
	uploads := arriving.Uploads{State: n.state, Blobs: n.replica}
	probes := probe.Config{
		State: n.state, Proposer: n.queue, Blobs: n.replica, Intake: n.uploads, Arriving: uploads,
		Scratch: filepath.Join(scratch, "probes"), Logger: n.log,
	}
	lib := ingest.Config{
		Node: n.id, State: n.state, Proposer: n.queue, Blobs: n.replica, Copier: n.replica, Arrivals: &n.arrivals, Alive: n.peers.alive,
		Scratch: filepath.Join(scratch, "tagged"), Now: n.cluster.Now, Logger: n.log,
	}
	err := n.openFFmpeg(n.replica.Reserve)
	if err != nil {
		return err
	}
	var encoder *encode.Encoder
	runner := n.ffmpeg
	if runner != nil {
		encoder = encode.New(runner)
		probes.FFmpeg, lib.Convert = runner, encoder.Convert
	}
	if n.prober, err = probe.New(probes); err != nil {
		return err
	}
	lib.Probe = n.prober
	if n.importer, err = ingest.New(lib); err != nil {
		return err
	}
	n.planner = convert.New(convert.Config{
		Node: n.id, State: n.state, Proposer: n.queue, Inputs: n.prober, Encoder: encoder, Fits: n.resultFits, LocalFiles: n.cfg.LocalFiles != "",
		Encoders: n.peers.encoders, Absent: n.peers.absentEncoders, Slots: n.plannedSlots, OwnSlots: n.slots, Now: n.cluster.Now, Logger: n.log,
		Threads: cmp.Or(n.cfg.Processors, cgroup.Processors()), Cards: meshCards{n}, Machines: n.peers.machines,
	})
	work := worker.Config{
		Node: n.id, State: n.state, Proposer: n.cluster, Blobs: n.replica, Intake: n.uploads, Arriving: uploads, Judge: rules.Judge{},
		Describe: probe.Describe, Recall: probe.InfoOf, Slots: n.cfg.Slots, Scratch: filepath.Join(scratch, "tasks"),
		Threads: cmp.Or(n.cfg.Processors, cgroup.Processors()), Changer: n.planner,
		Workers: n.peers.workers, Memory: n.memory, Metrics: newConversionMetrics(n.metrics), Now: n.cluster.Now, Logger: n.log,
	}
	if n.cfg.LocalFiles != "" {
		n.local = localfiles.Open(localfiles.Config{Dir: n.cfg.LocalFiles, Store: n.files, State: n.state, Import: n.importer.ImportUpload})
		work.Local = n.local
	}
	if runner != nil {
		work.FFmpeg, work.Packer = encoder, ladder.Packer{Runner: runner, Pictures: previews.NewDecoder(runner)}
		n.previews = previews.New(previews.Config{
			Node:     n.id,
			State:    n.state,
			Proposer: n.cluster,
			Blobs:    n.replica,
			Intake:   n.uploads,
			FFmpeg:   previews.NewDecoder(runner),
			Makers:   n.peers.previewMakers,
			Recall:   probe.InfoOf,
			Index:    n.prober.Index,
			Rest:     n.cfg.Timing.LooksRest,
			Used:     func() time.Time { return n.api.LastUsed() },
			Scratch:  filepath.Join(scratch, "looks"),
			Metrics:  newPreviewMetrics(n.metrics),
			Logger:   n.log,
		})
	}
	if err := n.openStreams(runner, filepath.Join(scratch, "streams")); err != nil {
		return err
	}
	n.worker = worker.New(work)
	n.metrics.MustRegister(collector{n.readMetrics}, raftCollector{n})
	n.peers.worker = n.worker
	n.link.Handle("GET "+progressPath, http.HandlerFunc(n.peers.serveProgress))
	n.leader = &leader{
		state: n.state, cluster: n.cluster, peers: n.peers, planner: n.planner, settings: n.settings, countLost: newLostAttempts(n.metrics),
		grace: n.cfg.Timing.DeadGrace, stallAfter: n.cfg.Timing.StallAfter, sweepEvery: n.cfg.Timing.Sweep, log: n.log,
	}
	return nil
}

// pages returns the handler of the web interface.
func (n *Node) pages() http.Handler {
	if n.cfg.Page != "" {
		return web.WithFailover(web.DevHandler(n.cfg.Page))
	}
	return web.WithFailover(web.Handler())
}

// playingFor is how long a served file counts as being played after it was read.
const playingFor = 2 * time.Second

// openAPI creates the server for the API and the web interface.
func (n *Node) openAPI() error {
	known := Conversions()
	n.writeback = writeback.New(writeback.Config{State: n.queue, Proposer: n.queue, Now: n.cluster.Now, Logger: n.log})
	counted := lockout.New(lockout.Config{Self: string(n.id), Nodes: n.peers.lockoutNodes, Peers: n.peers, Now: n.cluster.Now, Logger: n.log})
	n.metadata = metadata.New(metadata.Config{
		Services: n.cfg.Metadata,
		State:    n.state,
		Proposer: n.cluster,
		Intake:   n.uploads,
		Used:     func() time.Time { return n.api.LastUsed() },
		Now:      n.cluster.Now,
		Version:  n.cfg.Version,
		Logger:   n.log,
	})
	n.checker = newFileChecker(n)
	api, err := httpapi.New(httpapi.Config{
		CheckConversion:    convert.CheckConversion,
		PlanConversion:     n.planner.DryRun,
		ConversionOutcomes: n.planner.Outcomes,
		PreviewConversion:  n.planner.Preview,
		CompareJob:         n.planner.CompareJob,
		EstimateConversion: n.planner.QuickEstimate,
		AsPreset:           n.planner.AsPreset,
		CheckRule:          convert.CheckRule,
		PreviewRule:        n.previewRule,
		Space:              savedSpace{n},
		KeepTempFile:       n.importer.Keep,

		State:          n.queue,
		Proposer:       n.queue,
		Offline:        n.cluster.Offline,
		MayWait:        n.mayWait,
		Examine:        n.importer.Examine,
		Excluded:       n.cluster.Excluded,
		Waiting:        n.queue.Waiting,
		Nearby:         n.isNearby,
		ZonesWith:      n.replica.ZonesWith,
		Now:            n.cluster.Now,
		Library:        apiLibrary{n.importer, n.planner},
		Blobs:          n.replica,
		Uploads:        n.uploads,
		Mesh:           n,
		Peers:          n.peers,
		Progress:       taskProgress{n.peers, n.prober},
		WaitsFor:       n.peers.waitingReason,
		IdleNodes:      n.peers.idle.all,
		AudioBytes:     convert.GuessAudioBytes,
		Formats:        known.Formats,
		Purposes:       known.Purposes,
		Extensions:     known.Extensions,
		Options:        known.Options,
		Health:         n.health,
		Seated:         n.cluster.VoterReady,
		Backup:         n.backup,
		Imports:        n.prober.CanProbe,
		Passwords:      n.cfg.Passwords,
		Room:           n.freeSpace,
		OwnRoom:        n.ownFreeSpace,
		BeginEarly:     n.prober.BeginEarly,
		Uncopied:       n.Uncopied,
		Browse:         n.browse,
		Checker:        n.checker,
		CheckWritable:  folderChecks{n}.checkWritable,
		TooFew:         n.replica.Uncopied,
		Wanted:         n.requestPreviews,
		Streams:        n.streams,
		SongAs:         n.streams.SongAs,
		StreamStatus:   n.streams.Status,
		Codecs:         codecs,
		Tagged:         n.importer.Tagged,
		TaggedBefore:   n.importer.TaggedIfCached,
		TokenKeys:      n.secrets.TokenKeys,
		MeshID:         n.secrets.MeshID(),
		SetupToken:     n.setupToken,
		Settings:       n.cfg.settings(),
		Apart:          n.disconnectedFor,
		Arrive:         n.importer.ImportUpload,
		Notes:          n.writeback,
		Guesses:        counted,
		Overruled:      n.allOverruled,
		History:        &n.history,
		Look:           n.cluster.PingPeers,
		TrustedProxies: n.cfg.TrustedProxies,
		MetricsToken:   n.cfg.MetricsToken,
		Version:        n.cfg.Version,
		NewJoinCode:    n.openHost().NewCode,
		NewHelperCode:  func(ctx context.Context, urls ...string) (joincode.Code, error) { return n.host.NewCode(ctx, urls...) },
		Shrink:         n.shrink,
		Cards:          n.cardsOf,
		Raft:           n.raftPositions,
		Loaded:         func() bool { return !n.cluster.LastContact().IsZero() },
		JellyfinDir:    filepath.Join(n.cfg.Data, "jellyfin"),
		HTTPS:          n.secureHost(),
		SearchTMDBPage: n.metadata.Search,
		Pages:          n.pages(),
		PagesCSP:       n.pagesCSP,
		Registerer:     n.metrics,
		Gatherer:       n.metrics,
		Logger:         n.log,
	})
	if err != nil {
		return err
	}
	n.openDLNA(api)
	n.link.Handle("/files/", api.PeerHandler())
	n.link.Handle("/waiting-uploads", api.PeerHandler())
	n.link.Handle("/waiting-uploads/", api.PeerHandler())
	n.link.Handle("/dav/", api.PeerHandler())
	n.link.Handle("POST "+lockout.Path, counted.Handler())
	n.link.Handle("GET "+overruledPath, http.HandlerFunc(n.serveOverruled))
	n.link.Handle("GET "+historyPath, http.HandlerFunc(n.serveHistory))
	n.link.Handle("GET "+cardsPath, http.HandlerFunc(n.serveCards))
	n.link.Handle("GET "+directoryPath, http.HandlerFunc(n.serveDirectory))
	n.link.Handle("POST "+checkPath, n.checker)
	n.link.Handle("GET "+folderCheckPath, folderChecks{n})
	n.link.Handle("POST "+originalPath, savedSpace{n})
	n.api = api
	n.organizer = organizer.New(organizer.Config{State: n.state, Proposer: n.cluster, Blobs: n.replica, Leads: n.Leads, Now: n.cluster.Now, Logger: n.log})
	n.cueSheets = cuesheet.New(cuesheet.Config{State: n.state, Proposer: n.cluster, Blobs: n.replica, Song: ingest.CueTrackContent, Logger: n.log})
	n.folders = folders.New(folders.Config{
		Node:       n.id,
		State:      n.state,
		Proposer:   n.cluster,
		Arrive:     n.importer.ImportUpload,
		Store:      n.files,
		Uploads:    n.uploads,
		Blobs:      n.replica,
		CatchUp:    n.catchUp,
		Stored:     n.replica.Stored,
		Nowhere:    n.replica.Nowhere,
		Dir:        filepath.Join(n.cfg.Data, "folders"),
		Never:      []string{n.cfg.Data},
		Extensions: known.Extensions,
		Every:      n.cfg.Timing.LookEvery,
		Now:        n.cluster.Now,
		Ready:      func() error { return cmp.Or(n.prober.CanProbe(), n.Ready()) },
		Logger:     n.log,
		Watch:      n.cfg.Watch,
		Index:      n.prober.IndexListed,
		Playing:    func() bool { return n.streams.InProgress() > 0 || time.Since(n.files.LastRead()) < playingFor },
	})
	n.files.Changed = n.folders.Changed
	if len(n.cfg.TLSDomains) > 0 {
		n.certs = n.openACME()
	}
	if err := n.openHosting(api.Handler()); err != nil {
		return err
	}
	n.server = n.newServer(n.withJellyfinWeb(n.withHelpers(api.Handler())))
	n.requests, n.endRequests = context.WithCancel(context.Background())
	n.life.opened("loops", n.life.stopLoops)
	n.life.opened("server", n.stopServer)
	return nil
}

// Start starts the node: first the link, so that other nodes can reach it, then the cluster and the
// background loops, and last the API.
func (n *Node) Start() error {
	n.life.run("stay awake", n.stayAwake)
	if n.helper != nil {
		n.startHelper()
		return nil
	}
	n.hosting.Store(true)
	n.life.serve("link", func() error { return n.link.Serve(context.Background()) })
	if err := n.cluster.Start(); err != nil {
		return n.withLeftovers(n.life.ctx, err)
	}
	n.life.run("cluster", n.watchCluster)
	n.life.run("leader", func(ctx context.Context) error { n.cluster.RunAsLeader(ctx, n.leader.lead); return ctx.Err() })
	n.life.run("replaced", func(ctx context.Context) error { n.cluster.RunAsLeader(ctx, n.removeReplaced); return ctx.Err() })
	n.life.run("settings", n.followSettings)
	n.life.run("first settings", func(ctx context.Context) error { n.cluster.RunAsLeader(ctx, n.commitFirstSettings); return ctx.Err() })
	n.life.run("replica", n.replica.Run)
	n.life.run("names", n.watchReferences)
	n.life.run("awaits", func(ctx context.Context) error { return n.whenReady(ctx, n.logGCPause) })
	n.life.run("scrub", n.scrub)
	n.life.run("data directory", n.watchData)
	n.life.run("disk", n.chunks.Watch)
	n.life.run("uploads", n.uploads.Run)
	n.life.run("upload records", n.api.RunUploads)
	n.life.run("organizer", n.organizer.Run)
	n.life.run("sheets", func(ctx context.Context) error { n.cluster.RunAsLeader(ctx, n.cueSheets.Run); return ctx.Err() })
	n.life.run("metadata", func(ctx context.Context) error { n.cluster.RunAsLeader(ctx, n.metadata.Run); return ctx.Err() })
	n.life.run("rules", n.runRules)
	n.life.run("webhooks", n.runWebhooks)
	n.life.run("offline changes", n.runQueue)
	n.life.run("notes", n.writeback.Run)
	n.life.run("folders", n.folders.Run)
	n.life.run("folders copied", n.watchFolders)
	n.life.run("changeover", n.adviseChangeOver)
	n.life.run("convert only", func(ctx context.Context) error { return n.whenReady(ctx, n.applyConvertOnly) })
	n.life.run("worker", func(ctx context.Context) error { return n.whenReady(ctx, n.worker.Run) })
	if n.previews != nil {
		n.life.run("looks", func(ctx context.Context) error { return n.whenReady(ctx, n.previews.Run) })
	}
	n.life.run("intros", n.detectIntros)
	n.life.run("streams", n.streams.Run)
	n.life.run("televisions", func(ctx context.Context) error { return once(ctx, n.Begun, n.runDLNA) })
	n.life.run("Jellyfin discovery", func(ctx context.Context) error { return once(ctx, n.Begun, n.runJellyfinDiscovery) })
	n.life.run("history", func(ctx context.Context) error { return n.whenReady(ctx, n.recordHistory) })
	n.life.run("cards", n.testCards)
	n.life.run("builds", n.probeBuilds)
	n.startHosting()
	n.serveAPI()
	n.log.Info("node started", "id", n.id, "version", n.cfg.Version, "http", n.public.Addr(), "gossip", n.cluster.GossipAddr(), "data", n.cfg.Data)
	if addr := n.JellyfinWebAddr(); addr != "" {
		n.log.Info("serving jellyfin-web", "address", addr)
	}
	return nil
}

// watchCluster fails the node when the cluster reports a fatal error.
func (n *Node) watchCluster(ctx context.Context) error {
	select {
	case err := <-n.cluster.Fatal():
		n.stopping.Store(true) // no more uploads may wait here
		return n.withLeftovers(ctx, err)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// catchUp returns nil once this node's state includes every change that any node acknowledged before
// the call. If the mesh has no quorum, it fails without waiting.
func (n *Node) catchUp(ctx context.Context) error {
	if err := n.cluster.Ready(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	_, err := n.cluster.ReadIndex(ctx)
	return err
}

// catchUpTimeout is the timeout for getting the commit index from the leader.
const catchUpTimeout = 5 * time.Second

// whenReady calls run once this node's state has caught up with the mesh. The log that is replayed
// at startup may assign it tasks that have since moved to other nodes.
func (n *Node) whenReady(ctx context.Context, run func(context.Context) error) error {
	return once(ctx, n.Ready, run)
}

// once calls run as soon as check returns nil.
func once(ctx context.Context, check func() error, run func(context.Context) error) error {
	ticker := time.NewTicker(50 * time.Millisecond)
	defer ticker.Stop()
	for check() != nil {
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return run(ctx)
}

// requestPreviews asks for the previews of an item that has none yet, because a user is waiting for them.
func (n *Node) requestPreviews(id state.MediaID) {
	if n.previews != nil {
		n.previews.Request(id)
	}
}

// scrub verifies this disk continuously, at a lower priority than all other disk access.
func (n *Node) scrub(ctx context.Context) error {
	disk.Background()
	return n.replica.Scrub(ctx)
}

// probeBuilds finds out with which other nodes this one can share a film, once there are any.
func (n *Node) probeBuilds(ctx context.Context) error {
	if n.ffmpeg == nil || n.cfg.FFmpeg != nil || n.cfg.Slots <= 0 {
		return nil
	}
	for view := n.state.View(); len(view.Nodes())+view.CountHelpers() < 2 && n.invited == nil; view = n.state.View() {
		select {
		case <-view.Changed():
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	n.builds.Store(n.ffmpeg.Builds(ctx, filepath.Join(n.cfg.Data, "scratch", "build.mp4")))
	n.cluster.SetBuilds(n.builds.Load())
	return nil
}

// StateSize estimates the memory in bytes of the state that Start will load.
func (n *Node) StateSize() uint64 { return 4 * raftlog.SnapshotSize(clusterDir(n.cfg.Data)) }

// ErrRestart is sent by [Node.Failed] when the caller must close the node and start a new one.
// Either the disk works again after the Raft log could not be written, or the node is so far behind
// that the old and the new state may not both fit in memory. It also follows
// when a new node has chosen another name, a convert-only node leaves the log, or a mesh of two continues with one.
var ErrRestart = cluster.ErrRestart

// ErrRemoved is returned by [New] or sent by [Node.Failed] if the node has left its mesh or was
// removed from it. Restarting it with the same data directory will not help.
var ErrRemoved = cluster.ErrRemoved

// Failed returns a channel that receives the node's fatal error. The caller should then close the
// node. After [ErrRestart] it can start a new one.
func (n *Node) Failed() <-chan error { return n.life.fatal }

// Close stops the node in bounded time. It stays a member of the mesh, which
// expects it back. It may be called more than once, and without Start.
func (n *Node) Close() error {
	n.stopping.Store(true)
	return n.life.close()
}

// Kill stops the node as a crash would, without notifying the other nodes. Everything that it
// acknowledged is on disk.
func (n *Node) Kill() {
	n.stopping.Store(true)
	n.endRequests()
	n.server.Close()
	if n.helper != nil {
		n.life.cancel() // before it can say goodbye
	} else {
		n.cluster.Kill()
		n.link.Close()
	}
	n.life.close() // the remaining components send nothing
}

// LocalFiles returns the files that the node converts in place, or nil without [Config].LocalFiles.
func (n *Node) LocalFiles() *localfiles.Files { return n.local }

// Name returns the node's name in the mesh.
func (n *Node) Name() string { return n.name }

// GossipAddr returns the address at which other nodes can join. A convert-only node has none.
func (n *Node) GossipAddr() string {
	if n.helper != nil {
		return ""
	}
	return n.cluster.GossipAddr()
}

// Ready returns nil if the node can serve requests, and otherwise the reason why it cannot.
func (n *Node) Ready() error {
	if n.helper != nil {
		return n.helper.Status().Trouble
	}
	return cmp.Or(n.cluster.Ready(), n.cluster.LevelCommitted())
}

// Begun implements [httpapi.Mesh].
func (n *Node) Begun() error {
	if n.helper != nil {
		return n.Ready()
	}
	return cmp.Or(n.cluster.Begun(), n.cluster.LevelCommitted())
}

// health returns an error if the node cannot serve at all: it is stopping, or its disk is not
// writable.
func (n *Node) health() error {
	if err := n.life.ctx.Err(); err != nil {
		return errors.New("the node is stopping")
	}
	if since, cause := n.chunks.Broken(); cause != nil {
		return fmt.Errorf("the disk has been failing since %s: %w", since.Format(time.DateTime), cause)
	}
	if err := n.cluster.Halted(); err != nil {
		return err
	}
	f, err := os.CreateTemp(filepath.Join(n.cfg.Data, "scratch"), "health-")
	if err != nil {
		return fmt.Errorf("cannot write to the disk: %w", err)
	}
	return errors.Join(f.Close(), os.Remove(f.Name()))
}

// Leads reports whether this node is the leader.
func (n *Node) Leads() bool { return n.helper == nil && n.cluster.IsLeader() }

// Busy returns the number of tasks running on this node.
func (n *Node) Busy() int {
	if n.helper != nil {
		return n.helper.Busy()
	}
	return n.worker.Busy()
}

// NewSecret returns a secret for a new mesh.
func NewSecret() transport.Secret { return transport.Generate() }
