package state

import (
	"encoding/json"
	"slices"
)

// A rule stores a copy of its preset. Two built-in presets have an option that nodes below [PreserveLevel] cannot read, so
// their rules store other options until the mesh reaches that level.

// presetUpgrades has those presets by name. Replaying the log needs these texts, so they can never change.
var presetUpgrades = map[string]struct{ before, after string }{
	"save-space": {
		before: `{"video_codec":"libx265","crf":18}`, // as releases of level 10 define it
		after:  `{"video_codec":"libx265","crf":18,"hdr":"keep","preserve":"true"}`,
	},
	"av1": {
		before: `{"video_codec":"av1","crf":24,"hdr":"keep"}`,
		after:  `{"video_codec":"av1","crf":24,"hdr":"keep","preserve":"true"}`,
	},
}

// StorablePreset returns a built-in preset as a new rule must store it at the mesh's format level.
func (v *View) StorablePreset(p Preset) Preset {
	upgrade, ok := presetUpgrades[p.Name]
	if ok && v.Level() < PreserveLevel {
		p.Options = json.RawMessage(upgrade.before)
	}
	return p
}

// UpgradedPreset returns the preset that a rule has from [PreserveLevel] on.
func (v *View) UpgradedPreset(r *ConversionRule) Preset {
	p := r.Preset
	upgrade, ok := presetUpgrades[p.Name]
	unchanged := ok && p.Format == "mkv" && string(p.Options) == upgrade.before
	if _, isOwn := v.Preset(r.Owner, p.Name); unchanged && !isOwn { // a saved preset hides a built-in one
		p.Options = json.RawMessage(upgrade.after)
	}
	return p
}

// PredatesPreset reports whether the attempt of a record began before its rule stored the options that it has now.
func (f *RuleFile) PredatesPreset(r *ConversionRule) bool {
	for _, upgrade := range presetUpgrades {
		if string(r.Preset.Options) == upgrade.after {
			return f.Level < PreserveLevel
		}
	}
	return false
}

// upgradeRulePresets gives each rule its [View.UpgradedPreset], when the mesh reaches [PreserveLevel]. The records of the rule
// move to its new target, so that it does not start on their files again.
func (t *tx) upgradeRulePresets() {
	for _, old := range slices.Collect(t.view().AllRules()) {
		r := *old
		r.Preset = t.view().UpgradedPreset(old)
		if string(r.Preset.Options) != string(old.Preset.Options) {
			r = r.WithTarget()
			t.reviseRule(r)
			t.retargetRuleFiles(&r)
		}
	}
}

// retargetRuleFiles gives the records of a rule its target, including those that may return from the trash.
func (t *tx) retargetRuleFiles(r *ConversionRule) {
	for _, old := range slices.Collect(t.view().RuleFilesAfter(r.ID, nil)) {
		f := *old
		f.Target = r.Target
		ruleFiles.drop(t, old)
		ruleFiles.put(t, &f)
	}
	for _, old := range collect(trash.Each(t.records, "owner", key(string(r.Owner)))) {
		if old.RuleFile != nil && old.RuleFile.Rule == r.ID {
			x, f := *old, *old.RuleFile
			f.Target, x.RuleFile = r.Target, &f
			trash.put(t, &x)
		}
	}
}
