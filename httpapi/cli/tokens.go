package cli

import (
	"bufio"
	"errors"
	"fmt"
	"strings"
	"time"

	"malla/httpapi/api"
)

// TokensCmd manages API tokens for scripts.
type TokensCmd struct {
	List TokensListCmd `cmd:"" default:"withargs" help:"List your tokens."`
	Add  TokensAddCmd  `cmd:"" help:"Create a token and print it once."`
	Rm   TokensRmCmd   `cmd:"" help:"Revoke tokens on all nodes."`
}

// Help is shown by --help.
func (TokensCmd) Help() string {
	return `An API token lets a script log in as you without your password, and do only what you
allow. Pass it to malla in MALLA_TOKEN, and to other programs as a bearer token.

    malla tokens add camera --scope upload --days 365 > ~/.camera-token
    MALLA_TOKEN=$(cat ~/.camera-token) malla put --server https://media.example.org /sd-card
    malla tokens rm camera

    malla tokens add site --scope read,upload,convert,links,webhooks > ~/.site-token
    malla tokens add nightly --scope backup > ~/.backup-token

Tokens expire after a year, or after --days. They are also revoked when you change your
password, unless you use malla password --keep-tokens.`
}

// TokensListCmd lists tokens.
type TokensListCmd struct {
	Remote
}

// Run prints the list.
func (c TokensListCmd) Run(env *Env, s *session) error {
	all, err := s.Tokens(env.ctx)
	if err != nil {
		return err
	}
	rows := [][]string{{"NAME", "SCOPES", "CREATED", "EXPIRES", "LAST USED"}}
	for _, x := range all {
		rows = append(rows, []string{x.Name, strings.Join(x.Scopes, ", "), formatTime(x.CreatedAt), orNever(x.ExpiresAt), orNever(x.UsedAt)})
	}
	return c.printList(env, all, rows, "No tokens.")
}

func orNever(t time.Time) string {
	if t.IsZero() {
		return "never"
	}
	return formatTime(t)
}

// TokensAddCmd creates a token.
type TokensAddCmd struct {
	Remote
	Name  string   `arg:"" help:"Name of the token, such as its purpose."`
	Scope []string `enum:"read,upload,convert,links,webhooks,backup,everything" default:"read" help:"Permissions of the token: read, upload, convert, links (with read, or with upload for upload links), webhooks, backup (only malla backup, for administrators), or everything (all that you may do, except passwords, sessions, tokens, accounts and backups)."`
	Days  int      `default:"365" help:"Days until the token expires; 0 for never."`

	PasswordStdin bool `help:"Read your password from standard input. Required if you logged in more than 15 minutes ago."`
}

// Run creates the token and prints only that to standard output, for scripts.
func (c TokensAddCmd) Run(env *Env, s *session) error {
	made, err := c.add(env, s)
	if err != nil {
		return err
	}
	if c.JSON {
		return env.printJSON(made)
	}
	fmt.Fprintln(env.Stderr, "Copy the token now: it will not be shown again.")
	_, err = fmt.Fprintln(env.Stdout, made.Token)
	return err
}

// add creates the token, and asks for the password only if the server requires it.
func (c TokensAddCmd) add(env *Env, s *session) (api.ScriptToken, error) {
	ask, in := api.NewScriptToken{Name: c.Name, Scopes: c.Scope, Days: c.Days}, &prompter{env: env, lines: bufio.NewReader(env.Stdin)}
	made, err := s.AddToken(env.ctx, ask)
	if asked := (*api.Problem)(nil); !errors.As(err, &asked) || asked.Field != "password" {
		return made, err
	}
	if _, ok := env.terminal(); !ok && !c.PasswordStdin {
		return made, fmt.Errorf("you logged in more than 15 minutes ago: log in again, or add --password-stdin: %w", err)
	}
	if ask.Password, err = in.password(c.PasswordStdin, false); err != nil {
		return made, err
	}
	return s.AddToken(env.ctx, ask)
}

// TokensRmCmd revokes tokens.
type TokensRmCmd struct {
	Remote
	Names []string `arg:"" help:"Names of the tokens."`
}

// Run revokes the tokens.
func (c TokensRmCmd) Run(env *Env, s *session) error {
	for _, name := range c.Names {
		if err := s.RemoveToken(env.ctx, name); err != nil {
			return err
		}
	}
	return nil
}

// SessionsCmd lists and ends login sessions.
type SessionsCmd struct {
	List SessionsListCmd `cmd:"" default:"withargs" help:"List your sessions."`
	End  SessionsEndCmd  `cmd:"" help:"End other sessions."`
}

// SessionsListCmd lists sessions.
type SessionsListCmd struct {
	Remote
}

// Run prints the list.
func (c SessionsListCmd) Run(env *Env, s *session) error {
	all, err := s.Sessions(env.ctx)
	if err != nil {
		return err
	}
	if c.JSON {
		return env.printJSON(all)
	}
	rows := [][]string{{"ID", "CLIENT", "ADDRESS", "STARTED", "LAST SEEN"}}
	for _, x := range all {
		seen := formatTime(x.SeenAt)
		if x.Current {
			seen = "this session"
		}
		rows = append(rows, []string{x.ID, x.Client, x.From, formatTime(x.BeganAt), seen})
	}
	return table(env.Stdout, rows)
}

// SessionsEndCmd ends sessions.
type SessionsEndCmd struct {
	Remote
	IDs    []string `arg:"" optional:"" name:"id" help:"Session ids, from malla sessions."`
	Others bool     `help:"End all sessions except this one."`
}

// Run ends the sessions on all nodes.
func (c SessionsEndCmd) Run(env *Env) error {
	if (len(c.IDs) == 0) != c.Others {
		return Usage("specify session ids from malla sessions, or use --others")
	}
	s, err := c.signedIn(env)
	if err != nil {
		return err
	}
	for _, id := range c.IDs {
		if err := s.EndSession(env.ctx, id); err != nil {
			return err
		}
	}
	if !c.Others {
		return nil
	}
	token, err := s.EndOtherSessions(env.ctx)
	if err != nil {
		return err
	}
	return s.saveToken(token)
}

// saveToken saves the token that replaces a revoked one.
func (s *session) saveToken(token api.Token) error {
	s.account.Token = token.AccessToken
	s.config.Logins[s.login] = s.account
	if err := s.config.save(); err != nil {
		return fmt.Errorf("the change was made, but the new session could not be saved: log in again: %w", err)
	}
	return nil
}
