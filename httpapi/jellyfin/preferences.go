package jellyfin

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"golang.org/x/text/language"
	"golang.org/x/text/language/display"

	"malla/cluster/state"
	"malla/node/library"
)

// Names of the user's preferences that only Jellyfin apps read.
const (
	configurationName = "jellyfin configuration"
	displayPrefix     = "jellyfin display "   // followed by a hash of the app and the view
	favouritePrefix   = "jellyfin favourite " // followed by a ref
)

// Settings name libraries by their IDs, which differ for each login. They are stored with the ref instead.
var (
	idPattern     = regexp.MustCompile(`\b[0-9a-f]{8}(?:-?[0-9a-f]{4}){4}[0-9a-f]{8}\b`)
	storedPattern = regexp.MustCompile(`\bmalla:ref:([0-9a-f]{22})\b`)
)

func (r ref) String() string { return hex.EncodeToString(append([]byte{byte(r.kind)}, r.key[:]...)) }

// parseRef is the inverse of [ref.String]. It returns the zero ref for another text.
func parseRef(text string) ref {
	raw, err := hex.DecodeString(text)
	if err != nil || len(raw) != 1+len(ref{}.key) {
		return ref{}
	}
	return ref{refKind(raw[0]), [10]byte(raw[1:])}
}

// withRefs replaces the login's IDs of folders in a text.
func (l login) withRefs(text string) string {
	return idPattern.ReplaceAllStringFunc(text, func(id string) string {
		if r, ok := l.ref(id); ok && r.isFolder() {
			return "malla:ref:" + r.String()
		}
		return id
	})
}

// withIDs is the inverse of [login.withRefs], also for another login.
func (l login) withIDs(text string) string {
	return storedPattern.ReplaceAllStringFunc(text, func(stored string) string {
		if r := parseRef(strings.TrimPrefix(stored, "malla:ref:")); r.isFolder() {
			return l.id(r)
		}
		return stored
	})
}

func (r ref) isFolder() bool { return r.kind == folderRef || r.kind == labelRef }

// setPreference saves a preference of the caller, unless it has that value.
func (c *call) setPreference(name, value string) error {
	if c.CatchUp(); c.View().Preference(c.UserID(), name) == value {
		return nil
	}
	_, err := c.Propose(state.SetPreferences{User: c.UserID(), Values: map[string]string{name: value}})
	return err
}

// canSaveSettings reports whether the mesh's format has preferences. Apps save their settings unasked, so they get no error if not.
func (c *call) canSaveSettings() bool {
	c.CatchUp()
	return c.View().Level() >= state.PreferenceLevel
}

// A form has the fields of some settings, with their defaults. A default also gives the type of its field.
type form object

// read returns the fields that a body sets, converted to their types, so that no app can break another.
func (f form) read(body map[string]json.RawMessage) (object, error) {
	values := object{}
	for name, usual := range f {
		for sent, raw := range body {
			if !strings.EqualFold(sent, name) || string(raw) == "null" {
				continue
			}
			value, err := convert(raw, usual)
			if err != nil {
				return nil, state.InvalidField(name, "has the wrong type: send a value like the one that you have read")
			}
			values[name] = value
		}
	}
	return values, nil
}

// An enumeration is the default of a field with a few values. The first is the default, and all are in the order of their numbers.
type enumeration []string

// MarshalJSON implements [json.Marshaler].
func (e enumeration) MarshalJSON() ([]byte, error) { return json.Marshal(e[0]) }

func convert(raw json.RawMessage, like any) (any, error) {
	switch like.(type) {
	case bool:
		var f flag
		err := json.Unmarshal(raw, &f)
		return f.value, err
	case int:
		var n number
		err := json.Unmarshal(raw, &n)
		return n.int(), err
	case object:
		fields := map[string]text{}
		err := json.Unmarshal(raw, &fields)
		return fields, err
	}
	var t text
	err := json.Unmarshal(raw, &t)
	switch names := like.(type) {
	case []string:
		return slices.DeleteFunc(append([]string{}, splitList(string(t))...), func(id string) bool { return idPattern.FindString(id) != id }), err
	case enumeration:
		return names[max(0, slices.IndexFunc(names, func(name string) bool { return strings.EqualFold(name, t.enum(names...)) }))], err
	}
	return string(t), err
}

// load returns the settings that a user has saved under a name, with the defaults for the rest.
func (c *call) load(f form, user state.UserID, name string) object {
	values := maps.Clone(object(f))
	if saved := c.View().Preference(user, name); saved != "" {
		_ = json.Unmarshal([]byte(c.login.withIDs(saved)), &values) // it is what save has written
	}
	return values
}

func (c *call) save(name string, values object) error {
	data, err := json.Marshal(values)
	if err != nil {
		return err
	}
	return c.setPreference(name, c.login.withRefs(string(data)))
}

func (c *call) readForm(f form) (object, error) {
	var body map[string]json.RawMessage
	if err := c.readJSON(&body); err != nil {
		return nil, err
	}
	return f.read(body)
}

var displayForm = form{
	"SortBy":             "SortName",
	"SortOrder":          enumeration{"Ascending", "Descending"},
	"ScrollDirection":    enumeration{"Horizontal", "Vertical"},
	"CustomPrefs":        object{},
	"ViewType":           "",
	"IndexBy":            "",
	"PrimaryImageHeight": 250,
	"PrimaryImageWidth":  250,
	"ShowBackdrop":       true,
	"ShowSidebar":        false,
	"RememberIndexing":   false,
	"RememberSorting":    false,
}

// displayName returns the name of the preference with an app's settings for the view in the path.
func (c *call) displayName() string {
	view := strings.ToLower(c.login.withRefs(c.params[0]))
	return displayPrefix + publicID(c.query.Get("client"), strings.ReplaceAll(view, "-", ""))
}

func (c *call) showDisplayPreferences() error {
	values := c.load(displayForm, c.UserID(), c.displayName())
	values["Id"], values["Client"] = c.params[0], c.query.Get("client")
	return c.SendJSON(values)
}

func (c *call) saveDisplayPreferences() error {
	values, err := c.readForm(displayForm)
	if err == nil && c.canSaveSettings() {
		err = c.save(c.displayName(), values)
	}
	if err != nil {
		return err
	}
	return noContent(c)
}

var configurationForm = func() form {
	f := object{"SubtitleMode": enumeration{"Default", "Always", "OnlyForced", "None", "Smart"}}
	with(f, "", "AudioLanguagePreference SubtitleLanguagePreference")
	with(f, true, "PlayDefaultAudioTrack RememberAudioSelections RememberSubtitleSelections EnableNextEpisodeAutoPlay")
	with(f, false, "DisplayMissingEpisodes DisplayCollectionsView EnableLocalPassword HidePlayedInLatest")
	return with(f, []string{}, "GroupedFolders OrderedViews LatestItemsExcludes MyMediaExcludes")
}()

// subtitleModes maps Jellyfin's modes to the library's.
var subtitleModes = map[string]string{
	"Default": library.ForcedSubtitles, "OnlyForced": library.ForcedSubtitles, "Always": library.AlwaysSubtitles,
	"None": library.NoSubtitles, "Smart": library.ForeignSubtitles,
}

// configurationOf returns a user's settings for all apps. The languages are those of the web page.
func (c *call) configurationOf(user state.UserID) object {
	values, l := c.load(configurationForm, user, configurationName), c.LibraryOf(user).Languages()
	values["AudioLanguagePreference"], values["SubtitleLanguagePreference"] = languageCode(l.Audio), languageCode(l.Subtitles)
	values["PlayDefaultAudioTrack"] = l.Audio == ""
	saved, _ := values["SubtitleMode"].(string)
	for _, mode := range []string{saved, "Default", "Always", "None", "Smart"} {
		if subtitleModes[mode] == cmp.Or(l.Mode, library.ForcedSubtitles) {
			values["SubtitleMode"] = mode
			break
		}
	}
	return values
}

func (c *call) saveConfiguration() error {
	values, err := c.readForm(configurationForm)
	if err != nil {
		return err
	}
	if !c.canSaveSettings() {
		return noContent(c)
	}
	old := c.Library().Languages()
	changed := func(field, was string) *string {
		code, _ := values[field].(string)
		if delete(values, field); code == languageCode(was) { // apps know no regions
			return nil
		}
		if languageCode(code) == "" { // such as the original language of each film
			code = ""
		}
		return &code
	}
	mode, _ := values["SubtitleMode"].(string)
	audio, subtitles := changed("AudioLanguagePreference", old.Audio), changed("SubtitleLanguagePreference", old.Subtitles)
	if err := c.Library().SetLanguages(audio, subtitles, new(subtitleModes[cmp.Or(mode, "Default")])); err != nil {
		return err
	}
	if err := c.save(configurationName, values); err != nil {
		return err
	}
	return noContent(c)
}

// languageCode returns the three letters by which apps know a language, or "".
func languageCode(tag string) string {
	base, _, _ := strings.Cut(library.LanguageTag(tag), "-")
	parsed, err := language.ParseBase(base)
	if err != nil {
		return ""
	}
	return parsed.ISO3()
}

// cultures returns the languages that apps offer in their settings: those with a code of two letters.
var cultures = sync.OnceValue(func() (all []object) {
	for _, base := range display.Values.BaseLanguages() {
		if name := display.English.Languages().Name(base); len(base.String()) == 2 && name != "" {
			all = append(all, object{
				"Name": name, "DisplayName": name, "TwoLetterISOLanguageName": base.String(),
				"ThreeLetterISOLanguageName": base.ISO3(), "ThreeLetterISOLanguageNames": []string{base.ISO3()},
			})
		}
	}
	slices.SortFunc(all, func(a, b object) int { return cmp.Compare(a["Name"].(string), b["Name"].(string)) })
	return all
})

func (c *call) listCultures() error { return c.SendJSON(cultures()) }

// arranged returns the libraries in the user's order, without those that they have hidden.
func (c *call) arranged(libraries []*entry) []*entry {
	config := c.configurationOf(c.UserID())
	position := func(field string, e *entry) uint {
		ids, _ := config[field].([]any)
		return uint(slices.Index(ids, any(c.idOf(e)))) // the highest if it is not there
	}
	if !c.is("includehidden", "true") {
		libraries = slices.DeleteFunc(libraries, func(e *entry) bool { return position("MyMediaExcludes", e) != ^uint(0) })
	}
	slices.SortStableFunc(libraries, func(a, b *entry) int { return cmp.Compare(position("OrderedViews", a), position("OrderedViews", b)) })
	return libraries
}
