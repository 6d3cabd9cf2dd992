package api

import (
	"fmt"
	"strings"
	"time"

	"malla/cluster/state"
)

// Source is a served folder: a directory on a node whose files appear in a library without being
// moved.
type Source struct {
	ID       string    `json:"id"`
	Node     string    `json:"node"`         // node name
	Dir      string    `json:"dir"`          // path on the node's machine
	Owner    string    `json:"owner"`        // name of the user whose library has the files
	As       string    `json:"as,omitempty"` // its path in the library; empty: the root folder
	Copies   int       `json:"copies"`       // number of copies on other nodes; 0: none
	Follow   bool      `json:"follow"`       // move files to the trash after they have been missing for 30 days
	AddedAt  time.Time `json:"added_at"`
	LookedAt time.Time `json:"looked_at,omitzero"` // time of the last full scan
	AwayAt   time.Time `json:"away_at,omitzero"`   // since when the folder is disconnected
	Problem  string    `json:"problem,omitempty"`
	Files    int       `json:"files"`
	Missing  int       `json:"missing"` // number of missing files

	AllowReplace bool `json:"allow_replace,omitzero"` // the owner's rules with replace may replace its files

	Scanning bool `json:"scanning,omitzero"` // the node is scanning it, or is about to
	Read     int  `json:"read,omitzero"`     // files that a scan of more than a second has read so far
	ToRead   int  `json:"to_read,omitzero"`  // new and changed files that it found

	Unhashed      int   `json:"unhashed,omitzero"`       // files that are listed and play, but have not been read completely
	UnhashedBytes int64 `json:"unhashed_bytes,omitzero"` // their size
	HashingPaused bool  `json:"hashing_paused,omitzero"` // they wait, because of the setting pause_analysis or analysis_hours

	Skipped []SkippedFile `json:"skipped,omitempty"` // the first 500 files that were skipped or cannot be played

	// since when confirmation is needed because many files vanished at once. None go to the trash until a change with gone confirms it
	AsksAt    time.Time `json:"asks_at,omitzero"`
	Trashed   int       `json:"trashed,omitzero"`    // number of files most recently moved to the trash
	TrashedAt time.Time `json:"trashed_at,omitzero"` // when they were moved
}

// NewSource is a request to serve a folder.
type NewSource struct {
	Dir    string  `json:"dir"`
	Node   string  `json:"node,omitempty"`  // name or id; empty: the node that receives the request
	Owner  string  `json:"owner,omitempty"` // username; empty: the caller
	As     *string `json:"as,omitempty"`    // path in the library; empty: the root folder; omitted: the folder's name
	Copies int     `json:"copies,omitempty"`
	Follow bool    `json:"follow,omitempty"`
}

// SourceChange updates a served folder. Omitted fields are unchanged.
type SourceChange struct {
	Copies *int  `json:"copies,omitempty"`
	Follow *bool `json:"follow,omitempty"`
	Gone   bool  `json:"gone,omitempty"` // confirms that the missing files were deleted
	Scan   bool  `json:"scan,omitempty"` // starts a scan

	AllowReplace *bool `json:"allow_replace,omitempty"` // lets the owner's rules with replace replace its files
}

// Uncopied describes the files of a served folder that other nodes do not have.
type Uncopied struct {
	Files        int      `json:"files"`                  // files that exist nowhere else and are not being copied; removing the folder loses them
	Paths        []string `json:"paths,omitempty"`        // library paths of the first of these files
	Why          string   `json:"why,omitempty"`          // why they cannot be copied; empty: the folder is set to have no copies
	Copying      int      `json:"copying"`                // files that other nodes are still copying
	CopyingBytes int64    `json:"copying_bytes,omitzero"` // size of the files being copied
}

// UncopiedPaths is the maximum length of Uncopied.Paths.
const UncopiedPaths = 10

// Loss returns an error if removing the folder would lose files that no other node is copying.
func (u Uncopied) Loss(dir string) error {
	if u.Files == 0 {
		return nil
	}
	paths := strings.Join(u.Paths, ", ")
	if more := u.Files - len(u.Paths); more > 0 {
		paths += fmt.Sprintf(" and %d more", more)
	}
	if u.Why != "" {
		return state.Errorf(state.Conflict, "other nodes may be missing %s of %s, and cannot copy from there now (%s). Use force to remove it anyway: %s",
			someFiles(u.Files), dir, u.Why, paths)
	}
	return state.Errorf(state.Conflict, "no other node has %s of %s, which the library would lose. Use force to remove it anyway: %s",
		someFiles(u.Files), dir, paths)
}

func someFiles(n int) string {
	if n == 1 {
		return "1 file"
	}
	return fmt.Sprintf("%d files", n)
}

// Refusal is like Loss, but also returns an error while other nodes are still copying.
func (u Uncopied) Refusal(dir string) error {
	if err := u.Loss(dir); err != nil || u.Copying == 0 {
		return err
	}
	return state.Errorf(state.Conflict, "other nodes are still copying %s of %s: wait until they have finished", someFiles(u.Copying), dir)
}

// SkippedFile is a file in a served folder that was not imported as media.
type SkippedFile struct {
	Path   string `json:"path"` // relative to the folder
	Reason string `json:"reason"`
}

// SourceList lists all served folders of the mesh.
type SourceList struct {
	Sources []Source `json:"sources"`
}

// Directory is a folder on a node's machine.
type Directory struct {
	Node    string         `json:"node"`             // node name
	Path    string         `json:"path"`             // empty for the list of usual places
	Parent  string         `json:"parent,omitempty"` // path of the folder above
	Folders []Subdirectory `json:"folders"`
	Media   int            `json:"media"`             // number of media files directly in it
	More    bool           `json:"more,omitempty"`    // some subfolders are left out
	Refusal string         `json:"refusal,omitempty"` // why it cannot be served, although some subfolders can
}

// Subdirectory is a folder in a Directory.
type Subdirectory struct {
	Name string `json:"name"`
	Path string `json:"path"`
}

// CheckSourceDir returns an error for a field if dir is a network address, which no node can open.
func CheckSourceDir(field, dir string) error {
	if scheme, _, found := strings.Cut(dir, "://"); found && len(scheme) > 1 && !strings.ContainsAny(scheme, `/\`) {
		return state.InvalidField(field, "%q is a network address: mount it on the node's machine, and choose the mounted folder", state.Shorten(dir))
	}
	return nil
}
