package state

import (
	"testing"
	"time"
)

func oldSaveSpace(r *ConversionRule) {
	r.Preset.Name, r.Preset.Options = "save-space", []byte(presetUpgrades["save-space"].before)
}

// withOldVersion returns a story below PreserveLevel in which the save-space rule r1 has made a version of m1.
func withOldVersion(t *testing.T) *story {
	st := withRule(agreedAt(t, PreserveLevel-1), oldSaveSpace)
	st.ok(st.runRuleJob("j1", videoOf(50, ruledVideo)))
	return st
}

func (st *story) versionBy(rule RuleID, of MediaID) *Media {
	v := st.s.View()
	r, _ := v.Rule(rule)
	f, _ := v.RuleFile(of, r.Target)
	return v.VersionOf(&f)
}

func TestRulePresetIsUpgradedOnlyIfItIsBuiltIn(t *testing.T) {
	for name, row := range map[string]struct {
		change       func(*ConversionRule)
		saved, wants bool
	}{
		"the built-in preset":          {func(*ConversionRule) {}, false, true},
		"a rule that replaces":         {replacing, false, true},
		"a saved preset with its name": {func(*ConversionRule) {}, true, false},
		"one with its options":         {func(r *ConversionRule) { r.Preset.Name = "mine" }, false, false},
		"a deleted one with its name":  {func(r *ConversionRule) { r.Preset.Options = []byte(`{"crf":30}`) }, false, false},
	} {
		st := withRule(agreedAt(t, PreserveLevel-1), func(r *ConversionRule) {
			oldSaveSpace(r)
			row.change(r)
		})
		old, _ := st.s.View().Rule("r1")
		if row.saved {
			st.ok(SavePreset{old.Preset})
		}
		st.raise()

		r, _ := st.s.View().Rule("r1")
		upgraded := string(r.Preset.Options) == presetUpgrades["save-space"].after
		if upgraded != row.wants || (r.Target != old.Target) != row.wants {
			t.Errorf("%s: got %+v, want it upgraded: %v", name, r, row.wants)
		}
		for _, again := range []ConversionRule{old, r} {
			again.ID = "r2"
			if id := st.ok(AddRule{again}); id != "r1" {
				t.Errorf("%s: adding it again with %s gives %s, want r1", name, again.Preset.Options, id)
			}
		}
	}
}

func TestRulePresetUpgradeKeepsVersionsAndJobs(t *testing.T) {
	st := withOldVersion(t)
	st.raise()
	st.refused(ruleJob("j2", "m1"), Conflict)
	if st.versionBy("r1", "m1") == nil || st.s.View().RuleBytes("r1") != 50 {
		t.Error("the rule has lost its version")
	}

	st = withOldVersion(t)
	st.ok(RemoveMedia{ID: "m1", Owner: "u1", Keep: time.Hour, At: now})
	st.raise()
	st.ok(RestoreMedia{ID: "m1", Owner: "u1"})
	if st.versionBy("r1", "m1") == nil {
		t.Error("the rule has lost the version that was in the trash")
	}

	st = withRule(agreedAt(t, PreserveLevel-1), oldSaveSpace)
	finish := st.runRuleJob("j1", videoOf(50, ruledVideo))
	st.raise()
	st.ok(finish)
	if st.versionBy("r1", "m1") == nil {
		t.Error("the rule has lost the result of its running job")
	}
}

func TestRulePresetUpgradeGivesCopiesNoEarlierVersion(t *testing.T) {
	for name, row := range map[string]struct {
		change func(*ConversionRule)
		shares bool
	}{
		"save-space":     {oldSaveSpace, false},
		"another preset": {func(*ConversionRule) {}, true},
	} {
		st := withRule(agreedAt(t, PreserveLevel-1), row.change)
		st.ok(st.runRuleJob("j1", videoOf(50, ruledVideo)))
		st.raise()
		st.ok(CopyFiles{Owner: "u1", Files: []Copy{{From: "m1", ID: "m2", Path: "Films/b.avi"}}, At: now})
		job := ruleJob("j2", "m2")
		job.Recipe = "of the new release"
		st.ok(job)
		if got := st.versionBy("r1", "m2") != nil; got != row.shares {
			t.Errorf("%s: the copy has the version: %v, want %v", name, got, row.shares)
		}
	}
}
