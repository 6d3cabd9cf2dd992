package state

import (
	"encoding/json"
	"iter"
	"slices"
	"strconv"
	"time"

	"malla/blobs"
	"malla/cluster/memdb"
)

// RuleID identifies a [ConversionRule].
type RuleID string

// Limits of rules.
const (
	MaxConversionRules = 50 // per user
	MaxNextEpisodes    = 50
)

// A ConversionRule keeps a version of each of its files, or replaces them with smaller ones. It has a folder, a playlist or a
// number of episodes. What it has done for each file is in a [RuleFile].
type ConversionRule struct {
	ID    RuleID `json:"id"`
	Owner UserID `json:"owner"`

	Folder       FolderID   `json:"folder,omitempty"`
	Path         string     `json:"path,omitempty"` // that the folder had at first; see [View.RuleFolder]
	Playlist     PlaylistID `json:"playlist,omitempty"`
	NextEpisodes int        `json:"next_episodes,omitempty"` // of each series that the owner is watching

	Preset   Preset     `json:"preset"` // a copy, so that changing a preset converts nothing again
	If       Conditions `json:"if,omitzero"`
	MaxBytes int64      `json:"max_bytes,omitempty"` // of all its versions; 0: no limit
	Replace  bool       `json:"replace,omitempty"`
	MinSSIM  float64    `json:"min_ssim,omitempty"` // that a video needs to replace its original
	Visual   bool       `json:"visual,omitempty"`   // it needs the visual score instead, and MinSSIM is the default; since [PreserveLevel]

	AllowsHelpers bool `json:"allows_helpers,omitempty"` // to convert for it although it replaces; since [FilmLevel]

	Target   string `json:"target"` // the same for rules whose results are the same
	Paused   bool   `json:"paused,omitempty"`
	Full     bool   `json:"full,omitempty"`     // a result did not fit within MaxBytes, and no version has gone since
	Removed  bool   `json:"removed,omitempty"`  // it stays until its files are released
	Replaced int    `json:"replaced,omitempty"` // originals
	Saved    int64  `json:"saved,omitempty"`    // bytes

	CreatedAt time.Time `json:"created_at"`
	Modified  uint64    `json:"modified"` // log index of the last change after which it may have other work
}

// Conditions narrow the files of a rule. Zero fields match everything.
type Conditions struct {
	Codecs     []string `json:"codecs,omitempty"` // of the video, or of a song
	NotCodecs  []string `json:"not_codecs,omitempty"`
	MinHeight  int      `json:"min_height,omitempty"`   // pixels
	MaxHeight  int      `json:"max_height,omitempty"`   // pixels
	MinBitRate int64    `json:"min_bit_rate,omitempty"` // of the whole file, in bits per second
	MinAgeDays int      `json:"min_age_days,omitempty"`
}

var conversionRules = table[ConversionRule]{Table: memdb.Table[ConversionRule]{
	Name: "rules",
	Indexes: memdb.Indexes[ConversionRule]{
		"id":    memdb.Unique(func(r *ConversionRule) string { return key(string(r.ID)) }),
		"owner": memdb.Sorted(func(r *ConversionRule) string { return key(string(r.Owner), uint64(r.CreatedAt.UnixNano())) }),
	},
}}

// AddRule creates a rule. If the owner has one that does the same for the same files, it returns that one, with the
// new AllowsHelpers.
type AddRule struct {
	Rule ConversionRule `json:"rule"`
}

func (c AddRule) level() int {
	if c.Rule.Visual {
		return PreserveLevel
	}
	if c.Rule.AllowsHelpers {
		return FilmLevel
	}
	return c.Rule.Preset.level()
}

func (c AddRule) apply(t *tx) (string, error) {
	r := c.Rule
	if t.view().Level() >= PreserveLevel { // the level may have risen since the command was made
		r.Preset = t.view().UpgradedPreset(&r)
	}
	r = r.WithTarget()
	if err := t.checkMayAddFiles(r.Owner); err != nil {
		return "", err
	}
	if r.ID == "" || conversionRules.Get(t.records, "id", key(string(r.ID))) != nil || !presetName.MatchString(r.Preset.Name) {
		return "", Errorf(Invalid, "a rule needs a new id and a preset")
	}
	others := slices.DeleteFunc(slices.Collect(t.view().RulesOf(r.Owner)), func(other *ConversionRule) bool { return other.Removed })
	if i := slices.IndexFunc(others, func(other *ConversionRule) bool { return other.answers(r) }); i >= 0 {
		if same := *others[i]; same.AllowsHelpers != r.AllowsHelpers {
			same.AllowsHelpers = r.AllowsHelpers
			conversionRules.put(t, &same)
		}
		return string(others[i].ID), nil
	}
	if len(others) >= MaxConversionRules {
		return "", Errorf(Full, "you have %d rules already: delete one", MaxConversionRules)
	}
	t.reviseRule(r)
	return string(r.ID), nil
}

// WithTarget returns the rule with its Target.
func (r ConversionRule) WithTarget() ConversionRule {
	r.Target = blobs.RefOf([]byte(key(r.Preset.Format, string(r.Preset.Options), strconv.FormatBool(r.Replace)))).Short()
	return r
}

// answers reports whether an existing rule is what asked asks for. Repeating the request for a rule from below [PreserveLevel]
// must not add one that replaces the files which it keeps.
func (r *ConversionRule) answers(asked ConversionRule) bool {
	return r.request() == asked.request() && (asked.Visual || !r.Visual)
}

// request returns a text that is the same for rules that were asked for in the same way.
func (r *ConversionRule) request() string {
	text, _ := json.Marshal([]any{r.Folder, r.Playlist, r.NextEpisodes, r.Target, r.If, r.MaxBytes, r.MinSSIM}) // none of them can fail
	return string(text)
}

func (t *tx) reviseRule(r ConversionRule) {
	r.Modified = t.index
	conversionRules.put(t, &r)
}

func (t *tx) ruleOf(owner UserID, id RuleID) (ConversionRule, error) {
	r, ok := t.view().Rule(id)
	if !ok || r.Owner != owner || r.Removed {
		return ConversionRule{}, Errorf(NotFound, "no such rule")
	}
	return r, nil
}

// ChangeRule pauses or resumes a rule, or changes its storage limit. Pausing cancels its jobs. A lower limit deletes nothing.
type ChangeRule struct {
	ID       RuleID    `json:"id"`
	Owner    UserID    `json:"owner"`
	Paused   *bool     `json:"paused,omitempty"`
	MaxBytes *int64    `json:"max_bytes,omitempty"`
	At       time.Time `json:"at"`
}

func (ChangeRule) level() int { return AutomationLevel }

func (c ChangeRule) apply(t *tx) (string, error) {
	r, err := t.ruleOf(c.Owner, c.ID)
	if err != nil {
		return "", err
	}
	if c.Paused != nil {
		r.Paused = *c.Paused
	}
	if c.MaxBytes != nil {
		r.MaxBytes, r.Full = *c.MaxBytes, false
	}
	if t.reviseRule(r); r.Paused {
		t.stopRuleJobs(r.ID, c.At)
	}
	return string(r.ID), nil
}

// stopRuleJobs cancels the jobs of a rule as if they had never started, and drops the results that wait for a folder.
func (t *tx) stopRuleJobs(id RuleID, at time.Time) {
	for _, s := range []RuleFileState{Converting, AwaitsFolder} {
		for _, f := range slices.Collect(t.view().RuleFilesIn(id, s)) {
			t.releaseRuleFile(f, at)
		}
	}
}

// RetryRule makes a rule forget at most Limit files that have failed or were skipped. Its result is empty when none are left.
type RetryRule struct {
	ID    RuleID `json:"id"`
	Owner UserID `json:"owner"`
	Index uint64 `json:"index"` // files that ended after this log index stay
	Limit int    `json:"limit"`
}

func (RetryRule) level() int { return AutomationLevel }

func (c RetryRule) apply(t *tx) (more string, err error) {
	r, err := t.ruleOf(c.Owner, c.ID)
	if err != nil {
		return "", err
	}
	for _, s := range []RuleFileState{ConversionFailed, ConversionSkipped, AwaitsRoom} {
		some := first(c.Limit, t.view().RuleFilesIn(r.ID, s), func(f *RuleFile) bool { return f.Modified <= c.Index })
		for _, f := range some {
			ruleFiles.drop(t, f)
		}
		if len(some) == c.Limit {
			more = "more"
		}
	}
	r.Full = false
	t.reviseRule(r)
	return more, nil
}

// RemoveRule ends a rule. Its versions go afterwards: see [ReleaseRuleFiles].
type RemoveRule struct {
	ID    RuleID    `json:"id"`
	Owner UserID    `json:"owner"`
	At    time.Time `json:"at"`
}

func (RemoveRule) level() int { return AutomationLevel }

func (c RemoveRule) apply(t *tx) (string, error) {
	r, err := t.ruleOf(c.Owner, c.ID)
	if err != nil {
		return "", err
	}
	r.Removed = true
	t.reviseRule(r)
	t.stopRuleJobs(r.ID, c.At)
	t.dropRuleIfReleased(r.ID)
	return string(r.ID), nil
}

func (t *tx) dropRuleIfReleased(id RuleID) {
	if r, ok := t.view().Rule(id); ok && r.Removed && ruleFiles.Get(t.records, "rule", key(string(id))) == nil {
		conversionRules.drop(t, &r)
	}
}

// noteRulePaths makes a user's rules remember where their folders are now, before those pass to another user and get other IDs.
func (t *tx) noteRulePaths(user UserID) {
	for _, old := range slices.Collect(t.view().RulesOf(user)) {
		if _, ok := t.view().Folder(old.Folder); ok {
			r := *old
			r.Path = t.view().PathOfFolder(r.Folder)
			conversionRules.put(t, &r)
		}
	}
}

// giveRules passes a user's rules to the heir of their files, so that the versions stay. They are paused, because they would
// also take the heir's own files. Those that replace files end.
func (t *tx) giveRules(from, to UserID) {
	for _, old := range slices.Collect(t.view().RulesOf(from)) {
		r := *old
		r.Owner, r.Paused, r.Removed = to, true, r.Removed || r.Replace
		if f, ok := t.view().FolderAt(to, r.Path); ok && r.Folder != "" && r.Folder != Root && t.view().Level() >= FilmLevel {
			r.Folder = f.ID
		}
		t.reviseRule(r)
		t.dropRuleIfReleased(r.ID)
	}
}

// Rule returns the rule with the given ID.
func (v *View) Rule(id RuleID) (ConversionRule, bool) {
	return deref(conversionRules.Get(v.records, "id", key(string(id))))
}

// RulesOf yields the owner's rules, oldest first, including removed ones that still have files.
func (v *View) RulesOf(owner UserID) iter.Seq[*ConversionRule] {
	return conversionRules.Each(v.records, "owner", key(string(owner)))
}

// AllRules is like RulesOf, for all users.
func (v *View) AllRules() iter.Seq[*ConversionRule] {
	return conversionRules.Each(v.records, "owner", "")
}

// RuleFolder returns the folder of a rule, or "" if it has none. Below [FilmLevel], a deleted one gives way to the one that now has its first path.
func (v *View) RuleFolder(r *ConversionRule) FolderID {
	if _, ok := v.Folder(r.Folder); ok || r.Folder == "" || r.Folder == Root {
		return r.Folder
	}
	if v.Level() >= FilmLevel {
		return ""
	}
	f, _ := v.FolderAt(r.Owner, r.Path)
	return f.ID
}

// bindRules ties each rule to the folder that it has now. It is called before the mesh reaches [FilmLevel].
func (t *tx) bindRules() {
	for _, old := range slices.Collect(t.view().AllRules()) {
		if r, folder := *old, t.view().RuleFolder(old); folder != "" && folder != r.Folder {
			r.Folder = folder
			conversionRules.put(t, &r)
		}
	}
}

// isKeptForRule reports whether a folder must outlast its last file.
func (v *View) isKeptForRule(f *Folder) bool {
	for r := range v.RulesOf(f.Owner) {
		if r.Folder == f.ID && !r.Removed {
			return v.Level() >= FilmLevel
		}
	}
	return false
}

// IsBelow reports whether an item is in a folder or its subfolders. All items are below [Root], even before they have a path.
func (v *View) IsBelow(m *Media, top FolderID) bool {
	at := v.ParentOf(m).Folder
	for at != top && at != "" {
		f, _ := v.Folder(at)
		at = f.Parent
	}
	return top == Root || at != ""
}
