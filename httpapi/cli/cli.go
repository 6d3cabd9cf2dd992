// Package cli implements the client commands of the malla program: logging in, uploading,
// downloading, converting, sharing and administering the mesh.
//
// The main program embeds the [Commands] returned by [New] in its kong command line, passes
// [Options] to the parser, runs the command that [Parse] selects with [NewEnv], and exits with the
// code returned by [Report].
//
// The work of transcode is in package transcode, that of shrink in package shrink, and that of put and get in package sync.
//
// Commands print text for people by default. With --json they print one JSON document, or one per
// line if they keep running. Everything but the result goes to standard error.
package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/user"
	"path/filepath"
	"reflect"
	"strings"

	"github.com/alecthomas/kong"
	"golang.org/x/term"

	"malla/httpapi/api"
	"malla/httpapi/cli/console"
	"malla/httpapi/cli/exit"
)

// Commands holds all client commands.
type Commands struct {
	Login    LoginCmd    `cmd:"" help:"Log in to a mesh, or create an account there."`
	Logout   LogoutCmd   `cmd:"" help:"Log out and end all your sessions."`
	Password PasswordCmd `cmd:"" help:"Change your password."`
	Second   SecondCmd   `cmd:"" name:"second-factor" help:"Turn two-factor authentication on or off."`
	Sessions SessionsCmd `cmd:"" help:"List and end your sessions."`
	Tokens   TokensCmd   `cmd:"" help:"Create, list and revoke API tokens for scripts."`
	Apps     AppsCmd     `cmd:"" help:"Create, list and revoke app passwords."`
	Put      PutCmd      `cmd:"" help:"Upload files and folders."`
	Get      GetCmd      `cmd:"" help:"Download files."`
	Play     PlayCmd     `cmd:"" help:"Play files and playlists in mpv, VLC or another player."`
	Ls       LsCmd       `cmd:"" help:"List your library."`
	Mv       MvCmd       `cmd:"" help:"Move and rename files and folders in your library."`
	Rm       RmCmd       `cmd:"" help:"Delete files and folders from your library."`
	Lost     LostCmd     `cmd:"" help:"List files of which the mesh has lost parts."`
	Check    CheckCmd    `cmd:"" help:"Find damaged films and songs in a local folder."`
	Trash    TrashCmd    `cmd:"" help:"List, restore or permanently delete files in the trash."`
	Waiting  WaitingCmd  `cmd:"" help:"List, download, retry or discard uploads that wait to sync."`
	Import   ImportCmd   `cmd:"" help:"Import favourites, ratings, play counts and playlists from Navidrome, Jellyfin or a similar server."`
	Playlist PlaylistCmd `cmd:"" help:"List, create and change playlists."`
	Keep     KeepCmd     `cmd:"" help:"Keep a copy of a folder, an album or a series in your home."`
	Usage    UsageCmd    `cmd:"" help:"Show your storage usage and limits."`
	Convert  ConvertCmd  `cmd:"" help:"Convert files to another format, or for a purpose such as phone."`
	Jobs     JobsCmd     `cmd:"" help:"List your conversions."`
	Job      JobCmd      `cmd:"" help:"Show one conversion with its tasks."`
	Wait     WaitCmd     `cmd:"" help:"Wait until conversions have ended."`
	Log      LogCmd      `cmd:"" help:"Print the log of a conversion."`
	Cancel   CancelCmd   `cmd:"" help:"Cancel conversions."`
	Retry    RetryCmd    `cmd:"" help:"Retry failed or canceled conversions."`
	Priority PriorityCmd `cmd:"" help:"Change the priority of a conversion."`
	Presets  PresetsCmd  `cmd:"" help:"Save formats with options under a name."`
	Rules    RulesCmd    `cmd:"" help:"Convert folders, playlists or episodes automatically."`
	Webhooks WebhooksCmd `cmd:"" help:"Have events sent to your programs."`
	Share    ShareCmd    `cmd:"" help:"Create a public link that expires."`
	Links    LinksCmd    `cmd:"" help:"List, create and change public links of any kind."`
	Users    UsersCmd    `cmd:"" help:"Manage accounts (administrators)."`
	Audit    AuditCmd    `cmd:"" help:"Show the audit log (administrators)."`
	Folders  FoldersCmd  `cmd:"" help:"Serve existing folders on a node without copying them (administrators)."`
	Nodes    NodesCmd    `cmd:"" help:"List the nodes of the mesh."`
	Zones    ZonesCmd    `cmd:"" help:"List the zones, what each of them stores, and the connections to them."`
	Settings SettingsCmd `cmd:"" help:"Show and change the settings of the whole mesh."`
	Status   StatusCmd   `cmd:"" help:"Show the status of the mesh and of your jobs."`
	Backup   BackupCmd   `cmd:"" help:"Back up the mesh, with or without its files (administrators)."`
	Health   HealthCmd   `cmd:"" help:"Check the health of a node and report it in the exit code."`

	Transcode TranscodeCmd    `cmd:"" help:"Encode a local file or folder on all your machines."`
	Shrink    ShrinkFolderCmd `cmd:"" help:"Replace the films in a local folder with smaller ones."`

	Help       helpCmd       `cmd:"" help:"List the commands, or show the help of one."`
	Completion CompletionCmd `cmd:"" help:"Print a shell completion script."`
	Complete   completeCmd   `cmd:"" hidden:"" passthrough:""`
	Manual     manualCmd     `cmd:"" hidden:""`
}

// New returns the commands. known lists the conversions that this version supports, and is used
// only for flags and help: the mesh may run another version, and is asked whenever that matters.
func New(known api.Conversions) Commands {
	return Commands{
		Convert: ConvertCmd{Flags: optionFlags(known), known: known}, Transcode: TranscodeCmd{Flags: optionFlags(known), known: known},
		Presets: PresetsCmd{Save: PresetsSaveCmd{Flags: optionFlags(known)}},
		Shrink:  ShrinkFolderCmd{Flags: optionFlags(shrinkOptions(known)), known: known},
	}
}

// Env is the environment in which commands run.
type Env struct {
	Stdin          io.Reader // prompts are shown only if this is a terminal
	Stdout, Stderr io.Writer
	ConfigDir      string // directory of config.json; "" means malla in the user's config directory
	Token          string // from MALLA_TOKEN, for scripts; overrides a saved login

	HTTP     *http.Client                                // for all requests; nil: the default of api.Client
	Shell    func(data string) (token string, err error) // returns a token to anyone who can read a node's data directory; nil if unsupported
	LocalURL func(data string) (string, error)           // returns the URL of that node; nil: the default port

	StartNode func(ctx context.Context, key string) (TempNode, error) // for malla transcode without a server; nil if unsupported

	StartInvitingNode func(ctx context.Context, key string) (TempNode, error) // like StartNode, for --invite

	StayAwake func(ctx context.Context, busy func() bool) error // prevents idle sleep whenever busy returns true, until ctx ends; nil if unsupported

	ctx      context.Context // cancels the commands
	sessions []*session      // opened by commands
}

// NewEnv returns the environment of this process. It sets HOME if cron or a supervisor did not,
// because the saved login is found through it.
func NewEnv(ctx context.Context) *Env {
	if os.Getenv("HOME") == "" {
		if u, err := user.Current(); err == nil && u.HomeDir != "" {
			os.Setenv("HOME", u.HomeDir)
		}
	}
	return &Env{Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr, Token: strings.TrimSpace(os.Getenv("MALLA_TOKEN")), ctx: ctx}
}

// Options returns the parser options that set up help, and that sign in for every
// command whose Run takes a session.
func Options() []kong.Option {
	return []kong.Option{
		kong.KindMapper(reflect.String, kong.MapperFunc(decodeRawString)),
		kong.BindToProvider(func(env *Env, parsed *kong.Context) (*session, error) {
			s, err := parsed.Selected().Target.Addr().Interface().(remoteCommand).signedIn(env)
			if err != nil {
				return nil, &signInError{err}
			}
			return s, nil
		}),
		kong.Help(printHelp),
		kong.PostBuild(groupFlags),
	}
}

// decodeRawString decodes a string argument byte for byte. Kong's default goes through JSON, which corrupts
// file names that are not UTF-8.
func decodeRawString(ctx *kong.DecodeContext, target reflect.Value) error {
	token, err := ctx.Scan.PopValue("string")
	if err != nil {
		return err
	}
	target.SetString(token.String())
	return nil
}

// Remote holds the flags shared by all commands that talk to a server.
type Remote struct {
	Server string `short:"s" placeholder:"URL" env:"MALLA_SERVER" help:"URL of any node in the mesh, or several, separated by commas. Default: the node you last logged in to."`
	JSON   bool   `name:"json" help:"Print the result as JSON."`

	Consistency api.Consistency `default:"session" enum:"stale,session,strong" env:"MALLA_CONSISTENCY" help:"Read consistency: stale (respond immediately), session (include this command's changes) or strong (include all changes confirmed by any node)."`
}

// A remoteCommand is one that embeds [Remote].
type remoteCommand interface {
	signedIn(*Env) (*session, error)
}

// output returns where the command prints.
func (r Remote) output(env *Env) console.Output {
	return console.Output{Stdout: env.Stdout, Stderr: env.Stderr, JSON: r.JSON}
}

// print writes the result of a command: v with --json, otherwise the text.
func (r Remote) print(env *Env, v any, format string, args ...any) error {
	if r.JSON {
		return env.printJSON(v)
	}
	_, err := fmt.Fprintf(env.Stdout, format, args...)
	return err
}

// printList writes v with --json, otherwise a table, or the text ifEmpty if that has only a header.
func (r Remote) printList(env *Env, v any, rows [][]string, ifEmpty string) error {
	switch {
	case r.JSON:
		return env.printJSON(v)
	case len(rows) == 1:
		fmt.Fprintln(env.Stderr, ifEmpty)
		return nil
	}
	return table(env.Stdout, rows)
}

// errNoServer is returned if the user has never logged in.
var errNoServer = Usage("no server is configured: run malla login --server URL, or set MALLA_SERVER")

// A session is a client for one mesh, with the account it uses.
type session struct {
	*api.Client
	given   []string // the addresses in --server
	script  bool     // the token is from MALLA_TOKEN
	server  string   // the address to try first
	login   string   // the server under which the account is saved; may be another node of the mesh
	account account  // zero if not logged in
	config  *config
}

// open returns a session for the server, with the token from the environment or a saved login.
func (r Remote) open(env *Env) (*session, error) {
	c, err := env.config()
	if err != nil {
		return nil, err
	}
	given, err := checkServers(cmp.Or(r.Server, c.Server))
	if err != nil {
		return nil, err
	}
	s := &session{Client: &api.Client{HTTP: env.HTTP, Consistency: r.consistency()}, given: given, config: c, script: env.Token != ""}
	env.sessions = append(env.sessions, s)
	if s.script {
		s.useToken(env.Token)
	} else {
		s.use(c.loginFor(given))
	}
	return s, nil
}

// consistency returns the level that the client requests, or "" for the server's default.
func (r Remote) consistency() api.Consistency {
	if r.Consistency == api.Session {
		return ""
	}
	return r.Consistency
}

// signedIn is like [Remote.open], but fails if the user is not logged in.
func (r Remote) signedIn(env *Env) (*session, error) {
	s, err := r.open(env)
	if err != nil {
		return nil, err
	}
	if s.account.Token == "" && s.config.saveErr != nil {
		return nil, s.config.saveErr
	}
	s.reuseLogin(env.ctx)
	if s.account.Token == "" {
		return nil, WithCode(exit.Denied, fmt.Errorf("you are not logged in to %s: run malla login --server %s", s.server, strings.Join(s.given, ",")))
	}
	return s, nil
}

// checkServer validates a server URL and normalizes it to scheme://host[:port]. The scheme defaults
// to http.
func checkServer(server string) (string, error) {
	if !strings.Contains(server, "://") {
		server = "http://" + server
	}
	u, err := url.Parse(server)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" || u.User != nil || u.RawQuery != "" {
		return "", Usage("--server %q: expected http://HOST:PORT or https://HOST", server)
	}
	return strings.TrimRight(u.Scheme+"://"+u.Host+u.EscapedPath(), "/"), nil
}

// config loads the saved configuration. If there is no config directory, commands that need no
// login still work.
func (e *Env) config() (*config, error) {
	if e.ConfigDir != "" {
		return loadConfig(e.ConfigDir)
	}
	if dir := os.Getenv("MALLA_CONFIG_DIR"); dir != "" {
		return loadConfig(dir)
	}
	dir, err := os.UserConfigDir()
	if err != nil {
		return &config{
			Logins:  map[string]account{},
			saveErr: Usage("no configuration directory to save the login in: set HOME or XDG_CONFIG_HOME (%v)", err),
		}, nil
	}
	return loadConfig(filepath.Join(dir, "malla"))
}

// terminal returns standard input and reports whether it is a terminal.
func (e *Env) terminal() (*os.File, bool) {
	f, ok := e.Stdin.(*os.File)
	return f, ok && term.IsTerminal(int(f.Fd()))
}

// isTerminal reports whether w is a terminal.
func isTerminal(w io.Writer) bool {
	f, ok := w.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// printJSON prints v as JSON, followed by a newline.
func (e *Env) printJSON(v any) error { return console.Output{Stdout: e.Stdout}.PrintJSON(v) }
