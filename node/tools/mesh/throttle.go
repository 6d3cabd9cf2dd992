package mesh

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"sync"
	"time"

	"malla/blobs/retry"
	"malla/node/process"
)

// A throttle keeps a node, with all its children, below a share of a core.
type throttle interface {
	// add has the process obey, and what it starts from then on.
	add(pid int) error
	// release lets it use all it wants again.
	release()
	// close gives back what the throttle holds. The process has ended.
	close() error
}

// newThrottle returns the best that this machine can do: a quota of the
// scheduler's where we may set one, else signals.
func newThrottle(name string, cores float64) throttle {
	if q, err := newQuota(name, cores); err == nil {
		return q
	}
	return &dutyCycle{cores: cores}
}

// quotaPeriod is short, so that a node that has used up its share waits no
// longer than a heartbeat bears.
const quotaPeriod = 20 * time.Millisecond

// quota is a cgroup with a processor quota.
type quota struct{ *cgroup }

// newQuota makes one. It weighs much, so that a node has its share on a machine that
// does other things too.
func newQuota(name string, cores float64) (*quota, error) {
	period := quotaPeriod.Microseconds()
	share := int64(cores * float64(period))
	group, err := newCgroup(name, map[string]map[string]string{
		"/sys/fs/cgroup/cpu": {"cpu.cfs_period_us": fmt.Sprint(period), "cpu.cfs_quota_us": fmt.Sprint(share), "cpu.shares": "20480"},
		"/sys/fs/cgroup":     {"cpu.max": fmt.Sprintf("%d %d", share, period), "cpu.weight": "2000"},
	})
	if err != nil {
		return nil, fmt.Errorf("processor quota: %w", err)
	}
	return &quota{group}, nil
}

func (q *quota) add(pid int) error { return q.set(map[string]string{"cgroup.procs": fmt.Sprint(pid)}) }

func (q *quota) release() {
	for _, files := range []map[string]string{{"cpu.cfs_quota_us": "-1"}, {"cpu.max": "max"}} {
		q.set(files) // of the two one is there
	}
}

// dutyCycle halts the node and its children whenever they have used more than
// their share, and lets them go on when that is made up for. It is for machines
// on which we may set no quota, and coarser.
type dutyCycle struct {
	cores float64

	mu   sync.Mutex // guards end
	end  context.CancelFunc
	done sync.WaitGroup
}

const dutyPeriod = 10 * time.Millisecond

func (d *dutyCycle) add(pid int) error {
	if runtime.GOOS != "linux" || len(process.Family(pid)) == 0 {
		return errors.New("limit a node's processor time: there is no /proc")
	}
	d.release()
	ctx, cancel := context.WithCancel(context.Background())
	d.mu.Lock()
	defer d.mu.Unlock()
	d.end = cancel
	d.done.Go(func() { d.watch(ctx, pid) })
	return nil
}

func (d *dutyCycle) watch(ctx context.Context, pid int) {
	defer process.Resume(pid)
	members := process.FollowFamily(pid)
	began, used := time.Now(), spent(members())
	halted := false
	for now := range retry.Ticks(ctx, dutyPeriod) {
		all := members()
		if len(all) == 0 {
			return // it ended
		}
		over := overdrawn(d.cores, now.Sub(began), spent(all)-used)
		switch {
		case over: // at every tick, for a child that has just started
			process.PauseAll(all)
		case halted:
			process.ResumeAll(all)
		}
		halted = over
		if !over && now.Sub(began) > time.Second {
			began, used = now, spent(all) // what was not used is not saved up
		}
	}
}

// overdrawn tells whether more processor time was used than the share of the
// time that passed.
func overdrawn(cores float64, passed, used time.Duration) bool {
	return used.Seconds() > cores*passed.Seconds()
}

// Spent returns the CPU time that the nodes and their children have used since their last start.
func (m *Mesh) Spent() time.Duration {
	var sum time.Duration
	for i := range m.nodes {
		if m.Running(i) {
			sum += spent(process.Family(m.PID(i)))
		}
	}
	return sum
}

// spent is the processor time of a family, of those who ended too.
func spent(all []process.Member) time.Duration {
	var sum time.Duration
	for _, m := range all {
		sum += m.CPU()
	}
	return sum
}

func (d *dutyCycle) release() {
	d.mu.Lock()
	if d.end != nil {
		d.end()
	}
	d.mu.Unlock()
	d.done.Wait()
}

func (d *dutyCycle) close() error {
	d.release()
	return nil
}

// ThrottleKind names the mechanism that enforces [Config.Cores] on this machine, for reports.
func ThrottleKind() string {
	q, err := newQuota("malla-try-"+fmt.Sprint(os.Getpid()), 1)
	if err != nil {
		return "signals"
	}
	q.close()
	return "cgroup quota"
}
