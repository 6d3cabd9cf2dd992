package jobs

import (
	"encoding/json"
	"fmt"
	"strings"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/api"
)

const maxIdempotencyKey = 255 // bytes

// idempotencyKey returns the key of a request, or nil if it has none or the mesh cannot remember it.
func (c call) idempotencyKey(ask api.ConvertRequest) (*state.IdempotencyKey, error) {
	key := c.R().Header.Get(api.IdempotencyHeader)
	if len(key) > maxIdempotencyKey || strings.ContainsFunc(key, func(r rune) bool { return r < ' ' || r > '~' }) {
		return nil, state.InvalidField(api.IdempotencyHeader, "must be at most %d ASCII characters, such as a UUID", maxIdempotencyKey)
	}
	key = strings.Trim(key, `"`) // the IETF's draft has it in quotes
	if key != "" && c.View().Level() < state.AutomationLevel {
		c.CatchUp()
	}
	if key == "" || c.View().Level() < state.AutomationLevel {
		if ask.Repeated {
			return nil, state.InvalidField("repeated",
				"needs the header %s, and that all nodes are upgraded: check your jobs, and leave it out", api.IdempotencyHeader)
		}
		return nil, nil
	}
	ask.Repeated = false
	body, err := canonicalJSON(ask)
	if err != nil {
		return nil, fmt.Errorf("write the request: %w", err)
	}
	return &state.IdempotencyKey{Key: key, Body: blobs.RefOf(body).String()}, nil
}

// canonicalJSON encodes v with the fields of all objects in order, because programs build them from maps.
func canonicalJSON(v any) ([]byte, error) {
	text, err := json.Marshal(v)
	if err != nil {
		return nil, err
	}
	var plain any
	decoder := json.NewDecoder(strings.NewReader(string(text)))
	if decoder.UseNumber(); decoder.Decode(&plain) != nil {
		return text, nil
	}
	return json.Marshal(plain)
}

// repeatedJob returns the job that an earlier request with the same key has queued. Only its ID is set if it was deleted since.
func (c call) repeatedJob(key *state.IdempotencyKey) (job state.Job, found bool, err error) {
	if key == nil {
		return job, false, nil
	}
	id, err := c.View().RepeatedJob(c.UserID(), *key, c.Env.Now())
	if job, found = c.View().Job(id); !found {
		job = state.Job{ID: id, State: state.Done}
	}
	return job, id != "", err
}
