package docs

import (
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	client "malla/httpapi/cli"
)

// withoutJSON are the commands that print no list, or one that is only for people. Every other command needs --json.
var withoutJSON = []string{"serve", "demo", "restore", "health", "secret", "secret new", "help", "completion", "version"}

// A group such as "malla tokens" lists if it has no subcommand, so it needs --json in that form too.
func TestCommandsTakeJSON(t *testing.T) {
	parser := newParser(t)
	var check func(*kong.Node)
	check = func(parent *kong.Node) {
		for _, command := range parent.Children {
			if command.Hidden {
				continue
			}
			check(command)
			runs := command.Leaf() || command.DefaultCmd != nil
			if !runs || slices.Contains(withoutJSON, command.Path()) {
				continue
			}
			line, err := kong.Trace(parser, append(strings.Fields(command.Path()), "--json")) // does not miss required arguments
			if err != nil {
				t.Fatal(err)
			}
			if line.Error != nil {
				t.Errorf("malla %s --json: %v", command.Path(), line.Error)
			}
		}
	}
	check(parser.Model.Node)

	if _, err := client.Parse(parser, []string{"tokens", "ad"}); err == nil || !strings.Contains(err.Error(), "list, add, rm") {
		t.Errorf("for a mistyped subcommand, got %v, want the right ones", err)
	}
}
