package cluster

import (
	"context"
	"time"

	"github.com/shirou/gopsutil/v3/net"

	"malla/blobs/files"
	"malla/cluster/cgroup"
)

// A sampler measures the load of this machine, or of the share that the node may use. Values that
// cannot be measured stay zero, because that must not stop a node.
type sampler struct {
	dir   string // whose disk is measured
	fixed *Load  // see [Config.FixedLoad]

	processors cgroup.Meter
	at         time.Time // of the last sample
	rx, tx     uint64    // bytes since the machine started
}

// sample returns the load since the last sample.
func (s *sampler) sample(ctx context.Context) Load {
	var l Load
	if s.fixed != nil {
		l = *s.fixed
	} else {
		l = s.measure(ctx)
	}
	if free, total, err := files.Disk(s.dir); err == nil {
		l.DiskFree, l.DiskTotal = free, total
	}
	return l
}

// NewLoadSampler returns a function for a node without a cluster, which returns the load since its last call. dir is the
// node's data directory, and fixed is as in [Config].FixedLoad.
func NewLoadSampler(dir string, fixed *Load) func(context.Context) Load {
	return (&sampler{dir: dir, fixed: fixed}).sample
}

// measure returns the use of the CPUs, the memory and the network.
func (s *sampler) measure(ctx context.Context) Load {
	var l Load
	now := time.Now()
	seconds := now.Sub(s.at).Seconds()
	first := s.at.IsZero()
	if busy, err := s.processors.Busy(ctx); err == nil {
		l.CPU = busy
	}
	if used, total, err := cgroup.Memory(ctx); err == nil {
		l.MemoryUsed, l.MemoryTotal = used, total
	}
	if all, err := net.IOCountersWithContext(ctx, true); err == nil {
		var rx, tx uint64
		for _, c := range all {
			if c.Name != "lo" {
				rx, tx = rx+c.BytesRecv, tx+c.BytesSent
			}
		}
		if !first && seconds > 0 && rx >= s.rx && tx >= s.tx {
			l.NetRx, l.NetTx = uint64(float64(rx-s.rx)/seconds), uint64(float64(tx-s.tx)/seconds)
		}
		s.rx, s.tx = rx, tx
	}
	s.at = now
	return l
}
