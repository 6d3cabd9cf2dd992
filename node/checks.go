package node

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"os"

	"malla/blobs/inplace"
	"malla/cluster/cgroup"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/checks"
	"malla/httpapi/problem"
	"malla/node/ffmpeg"
	"malla/node/filecheck"
	"malla/node/input"
)

const checkPath = "/check"

// A fileChecker implements [checks.Checker], and serves the checks that other nodes pass on.
type fileChecker struct {
	node   *Node
	places chan struct{} // has a value for each running check
}

func newFileChecker(n *Node) *fileChecker {
	return &fileChecker{node: n, places: make(chan struct{}, api.ChecksPerNode)}
}

func (c *fileChecker) CheckFile(ctx context.Context, item state.Media, ask api.CheckRequest, progress func(float64)) (api.CheckResult, error) {
	folder, served := c.node.state.View().Source(item.Source)
	if !served || folder.Node == c.node.id {
		return c.checkHere(ctx, &item, ask, progress)
	}

	ask.InputFile = string(item.ID)
	result, err := c.checkThere(ctx, folder.Node, ask, progress)
	if _, told := errors.AsType[*api.Problem](err); err != nil && !told && ctx.Err() == nil {
		c.node.log.Warn("cannot check a file on another node", "to", folder.Node, "err", err)
		err = state.Errorf(state.Conflict, "the node that serves this file does not answer, or is not upgraded yet")
	}
	return result, err
}

func (c *fileChecker) checkThere(ctx context.Context, node state.NodeID, ask api.CheckRequest, progress func(float64)) (api.CheckResult, error) {
	body, err := json.Marshal(ask)
	if err != nil {
		return api.CheckResult{}, err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, checkPath, bytes.NewReader(body))
	if err != nil {
		return api.CheckResult{}, err
	}
	res, err := c.node.link.Do(ctx, string(node), req)
	if err != nil {
		return api.CheckResult{}, err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return api.CheckResult{}, errors.New(res.Status)
	}
	return api.ReadCheckEvents(res.Body, progress)
}

// ServeHTTP checks a served file for another node, which has checked the user's rights.
func (c *fileChecker) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var ask api.CheckRequest
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, api.MaxJSON)).Decode(&ask); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}

	events := checks.Stream{W: w, Explain: problem.Of}
	err := events.Run(func(progress func(float64)) (api.CheckResult, error) {
		item, ok := c.node.state.View().File(state.MediaID(ask.InputFile))
		if !ok {
			return api.CheckResult{}, state.Errorf(state.NotFound, "no such file")
		}
		return c.checkHere(r.Context(), &item, ask, progress)
	})
	if err != nil {
		json.NewEncoder(w).Encode(api.CheckEvent{Error: problem.Of(err)})
	}
}

var errOtherFile = state.Errorf(state.Conflict, "the file in the external folder has changed, or is another one")

func (c *fileChecker) checkHere(ctx context.Context, item *state.Media, ask api.CheckRequest, progress func(float64)) (result api.CheckResult, err error) {
	n := c.node
	if n.ffmpeg == nil || n.cfg.Slots <= 0 {
		return result, state.Errorf(state.Conflict, "this node converts nothing, so it checks no files: use another node")
	}
	select {
	case c.places <- struct{}{}:
		defer func() { <-c.places }()
	default:
		return result, state.Errorf(state.Busy, "the node is checking other files: try again later")
	}

	want := input.Want{Spans: input.All()}
	if item.External() {
		want.MaxCopy = 1 // a copy would say nothing about the file in the folder
	}
	err = n.prober.With(ctx, item, want, func(f *input.File) error {
		if !ask.Changed.IsZero() && !(f.Served() && hasTimes(f.Paths[0], ask)) {
			return errOtherFile
		}
		result, err = filecheck.Check(ctx, n.ffmpeg, f.Paths[0], cmp.Or(n.cfg.Processors, cgroup.Processors()), progress)
		return err
	})
	if errors.Is(err, input.ErrTooMuchToCopy) {
		return result, errOtherFile
	}
	if told, ok := errors.AsType[*ffmpeg.Error](err); ok {
		return result, state.Errorf(state.Conflict, "%s", told.Msg)
	}
	return result, err
}

// hasTimes reports whether a file is the one that a client sees. Network shares round the times.
func hasTimes(path string, ask api.CheckRequest) bool {
	info, err := os.Stat(path)
	if err != nil {
		return false
	}
	stamp := inplace.StampOf(info)
	return max(stamp.Written.Sub(ask.Modified).Abs(), stamp.Changed.Sub(ask.Changed).Abs()).Microseconds() == 0
}
