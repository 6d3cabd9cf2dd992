package node

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"path/filepath"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
)

const directoryPath = "/directory"

// directoryTimeout allows for a sleeping disk to spin up.
const directoryTimeout = 20 * time.Second

// A directoryAnswer is what a node tells another about one of its directories.
type directoryAnswer struct {
	Directory api.Directory `json:"directory"`
	Refusal   *state.Error  `json:"refusal,omitempty"`
}

// browse lists a directory on the machine of any node.
func (n *Node) browse(ctx context.Context, node state.NodeID, dir string) (api.Directory, error) {
	answer, err := directoryAnswer{}, error(nil)
	if node == n.id {
		answer = n.localDirectory(dir)
	} else if answer, err = n.remoteDirectory(ctx, node, dir); err != nil {
		n.log.Warn("cannot list a folder on another node", "to", node, "err", err)
		return api.Directory{}, state.Errorf(state.Conflict, "that node does not answer, or is not upgraded yet: start or upgrade it")
	}
	if answer.Refusal != nil {
		return api.Directory{}, answer.Refusal
	}
	return answer.Directory, nil
}

func (n *Node) localDirectory(dir string) directoryAnswer {
	d, err := n.folders.Browse(dir)
	if err != nil {
		refusal, _ := err.(*state.Error) // Browse has no other errors
		return directoryAnswer{Refusal: refusal}
	}
	told := api.Directory{Path: d.Path, Parent: d.Parent, Folders: []api.Subdirectory{}, Media: d.Media, More: d.More, Refusal: d.Refusal}
	for _, at := range d.Folders {
		told.Folders = append(told.Folders, api.Subdirectory{Name: filepath.Base(at), Path: at})
	}
	return directoryAnswer{Directory: told}
}

func (n *Node) remoteDirectory(ctx context.Context, node state.NodeID, dir string) (answer directoryAnswer, err error) {
	ctx, cancel := context.WithTimeout(ctx, directoryTimeout)
	defer cancel()
	err = n.link.GetJSON(ctx, string(node), directoryPath+"?"+url.Values{"path": {dir}}.Encode(), 16<<20, &answer)
	return answer, err
}

// serveDirectory lists a directory for another node.
func (n *Node) serveDirectory(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	json.NewEncoder(w).Encode(n.localDirectory(r.URL.Query().Get("path")))
}
