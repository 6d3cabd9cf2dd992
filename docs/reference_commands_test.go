package docs

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"malla/node/convert/spec"
)

// sharedFlags are listed once, because all commands that talk to a node have them.
var sharedFlags = []string{"server", "json", "consistency"}

// listedElsewhere matches the end of a help text that another generated page has as a table.
var listedElsewhere = regexp.MustCompile(`(?s)\n\n(Formats:|    signup ).*`)

func writeCommands(t *testing.T, page *markdown) {
	program := commandLine(t)
	page.paragraph("# Commands")
	page.paragraph("`malla help COMMAND` prints the same. [Commands in scripts](scripts.md) has exit codes, failover, and how to name a file.")
	groups := strings.Split(strings.TrimSpace(runCommand(t, nil, "help", "all")), "\n\n")

	var index [][]string
	var body markdown
	for _, group := range groups {
		title, lines, _ := strings.Cut(group, ":\n")
		body.paragraph("## " + title)
		var links []string
		for line := range strings.Lines(lines) {
			path, _, _ := strings.Cut(strings.TrimSpace(line), "  ")
			command := program
			for name := range strings.FieldsSeq(path) {
				command = child(command, name)
			}
			if !slices.ContainsFunc(links, func(link string) bool { return strings.HasPrefix(link, "["+strings.Fields(path)[0]+"]") }) {
				links = append(links, fmt.Sprintf("[%s](#malla-%s)", strings.Fields(path)[0], strings.ReplaceAll(path, " ", "-")))
			}
			writeCommand(&body, command)
		}
		index = append(index, []string{title, strings.Join(links, " · ")})
	}
	page.table("Group | Commands", index)

	page.paragraph("Every command that talks to a node has these flags:")
	page.table("Flag | Meaning", flagRows(child(program, "ls").Flags, func(f *kong.Flag) bool { return slices.Contains(sharedFlags, f.Name) }))
	page.WriteString(body.String())
}

func writeCommand(page *markdown, command *kong.Node) {
	page.paragraph("### " + command.FullPath())
	page.paragraph(prose(command.Help))
	page.paragraph("```text\nmalla " + strings.TrimSpace(command.Summary()) + "\n```")
	for block := range strings.SplitSeq(strings.Trim(listedElsewhere.ReplaceAllString(command.Detail, ""), "\n"), "\n\n") {
		if strings.HasPrefix(block, " ") {
			page.paragraph("```text\n" + regexp.MustCompile(`(?m)^ {1,4}`).ReplaceAllString(block, "") + "\n```")
		} else {
			page.paragraph(prose(block))
		}
	}
	var flags []*kong.Flag
	for c := command; c.Parent != nil; c = c.Parent {
		flags = append(flags, c.Flags...)
	}
	switch {
	case command.Name == "serve":
		page.paragraph("See the [table of flags](settings.md#flags).")
		return
	case command.Name == "settings":
		page.paragraph("See the [table of settings](settings.md#mesh-settings).")
	case slices.ContainsFunc(flags, isConversionOption):
		page.paragraph("It also takes all [conversion options](options.md#options).")
	}
	var rows [][]string
	for _, argument := range command.Positional {
		rows = append(rows, []string{code(argument.Summary()), prose(argument.Help)})
	}
	talksToNode := hasFlag(command, "consistency")
	own := func(f *kong.Flag) bool {
		return !isConversionOption(f) && !(talksToNode && slices.Contains(sharedFlags, f.Name))
	}
	page.table("Argument or flag | Meaning", append(rows, flagRows(flags, own)...))
}

// isConversionOption recognises the flags that are made from the table of options.
func isConversionOption(f *kong.Flag) bool {
	return f.Group != nil && slices.ContainsFunc(spec.AllOptions(), func(o spec.Option) bool { return dashes(o.Name) == f.Name })
}

func flagRows(flags []*kong.Flag, wanted func(*kong.Flag) bool) (rows [][]string) {
	for _, f := range flags {
		if !f.Hidden && wanted(f) {
			rows = append(rows, []string{code(f.String()), prose(kong.DefaultHelpValueFormatter(f.Value))})
		}
	}
	return rows
}
