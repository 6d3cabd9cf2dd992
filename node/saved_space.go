package node

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/problem"
	"malla/node/convert"
	"malla/node/convert/spec"
	"malla/node/space"
)

const (
	originalPath = "/folder-original"
	undoScanWait = 15 * time.Second
)

// savedSpace implements [jobs.Space]. The original of a served file is on the disk of its node, so that node is asked.
type savedSpace struct{ node *Node }

// An originalRequest asks that node to do one thing with an original.
type originalRequest struct {
	Media   state.MediaID     `json:"media"`
	Undo    bool              `json:"undo,omitempty"`
	Compare *api.PreviewQuery `json:"compare,omitempty"`
}

type originalAnswer struct {
	Preview api.Preview  `json:"preview,omitzero"`
	Error   *api.Problem `json:"error,omitempty"`
}

func (s savedSpace) Report(v *state.View, q space.Query) (api.SpaceReport, state.RuleID, error) {
	preset, err := s.node.planner.AsPreset(state.Conversion{Purpose: spec.SaveSpace})
	if err != nil {
		return api.SpaceReport{}, "", err
	}
	q.Preset = preset
	return space.Reporter{View: v, Alive: s.node.peers.alive, Now: s.node.cluster.Now()}.Report(q)
}

func (s savedSpace) Compare(ctx context.Context, original, result state.Media, q api.PreviewQuery) (api.Preview, error) {
	return s.node.planner.Compare(ctx, convert.Comparison{Original: convert.ItemVideo(original), Result: convert.ItemVideo(result)}, q)
}

func (s savedSpace) CompareInFolder(ctx context.Context, m *state.Media, q api.PreviewQuery) (api.Preview, error) {
	return s.ask(ctx, m.Source, originalRequest{Media: m.ID, Compare: &q})
}

func (s savedSpace) UndoInFolder(ctx context.Context, m *state.Media) error {
	if _, err := s.ask(ctx, m.Source, originalRequest{Media: m.ID, Undo: true}); err != nil {
		return err
	}
	s.awaitScan(ctx, m)
	return nil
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

func (s savedSpace) ask(ctx context.Context, folder state.SourceID, request originalRequest) (api.Preview, error) {
	source, _ := s.node.state.View().Source(folder)
	if source.Node == s.node.id {
		return s.answer(ctx, request)
	}
	answer, err := s.post(ctx, source.Node, request)
	switch {
	case err != nil && ctx.Err() != nil:
		return api.Preview{}, ctx.Err()
	case err != nil:
		s.node.log.Warn("cannot reach an original on another node", "to", source.Node, "err", err)
		return api.Preview{}, state.Errorf(state.Conflict, "the node that serves this file does not answer, or is not upgraded yet")
	case answer.Error != nil:
		return api.Preview{}, answer.Error
	}
	return answer.Preview, nil
}

func (s savedSpace) post(ctx context.Context, node state.NodeID, request originalRequest) (answer originalAnswer, err error) {
	body, err := json.Marshal(request)
	if err != nil {
		return answer, err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, originalPath, bytes.NewReader(body))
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

// ServeHTTP answers another node, which has checked the user's rights.
func (s savedSpace) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var request originalRequest
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, api.MaxJSON)).Decode(&request); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	shown, err := s.answer(r.Context(), request)
	answer := originalAnswer{Preview: shown}
	if err != nil {
		answer = originalAnswer{Error: problem.Of(err)}
	}
	json.NewEncoder(w).Encode(answer)
}

func (s savedSpace) answer(ctx context.Context, request originalRequest) (api.Preview, error) {
	switch {
	case request.Compare != nil:
		return s.compareHere(ctx, request.Media, *request.Compare)
	case request.Undo:
		return api.Preview{}, s.undoHere(ctx, request.Media)
	}
	return api.Preview{}, state.Errorf(state.Conflict, "the node that serves this file does not answer, or is not upgraded yet")
}

func (s savedSpace) compareHere(ctx context.Context, id state.MediaID, q api.PreviewQuery) (api.Preview, error) {
	path, err := s.node.folders.KeptOriginal(id)
	if err != nil {
		return api.Preview{}, state.Errorf(state.Conflict, "this file cannot be compared, because %s", err)
	}
	result, _ := s.node.state.View().File(id)
	return s.node.planner.Compare(ctx, convert.Comparison{Original: convert.DiskVideo(path), Result: convert.ItemVideo(result)}, q)
}

func (s savedSpace) undoHere(ctx context.Context, id state.MediaID) error {
	if err := s.node.catchUp(ctx); err != nil { // replacing may have been turned off
		return err
	}
	if err := s.node.folders.Undo(id); err != nil {
		return state.Errorf(state.Conflict, "this file cannot be restored, because %s", err)
	}
	s.node.log.Info("restored the original of a served file", "media", id)
	return nil
}
