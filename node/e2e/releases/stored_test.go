package releases_test

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi"
	"malla/httpapi/backup"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
)

// TestOpensWhatEarlierReleasesStored starts nodes on data directories that
// earlier releases left when they were killed: testdata/stored/make.sh packs them.
func TestOpensWhatEarlierReleasesStored(t *testing.T) {
	archives, err := filepath.Glob("../../testdata/stored/*.tar.gz")
	if err != nil || len(archives) == 0 {
		t.Fatal("there are none", err)
	}
	for _, archive := range archives {
		t.Run(filepath.Base(archive), func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			e2e.Unpack(t, archive, dir)
			m := nodetest.New(t, 1, func(_ int, cfg *node.Config) {
				cfg.Data, cfg.Name, cfg.Secret = filepath.Join(dir, "data"), "release", ""
				cfg.JobsKeep, cfg.Timing.Sweep = node.Defaults().JobsKeep*100, 24*time.Hour // else what is old goes
				cfg.Timing.LooksRest = 1 << 62                                              // or gets pictures
			})
			alice := m.Node(0).Client()
			if _, err := alice.Login(t.Context(), "alice", "wonderland 1865"); err != nil {
				t.Fatal(err)
			}
			nodetest.Eventually(t, "the mesh is upgraded, and every file is in a folder", func() error {
				data, _ := e2e.BackupOf(t, alice, false)
				now := recordsOfBackup(t, data)
				if level := now["agreements null"]["level"]; level != float64(state.Level) {
					return fmt.Errorf("the level is %v", level)
				}
				for name, record := range now {
					if strings.HasPrefix(name, "media ") && record["folder"] == nil {
						return fmt.Errorf("%s is in none", name)
					}
				}
				return nil
			})
			was, err := os.Open(filepath.Join(dir, "state"))
			if err != nil {
				t.Fatal(err)
			}
			defer was.Close()
			compareStored(t, records(t, was), storedNow(t, alice))
		})
	}
}

// storedNow returns the records in a backup, whose files must all be whole.
func storedNow(t *testing.T, admin *httpapi.Client) map[string]map[string]any {
	t.Helper()
	data, end := e2e.BackupOf(t, admin, true)
	if end.Chunks < 20 || len(end.Missing) > 0 {
		t.Fatalf("not all files are whole: %+v, want Chunks at least 20 and no Missing", end)
	}
	return recordsOfBackup(t, data)
}

func recordsOfBackup(t *testing.T, data []byte) (now map[string]map[string]any) {
	t.Helper()
	if _, _, err := backup.Read(bytes.NewReader(data), backup.Visitor{State: func(r io.Reader) error {
		now = records(t, r)
		_, err := io.Copy(io.Discard, r)
		return err
	}}); err != nil {
		t.Fatal(err)
	}
	return now
}

// compareStored reports what there was and is not as it was. What was added to a
// record is no difference, and neither is the index of the log at which it was added.
func compareStored(t *testing.T, was, now map[string]map[string]any) {
	t.Helper()
	compared := 0
	for name, old := range was {
		table, _, _ := strings.Cut(name, " ")
		switch table {
		case "", "agreements", "elections", "nodes", "requests", "rotations":
			continue // of the mesh itself, which goes on
		case "sources":
			continue // the disks of these folders are not here
		case "settings":
			if old["cut_off"] == float64(state.OfflineCutOff) { // the upgrade shortens it in a mesh with one zone
				old["cut_off"], old["changed"] = float64(state.DefaultCutOff), now[name]["changed"]
			}
		}
		compared++
		kept := maps.Clone(now[name])
		maps.DeleteFunc(kept, func(field string, _ any) bool { _, known := old[field]; return !known })
		if _, counts := old["modified"]; counts && len(kept) < len(now[name]) {
			kept["modified"] = min(kept["modified"].(float64), old["modified"].(float64))
		}
		if !reflect.DeepEqual(kept, old) {
			t.Errorf("%s:\nwas %v\nis  %v", name, old, now[name])
		}
	}
	if compared < 20 {
		t.Errorf("only %d records, want at least 20", compared)
	}
}

// records reads a state as text: table and id -> the record.
func records(t *testing.T, r io.Reader) map[string]map[string]any {
	t.Helper()
	all := map[string]map[string]any{}
	lines := bufio.NewScanner(r)
	lines.Buffer(nil, 1<<20)
	for lines.Scan() && len(lines.Bytes()) > 0 { // the checksum follows
		var line struct {
			Table  string         `json:"t"`
			Record map[string]any `json:"r"`
		}
		if err := json.Unmarshal(lines.Bytes(), &line); err != nil {
			t.Fatal(err)
		}
		id := line.Record["id"]
		for _, other := range []string{"media", "class"} { // of tables without ids
			if id == nil {
				id = line.Record[other]
			}
		}
		text, err := json.Marshal(id)
		if err != nil {
			t.Fatal(err)
		}
		all[line.Table+" "+string(text)] = line.Record
	}
	if err := lines.Err(); err != nil {
		t.Fatal(err)
	}
	return all
}
