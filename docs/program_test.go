package docs

import (
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"malla/httpapi/api"
	client "malla/httpapi/cli"
	"malla/node"
	local "malla/node/cli"
)

// newParser returns the parser of the program's command line, as its main function makes it.
func newParser(t *testing.T, options ...kong.Option) *kong.Kong {
	t.Helper()
	program := struct {
		Node    local.Commands  `embed:""`
		Version struct{}        `cmd:"" help:"Print the version."`
		Client  client.Commands `embed:""`

		VersionFlag kong.VersionFlag `name:"version"`
	}{Client: client.New(node.Conversions())}
	parser, err := kong.New(&program, append(append(client.Options(), kong.Name("malla")), options...)...)
	if err != nil {
		t.Fatal(err)
	}
	return parser
}

func commandLine(t *testing.T) *kong.Node {
	t.Helper()
	return newParser(t).Model.Node
}

// runCommand runs a command in this process, as a user who may be nil, and returns its output.
func runCommand(t *testing.T, user *api.Client, args ...string) string {
	t.Helper()
	var out strings.Builder
	env := client.NewEnv(t.Context())
	env.Stdout, env.Stderr, env.ConfigDir = &out, &out, t.TempDir()
	if user != nil {
		env.HTTP, env.Token, args = user.HTTP, user.Token, append(args, "--server", user.Base)
	}
	line, err := client.Parse(newParser(t, kong.Writers(&out, &out)), args)
	if err == nil {
		err = line.Run(env)
	}
	if err != nil {
		t.Fatalf("malla %s: %v", strings.Join(args, " "), err)
	}
	return out.String()
}
