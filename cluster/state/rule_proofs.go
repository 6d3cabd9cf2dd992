package state

import "time"

// A Replacement says that the client of a temporary job wants to replace its own file with the output. The job then needs a
// [Verdict], as that of a replacing rule does. Since [PreserveLevel].
type Replacement struct {
	MaxPercent    int  `json:"max_percent,omitempty"`    // of the input's size that the output may have; 0: any size
	AllowsHelpers bool `json:"allows_helpers,omitempty"` // to convert for it
}

// A Proof is what a member has found when it compared a segment or a sample with the input, for a job that may replace
// that. The state only stores it. Since [PreserveLevel].
type Proof struct {
	Score float64 `json:"score,omitempty"` // the visual score; 0: unknown
	At    float64 `json:"at,omitempty"`    // seconds from its start to its worst moment
	Share float64 `json:"share,omitempty"` // of the input's bytes that its frames have
	Seal  Seal    `json:"seal,omitzero"`
}

// A Seal lets the last task of a job recognise a compared segment in the result, without decoding it again.
type Seal struct {
	Frames  int    `json:"frames"`
	Packets string `json:"packets"`        // hash of the segment's packets
	Format  string `json:"format"`         // hash of what all segments must have in common
	First   string `json:"first"`          // checksum of the input's frames at its start
	Next    string `json:"next,omitempty"` // and of those after its end
}

// KeepOriginal ends a job without an output, because that could not replace its input. It fails with
// Stale if the attempt was abandoned.
type KeepOriginal struct {
	Task      TaskID    `json:"task"` // that found it out
	Attempt   int       `json:"attempt"`
	Objection string    `json:"objection"` // safe to show
	At        time.Time `json:"at"`
}

// Objection returns why the output of a job was not kept, or "".
func (j *Job) Objection() string {
	for _, n := range j.NoteDetails {
		if n.Code == resultNotKept {
			return n.Text
		}
	}
	return ""
}

func (KeepOriginal) level() int { return PreserveLevel }

func (c KeepOriginal) apply(t *tx) (string, error) {
	_, old, err := t.currentAttempt(c.Task, c.Attempt)
	if err != nil {
		return "", err
	}
	if !old.Replaces || c.Objection == "" {
		return "", Errorf(Invalid, "only a job that replaces its input can keep it, and it needs a reason")
	}
	j := *old
	j.addNotes([]string{c.Objection}, []Note{{Code: resultNotKept, Text: c.Objection}})
	if f, waits := t.view().fileOfJob(&j); waits {
		f.State, f.Reason, f.At = ConversionSkipped, c.Objection, c.At
		t.putRuleFile(f)
	}
	t.dropParts(j.ID)
	t.endJob(&j, Done, failure{}, c.At)
	return string(j.ID), nil
}
