// Package checked remembers the results of malla check for the files of this machine, so that they are decoded once.
//
// A result counts while its file has the same path, size, modification time and change time. The results are next to the
// configuration, spread over files by the hash of the path, so that finding one reads little and needs no memory. Each line
// is a record, and the last for a path counts.
package checked

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"

	"malla/httpapi/api"
	"malla/httpapi/cli/local"
)

// method is the version of the check. Raise it when results of earlier releases must not count any more.
const method = 1

type record struct {
	Name    string          `json:"name"` // hash of the path
	Method  int             `json:"method"`
	Size    int64           `json:"size"`
	Written int64           `json:"written"`
	Changed int64           `json:"changed"`
	Result  api.CheckResult `json:"result"`
}

// Find returns the result for a file, if it was checked and has not changed since. It does not open the file.
// stateDir is the directory of the configuration, and may be empty.
func Find(stateDir, path string) (_ api.CheckResult, ok bool) {
	if stateDir == "" {
		return api.CheckResult{}, false
	}
	file, name := place(stateDir, path)
	lines, _ := os.ReadFile(file)
	var last record
	for line := range bytes.Lines(lines) {
		var one record
		if bytes.Contains(line, []byte(name)) && json.Unmarshal(line, &one) == nil && one.Name == name {
			last = one
		}
	}
	if last.Method != method {
		return api.CheckResult{}, false
	}

	now, _ := local.Stat(path)
	if now != (local.Digest{Size: last.Size, Written: last.Written, Changed: last.Changed}) {
		return api.CheckResult{}, false
	}
	return last.Result, true
}

// Remember stores the result for a version of a file, as [local.Stat] has described it before and after the check.
func Remember(stateDir, path string, version local.Digest, result api.CheckResult) error {
	if stateDir == "" {
		return errors.New("there is no configuration directory")
	}
	file, name := place(stateDir, path)
	line, err := json.Marshal(record{Name: name, Method: method, Size: version.Size, Written: version.Written, Changed: version.Changed, Result: result})
	if err = errors.Join(err, os.MkdirAll(filepath.Dir(file), 0o700)); err != nil {
		return err
	}

	f, err := os.OpenFile(file, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(append([]byte("\n"), line...)) // a crash may have cut off the line before
	return errors.Join(err, f.Close())
}

// place returns the file that has the record of a path, and its name there.
func place(stateDir, path string) (file, name string) {
	if whole, err := filepath.Abs(path); err == nil {
		path = whole
	}
	if real, err := filepath.EvalSymlinks(path); err == nil {
		path = real
	}
	name = local.ShortHash(path)
	return filepath.Join(stateDir, "checked", name[:3]+".jsonl"), name
}
