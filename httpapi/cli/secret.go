package cli

import (
	"fmt"
	"net/http"
	"strings"
	"time"

	"malla/httpapi/api"
)

// SecretRotateCmd replaces the mesh's secret.
type SecretRotateCmd struct {
	Remote
	Without      []string `placeholder:"NODE" help:"Do not wait for this node. Can be repeated. If the node returns later, copy the new secret to it manually."`
	EndSessions  bool     `xor:"sessions" help:"End all sessions, app passwords and signed links that use the old secret. Everyone has to log in again."`
	KeepSessions bool     `xor:"sessions" help:"Keep sessions for up to 7 days, even if a removed node knows the old secret and could log in as anybody until then."`
	Wait         bool     `default:"true" negatable:"" help:"Show progress and wait until finished."`
}

// Help is shown by --help.
func (SecretRotateCmd) Help() string {
	return `The mesh creates a new secret and gives it to every node. When all nodes use it, they
stop accepting the old one. A removed node that still has the old secret then has
no access. The mesh keeps running. Replace the secret after you remove a node, and
whenever somebody may have seen it. For administrators.

Users' sessions and app passwords continue for up to 7 days. Then apps need new ones.
If a removed node knows the old secret, it could log in as anybody until then. In that
case the command asks you to choose --end-sessions or --keep-sessions. Public links
continue to work in either case.

If a node does not respond, the command names it and changes nothing. With --without
the mesh does not wait for that node. If the node returns after the old secret has
expired, start it with --secret-file and a copy of the file "secret" from the data
directory of any other node. Nodes that join later need that secret too. Running nodes
save the new secret themselves, so you can leave an old --secret-file or MALLA_SECRET of
this mesh in place.

    malla secret rotate
    malla secret rotate --end-sessions
    malla secret rotate --without attic`
}

// Run starts the rotation and, by default, waits for it.
func (c SecretRotateCmd) Run(env *Env, s *session) error {
	ask := api.RotateRequest{Without: c.Without}
	switch {
	case c.EndSessions:
		ask.Sessions = api.EndSessions
	case c.KeepSessions:
		ask.Sessions = api.KeepSessions
	}
	st, err := s.RotateSecret(env.ctx, ask)
	if err != nil {
		return err
	}
	if c.EndSessions {
		fmt.Fprintln(env.Stderr, "All sessions end with the old secret, including yours: run malla login before malla secret status.")
	}
	if c.Wait {
		last := ""
		st, err = s.WaitRotated(env.ctx, func(st api.SecretStatus) {
			if line := secretLine(st); line != last {
				fmt.Fprintln(env.Stderr, line)
				last = line
			}
		})
		if c.EndSessions && api.StatusOf(err) == http.StatusUnauthorized {
			err, st.Phase = nil, "settled" // this command's session ended along with all others
		}
		if err != nil {
			return err
		}
	}
	if c.JSON {
		return env.printJSON(st)
	}
	switch {
	case st.Phase != "settled":
		_, err = fmt.Fprintln(env.Stdout, "The mesh is replacing its secret. Run malla secret status to see the progress.")
	case st.Canceled != "":
		return fmt.Errorf("the secret was not replaced: %s", st.Canceled)
	default:
		_, err = fmt.Fprintln(env.Stdout,
			`The mesh has a new secret. It is in the file "secret" of each node's data directory. Join codes from before have ended.`)
	}
	return err
}

// SecretStatusCmd shows the progress of a secret rotation.
type SecretStatusCmd struct {
	Remote
}

// Run prints the status.
func (c SecretStatusCmd) Run(env *Env, s *session) error {
	st, err := s.Secret(env.ctx)
	if err != nil {
		return err
	}
	if c.JSON {
		return env.printJSON(st)
	}
	rows := [][]string{{"Secret", secretLine(st)}}
	for _, row := range []struct {
		what string
		at   time.Time
	}{{"Rotation started", st.Began}, {"Nodes switched", st.Switched}, {"Old secret expired", st.Ended}, {"Old sessions until", st.Sessions}} {
		if !row.at.IsZero() {
			rows = append(rows, []string{row.what, row.at.Local().Format(time.DateTime)})
		}
	}
	if st.Canceled != "" {
		rows = append(rows, []string{"Last rotation canceled", st.Canceled})
	}
	if len(st.KnownTo) > 0 {
		rows = append(rows, []string{"Known to", strings.Join(st.KnownTo, ", ") + ": no longer in the mesh, run malla secret rotate"})
	}
	return table(env.Stdout, rows)
}

// secretLine summarizes the progress of a rotation in one line.
func secretLine(st api.SecretStatus) string {
	if st.Phase == "settled" {
		return "one secret is in use, and no other is accepted"
	}
	prepared, switched, all := 0, 0, 0
	var waiting []string
	for _, n := range st.Nodes {
		if n.Prepared {
			prepared++
		}
		if n.Switched {
			switched++
		}
		if n.Excused {
			continue
		}
		all++
		if st.Phase == "preparing" && !n.Prepared || st.Phase == "switching" && !n.Switched {
			waiting = append(waiting, n.Name)
		}
	}
	line := fmt.Sprintf("prepared %d of %d, switched %d of %d", prepared, all, switched, all)
	switch {
	case len(waiting) > 0:
		line += ", waiting for " + strings.Join(waiting, ", ")
	case st.Phase == "switching":
		line += ", the old secret expires shortly"
	}
	return sanitize(line)
}
