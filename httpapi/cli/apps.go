package cli

import (
	"bufio"
	"errors"
	"fmt"
	"slices"

	"malla/httpapi/api"
)

// AppsCmd manages app passwords.
type AppsCmd struct {
	List    AppsListCmd    `cmd:"" default:"withargs" help:"List your apps."`
	Add     AppsAddCmd     `cmd:"" help:"Create an app password and print it once."`
	Connect AppsConnectCmd `cmd:"" help:"Sign in a Jellyfin app with its Quick Connect code."`
	Rm      TokensRmCmd    `cmd:"" help:"Revoke app passwords on all nodes."`
}

// Help is shown by --help.
func (AppsCmd) Help() string {
	return `Music apps that use the Subsonic API (Symfonium, Feishin, Amperfy, Strawberry, DSub and
others) play your library. File managers, players and backup programs open your folders over
WebDAV. Backup programs and scripts can also use S3, with the access key that belongs to the
password. Create a password for each app: your account password does not work in apps.

    malla apps add phone
    malla apps add laptop --files
    malla apps add restic --files --no-trash
    malla apps connect 123456
    malla apps rm phone`
}

// AppsListCmd lists apps.
type AppsListCmd struct{ Remote }

// Run prints the list.
func (c AppsListCmd) Run(env *Env, s *session) error {
	all, err := s.Tokens(env.ctx)
	if err != nil {
		return err
	}
	all = slices.DeleteFunc(all, func(x api.ScriptToken) bool { return !slices.Contains(x.Scopes, "apps") })
	rows := [][]string{{"NAME", "FILES", "CREATED", "LAST USED"}}
	for _, x := range all {
		files := "reads"
		if slices.Contains(x.Scopes, "files") {
			files = "changes"
		}
		if x.NoTrash {
			files += ", no trash"
		}
		rows = append(rows, []string{x.Name, files, formatTime(x.CreatedAt), orNever(x.UsedAt)})
	}
	return c.printList(env, all, rows, "No apps.")
}

// AppsAddCmd creates an app password.
type AppsAddCmd struct {
	Remote
	Name    string `arg:"" help:"Name of the app or device."`
	Files   bool   `help:"Allow the app to change and delete files."`
	NoTrash bool   `help:"Skip the trash when the app deletes or overwrites files. For backup programs that keep their own versions. Needs --files."`

	PasswordStdin bool `help:"Read your password from standard input. Required if you logged in more than 15 minutes ago."`
}

// Run creates the password and prints the settings to enter in the app.
func (c AppsAddCmd) Run(env *Env, s *session) error {
	if c.NoTrash && !c.Files {
		return Usage("--no-trash needs write access: add --files")
	}
	made, err := withPassword(env, c.PasswordStdin, func(password string) (api.App, error) {
		return s.AddApp(env.ctx, api.NewApp{Name: c.Name, Files: c.Files, NoTrash: c.NoTrash, Password: password})
	})
	if err != nil {
		return err
	}
	if c.JSON {
		return env.printJSON(made)
	}
	fmt.Fprintln(env.Stderr,
		"Enter these details in the app now: they will not be shown again. Most apps do not need the API key. For S3, the password is the secret key.")
	server := s.Answered()
	return table(env.Stdout, [][]string{
		{"SERVER", server},
		{"FOR FILES", server + "/dav/"},
		{"FOR S3", server + "/s3"},
		{"USER", made.Username},
		{"PASSWORD", made.Password},
		{"ACCESS KEY", made.ID},
		{"API KEY", made.Key},
	})
}

// withPassword sends a request without the user's password, and again with it if the node needs it.
func withPassword[T any](env *Env, stdin bool, send func(password string) (T, error)) (T, error) {
	result, err := send("")
	if asked := (*api.Problem)(nil); !errors.As(err, &asked) || asked.Field != "password" {
		return result, err
	}
	password, err := (&prompter{env: env, lines: bufio.NewReader(env.Stdin)}).password(stdin, false)
	if err != nil {
		return result, err
	}
	return send(password)
}

// AppsConnectCmd signs in a Jellyfin app.
type AppsConnectCmd struct {
	Remote
	Code string `arg:"" help:"The six digits that the app shows."`

	PasswordStdin bool `help:"Read your password from standard input. Required if you logged in more than 15 minutes ago."`
}

// Run approves the code.
func (c AppsConnectCmd) Run(env *Env, s *session) error {
	login, err := withPassword(env, c.PasswordStdin, func(password string) (api.ScriptToken, error) {
		return s.QuickConnect(env.ctx, api.QuickConnect{Code: c.Code, Password: password})
	})
	if err != nil {
		return err
	}
	return c.print(env, login, "%s is signed in.\n", sanitize(login.Name))
}
