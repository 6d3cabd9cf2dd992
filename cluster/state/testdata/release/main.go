// Command release is the state of an older version in a process of its own, for the test that
// compares it with today's. It answers each order, a line of JSON, with another one.
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"

	"malla/cluster/state"
)

type order struct {
	Restore []byte // a snapshot to begin with; none: as it is
	Index   uint64
	Entry   []byte // of the log, to be applied; none: nothing is

	Command string // the name of a command that is only to be recoded
	Body    []byte
}

type answer struct {
	Outcomes []state.Outcome
	Snapshot []byte
	Body     []byte
	Error    string
}

func main() {
	st, out := state.New(), json.NewEncoder(os.Stdout)
	for in := json.NewDecoder(os.Stdin); ; {
		var o order
		if in.Decode(&o) != nil {
			return // nobody asks any more
		}
		var a answer
		var errs [4]error
		if o.Restore != nil {
			st = state.New()
			errs[0] = st.Restore(bytes.NewReader(o.Restore))
		}
		if o.Entry != nil {
			a.Outcomes, errs[1] = st.ApplyAll(o.Index, o.Entry)
		}
		if o.Command != "" {
			a.Body, errs[3] = state.Recode(o.Command, o.Body)
		}
		var text bytes.Buffer
		errs[2] = st.Snapshot().Write(&text)
		a.Snapshot = text.Bytes()
		if err := errors.Join(errs[:]...); err != nil {
			a.Error = err.Error()
		}
		out.Encode(a)
	}
}
