// Package checked remembers the results of malla check for the files of this machine, so that they are decoded once.
//
// A result counts while its file has the same path, size, modification time and change time.
package checked

import (
	"path/filepath"

	"malla/httpapi/api"
	"malla/httpapi/cli/local"
)

// method is the version of the check. Raise it when results of earlier releases must not count any more.
const method = 1

const kind = "checked"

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
	last := local.FindRecord[record](local.RecordsIn(stateDir, kind), nameOf(path))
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
	r := record{Name: nameOf(path), Method: method, Size: version.Size, Written: version.Written, Changed: version.Changed, Result: result}
	return local.RecordsIn(stateDir, kind).Add(r.Name, r)
}

func nameOf(path string) string {
	if whole, err := filepath.Abs(path); err == nil {
		path = whole
	}
	if real, err := filepath.EvalSymlinks(path); err == nil {
		path = real
	}
	return local.ShortHash(path)
}
