package node

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"runtime"
	"strings"
	"time"

	"malla/cluster/state"
)

// Greet waits until the node is ready and prints the URL of the web interface. If the mesh has no
// administrator, it also prints the setup link.
func (n *Node) Greet(ctx context.Context, w io.Writer) {
	ticker := time.NewTicker(100 * time.Millisecond)
	defer ticker.Stop()
	for waited, told := 0, ""; ; waited++ {
		err := n.Ready()
		if n.helper == nil {
			err = cmp.Or(err, n.cluster.VoterReady())
		}
		if err == nil {
			break
		}
		if waited > 0 && waited%50 == 0 && err.Error() != told && n.helper == nil {
			fmt.Fprintf(w, "\nWaiting for the mesh: %v\n", err)
			told = err.Error()
		}
		if !waitFor(ctx, ticker.C) {
			return
		}
	}
	if n.helper != nil {
		n.greetAsHelper(w)
		return
	}
	fmt.Fprintf(w, "\nmalla is ready:      %s\n", n.PageURL())
	if url, wanted := n.SetupURL(); wanted {
		fmt.Fprintf(w, "First administrator: %s   (this link works once)\n", url)
		fmt.Fprintf(w, "Who may sign up:     %s\n", signupDescriptions[n.settings().Signup])
	}
	id := n.identity
	fmt.Fprintf(w, "This node:           %s   (--http %s --gossip %s --peer %s)\n", id.Name, id.HTTP, id.Gossip, id.Peer)
	fmt.Fprintf(w, "Add a node:          malla nodes invite --data %s\n", shellWord(n.cfg.Data))
	if !n.past.Member && len(n.cfg.Join) == 0 {
		fmt.Fprintln(w, "This is a new mesh.  To join an existing one, start with an empty --data and --join CODE")
	}
	if n.cluster.Strength().Nodes == 2 {
		fmt.Fprintln(w, "Two nodes:           changes need both; add a third, or stop one and run malla nodes shrink")
	}
	fmt.Fprintln(w)
}

// signupDescriptions explains each signup mode to the person who starts a new mesh.
var signupDescriptions = map[state.Signup]string{
	state.SignupOpen:     "anyone who reaches this address   (malla settings signup=invite, or approval, or closed)",
	state.SignupApproval: "anyone who reaches this address, after approval by an administrator",
	state.SignupInvite:   "anyone with an invitation",
	state.SignupClosed:   "nobody: administrators create the accounts",
}

// SetupURL returns the link that creates the first administrator, and whether the mesh still needs
// one.
func (n *Node) SetupURL() (url string, wanted bool) {
	if n.helper != nil {
		return "", false
	}
	return n.PageURL() + "/#setup=" + n.setupToken(), !n.state.View().HasAdmin()
}

// setupToken returns the token of the setup link. It is the same on every node, so that any of them
// can create the first administrator.
func (n *Node) setupToken() string {
	return base64.RawURLEncoding.EncodeToString(n.secrets.Current().Derive("setup", 24))
}

// shellWord quotes a path for a shell, if necessary.
func shellWord(path string) string {
	if !strings.ContainsAny(path, " \t\n'\"$&|;<>()*?[]{}#!`") {
		return path
	}
	if runtime.GOOS == "windows" { // both of its shells take these quotes, and no path has them
		return `"` + path + `"`
	}
	return "'" + strings.ReplaceAll(path, "'", `'\''`) + "'"
}
