package transcode

import (
	"cmp"
	"context"
	"path/filepath"

	"malla/httpapi/cli/local"
	"malla/httpapi/cli/outcome"
)

// A resultRecord says from what, and how, a file was made.
type resultRecord struct {
	Name   string       `json:"name"`   // hash of the file's path
	Recipe string       `json:"recipe"` // hash of the format and the options
	Source local.Digest `json:"source"`
	Output local.Digest `json:"output"` // without Changed, which renaming and mounting alter

	Made int64 `json:"made,omitempty"` // Unix nanoseconds; if 0, that is the time of Output

	FullAudio bool `json:"full_audio,omitempty"` // see [conversion.hasFullAudio]

	Reviewed reviewMark `json:"reviewed,omitempty"`

	outcome.FlawReport
	Checked bool           `json:"checked,omitempty"` // a mesh that finds damage has made it, so the flaws are complete
	Refused *strictRefusal `json:"refused,omitempty"` // a later result that did not get this name

	// From is the [recordedPath] of the source, which need not be UTF-8. It is set only if a folder was
	// converted: a single result may be a clip or an edit in its own right.
	From []byte `json:"from,omitempty"`
}

func (r resultRecord) made() int64 { return cmp.Or(r.Made, r.Output.Written) }

// recordStore remembers finished files, so that they are skipped and never mistaken for
// somebody else's. They are kept next to the config, which leaves the destination clean.
type recordStore struct{ local.Records }

// recordedPath returns a path without links to folders. The file itself may be a link.
func recordedPath(path string) string {
	return filepath.Join(realPath(filepath.Dir(path)), filepath.Base(path))
}

// recordName returns the name of the record of a destination.
func recordName(destination string) string { return local.ShortHash(recordedPath(destination)) }

// find returns the record of a destination, or a zero one.
func (r *recordStore) find(destination string) resultRecord {
	return local.FindRecord[resultRecord](r.Records, recordName(destination))
}

func (r *recordStore) add(destination string, record resultRecord) error {
	record.Name = recordName(destination)
	return r.Add(record.Name, record)
}

// duplicates reports whether a file was made by converting a folder, from a file that is unchanged and
// among the sources.
func (r *recordStore) duplicates(ctx context.Context, path string, sources func() pathSet) bool {
	record := r.find(path)
	original := string(record.From)
	if original == "" || !sources().has(original) {
		return false
	}
	remade := r.find(original).made() >= record.made() // perhaps from this file
	return !remade && record.Output.Describes(ctx, path) && record.Source.Describes(ctx, original)
}
