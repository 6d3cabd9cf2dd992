package httpapi

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/jobs"
	libraryapi "malla/httpapi/library"
	"malla/httpapi/openapi"
	"malla/node/library"
	"malla/node/library/naming"
	"malla/node/uploads"
)

// sharedSchemas returns the schemas of the OpenAPI document that have no Go type.
func (a *API) sharedSchemas() map[string]*openapi.Schema {
	var formats, purposes []string
	for _, f := range a.cfg.Formats {
		formats = append(formats, f.Name)
	}
	for _, p := range a.cfg.Purposes {
		purposes = append(purposes, p.Name)
	}
	about := func(text string, s *openapi.Schema) *openapi.Schema {
		s.Description = text
		return s
	}
	return map[string]*openapi.Schema{
		"FormatName":  about("An output format.", openapi.Enum(formats...)),
		"PurposeName": about("The name of a preset.", openapi.Enum(purposes...)),
		"Priority":    about("The priority of a conversion.", openapi.Enum(jobs.Priorities()...)),
		"Role":        about("The role of an account.", openapi.Enum(state.Member, state.Admin, state.Viewer, state.Child)),
		"ConversionOptions": about("The options of a conversion. GET /formats has the defaults and limits of each format.",
			optionsSchema(a.cfg.Options, a.cfg.Formats)),
	}
}

// fieldSchemas returns the schemas of fields that allow less than their Go type. Fields whose values
// are constants of package api need no entry: see [openapi.Document].
func fieldSchemas() map[string]*openapi.Schema {
	all := map[string]*openapi.Schema{}
	set := func(s *openapi.Schema, fields ...string) {
		for _, name := range fields {
			all[name] = s
		}
	}
	set(openapi.Ref("FormatName"), "ConvertRequest.OutputFormat", "Job.OutputFormat",
		"Format.Name", "Purpose.Format", "Output.OutputFormat", "NewPreset.Format")
	set(openapi.Ref("PurposeName"), "ConvertRequest.Purpose", "Purpose.Name")
	set(openapi.Ref("ConversionOptions"), "ConvertRequest.Options", "Job.Options", "Purpose.Options",
		"Output.Options", "NewPreset.Options", "Preset.Options", "Rule.Options")
	set(&openapi.Schema{Type: "object", AdditionalProperties: &openapi.Schema{}}, "ConvertRequest.Metadata", "Job.Metadata")
	set(openapi.Ref("Priority"), "ConvertRequest.Priority", "Job.Priority", "JobChange.Priority")
	set(openapi.Enum("bitrate", "integer", "number", "choice", "time", "text", "switch", "list"), "FormatOption.Type", "OptionText.Type")
	set(openapi.Enum(state.Convert, state.Segment, state.Audio, state.Assembly, state.FirstPass, state.Sample, state.Estimate,
		state.Extract, state.AudioPiece), "Task.Kind")
	set(openapi.Enum(api.StepUpload, api.StepFetch, api.StepAnalysis, api.StepEncode, api.StepAudio, api.StepAssembly), "Job.Step")
	set(openapi.Enum(api.PhaseRead, api.PhaseCheck, api.PhaseStore), "Job.Phase", "Task.Phase")
	set(openapi.Enum(api.CardSteps...), "CardTest.Step")
	set(openapi.Enum(state.Blocked, state.Waiting, state.Assigned, state.Finished, state.GivenUp, state.Dropped), "Task.State")
	set(openapi.Enum(state.Errored, state.Crashed, state.Lost, state.Stalled, state.Moved), "Attempt.Cause")

	set(openapi.Ref("Role"), "Me.Role", "Account.Role", "NewAccount.Role", "AccountChange.Role", "Invitation.Role", "NewInvitation.Role")
	set(limitsChangeSchema(), "AccountChange.Limits")
	set(openapi.Enum("bearer", ""), "Token.TokenType") // empty while the account waits for approval
	set(openapi.Enum(state.All), "Me.Whose")
	set(openapi.Enum(state.AuditActions...), "Deed.Kind")
	set(openapi.Enum(auth.TokenScopes()...), "ScriptToken.Scopes")
	set(openapi.Enum(slices.DeleteFunc(auth.TokenScopes(), func(s state.TokenScope) bool { return s == state.TokenApps || s == state.TokenFiles })...),
		"NewScriptToken.Scopes")
	set(openapi.Enum(state.SignupOpen, state.SignupApproval, state.SignupInvite, state.SignupClosed), "VersionInfo.Signup")

	set(openapi.Enum("audio", "video"), "Format.Kind", "Purpose.Kind", "Rules.Kind")
	set(openapi.Enum("audio", "video", "file", state.Ladder), "Media.Kind", "PlacedFile.Kind")
	set(openapi.Enum(naming.Film, naming.Episode, naming.Extra, naming.HomeVideo), "Media.Shelf")
	set(openapi.Enum(slices.DeleteFunc(slices.Clone(libraryapi.MediaSorts), func(s string) bool { return strings.HasSuffix(s, "year") })...), "Rules.Sort")
	set(openapi.Enum(state.FolderKinds...), "FolderName.Kind")
	set(openapi.Enum(append([]string{""}, state.FolderKinds...)...), "FolderChange.Kind")
	set(openapi.Enum(library.RowNames()...), "HomeShelf.Name")
	set(openapi.Enum("matched", "uncertain", "none"), "Description.Match")
	set(openapi.Enum("director", "writer", "actor"), "Credit.Job")
	set(openapi.Enum(library.Direct, library.Remux, library.Transcode), "Playback.Method")
	set(openapi.Enum("container", "video", "audio", "quality"), "PlaybackReason.Part")
	set(openapi.Enum(library.IntroSegment, library.CreditsSegment, library.RecapSegment, library.PreviewSegment), "MediaSegment.Type")
	set(openapi.Enum(state.WholeLibrary, state.OneAlbum, state.OnePlaylist, state.OneItem), "Grant.Scope")
	set(openapi.Enum(state.OneAlbum, state.OnePlaylist, state.SomeItems, state.Inbox), "Share.Scope")
	set(openapi.Enum(uploads.Reasons...), "OfflineUpload.Reason")

	set(openapi.Enum("leader", "voter", "nonvoter"), "Worker.Role")
	set(openapi.Enum("leader", "voter", "nonvoter", ""), "NodeStatus.Role") // empty while a node joins or is removed
	set(openapi.Enum("alive", "suspect", "dead", "left"), "NodeStatus.State")
	set(openapi.Enum("full", "broken"), "Worker.Disk", "NodeStatus.Disk")
	set(openapi.Enum("low", "halted"), "Worker.Log", "NodeStatus.Log")
	set(openapi.Enum("safe", "away"), "Finding.Files")
	set(openapi.Enum("settled", state.SecretPreparing, state.SecretSwitching), "SecretStatus.Phase")
	set(openapi.Enum("all", "some", "none"), "Zone.Uploads")
	set(openapi.Enum(library.SubtitleModes...), "Preferences.SubtitleMode", "PreferencesChange.SubtitleMode")
	set(openapi.Enum(state.PinFolder, state.PinAlbum, state.PinSeries), "Pin.Kind")
	set(openapi.Enum("text", "number", "boolean", "limit"), "SettingField.Type")
	return all
}

// limitsChangeSchema describes a change of an account's limits, in which null restores the default.
func limitsChangeSchema() *openapi.Schema {
	s := &openapi.Schema{Type: "object", Properties: map[string]*openapi.Schema{}}
	for f := range reflect.TypeFor[state.Limits]().Fields() {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		s.Properties[name] = &openapi.Schema{Types: []string{"integer", "null"}, Format: "int64"}
	}
	return s
}

// optionsSchema describes the options of all formats. It has no defaults, because they depend on the
// format, and because generators make a field with a default mandatory.
func optionsSchema(options []api.OptionText, formats []api.Format) *openapi.Schema {
	if len(options) == 0 {
		return &openapi.Schema{Type: "object", AdditionalProperties: &openapi.Schema{}}
	}
	s := &openapi.Schema{Type: "object", Properties: map[string]*openapi.Schema{}}
	for _, o := range options {
		s.Properties[o.Name] = optionSchema(o, formats)
		s.PropertyOrder = append(s.PropertyOrder, o.Name)
	}
	return s
}

// optionSchema allows the values that at least one format accepts.
func optionSchema(o api.OptionText, formats []api.Format) *openapi.Schema {
	var values []string
	var bounds []float64
	for _, f := range formats {
		for _, its := range f.Options {
			if its.Name == o.Name {
				values, bounds = append(values, its.Values...), append(bounds, its.Min, its.Max)
			}
		}
	}
	s := &openapi.Schema{}
	switch o.Type {
	case "bitrate":
		s.Types = []string{"string", "integer"}
	case "text":
		s.Type = "string"
	case "time":
		s.Types = []string{"string", "number"}
	case "integer", "number":
		s.Type = o.Type
		if len(bounds) > 0 && slices.Min(bounds) < slices.Max(bounds) {
			s.Minimum, s.Maximum = new(slices.Min(bounds)), new(slices.Max(bounds))
		}
	default:
		s = openapi.Choice(values)
	}
	s.Description = optionDescription(o)
	return s
}

func optionDescription(o api.OptionText) string {
	text := o.Label
	if o.Unit != "" {
		text += " in " + o.Unit
	}
	if o.Example != "" && o.Type != "choice" {
		text += ", such as `" + o.Example + "`"
	}
	if o.Hint != "" {
		text += ". " + o.Hint
	}
	for _, value := range slices.Sorted(maps.Keys(o.Meaning)) {
		text += "; `" + value + "`: " + o.Meaning[value]
	}
	return text
}
