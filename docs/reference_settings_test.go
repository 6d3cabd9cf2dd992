package docs

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"malla/httpapi/api"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

func writeSettings(t *testing.T, page *markdown) {
	page.paragraph("# Settings")
	page.paragraph("[Mesh settings](#mesh-settings) apply to all nodes, and [flags](#flags) to one. " +
		"See also their [limits and side effects](mesh.md#limits-of-settings).")

	serve := child(commandLine(t), "serve")
	page.paragraph("## Mesh settings")
	page.paragraph("Administrators change them under Settings, Server settings, or with `malla settings NAME=VALUE`. No restart is needed. " +
		"A flag in the first column only sets the first value of a new mesh.")
	defaults := newMeshSettings(t)
	var rows [][]string
	for _, field := range api.SettingFields() {
		name, flag := dashes(field.Name), ""
		if slices.ContainsFunc(serve.Flags, func(f *kong.Flag) bool { return f.Name == name && strings.Contains(f.Help, "Initial value") }) {
			flag = "--" + name
		}
		rows = append(rows, []string{code(name, flag), code(defaults[name]), prose(field.Help)})
	}
	page.table("Setting | Default | Meaning", rows)

	page.paragraph("## Flags")
	page.paragraph("`malla serve` takes these as flags or as environment variables. A node [remembers some of them](mesh.md#what-a-node-remembers).")
	rows = nil
	for _, f := range serve.Flags {
		value := f.Default
		if strings.Contains(f.Help, "Default:") {
			value = ""
		}
		rows = append(rows, []string{code("--" + f.Name), code(f.Envs...), code(value), prose(f.Help)})
	}
	page.table("Flag | Variable | Default | Meaning", rows)
}

// newMeshSettings returns the values that malla settings prints for a new mesh, by name.
func newMeshSettings(t *testing.T) map[string]string {
	values := map[string]string{}
	simnet.Run(t, func(t *testing.T) {
		admin := nodetest.New(t, 1).Node(0).Admin()
		table := runCommand(t, admin, "settings")
		for _, field := range api.SettingFields() {
			row := regexp.MustCompile(`(?m)^` + dashes(field.Name) + ` +(\S*) +` + regexp.QuoteMeta(field.Help)).FindStringSubmatch(table)
			if row == nil {
				t.Fatalf("no row for %s in:\n%s", field.Name, table)
			}
			values[dashes(field.Name)] = strings.TrimPrefix(row[1], "-") // a dash is an empty value
		}
	})
	return values
}
