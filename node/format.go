package node

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"malla/blobs/files"
	"malla/blobs/upload"
)

// dataFormat is the version of the file formats in a data directory: the Raft log, its journal and
// snapshots, keys, markers, uploads and chunks. Raise it when an older version would mistake the
// new files for damaged ones. The older version then reports the real cause instead of giving
// advice on repairs.
//
// While an upgrade is held, a downgrade must stay possible: a version must write the previous
// format until the mesh has reached its format level.
//
// The contents of the log and the state have their own format levels; see package state.
const dataFormat = 2

// plainFormat is that of a directory without waiting uploads. Versions that know only this format
// would import such uploads unchecked, and delete those that are refused.
const plainFormat = 1

// blockDowngrade keeps those versions from starting with this node's data.
func (n *Node) blockDowngrade() error {
	n.formatFile.Lock()
	defer n.formatFile.Unlock()
	return claimFormat(n.cfg.Data, dataFormat, n.cfg.Version+"(holding-the-only-copy-of-waiting-uploads)") // they print one word
}

// allowDowngrade undoes blockDowngrade when the node stops, unless an upload may still wait.
func (n *Node) allowDowngrade() error {
	n.formatFile.Lock()
	defer n.formatFile.Unlock()
	if format, _, _ := readFormat(n.cfg.Data); format != dataFormat {
		return nil
	}
	if waiting, err := upload.ReadWaiting(filepath.Join(n.cfg.Data, "uploads")); err != nil || len(waiting) > 0 {
		return err
	}
	return files.Replace(formatPath(n.cfg.Data), fmt.Appendln(nil, plainFormat, n.cfg.Version))
}

func formatPath(data string) string { return filepath.Join(data, "format") }

// readFormat reads the file "format" in a data directory. It holds a number, a space, and the
// version of malla that first wrote that format there. Later versions may add lines. If the file is
// missing, the format is 1.
func readFormat(data string) (number int, version string, err error) {
	text, err := os.ReadFile(formatPath(data))
	if errors.Is(err, fs.ErrNotExist) {
		return 1, "", nil
	}
	if err != nil {
		return 0, "", fmt.Errorf("read the data format level: %w", err)
	}
	line, _, _ := strings.Cut(string(text), "\n")
	if n, _ := fmt.Sscan(line, &number, &version); n == 0 || number < 1 {
		return 0, "", fmt.Errorf("the file %s is corrupt: it must contain a number; delete it if no newer version of malla has run here", formatPath(data))
	}
	return number, version, nil
}

// checkFormat returns an error if the format of the data directory is unreadable or newer than
// known.
func checkFormat(data string, known int) error {
	number, version, err := readFormat(data)
	if err != nil || number <= known {
		return err
	}
	return fmt.Errorf(
		"a newer version of malla, %s, wrote the data in %s, and this version cannot read it; nothing is corrupt: start that version or a later one. "+
			"To downgrade, restore a backup from before the upgrade (malla restore --help) or, if the other nodes run this version, start with an empty data directory",
		version, data)
}

// claimFormat checks the format and records that version writes the format mine from here on. It
// must be called before anything is written in that format.
func claimFormat(data string, mine int, version string) error {
	if err := checkFormat(data, mine); err != nil {
		return err
	}
	if was, _, err := readFormat(data); err != nil || was == mine {
		return err // no write: a node must also start on a full disk
	}
	if err := files.Replace(formatPath(data), fmt.Appendln(nil, mine, version)); err != nil {
		return fmt.Errorf("save the data format level: %w", err)
	}
	return nil
}
