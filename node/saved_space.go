package node

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/problem"
	"malla/node/space"
)

const (
	undoPath     = "/folder-undo"
	undoScanWait = 15 * time.Second
)

// savedSpace implements [jobs.Space]. The original of a served file is on the disk of its node, so that node is asked.
type savedSpace struct{ node *Node }

// An originalAnswer is what that node answers.
type originalAnswer struct {
	Error *api.Problem `json:"error,omitempty"`
}

func (s savedSpace) Report(v *state.View, q space.Query) (api.SpaceReport, state.RuleID, error) {
	return space.Reporter{View: v, Alive: s.node.peers.alive, Now: s.node.cluster.Now()}.Report(q)
}

func (s savedSpace) UndoInFolder(ctx context.Context, m *state.Media) (err error) {
	if source, _ := s.node.state.View().Source(m.Source); source.Node == s.node.id {
		err = s.undoHere(ctx, m.ID)
	} else {
		_, err = s.ask(ctx, source.Node, undoPath+"?"+url.Values{"media": {string(m.ID)}}.Encode())
	}
	if err == nil {
		s.awaitScan(ctx, m)
	}
	return err
}

// awaitScan waits a while for an item to get other content.
func (s savedSpace) awaitScan(ctx context.Context, old *state.Media) {
	ctx, cancel := context.WithTimeout(ctx, undoScanWait)
	defer cancel()
	for ctx.Err() == nil {
		view := s.node.state.View()
		if m := view.Item(old.ID); m == nil || m.Size() != old.Size() {
			return
		}
		select {
		case <-view.Changed():
		case <-ctx.Done():
		}
	}
}

func (s savedSpace) undoHere(ctx context.Context, id state.MediaID) error {
	if err := s.node.catchUp(ctx); err != nil { // replacing may have been turned off
		return err
	}
	if err := s.node.folders.Undo(id); err != nil {
		return state.Errorf(state.Conflict, "the original cannot be restored, because %s", err)
	}
	s.node.log.Info("restored the original of a served file", "media", id)
	return nil
}

// serveUndo answers another node, which has checked the user's rights.
func (s savedSpace) serveUndo(w http.ResponseWriter, r *http.Request) {
	var answer originalAnswer
	if err := s.undoHere(r.Context(), state.MediaID(r.URL.Query().Get("media"))); err != nil {
		answer.Error = problem.Of(err)
	}
	json.NewEncoder(w).Encode(answer)
}

func (s savedSpace) ask(ctx context.Context, node state.NodeID, path string) (originalAnswer, error) {
	answer, err := s.post(ctx, node, path)
	switch {
	case err != nil:
		s.node.log.Warn("cannot reach an original on another node", "to", node, "err", err)
		return answer, state.Errorf(state.Conflict, "the node that serves this file does not answer, or is not upgraded yet")
	case answer.Error != nil:
		return answer, answer.Error
	}
	return answer, nil
}

func (s savedSpace) post(ctx context.Context, node state.NodeID, path string) (answer originalAnswer, err error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, path, nil)
	if err != nil {
		return answer, err
	}
	res, err := s.node.link.Do(ctx, string(node), req)
	if err != nil {
		return answer, err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return answer, errors.New(res.Status)
	}
	err = json.NewDecoder(res.Body).Decode(&answer)
	return answer, err
}
