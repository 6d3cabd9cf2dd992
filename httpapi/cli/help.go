package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

// helpGroups lists every command of the program. The overview describes those of the first group,
// and names the others.
var helpGroups = []struct{ title, commands string }{
	{"Get started", "transcode shrink demo serve login put convert"},
	{"Library", "ls get mv rm trash play playlist share links import keep waiting lost"},
	{"Jobs", "jobs job wait log cancel retry priority presets rules webhooks"},
	{"Account", "logout password second-factor sessions tokens apps usage"},
	{"Mesh", "status health nodes zones settings users folders audit secret"},
	{"Recovery", "check backup restore recover fsck"},
	{"Other", "doctor help completion version"},
}

const helpFooter = `
Examples:  malla transcode holiday.mov holiday.mp4
           malla login alice --server http://localhost:8000
           malla put holiday.mov

Run "malla help COMMAND" for details, or "malla help all" for the full list.
`

// synonyms maps a command to the words that other programs use for it.
var synonyms = map[string]string{
	"put": "upload add push send sync cp copy", "get": "download fetch pull export", "rm": "delete del remove erase",
	"ls": "list dir search find", "mv": "move rename", "transcode": "encode compress", "cancel": "abort stop kill",
	"serve": "start run server up init", "serve --join": "join", "nodes invite": "invite", "nodes": "cluster mesh members peers workers",
	"login": "signin auth", "login --signup": "signup register", "logout": "signout", "status": "whoami info",
	"jobs": "ps queue", "job --watch": "watch", "settings": "config set", "trash restore": "undelete undo", "usage": "quota df du",
}

// Parse parses the arguments of the program. Without any, it selects the help.
func Parse(parser *kong.Kong, args []string) (*kong.Context, error) {
	if len(args) == 0 {
		args = []string{"help"}
	}
	line, err := parser.Parse(args)
	if err != nil {
		return nil, parseError(parser.Model.Node, args, err)
	}
	return line, nil
}

// parseError adds to an error of the parser what to run instead.
func parseError(program *kong.Node, args []string, err error) error {
	if command := subcommand(program, args[0]); command != nil {
		if len(args) > 1 && isMistyped(command, args[1]) {
			err = fmt.Errorf("unexpected argument %s, expected one of: %s", args[1], strings.Join(subcommandNames(command), ", "))
		}
		return Usage("%w\nfor help, run: malla help %s", err, args[0])
	}
	for command, words := range synonyms {
		if slices.Contains(strings.Fields(words), strings.ToLower(args[0])) {
			return Usage("unknown command %q, did you mean \"malla %s\"?", args[0], command)
		}
	}
	return Usage("%w\nfor a list of commands, run: malla help", err)
}

// isMistyped reports whether word stands where only a subcommand of group can, and is none. The parser suggests nothing there if
// the default subcommand accepts flags, as in "malla tokens --json".
func isMistyped(group *kong.Node, word string) bool {
	onlyFlags := group.DefaultCmd != nil && len(group.DefaultCmd.Positional) == 0
	return onlyFlags && !strings.HasPrefix(word, "-") && subcommand(group, word) == nil
}

func subcommandNames(group *kong.Node) (names []string) {
	for _, c := range group.Leaves(true) {
		names = append(names, c.Name)
	}
	return names
}

// helpCmd prints help.
type helpCmd struct {
	Command []string `arg:"" optional:"" help:"A command, or all for the full list."`
}

// Run prints what --help prints for the command.
func (c helpCmd) Run(line *kong.Context) error {
	if slices.Equal(c.Command, []string{"all"}) {
		return printAllCommands(line.Stdout, line.Model.Node)
	}
	args := append(c.Command, "--help")
	about, err := kong.Trace(line.Kong, args)
	if err != nil {
		return err
	}
	if about.Error != nil {
		return parseError(line.Model.Node, args, about.Error)
	}
	return about.PrintUsage(false)
}

// printHelp prints the help of the selected command, or else an overview that fits on one screen.
func printHelp(options kong.HelpOptions, line *kong.Context) error {
	if line.Selected() != nil {
		return printCommandHelp(options, line)
	}
	text := "Usage: malla COMMAND [flags]\n\n" + helpGroups[0].title + ":\n"
	for _, c := range commandsNamed(line.Model.Node, helpGroups[0].commands) {
		text += fmt.Sprintf("  %-10s %s\n", c.Name, c.Help)
	}
	text += "\n"
	for _, group := range helpGroups[1:] {
		text += fmt.Sprintf("%-10s %s\n", group.title+":", group.commands)
	}
	_, err := io.WriteString(line.Stdout, text+helpFooter)
	return err
}

// printAllCommands describes every command and subcommand.
func printAllCommands(w io.Writer, program *kong.Node) error {
	text := program.Help + "\n"
	for _, group := range helpGroups {
		text += "\n" + group.title + ":\n"
		for _, top := range commandsNamed(program, group.commands) {
			leaves := top.Leaves(true)
			if len(leaves) == 0 {
				leaves = []*kong.Node{top}
			}
			for _, c := range leaves {
				text += fmt.Sprintf("  %-20s %s\n", c.Path(), c.Help)
			}
		}
	}
	_, err := io.WriteString(w, text)
	return err
}

// commandsNamed returns those of the commands that the program has.
func commandsNamed(program *kong.Node, names string) (all []*kong.Node) {
	for name := range strings.FieldsSeq(names) {
		if c := subcommand(program, name); c != nil {
			all = append(all, c)
		}
	}
	return all
}
