package cli

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"malla/node"
	"malla/node/nodetest/suite"
)

func model(t *testing.T) *kong.Application {
	t.Helper()
	commands := New(node.Conversions())
	parser, err := kong.New(&commands, append(Options(), kong.Name("malla"), kong.Description("A media library."))...)
	if err != nil {
		t.Fatal(err)
	}
	return parser.Model
}

func TestComplete(t *testing.T) {
	for line, want := range map[string]string{
		"pla":                             "play playlist",
		"compl":                           "completion",
		"links ":                          "list add change end",
		"links ch":                        "change",
		"play li":                         "",
		"jobs --st":                       "--status",
		"jobs --status ":                  "pending processing completed failed",
		"jobs --status = comp":            "completed", // as bash cuts it
		"jobs --status=comp":              "--status=completed",
		"jobs -w --status f":              "failed",
		"jobs --json --server x --status": "--status",
		"trash --con":                     "--consistency", // of the command that is meant
		"priority ab12 ":                  "low normal high",
		"priority ab12 low ":              "",
		"users role alice a":              "admin",
		"put ":                            "", // the shell offers files
		"nothing --":                      "--help",
	} {
		t.Run(line, func(t *testing.T) {
			var got []string
			for _, s := range suggest(model(t).Node, strings.Split(line, " ")) {
				got = append(got, s.word)
				if s.meaning == "" {
					t.Errorf("%s has no meaning", s.word)
				}
			}
			if strings.Join(got, " ") != want {
				t.Errorf("%q, want %q", got, want)
			}
		})
	}
}

// kong trims the help text, so an example in its first line would lose its indentation.
func TestHelpDoesNotStartWithAnExample(t *testing.T) {
	var check func(*kong.Node)
	check = func(command *kong.Node) {
		if strings.HasPrefix(command.Detail, " ") {
			t.Errorf("the help of %s starts with an indented line", command.FullPath())
		}
		for _, child := range command.Children {
			check(child)
		}
	}
	check(model(t).Node)
}

// TestManual: every command and flag is in the manual.
func TestManual(t *testing.T) {
	program := model(t)
	pages := manual(program)
	for _, c := range program.Leaves(true) {
		top := c
		for top.Parent.Parent != nil {
			top = top.Parent
		}
		text := pages["malla-"+top.Name]
		if !strings.Contains(pages["malla"], roffEscaper.Replace("malla-"+top.Name+"(1)")) || !strings.Contains(text, roffEscaper.Replace(c.Summary())) {
			t.Errorf("%s is not in the manual", c.FullPath())
		}
		for _, f := range c.Flags {
			if !f.Hidden && !strings.Contains(text, roffEscaper.Replace(f.String())) {
				t.Errorf("%s: --%s is not in the manual", c.FullPath(), f.Name)
			}
		}
	}
}

func TestManualGroupsEveryConversionOption(t *testing.T) {
	program := model(t)
	flags := subcommand(program.Node, "transcode").Flags
	for _, f := range flags {
		if f.Tag.Get("type") != "" && f.Group.Key == "other" {
			t.Errorf("--%s has the group %q: add that to flagGroups", f.Name, f.Tag.Group)
		}
	}
	for _, name := range commonFlags {
		named := func(f *kong.Flag) bool { return f.Name == name }
		if !slices.ContainsFunc(program.Leaves(true), func(c *kong.Node) bool { return hasFlagGroups(c) && slices.ContainsFunc(c.Flags, named) }) {
			t.Errorf("no command has the common flag --%s", name)
		}
	}
	if text, want := manual(program)["malla-transcode"], ".SS \"Common options\"\n.TP\n.B \"\\-f"; !strings.Contains(text, want) {
		t.Errorf("the manual lacks %q", want)
	}
}

func TestManualPassesTheLinter(t *testing.T) {
	lint := suite.Tool(t, "mandoc")
	for name, text := range manual(model(t)) {
		cmd := exec.Command(lint, "-T", "lint", "-W", "warning")
		cmd.Stdin = strings.NewReader(text)
		said, _ := cmd.CombinedOutput()
		lines := slices.DeleteFunc(strings.Split(string(said), "\n"), func(l string) bool { return l == "" || strings.Contains(l, "missing date") })
		if len(lines) > 0 {
			t.Errorf("%s: %s: got length %d, want 0", name, strings.Join(lines, "\n"), len(lines))
		}
	}
}
