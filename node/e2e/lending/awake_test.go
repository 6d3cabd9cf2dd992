package lending_test

import (
	"context"
	"testing"

	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/poll"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

func TestLendingKeepsBothMachinesAwakeWhileATaskRuns(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		conditions := make(chan func() bool, 2)
		watch := func(_ int, cfg *node.Config) {
			cfg.StayAwake = func(_ context.Context, busy func() bool) error { conditions <- busy; return nil }
		}
		m, hold := nodetest.New(t, 1, watch), e2e.NewTaskHold("convert")
		admin := m.Node(0).Admin()
		lend(t, m, admin, watch, func(_ int, cfg *node.Config) { cfg.Logger = hold.Logger() })
		host, laptop := <-conditions, <-conditions
		pause(t, admin, true, "node1", "node2")
		e2e.Upload(t, admin, "a.mp3", e2e.Generated(t, "song.mp3"))
		id := convert(t, admin, "a.mp3", "wav", `{}`)
		if host() || laptop() {
			t.Errorf("while the job waits: got %v for the host and %v for the laptop, want both free to sleep", host(), laptop())
		}

		hold.Arm()
		pause(t, admin, false, "node2")
		hold.Wait()
		if !host() || !laptop() {
			t.Errorf("while the laptop converts: got %v for the host and %v for the laptop, want both awake", host(), laptop())
		}
		pause(t, admin, false, "node1")
		pause(t, admin, true, "node2")
		e2e.WaitJob(t, admin, id)
		poll.UntilTrue(t, "both may sleep again", func() bool { return !host() && !laptop() })
	})
}
