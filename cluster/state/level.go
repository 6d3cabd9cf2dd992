package state

import (
	"errors"
	"fmt"
	"strings"

	"malla/cluster/memdb"
)

// Level is the newest format level that this version of malla supports. Raise it when adding a
// command, a field or a table: see "Format levels" in the package documentation.
const Level = 11

// PreserveLevel is the first format level at which conversions have the option preserve, and failures a code.
const PreserveLevel = 11

// FilmLevel is the first format level at which audio is copied track by track, and nodes check the
// pictures of each other's segments.
const FilmLevel = 10

// DurableLevel is the first format level at which offline mode is a setting, and items in served
// folders follow their content.
const DurableLevel = 9

// ErrTooOld means that the mesh uses a format level that this version of malla does not support.
// The node must be upgraded.
var ErrTooOld = errors.New("this version of malla is too old for its mesh: upgrade this node")

// leveled is implemented by commands that may require a format level above 1.
type leveled interface{ level() int }

// levelOf returns the format level that cmd requires, given the fields that it uses.
func levelOf(cmd Command) int {
	if c, later := cmd.(leveled); later {
		return c.level()
	}
	return 1
}

// levelRecord is the record of the mesh's format level. There is one, or none at level 1.
type levelRecord struct {
	Level int `json:"level"`
}

var levelRecords = table[levelRecord]{Table: memdb.Table[levelRecord]{
	Name: "agreements",
	Indexes: memdb.Indexes[levelRecord]{
		"id": memdb.Unique(func(*levelRecord) string { return key("mesh") }),
	},
}}

// RaiseLevel raises the mesh's format level. It fails with Busy while some node is not registered
// as supporting that level, or while the settings hold the upgrade back.
type RaiseLevel struct {
	To int `json:"to"`
}

func (c RaiseLevel) apply(t *tx) (string, error) {
	if c.To <= t.view().Level() {
		return "", nil // it was proposed twice
	}
	if behind := t.view().nodesBelowLevel(c.To); behind != "" {
		return "", Errorf(Busy, "format level %d requires all nodes to be upgraded: %s", c.To, behind)
	}
	if t.view().LevelHeld() {
		return "", t.view().levelError(c.To)
	}
	if c.To > Level {
		return "", fmt.Errorf("the mesh is moving to format level %d, but this node supports only level %d: %w", c.To, Level, ErrTooOld)
	}
	if t.view().Level() < DurableLevel && c.To >= DurableLevel {
		t.chooseOfflineMode()
		t.markServedVersions()
	}
	was := t.view().Level()
	if was < FilmLevel && c.To >= FilmLevel {
		t.bindRules()
	}
	if was < PreserveLevel && c.To >= PreserveLevel {
		t.upgradeRulePresets()
	}
	if levelRecords.put(t, &levelRecord{c.To}); was < CatalogLevel && c.To >= CatalogLevel {
		t.keepEarlierRatings()
		t.leaveEarlierFolders()
	}
	return "", nil
}

// Level returns the mesh's current format level. Commands that require a higher one are refused
// with Busy.
func (v *View) Level() int {
	if a := levelRecords.Get(v.records, "id", key("mesh")); a != nil {
		return a.Level
	}
	return 1
}

// LevelHeld reports whether the settings keep the mesh at its format level, so that nodes can be
// downgraded.
func (v *View) LevelHeld() bool {
	s, _ := v.Settings()
	return s.Hold
}

// CommonLevel returns the newest format level that this node and all storage nodes support.
func (v *View) CommonLevel() int {
	common := Level
	for n := range nodes.Each(v.records, "id", "") {
		if !n.ConvertOnly {
			common = min(common, n.maxLevel())
		}
	}
	return common
}

// nodesBelowLevel lists the nodes that do not support level, with their versions, or returns "".
func (v *View) nodesBelowLevel(level int) string {
	var names []string
	for n := range nodes.Each(v.records, "name", "") {
		if n.maxLevel() < level && !n.ConvertOnly {
			names = append(names, fmt.Sprintf("%s runs %s", n.Name, n.Version))
		}
	}
	if len(names) > 3 {
		names = append(names[:3], fmt.Sprintf("and %d more", len(names)-3))
	}
	return strings.Join(names, ", ")
}

// levelError returns the error for a command that requires a format level that the mesh has not reached.
func (v *View) levelError(level int) *Error {
	if behind := v.nodesBelowLevel(level); behind != "" {
		return Errorf(Busy, "that works once all nodes are upgraded: %s", behind)
	}
	if v.LevelHeld() {
		return Errorf(Busy,
			"this feature of the new version is held back by the upgrade setting: run malla settings upgrade=finish to enable it on all nodes; after that you cannot go back to the previous version")
	}
	return Errorf(Busy,
		"the nodes are about to agree on their new version: try again in a moment, or start them without --upgrade hold if they were started with it")
}
