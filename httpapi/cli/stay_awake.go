package cli

import (
	"context"
	"sync"
)

// SleepFlag is the flag of the commands that keep this computer awake.
type SleepFlag struct {
	AllowSleep bool `env:"MALLA_ALLOW_SLEEP" help:"Let this computer go to sleep while the command works."`
}

// stayAwake prevents idle sleep until stop is called, whenever busy returns true.
func (f SleepFlag) stayAwake(env *Env, busy func() bool) (stop func()) {
	ctx, cancel := context.WithCancel(env.ctx)
	var running sync.WaitGroup
	if !f.AllowSleep && env.StayAwake != nil {
		running.Go(func() { env.StayAwake(ctx, busy) })
	}
	return func() {
		cancel()
		running.Wait()
	}
}

func alwaysBusy() bool { return true }
