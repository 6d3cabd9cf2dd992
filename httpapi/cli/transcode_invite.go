package cli

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"malla/httpapi/api"
	"malla/httpapi/cli/exit"
)

// startNode starts the node for a command without a mesh, and gives the session its client. It says how more machines could help.
func startNode(env *Env, s *session, key string, invites bool) (TempNode, error) {
	start := env.StartNode
	if url, runs := nodeNearby(env); runs {
		fmt.Fprintf(env.Stderr, "A node runs at %[1]s, but you have not logged in, so its mesh does not encode. To use it: malla login --server %[1]s\n", url)
	} else if !invites {
		fmt.Fprintln(env.Stderr, "No server is configured, so only this machine encodes. To add other computers, use --invite.")
	}
	if invites && env.StartInvitingNode != nil {
		start = env.StartInvitingNode
	}
	node, err := start(env.ctx, key)
	if err != nil {
		return TempNode{}, fmt.Errorf("start a temporary node: %w", err)
	}
	s.Client = &api.Client{Base: node.URL, Token: node.Token, HTTP: env.HTTP}
	return node, nil
}

// nodeNearby returns the URL of the node that malla serve would start here, and whether that runs.
func nodeNearby(env *Env) (url string, runs bool) {
	data := cmp.Or(os.Getenv("MALLA_DATA"), "data")
	if _, err := os.Stat(filepath.Join(data, "node-id")); err != nil || env.LocalURL == nil {
		return "", false
	}
	url, err := env.LocalURL(data)
	ctx, cancel := context.WithTimeout(env.ctx, time.Second)
	defer cancel()
	return url, err == nil && (&api.Client{Base: url, HTTP: env.HTTP}).Health(ctx) == nil
}

// inviteHelpers prints the command for other computers. code is that of a temporary node, or empty in a mesh. If the mesh
// gives no code, the conversion continues anyway.
func inviteHelpers(env *Env, s *session, code string) {
	const hours = 24
	if code == "" {
		made, err := s.CreateJoinCodeFor(env.ctx, api.JoinCodeRequest{ConvertOnly: true, Hours: hours})
		if api.IsDenied(err) {
			fmt.Fprintln(env.Stderr, "--invite: only an administrator who has logged in can add computers: ask for a code from malla nodes invite --convert-only")
			return
		}
		if err != nil {
			_, why := exit.Explain(err)
			fmt.Fprintln(env.Stderr, "--invite:", sanitize(why))
			return
		}
		code = made.Code
		fmt.Fprintf(env.Stderr, "A computer that you add stays in your mesh after this command. It converts, and so sees, the files of all users.\n"+
			"To remove it: malla nodes forget NAME. The code works for a day, or until: malla nodes invite --revoke %.*s\n", shownID, sanitize(made.ID))
	}
	fmt.Fprintf(env.Stderr, "To add a computer, run there: malla serve --join %s\n", sanitize(code))
}
