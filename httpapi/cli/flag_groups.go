package cli

import (
	"cmp"
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

// commonFlags are listed first, in this order, by the commands that have conversion options.
var commonFlags = strings.Fields(`format purpose based-on name video-codec crf resolution size-mb bitrate audio-languages subtitle-languages
	estimate dry-run wait invite overwrite strict`)

// flagGroups are the headings of those commands. The keys between the first and the last are the groups of the options.
var flagGroups = []*kong.Group{
	{Key: "common", Title: "Common options:"},
	{Key: "video", Title: "Video:"},
	{Key: "picture", Title: "Picture:"},
	{Key: "audio", Title: "Audio:"},
	{Key: "subtitles", Title: "Subtitles:"},
	{Key: "trim", Title: "Trim:"},
	{Key: "expert", Title: "Expert:"},
	{Key: "other", Title: "Other options:"},
}

func hasFlagGroups(command *kong.Node) bool {
	return slices.ContainsFunc(command.Flags, func(f *kong.Flag) bool { return f.Group != nil })
}

// groupFlags puts all flags of the commands that have groups under a heading, and into the order of the help.
func groupFlags(parser *kong.Kong) error {
	for _, command := range parser.Model.Leaves(false) {
		if !hasFlagGroups(command) {
			continue
		}
		for _, f := range command.Flags {
			f.Group = groupOf(f)
		}
		slices.SortStableFunc(command.Flags, func(a, b *kong.Flag) int {
			return cmp.Or(slices.Index(flagGroups, a.Group)-slices.Index(flagGroups, b.Group),
				slices.Index(commonFlags, a.Name)-slices.Index(commonFlags, b.Name))
		})
	}
	return nil
}

func groupOf(f *kong.Flag) *kong.Group {
	if slices.Contains(commonFlags, f.Name) {
		return flagGroups[0]
	}
	for _, group := range flagGroups {
		if f.Tag.Group == group.Key {
			return group
		}
	}
	return flagGroups[len(flagGroups)-1]
}

// printCommandHelp prints the help of a command. If that has groups, the program's own flags move to the last one,
// because the parser would list them first.
func printCommandHelp(options kong.HelpOptions, line *kong.Context) error {
	if program, command := line.Model.Node, line.Selected(); hasFlagGroups(command) {
		defer func(a, b []*kong.Flag) { program.Flags, command.Flags = a, b }(program.Flags, command.Flags)
		for _, f := range program.Flags {
			moved := *f
			moved.Group = groupOf(f)
			command.Flags = append(slices.Clip(command.Flags), &moved)
		}
		program.Flags = nil
	}
	return kong.DefaultHelpPrinter(options, line)
}
