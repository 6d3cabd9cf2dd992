package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"

	"malla/cluster/state"
)

const folderCheckPath = "/folder-check"

// folderChecks asks the node of a served folder whether it can replace files there.
type folderChecks struct{ *Node }

// A folderAnswer is what that node finds. Both fields are clauses for users.
type folderAnswer struct {
	Objection string `json:"objection,omitempty"`
	Obstacle  string `json:"obstacle,omitempty"` // which may pass
}

// checkWritable returns an error for users unless the node of a folder can write to it.
func (n folderChecks) checkWritable(ctx context.Context, s state.Source) error {
	answer, err := n.ask(ctx, s.Node, url.Values{"source": {string(s.ID)}})
	if err != nil {
		n.log.Warn("cannot check a folder on another node", "to", s.Node, "err", err)
		return state.Errorf(state.Conflict, "the node of this folder does not answer, or is not upgraded yet: start or upgrade it")
	}
	if answer.Objection != "" {
		return state.InvalidField("allow_replace", "cannot be turned on for %s, because %s", s.Dir, answer.Objection)
	}
	return nil
}

// objection returns why a result in a format could not replace a served file, or "".
func (n folderChecks) objection(ctx context.Context, m *state.Media, format string) (string, error) {
	s, _ := n.state.View().Source(m.Source)
	answer, err := n.ask(ctx, s.Node, url.Values{"media": {string(m.ID)}, "format": {format}})
	if err == nil && answer.Obstacle != "" {
		err = errors.New(answer.Obstacle)
	}
	if err != nil {
		return "", fmt.Errorf("check a served file: %w", err)
	}
	return answer.Objection, nil
}

func (n folderChecks) ask(ctx context.Context, node state.NodeID, question url.Values) (answer folderAnswer, err error) {
	if node == n.id {
		return n.answer(ctx, question), nil
	}
	ctx, cancel := context.WithTimeout(ctx, directoryTimeout)
	defer cancel()
	err = n.link.GetJSON(ctx, string(node), folderCheckPath+"?"+question.Encode(), 64<<10, &answer)
	return answer, err
}

func (n folderChecks) answer(ctx context.Context, question url.Values) (answer folderAnswer) {
	err := n.catchUp(ctx)
	if id := question.Get("source"); id != "" {
		if err == nil {
			err = n.folders.CheckWritable(state.SourceID(id))
		}
		if err != nil {
			answer.Objection = err.Error()
		}
		return answer
	}

	if err == nil {
		answer.Objection, err = n.folders.Objection(state.MediaID(question.Get("media")), question.Get("format"))
	}
	if err != nil {
		answer.Obstacle = err.Error()
	}
	return answer
}

// ServeHTTP answers another node.
func (n folderChecks) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	json.NewEncoder(w).Encode(n.answer(r.Context(), r.URL.Query()))
}
