package shrink

import (
	"io/fs"
	"strings"

	"malla/httpapi/cli/local"
	"malla/node/convert/survey"
)

// A finding is what a run has learned about a film, so that the next need not read it. Losing it costs only time.
type finding struct {
	Name    string `json:"name"` // hash of the path
	Size    int64  `json:"size"`
	Written int64  `json:"written"` // Unix nanoseconds
	Recipe  string `json:"recipe"`

	survey.Facts
	Reason reason `json:"reason,omitzero"`
}

// A memory keeps the findings next to the configuration.
type memory struct {
	records   local.Records
	dir, real string // the folder of the command, with and without links
	report    *reporter
}

func newMemory(stateDir, dir, real string, report *reporter) *memory {
	return &memory{local.RecordsIn(stateDir, "shrunk"), dir, real, report}
}

func (m *memory) nameOf(path string) string {
	return local.ShortHash(m.real + strings.TrimPrefix(path, m.dir))
}

// find returns the finding about a version of a film. That of a restored one counts for any recipe.
func (m *memory) find(path string, info fs.FileInfo, recipe string) (_ finding, ok bool) {
	f := local.FindRecord[finding](m.records, m.nameOf(path))
	isSameFile := f.Name != "" && f.Size == info.Size() && f.Written == info.ModTime().UnixNano()
	return f, isSameFile && (f.Recipe == recipe || f.Reason.Code == restored)
}

func (m *memory) add(path string, info fs.FileInfo, f finding) {
	f.Name, f.Size, f.Written = m.nameOf(path), info.Size(), info.ModTime().UnixNano()
	if err := m.records.Add(f.Name, f); err != nil {
		m.report.noticeOnce("The next run will read all films again: " + local.WithoutPath(err).Error())
	}
}
