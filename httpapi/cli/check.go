package cli

import "malla/httpapi/cli/check"

// CheckCmd finds damaged files among those of this machine.
type CheckCmd struct {
	Remote
	Paths []string `arg:"" name:"path" help:"Files or folders on this machine. They are never changed."`
	Again bool     `help:"Also read the files that have not changed since their last check."`
	SleepFlag
}

// Help is shown by --help.
func (CheckCmd) Help() string {
	return `Decodes every video and audio track, and lists damaged and truncated files with their
times. It exits with 1 if there are any. Results are remembered, so the next run reads
only new and changed files. It needs no account. If you are logged in to a mesh, its
nodes help with the files that they serve.

    malla check /nas/Films`
}

// Run checks the files.
func (c CheckCmd) Run(env *Env) error {
	config, err := env.config()
	if err != nil {
		return err
	}
	s, err := c.open(env)
	if err != nil && err != errNoServer {
		return err
	}

	opts := check.Options{Paths: c.Paths, Again: c.Again, StateDir: config.dir, Output: c.output(env)}
	if s != nil && s.account.Token != "" {
		opts.Mesh = s.Client
	}
	defer c.stayAwake(env, alwaysBusy)()
	return check.Run(env.ctx, opts)
}
