package cli

import (
	"bufio"
	"encoding/json"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	"malla/httpapi/api"
)

// SettingsCmd shows and changes the settings of the whole mesh.
type SettingsCmd struct {
	Remote
	Change []string `arg:"" optional:"" placeholder:"NAME=VALUE" help:"Settings to change, for administrators."`
}

// A setting parses and formats one mesh setting for the command line.
type setting api.SettingField

// name returns the name of the setting, with dashes.
func (s setting) name() string { return strings.ReplaceAll(s.Name, "_", "-") }

func (s setting) isTime() bool { return s.Unit == "days" || s.Unit == "hours" || s.Unit == "seconds" }

// findSetting looks up a setting by its name, with dashes or underscores.
func findSetting(name string) (setting, bool) {
	for _, s := range api.SettingFields() {
		if s.Name == strings.ReplaceAll(name, "-", "_") {
			return setting(s), true
		}
	}
	return setting{}, false
}

// unlimited is the value that means no limit.
const unlimited = "none"

// Help is shown by --help.
func (SettingsCmd) Help() string {
	var list strings.Builder
	for _, s := range api.SettingFields() {
		fmt.Fprintf(&list, "\n    %-14s %s", setting(s).name(), s.Help)
	}
	return `Settings apply to all nodes of the mesh. A change takes effect everywhere immediately,
without a restart. A new mesh takes its initial settings from the flags of its first node.

    malla settings
    malla settings signup=closed trash-keep=14d
    malla settings limit-bytes=50GB limit-jobs=none
    malla settings oidc-secret=-     # asks for it, or reads it from standard input
` + list.String()
}

// Run applies the changes, if any, and prints all settings.
func (c SettingsCmd) Run(env *Env) error {
	change, err := parseSettings(c.Change)
	if err != nil {
		return err
	}
	in := &prompter{env: env, lines: bufio.NewReader(env.Stdin)}
	for _, field := range api.SettingFields() {
		if field.Unit == "secret" && change[field.Name] == "-" { // other users of the machine can read command-line arguments
			_, asks := env.terminal()
			if change[field.Name], err = in.password(!asks, false); err != nil {
				return err
			}
		}
	}
	s, err := c.signedIn(env)
	if err != nil {
		return err
	}
	var now api.MeshSettings
	if len(change) > 0 {
		now, err = s.ChangeSettings(env.ctx, change)
	} else {
		now, err = s.Settings(env.ctx)
	}
	if err != nil {
		return err
	}
	if c.JSON {
		return env.printJSON(now)
	}
	return printSettings(env, now)
}

func printSettings(env *Env, now api.MeshSettings) error {
	text, err := json.Marshal(now.Settings)
	if err != nil {
		return err
	}
	var values map[string]any
	if err := json.Unmarshal(text, &values); err != nil {
		return err
	}
	rows := [][]string{{"SETTING", "VALUE", "DESCRIPTION"}}
	for _, s := range api.SettingFields() {
		rows = append(rows, []string{setting(s).name(), setting(s).text(values[s.Name]), s.Help})
	}
	if err := table(env.Stdout, rows); err != nil {
		return err
	}
	if !now.Agreed {
		fmt.Fprintln(env.Stdout, "\nSome nodes have an older version. Until you upgrade them, each node uses its own flags; these are the flags of one node.")
	}
	for i, o := range now.Overruled {
		if i == 0 {
			fmt.Fprintln(env.Stdout)
		}
		fmt.Fprintf(env.Stdout, "%s was started with %s %s, which has no effect: the setting is %s\n",
			sanitize(o.Node), sanitize(o.Flag), sanitize(o.Value), sanitize(o.Holds))
	}
	return nil
}

// text formats a value from the API for display.
func (s setting) text(value any) string {
	n, number := value.(float64)
	switch {
	case value == nil:
		return unlimited
	case !number:
		return fmt.Sprint(value)
	case s.Unit == "bytes":
		return size(int64(n))
	case s.isTime():
		return api.ShortTime(time.Duration(n) * time.Second)
	}
	return strconv.FormatFloat(n, 'f', -1, 64)
}

// parseSettings parses NAME=VALUE arguments into the changes that the API expects.
func parseSettings(typed []string) (map[string]any, error) {
	change := map[string]any{}
	for _, one := range typed {
		name, value, has := strings.Cut(one, "=")
		if !has {
			return nil, Usage("%q: expected NAME=VALUE, such as trash-keep=14d", one)
		}
		s, known := findSetting(name)
		if !known {
			return nil, Usage("%q is not a setting: run malla settings to list them", name)
		}
		read, err := s.parse(value)
		if err != nil {
			return nil, err
		}
		change[s.Name] = read
	}
	return change, nil
}

// parse parses a value given on the command line.
func (s setting) parse(value string) (any, error) {
	if value == unlimited && s.Type == "limit" {
		return nil, nil
	}
	switch {
	case s.isTime():
		if d, err := ParseDuration(value); err == nil {
			return int64(d / time.Second), nil
		}
		return nil, Usage("%s=%s: expected a duration such as 7d, 12h or 90s", s.name(), value)
	case s.Unit == "bytes":
		if n, err := humanize.ParseBytes(value); err == nil && n <= math.MaxInt64 {
			return n, nil
		}
		return nil, Usage("%s=%s: expected a size such as 50GB, or none", s.name(), value)
	case s.Type == "boolean":
		if on, err := strconv.ParseBool(value); err == nil {
			return on, nil
		}
		return nil, Usage("%s=%s: expected true or false", s.name(), value)
	case s.Type != "text":
		if n, err := strconv.Atoi(value); err == nil {
			return n, nil
		}
		return nil, Usage("%s=%s: expected a number", s.name(), value)
	}
	return value, nil
}

// ParseDuration parses a duration like [time.ParseDuration], and also accepts whole days such as 30d.
func ParseDuration(text string) (time.Duration, error) {
	if days, ok := strings.CutSuffix(text, "d"); ok {
		n, err := strconv.ParseUint(days, 10, 16)
		return time.Duration(n) * 24 * time.Hour, err
	}
	return time.ParseDuration(text)
}
