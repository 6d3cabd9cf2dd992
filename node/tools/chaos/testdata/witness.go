// This file is compiled into package cluster for a test, in today's version and in an
// older one: it writes down what the state is after each entry of the log.
package cluster

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"malla/cluster/state"
)

var witnessed struct {
	sync.Mutex
	lines map[string]bool // of the state as it was told last
}

// tell adds a line to the file beside the node's data directory: the index, the hash of the
// state as a snapshot has it, and which of its lines are new.
func tell(s *state.State, dir string, restored bool) {
	var text bytes.Buffer
	if err := s.Snapshot().Write(&text); err != nil {
		panic(err)
	}
	told := struct {
		Index    uint64
		Sum      []byte
		Restored bool
		New      []string
	}{Index: s.Index(), Restored: restored}
	sum := sha256.Sum256(text.Bytes())
	told.Sum = sum[:]
	witnessed.Lock()
	defer witnessed.Unlock()
	lines := map[string]bool{}
	for line := range strings.Lines(text.String()) {
		if lines[line] = true; !witnessed.lines[line] {
			told.New = append(told.New, line)
		}
	}
	witnessed.lines = lines
	line, err := json.Marshal(told)
	if err != nil {
		panic(err)
	}
	f, err := os.OpenFile(filepath.Dir(dir)+".witness", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		panic(err)
	}
	defer f.Close()
	if _, err := f.Write(append(line, '\n')); err != nil {
		panic(err)
	}
}
