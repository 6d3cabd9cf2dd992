package local

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
)

// Records remember something about each of many files, in a folder next to the configuration. They are spread over files by their
// name, so that finding one reads little and needs no memory. Each line is a record, and the last with a name counts. Any number
// of commands may use them at once.
type Records struct {
	Dir string // empty if there is no place for them
}

// RecordsIn returns the records of one kind in the directory of the configuration, which may be empty.
func RecordsIn(stateDir, kind string) Records {
	if stateDir == "" {
		return Records{}
	}
	return Records{filepath.Join(stateDir, kind)}
}

func (r Records) file(name string) string { return filepath.Join(r.Dir, name[:3]+".jsonl") }

// FindRecord returns the record whose field "name" has a [ShortHash], or a zero one.
func FindRecord[T any](r Records, name string) (found T) {
	if r.Dir == "" {
		return found
	}
	lines, _ := os.ReadFile(r.file(name))
	for line := range bytes.Lines(lines) {
		var one T
		if bytes.Contains(line, []byte(`"name":"`+name+`"`)) && json.Unmarshal(line, &one) == nil {
			found = one
		}
	}
	return found
}

// Add stores a record, which has that name in its field "name".
func (r Records) Add(name string, record any) error {
	if r.Dir == "" {
		return errors.New("there is no configuration directory")
	}
	line, err := json.Marshal(record)
	if err = errors.Join(err, os.MkdirAll(r.Dir, 0o700)); err != nil {
		return err
	}
	f, err := os.OpenFile(r.file(name), os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(append([]byte("\n"), line...)) // a crash may have cut off the line before
	return errors.Join(err, f.Close())
}
