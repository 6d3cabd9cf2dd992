package jobs

import (
	"cmp"
	"crypto/rand"
	"regexp"
	"strings"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/node/library"
)

const (
	defaultMinSSIM = 0.98
	lowestMinSSIM  = 0.9
	maxCodecs      = 30
	maxProblems    = 100 // of each kind, in a response
	retryBatch     = 500 // files per log entry
)

// readRule reads and validates the rule in the request.
func (c call) readRule() (r state.ConversionRule, err error) {
	var ask api.NewRule
	if err := c.ReadJSON(&ask); err != nil {
		return r, err
	}
	if c.CheckRule == nil || c.PreviewRule == nil {
		return r, errNoAutomation
	}
	if err := checkRuleFields(&ask); err != nil {
		return r, err
	}
	r = state.ConversionRule{Owner: c.UserID(), NextEpisodes: ask.NextEpisodes, MaxBytes: ask.MaxBytes, Replace: ask.Replace, CreatedAt: c.Env.Now().UTC()}
	r.AllowsHelpers = ask.AllowConvertOnly
	r.If = state.Conditions{MinHeight: ask.MinHeight, MaxHeight: ask.MaxHeight, MinBitRate: ask.MinBitRate, MinAgeDays: ask.MinAgeDays}
	if r.If.Codecs, err = codecNames("codecs", ask.Codecs); err != nil {
		return r, err
	}
	if r.If.NotCodecs, err = codecNames("not_codecs", ask.NotCodecs); err != nil {
		return r, err
	}
	v := c.View() // before the preset is resolved, because the format level may rise meanwhile
	if r.Preset, err = c.resolved("preset", api.Output{Preset: ask.Preset}); err != nil {
		return r, err
	}
	if r.Preset.Format == state.LadderFormat {
		return r, state.InvalidField("preset", "has the format hls, but a ladder cannot be a version of a film: choose another")
	}
	r.Preset.Name = state.PresetKey(ask.Preset)
	if saved, ok := c.View().Preset(c.UserID(), r.Preset.Name); ok {
		r.Preset.Title = saved.Title
	} else {
		r.Preset = v.StorablePreset(r.Preset)
	}
	if r.Replace && r.Preset.Kind == "video" {
		r.MinSSIM = cmp.Or(ask.MinSSIM, defaultMinSSIM)
		r.Visual = ask.MinSSIM == 0 && v.Level() >= state.PreserveLevel
	}
	if r.Preset.Kind != "video" && (r.NextEpisodes > 0 || r.If.MinHeight > 0 || r.If.MaxHeight > 0) {
		return r, state.InvalidField("preset", "is for audio, so it takes no videos: choose another")
	}
	if err := cmp.Or(c.CheckRule(&r), c.findRuleFiles(&r, &ask)); err != nil {
		return r, err
	}
	return r, checkMayReplace(c.View(), &r)
}

// checkMayReplace refuses a replacing rule for a folder whose files are all in served folders that do not allow it.
func checkMayReplace(v *state.View, r *state.ConversionRule) error {
	if !r.Replace || r.Folder == state.Root {
		return nil
	}
	refusal := ""
	for m := range v.MediaOf(r.Owner) {
		if !v.IsBelow(m, r.Folder) {
			continue
		}
		s, served := v.Source(m.Source)
		if !served || s.AllowsReplace {
			return nil
		}
		if refusal == "" {
			refusal = v.ReplacingRefusal(&s)
		}
	}
	if refusal != "" {
		return state.InvalidField("replace", "is refused: %s", refusal)
	}
	return nil
}

// checkRuleFields validates what needs no state.
func checkRuleFields(ask *api.NewRule) error {
	for field, value := range map[string]int64{
		"min_height":   int64(ask.MinHeight),
		"max_height":   int64(ask.MaxHeight),
		"min_bit_rate": ask.MinBitRate,
		"max_bytes":    ask.MaxBytes,
	} {
		if value < 0 {
			return state.InvalidField(field, "must not be negative")
		}
	}
	const maxAgeDays = 36_500
	hasFolder, hasPlaylist, hasEpisodes := ask.Folder != nil, ask.Playlist != "", ask.NextEpisodes != 0
	switch {
	case !hasFolder && !hasPlaylist && !hasEpisodes:
		return state.InvalidField("folder", "is missing: specify a folder, a playlist or next_episodes")
	case hasFolder && (hasPlaylist || hasEpisodes), hasPlaylist && hasEpisodes:
		return state.InvalidField("folder", "send only one of folder, playlist and next_episodes")
	case hasFolder && *ask.Folder == "":
		return state.InvalidField("folder", "is empty: specify a path, or / for the whole library")
	case state.PresetKey(ask.Preset) == "":
		return state.InvalidField("preset", "is missing: specify one from GET /presets, such as phone")
	case ask.NextEpisodes < 0 || ask.NextEpisodes > state.MaxNextEpisodes:
		return state.InvalidField("next_episodes", "must be from 1 to %d", state.MaxNextEpisodes)
	case ask.MinAgeDays < 0 || ask.MinAgeDays > maxAgeDays:
		return state.InvalidField("min_age_days", "must be from 0 to %d", maxAgeDays)
	case ask.MaxHeight > 0 && ask.MaxHeight < ask.MinHeight:
		return state.InvalidField("max_height", "must not be below min_height")
	case ask.Replace && !hasFolder:
		return state.InvalidField("replace", "works only with a folder")
	case ask.Replace && ask.MaxBytes != 0:
		return state.InvalidField("max_bytes", "limits versions, and a rule with replace makes none: leave it out")
	case ask.AllowConvertOnly && !ask.Replace:
		return state.InvalidField("allow_convert_only", "is needed only with replace: leave it out")
	case ask.MinSSIM != 0 && !ask.Replace:
		return state.InvalidField("min_ssim", "works only with replace: leave it out")
	case ask.MinSSIM != 0 && (ask.MinSSIM < lowestMinSSIM || ask.MinSSIM > 1):
		return state.InvalidField("min_ssim", "must be from %g to 1, such as %g", lowestMinSSIM, defaultMinSSIM)
	}
	return nil
}

var (
	codecName    = regexp.MustCompile(`^[a-z0-9_]{1,32}$`)
	codecAliases = map[string]string{"h265": "hevc", "x265": "hevc", "x264": "h264", "avc": "h264", "mpeg2": "mpeg2video", "xvid": "mpeg4", "divx": "mpeg4"}
)

// codecNames returns FFmpeg's names for some codecs.
func codecNames(field string, sent []string) (names []string, err error) {
	for _, name := range sent {
		name = strings.NewReplacer(".", "", "-", "").Replace(normalName(name))
		if !codecName.MatchString(name) || len(sent) > maxCodecs {
			return nil, state.InvalidField(field, "must be a list of at most %d codecs, such as h264 or flac", maxCodecs)
		}
		names = append(names, cmp.Or(codecAliases[name], name))
	}
	return names, nil
}

// findRuleFiles sets the folder or the playlist of a rule.
func (c call) findRuleFiles(r *state.ConversionRule, ask *api.NewRule) error {
	if err := c.Refresh(); err != nil {
		return err
	}
	if ask.Folder != nil {
		r.Path = library.PathOf(*ask.Folder + "/")
		f, ok := c.View().FolderAt(r.Owner, r.Path)
		if r.Folder = f.ID; !ok || r.Path == "" && *ask.Folder != "/" {
			return state.InvalidField("folder", "is not in your library: specify a path as in GET /folders, or / for the whole library")
		}
	}
	if ask.Playlist == "" {
		return nil
	}
	p, err := c.Library().Playlist(ask.Playlist)
	switch r.Playlist = p.ID; {
	case err != nil || p.Owner != r.Owner:
		return state.InvalidField("playlist", "must be the id of one of your own playlists")
	case p.Rules != nil:
		return state.InvalidField("playlist", "is a smart playlist, whose files change by themselves: choose another, or a folder with conditions")
	}
	return nil
}

// checkMayRun returns an error if the caller's token must not make a rule work.
func (c call) checkMayRun(r *state.ConversionRule) error {
	if r.Replace { // that deletes files
		return c.Caller().CheckScope(auth.All)
	}
	return nil
}

func (c call) previewRule() error {
	r, err := c.readRule()
	if err != nil {
		return err
	}
	return c.SendJSON(c.PreviewRule(c.View(), r))
}

func (c call) addRule() error {
	r, err := c.readRule()
	if err = cmp.Or(err, c.checkMayRun(&r)); err != nil {
		return err
	}
	r.ID = state.RuleID(rand.Text())
	added, err := c.Propose(state.AddRule{Rule: r})
	if err != nil {
		return err
	}
	return c.sendRule(state.RuleID(added.ID))
}

func (c call) sendRule(id state.RuleID) error {
	r, ok := c.View().Rule(id)
	if !ok {
		return errNoRule
	}
	return c.SendJSON(ruleOf(c.View(), &r))
}

var errNoRule = state.Errorf(state.NotFound, "no such rule")

// findRule returns the caller's rule in the path.
func (c call) findRule() (state.ConversionRule, error) {
	c.CatchUp()
	r, ok := c.View().Rule(state.RuleID(c.Param("id")))
	if !ok || r.Owner != c.UserID() || r.Removed {
		return r, errNoRule
	}
	return r, nil
}

func (c call) listRules() error {
	list := api.RuleList{Rules: []api.Rule{}}
	for r := range c.View().RulesOf(c.UserID()) {
		if !r.Removed {
			list.Rules = append(list.Rules, ruleOf(c.View(), r))
		}
	}
	return c.SendJSON(list)
}

func (c call) showRule() error {
	r, err := c.findRule()
	if err != nil {
		return err
	}
	v := c.View()
	wire := ruleOf(v, &r)
	if c.PreviewRule != nil {
		wire.Remaining = new(c.PreviewRule(v, r))
		reasonOf := c.WaitingReasons(v)
		for f := range v.RuleFilesIn(r.ID, state.Converting) {
			if j, ok := v.Job(f.Job); ok {
				wire.Remaining.Waiting = cmp.Or(reasonOf(&j), wire.Remaining.Waiting)
			}
		}
	}
	for _, s := range []state.RuleFileState{state.ConversionFailed, state.ConversionSkipped} {
		most := len(wire.Problems) + maxProblems
		for f := range v.RuleFilesIn(r.ID, s) {
			if m := v.Item(f.Media); m != nil && m.Owner == r.Owner {
				wire.Problems = append(wire.Problems, api.RuleProblem{
					MediaID: string(m.ID),
					Path:    cmp.Or(v.PathOf(m), m.Name),
					Reason:  f.Reason,
					Failed:  s == state.ConversionFailed,
				})
			}
			if len(wire.Problems) == most {
				break
			}
		}
	}
	return c.SendJSON(wire)
}

// ruleOf returns a rule in API form, without what takes long to find.
func ruleOf(v *state.View, r *state.ConversionRule) api.Rule {
	wire := api.Rule{
		ID: string(r.ID), Format: r.Preset.Format, Options: v.UpgradedPreset(r).Options, Status: api.RuleActive, CreatedAt: api.WireTime(r.CreatedAt),
		NewRule: api.NewRule{
			Playlist:     string(r.Playlist),
			NextEpisodes: r.NextEpisodes,
			Preset:       r.Preset.DisplayName(),
			MaxBytes:     r.MaxBytes,
			Replace:      r.Replace,
			Codecs:       r.If.Codecs,
			NotCodecs:    r.If.NotCodecs,
			MinHeight:    r.If.MinHeight,
			MaxHeight:    r.If.MaxHeight,
			MinBitRate:   r.If.MinBitRate,
			MinAgeDays:   r.If.MinAgeDays,

			AllowConvertOnly: r.AllowsHelpers,
		},
		Converting: v.CountRuleFiles(r.ID, state.Converting), Versions: v.CountRuleFiles(r.ID, state.HasVersion), Bytes: v.RuleBytes(r.ID),
		Failed: v.CountRuleFiles(r.ID, state.ConversionFailed), Skipped: v.CountRuleFiles(r.ID, state.ConversionSkipped), Replaced: r.Replaced, Saved: r.Saved,
	}
	wire.Converting += v.CountRuleFiles(r.ID, state.AwaitsFolder)
	if !r.Visual {
		wire.MinSSIM = r.MinSSIM
	}
	playlist, hasPlaylist := v.Playlist(r.Playlist)
	folder := v.RuleFolder(r)
	if wire.PlaylistName = playlist.Name; folder != "" {
		wire.Folder = new(cmp.Or(v.PathOfFolder(folder), "/"))
	} else if r.Folder != "" {
		wire.Folder = &r.Path
	}
	switch {
	case r.Paused:
		wire.Status = api.RulePaused
	case r.Folder != "" && folder == "", r.Playlist != "" && !hasPlaylist:
		wire.Status = api.RuleOrphaned
	case r.Full:
		wire.Status = api.RuleFull
	case v.RoomOf(r.Owner) == 0, v.CountRuleFiles(r.ID, state.AwaitsRoom) > 0:
		wire.Status = api.RuleOverQuota
	}
	return wire
}

func (c call) changeRule() error {
	var ask api.RuleChange
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	r, err := c.findRule()
	if err = cmp.Or(err, c.checkMayRun(&r)); err != nil {
		return err
	}
	if most := ask.MaxBytes; most != nil && (*most < 0 || *most > 0 && r.Replace) {
		return state.InvalidField("max_bytes", "must be a number of bytes, and 0 for a rule with replace")
	}
	if _, err := c.Propose(state.ChangeRule{ID: r.ID, Owner: r.Owner, Paused: ask.Paused, MaxBytes: ask.MaxBytes, At: c.Env.Now().UTC()}); err != nil {
		return err
	}
	return c.sendRule(r.ID)
}

func (c call) retryRule() error {
	r, err := c.findRule()
	if err = cmp.Or(err, c.checkMayRun(&r)); err != nil {
		return err
	}
	retry := state.RetryRule{ID: r.ID, Owner: r.Owner, Index: c.View().Index(), Limit: retryBatch}
	for {
		done, err := c.Propose(retry)
		if err != nil {
			return err
		}
		if done.ID == "" {
			return c.SendJSON(api.Done{OK: true})
		}
	}
}

func (c call) deleteRule() error {
	return endpoint.Commit(c, state.RemoveRule{ID: state.RuleID(c.Param("id")), Owner: c.UserID(), At: c.Env.Now().UTC()})
}
