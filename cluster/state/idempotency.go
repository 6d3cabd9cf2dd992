package state

import (
	"time"

	"malla/cluster/memdb"
)

// IdempotencyRetention is how long a request with an idempotency key can be repeated.
const IdempotencyRetention = 24 * time.Hour

// An IdempotencyKey identifies one job of a request that a client may repeat.
type IdempotencyKey struct {
	Key  string `json:"key"`           // chosen by the client
	Body string `json:"body"`          // checksum of the request
	Seq  int    `json:"seq,omitempty"` // position of the job in the request
}

// A keyedJob records which job a key has led to.
type keyedJob struct {
	User UserID `json:"user"`
	IdempotencyKey
	Job       JobID     `json:"job"`
	ExpiresAt time.Time `json:"expires_at"`
}

var keyedJobs = table[keyedJob]{Table: memdb.Table[keyedJob]{
	Name: "idempotency_keys",
	Indexes: memdb.Indexes[keyedJob]{
		"id":      memdb.Unique(func(x *keyedJob) string { return key(string(x.User), x.Key, uint64(x.Seq)) }),
		"expires": memdb.Sorted(func(x *keyedJob) string { return key(uint64(x.ExpiresAt.Unix())) }),
	},
}}

// RepeatedJob returns the job that an earlier request with this key has created, or "". It fails if that request was different.
func (v *View) RepeatedJob(user UserID, k IdempotencyKey, now time.Time) (JobID, error) {
	for x := range keyedJobs.Each(v.records, "id", key(string(user), k.Key)) {
		if !x.ExpiresAt.After(now) {
			continue
		}
		if x.Body != k.Body {
			return "", InvalidField("Idempotency-Key", "was used for a different request in the last 24 hours: send a new key")
		}
		break
	}
	if x := keyedJobs.Get(v.records, "id", key(string(user), k.Key, uint64(k.Seq))); x != nil && x.ExpiresAt.After(now) {
		return x.Job, nil
	}
	return "", nil
}

// once calls add unless the key has a job already, and returns the ID of the job.
func (t *tx) once(user UserID, k *IdempotencyKey, at time.Time, add func(*tx) (string, error)) (string, error) {
	if k == nil {
		return add(t)
	}
	if id, err := t.view().RepeatedJob(user, *k, at); id != "" || err != nil {
		return string(id), err
	}
	id, err := add(t)
	if err == nil {
		keyedJobs.put(t, &keyedJob{user, *k, JobID(id), at.Add(IdempotencyRetention)})
	}
	return id, err
}
