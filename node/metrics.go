package node

import (
	"fmt"
	"time"

	hashicorp "github.com/hashicorp/go-metrics/compat"
	sink "github.com/hashicorp/go-metrics/compat/prometheus"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"malla/blobs/replica"
	"malla/cluster"
	"malla/cluster/state"
	"malla/httpapi"
	"malla/node/convert/worker"
	"malla/node/previews"
	"malla/node/stream"
)

// This file defines all metrics of a node except those of the API (httpapi/metrics.go) and of Raft (raft_status.go).
// The names without the prefix malla_ come from the legacy API; dashboards depend on them.

// newRegistry returns a registry with the metrics of the process, the Go runtime, and the Raft and
// gossip libraries (raft_… and memberlist_…).
//
// Those libraries share one sink per process, which the most recent call sets. It must be set
// through the compat packages: the libraries call those, and would not reach a sink that was given
// to go-metrics directly.
func newRegistry() (*prometheus.Registry, error) {
	r := prometheus.NewRegistry()
	r.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	s, err := sink.NewPrometheusSinkFrom(sink.PrometheusOpts{Registerer: r, Name: "malla_cluster"})
	if err != nil {
		return nil, fmt.Errorf("register cluster metrics: %w", err)
	}
	cfg := hashicorp.DefaultConfig("")
	cfg.EnableHostname = false
	cfg.EnableRuntimeMetrics = false
	// Seven of these per message from the leader took 5% of a follower's CPU time.
	cfg.BlockedPrefixes = []string{"raft.net", "raft.rpc.appendEntries"}
	if _, err := hashicorp.NewGlobal(cfg, s); err != nil {
		return nil, fmt.Errorf("register cluster metrics: %w", err)
	}
	return r, nil
}

// A metricValues holds the values for one scrape.
type metricValues struct {
	replica.Status
	load             cluster.Load
	work             cluster.Work
	free             int64 // usable free bytes on the disk
	size             int64 // size of the disk
	ready            bool
	leads            bool
	queue            queue
	nodes            map[cluster.MemberState]int
	waitingBytes     int64 // of the uploads that only this node has
	missingCopies    int   // copies of each file that no node can store
	lost             int   // files with chunks that no node has
	streamCacheBytes int64 // bytes in the stream cache
	streamRuns       int   // FFmpeg runs for streaming

	expires       time.Time // expiry of the HTTPS certificate; zero if there is none
	gcPausedUntil time.Time // end of the garbage collection pause after a recovery; zero if not paused
}

func (n *Node) readMetrics() metricValues {
	room, size, err := n.chunks.Free()
	if err != nil {
		room, size = 0, 0
	}
	nodes := n.members()
	return metricValues{
		Status: n.replica.Status(), load: n.load(), work: n.work(), free: room, size: size, ready: n.Ready() == nil, leads: n.Leads(),
		queue: queueIn(n.state.View(), time.Now()), missingCopies: missingCopies(nodes, n.settings().Copies), nodes: countByState(nodes),
		waitingBytes:     n.api.Backlog().Totals("").Bytes,
		lost:             lostFiles(n.state.View()),
		streamCacheBytes: n.streams.CacheSize(), streamRuns: n.streams.InProgress(), expires: n.CertificateExpires(), gcPausedUntil: n.gcPausedUntil(),
	}
}

// countByState counts the storage nodes, except those that another node has replaced.
func countByState(nodes []httpapi.NodeStatus) map[cluster.MemberState]int {
	counts := map[cluster.MemberState]int{}
	for _, n := range nodes {
		if n.Waits != httpapi.WaitsReplaced && !n.ConvertOnly {
			counts[cluster.MemberState(n.State)]++
		}
	}
	return counts
}

func lostFiles(view *state.View) (count int) {
	for range view.LostMedia() {
		count++
	}
	return count
}

// A queue summarizes the mesh's conversion jobs.
type queue struct {
	waiting, running int           // jobs
	age              time.Duration // of the oldest waiting job
}

func queueIn(view *state.View, now time.Time) queue {
	q := queue{waiting: view.CountJobs("", state.Queued), running: view.CountJobs("", state.Running)}
	for j := range view.JobsIn(state.Queued) {
		since := j.CreatedAt
		if j.RetriedAt.After(since) {
			since = j.RetriedAt
		}
		q.age = max(q.age, now.Sub(since))
		if j.RetriedAt.IsZero() {
			break // all later jobs are younger
		}
	}
	return q
}

// missingCopies returns how many copies of each file currently cannot be stored. The target is the
// configured number of copies, limited to the number of nodes.
func missingCopies(nodes []httpapi.NodeStatus, copies int) int {
	takers, want, _ := spaceWithout(nodes, httpapi.NodeStatus{}, copies, 0)
	return max(0, want-takers)
}

// A metric is computed from a reading at scrape time.
type metric struct {
	desc  *prometheus.Desc
	kind  prometheus.ValueType
	value func(r metricValues) float64
}

func gauge(name, help string, value func(r metricValues) float64) metric {
	return metric{prometheus.NewDesc(name, help, nil, nil), prometheus.GaugeValue, value}
}

func counter(name, help string, value func(r metricValues) float64) metric {
	return metric{prometheus.NewDesc(name, help, nil, nil), prometheus.CounterValue, value}
}

var allMetrics = []metric{
	gauge("worker_cpu_load", "CPU usage of this node, from 0 to 1.", func(r metricValues) float64 { return r.load.CPU }),
	gauge("worker_memory_usage_mb", "Memory in use on this node's machine, in megabytes.",
		func(r metricValues) float64 { return float64(r.load.MemoryUsed) / 1e6 }),
	gauge("worker_jobs_in_progress", "Tasks in progress on this node.", func(r metricValues) float64 { return float64(r.work.Tasks) }),
	gauge("malla_slots", "Maximum number of tasks that this node runs at once.", func(r metricValues) float64 { return float64(r.work.Slots) }),

	gauge("malla_ready", "1 if this node is part of a mesh that can accept changes, otherwise 0.", func(r metricValues) float64 { return flag(r.ready) }),
	gauge("malla_leader", "1 if this node is the leader of the mesh, otherwise 0.", func(r metricValues) float64 { return flag(r.leads) }),
	gauge("malla_clock_off", "1 if this node's clock differs too much from the leader's, otherwise 0.",
		func(r metricValues) float64 { return flag(r.load.ClockOff) }),

	gauge("malla_nodes_alive", "Nodes of the mesh that are up, as this node sees them.", func(r metricValues) float64 {
		return float64(r.nodes[cluster.Alive] + r.nodes[cluster.Suspect])
	}),
	gauge("malla_nodes_dead", "Nodes of the mesh that crashed or are unreachable, as this node sees them.",
		func(r metricValues) float64 { return float64(r.nodes[cluster.Dead]) }),
	gauge("malla_nodes_stopped", "Nodes of the mesh that were stopped and are still members, as this node sees them.",
		func(r metricValues) float64 { return float64(r.nodes[cluster.Left]) }),

	gauge("malla_queue_jobs", "Conversions waiting for a node. The same on every node.", func(r metricValues) float64 { return float64(r.queue.waiting) }),
	gauge("malla_queue_running_jobs", "Conversions in progress in the whole mesh. The same on every node.",
		func(r metricValues) float64 { return float64(r.queue.running) }),
	gauge("malla_queue_age_seconds", "How long the oldest queued conversion has been waiting; 0 if the queue is empty. The same on every node.",
		func(r metricValues) float64 { return r.queue.age.Seconds() }),

	gauge("malla_waiting_uploads", "Uploads that this node accepted offline, and of which it has the only copy.",
		func(r metricValues) float64 { return float64(r.work.WaitingUploads) }),
	gauge("malla_waiting_upload_bytes", "Total size of the uploads that wait on this node.", func(r metricValues) float64 { return float64(r.waitingBytes) }),
	gauge("malla_refused_uploads", "Waiting uploads on this node that the mesh refused; somebody has to retry or discard them.",
		func(r metricValues) float64 { return float64(r.work.RefusedUploads) }),
	gauge("malla_waiting_changes", "Favourites, ratings, plays, positions and playlist edits that wait on this node.",
		func(r metricValues) float64 { return float64(r.work.WaitingChanges) }),

	gauge("malla_disk_room_bytes", "Free space on this node's disk, minus the reserve.", func(r metricValues) float64 { return float64(r.free) }),
	gauge("malla_disk_size_bytes", "Size of the disk with this node's data.", func(r metricValues) float64 { return float64(r.size) }),
	gauge("malla_disk_full", "1 if this node's disk is too full for new chunks, otherwise 0.", func(r metricValues) float64 { return flag(r.work.Full) }),
	gauge("malla_disk_broken", "1 if this node's disk is failing or read-only, otherwise 0.", func(r metricValues) float64 { return flag(r.work.Broken) }),
	gauge("malla_log_low", "1 if there is little free space for the Raft log and this node should not vote, otherwise 0.",
		func(r metricValues) float64 { return flag(r.load.LogLow) }),
	gauge("malla_log_halted", "1 if the Raft log could not be written and this node has stopped taking part in Raft, otherwise 0.",
		func(r metricValues) float64 { return flag(r.load.LogHalted) }),

	gauge("malla_recovery_kept_until_timestamp_seconds",
		"Time until which unused data is kept after a recovery or restore, because other nodes may have newer records that refer to it; 0 if deletion is not paused.",
		func(r metricValues) float64 { return unixSeconds(r.gcPausedUntil) }),
	gauge("malla_certificate_expires_timestamp_seconds", "Expiry time of this node's HTTPS certificate; 0 if there is none.",
		func(r metricValues) float64 { return unixSeconds(r.expires) }),

	gauge("malla_chunks", "Chunks on this disk.", func(r metricValues) float64 { return float64(r.Chunks) }),
	gauge("malla_chunks_bytes", "Total size of the chunks on this disk.", func(r metricValues) float64 { return float64(r.Bytes) }),
	counter("malla_chunks_damaged_total", "Chunks on this disk that were found corrupt.", func(r metricValues) float64 { return float64(r.Damaged) }),
	counter("malla_chunks_healed_total", "Corrupt chunks that were repaired with a copy from another node.",
		func(r metricValues) float64 { return float64(r.Healed) }),
	gauge("malla_chunks_unnamed", "Unused chunks on this disk that may soon be deleted.", func(r metricValues) float64 { return float64(r.Unnamed) }),
	counter("malla_collected_chunks_total", "Unused chunks that were deleted.", func(r metricValues) float64 { return float64(r.Collected) }),
	counter("malla_collected_bytes_total", "Total size of the unused chunks that were deleted.",
		func(r metricValues) float64 { return float64(r.CollectedBytes) }),

	counter("malla_scrub_chunks_total", "Chunks that scrubbing has read and verified.", func(r metricValues) float64 { return float64(r.Scrub.Chunks) }),
	counter("malla_scrub_bytes_total", "Total size of the chunks that scrubbing has read and verified.",
		func(r metricValues) float64 { return float64(r.Scrub.Bytes) }),
	gauge("malla_scrub_pass_ratio", "Progress of the current scrubbing pass, from 0 to 1.", func(r metricValues) float64 { return r.Scrub.Done }),
	gauge("malla_scrub_finished_timestamp_seconds", "Time when the last scrubbing pass finished; 0 if none has finished yet.",
		func(r metricValues) float64 { return unixSeconds(r.Scrub.Finished) }),
	gauge("malla_scrub_late", "1 if scrubbing cannot finish on schedule within its rate limit, otherwise 0.",
		func(r metricValues) float64 { return flag(r.Scrub.Late) }),

	gauge("malla_stream_kept_bytes", "Size of the streaming cache on this disk.", func(r metricValues) float64 { return float64(r.streamCacheBytes) }),
	gauge("malla_stream_making", "Streaming tasks on this node that are in progress or waiting for a CPU.",
		func(r metricValues) float64 { return float64(r.streamRuns) }),

	gauge("malla_copies_lacked", "Copies of each file that cannot be stored because nodes are offline, full or failing. The same on every node.",
		func(r metricValues) float64 { return float64(r.missingCopies) }),

	gauge("malla_files_lost", "Lost files: some of their data is missing on every node. The same on every node.",
		func(r metricValues) float64 { return float64(r.lost) }),

	gauge("malla_repair_left_chunks", "Chunks that still have to be copied to this disk, or off it if it is being emptied.",
		func(r metricValues) float64 { return float64(r.Left) }),
	gauge("malla_repair_left_bytes", "Total size of the chunks that still have to be copied.", func(r metricValues) float64 { return float64(r.LeftBytes) }),
	gauge("malla_repair_estimate_seconds", "Estimated time until repair finishes at the current rate; 0 if unknown.",
		func(r metricValues) float64 { return r.Estimate.Seconds() }),
	gauge("malla_repair_surplus_chunks", "Chunks on this disk that belong on other nodes.", func(r metricValues) float64 { return float64(r.Surplus) }),
	gauge("malla_repair_unread_manifests", "Manifests that no node could send in the last repair round; chunks that may belong to their files are not deleted.",
		func(r metricValues) float64 { return float64(r.Unread) }),
	gauge("malla_repair_round_timestamp_seconds", "Start time of the last repair round; 0 if there was none yet.",
		func(r metricValues) float64 { return unixSeconds(r.LastRound) }),
	gauge("malla_repair_round_seconds", "Duration of the last repair round.", func(r metricValues) float64 { return r.Took.Seconds() }),
	counter("malla_repair_copied_chunks_total", "Missing chunks that repair copied to this disk.", func(r metricValues) float64 { return float64(r.Repaired) }),
	counter("malla_repair_copied_bytes_total", "Total size of the chunks that repair copied to this disk.",
		func(r metricValues) float64 { return float64(r.RepairedBytes) }),
	counter("malla_repair_dropped_chunks_total", "Surplus copies deleted.", func(r metricValues) float64 { return float64(r.Dropped) }),
}

func flag(set bool) float64 {
	if set {
		return 1
	}
	return 0
}

// unixSeconds returns t in Unix seconds, or 0 for the zero time.
func unixSeconds(t time.Time) float64 {
	if t.IsZero() {
		return 0
	}
	return float64(t.UnixMilli()) / 1000
}

// collector collects the metrics of a node.
type collector struct{ read func() metricValues }

// Describe implements [prometheus.Collector].
func (c collector) Describe(to chan<- *prometheus.Desc) {
	for _, f := range allMetrics {
		to <- f.desc
	}
}

// Collect implements [prometheus.Collector].
func (c collector) Collect(to chan<- prometheus.Metric) {
	r := c.read()
	for _, f := range allMetrics {
		to <- prometheus.MustNewConstMetric(f.desc, f.kind, f.value(r))
	}
}

// conversionMetrics counts the outcomes of conversion attempts.
type conversionMetrics struct {
	done      *prometheus.CounterVec
	redone    prometheus.Counter
	duration  prometheus.Histogram
	reduction prometheus.Histogram
}

var _ worker.Metrics = (*conversionMetrics)(nil)

func newConversionMetrics(reg prometheus.Registerer) *conversionMetrics {
	c := &conversionMetrics{
		done: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "worker_conversions_done_total",
			Help: "Attempts at tasks that ended on this node, by status (success or failed). Each segment of a film is a task."}, []string{"status"}),
		redone: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "malla_jobs_redone_total", Help: "Jobs that were retried without segments because their segments did not produce a valid result."}),
		duration: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "worker_conversion_duration_seconds", Help: "Time a task took on this node.",
			Buckets: []float64{0.1, 0.5, 1, 2, 5, 10, 30, 60, 300, 1800, 7200}}),
		reduction: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "worker_file_size_reduction_percent", Help: "How much smaller the output was than the input; negative where it was larger.",
			Buckets: []float64{-100, -50, 0, 10, 25, 50, 75, 90, 95}}),
	}
	c.done.WithLabelValues("success")
	c.done.WithLabelValues("failed")
	reg.MustRegister(c.done, c.redone, c.duration, c.reduction)
	return c
}

// Ended implements [worker.Metrics].
func (c *conversionMetrics) Ended(ok bool, took time.Duration, in, out int64) {
	if !ok {
		c.done.WithLabelValues("failed").Inc()
		return
	}
	c.done.WithLabelValues("success").Inc()
	c.duration.Observe(took.Seconds())
	if in > 0 {
		c.reduction.Observe(100 * (1 - float64(out)/float64(in)))
	}
}

// Redone implements [worker.Metrics].
func (c *conversionMetrics) Redone() { c.redone.Inc() }

// newLostAttempts returns a function that counts an attempt that this node gave up as the leader.
func newLostAttempts(reg prometheus.Registerer) func(state.Cause) {
	lost := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "malla_attempts_lost_total",
		Help: "Attempts at tasks that this node took from their nodes while it was the leader, by cause: lost (the node died), stalled (no progress) or moved (the node was stopped, slow or low on memory). Sum over all nodes."},
		[]string{"cause"})
	for _, cause := range []state.Cause{state.Lost, state.Stalled, state.Moved} {
		lost.WithLabelValues(string(cause)) // increase() misses the first step of a series that does not start at 0
	}
	reg.MustRegister(lost)
	return func(cause state.Cause) { lost.WithLabelValues(string(cause)).Inc() }
}

// previewMetrics counts generated previews.
type previewMetrics struct{ *prometheus.CounterVec }

var _ previews.Metrics = previewMetrics{}

func newPreviewMetrics(reg prometheus.Registerer) previewMetrics {
	l := previewMetrics{prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "malla_looks_made_total",
		Help: "Items for which this node created previews (posters, thumbnails and waveforms), by status (success or failed)."}, []string{"status"})}
	l.WithLabelValues("success")
	l.WithLabelValues("failed")
	reg.MustRegister(l)
	return l
}

// Looked implements [previews.Metrics].
func (l previewMetrics) Looked(ok bool) {
	status := "failed"
	if ok {
		status = "success"
	}
	l.WithLabelValues(status).Inc()
}

// streamMetrics counts stream segments.
type streamMetrics struct {
	served *prometheus.CounterVec
	failed prometheus.Counter
	took   prometheus.Histogram
}

var _ stream.Metrics = streamMetrics{}

func newStreamMetrics(reg prometheus.Registerer) streamMetrics {
	s := streamMetrics{
		served: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "malla_stream_parts_total",
			Help: "Stream parts that this node sent to players, by source: shelf (from the cache), made (created here on demand) or peer (from another node)."},
			[]string{"from"}),
		failed: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "malla_stream_failures_total", Help: "Stream parts that this node failed to create."}),
		took: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "malla_stream_making_seconds", Help: "Duration of FFmpeg runs for streaming on this node.",
			Buckets: []float64{.1, .25, .5, 1, 1.5, 2, 3, 5, 10, 30}}),
	}
	for _, from := range []stream.Source{stream.FromShelf, stream.FromHere, stream.FromPeer} {
		s.served.WithLabelValues(string(from))
	}
	reg.MustRegister(s.served, s.failed, s.took)
	return s
}

// Served implements [stream.Metrics].
func (s streamMetrics) Served(from stream.Source) { s.served.WithLabelValues(string(from)).Inc() }

// Made implements [stream.Metrics].
func (s streamMetrics) Made(took time.Duration, ok bool) {
	if !ok {
		s.failed.Inc()
		return
	}
	s.took.Observe(took.Seconds())
}
