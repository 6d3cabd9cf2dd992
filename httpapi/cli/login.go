package cli

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/term"

	"malla/httpapi/api"
)

// LoginCmd logs in and saves the server and the token.
type LoginCmd struct {
	Remote
	User          string `arg:"" optional:"" help:"Your username. If you leave it out, the command asks for it."`
	Signup        bool   `help:"Create the account first."`
	Invitation    string `placeholder:"LINK" help:"Create the account first, with this invitation."`
	PasswordStdin bool   `help:"Read the password from standard input instead of asking."`
}

// Help is shown by --help.
func (LoginCmd) Help() string {
	return `Asks for your password without showing it. You cannot pass it as an argument, because
other users of the machine could see it. The session lasts a week. The server URL and
token are saved in your configuration directory, readable only by you.

    malla login alice --server http://localhost:8000
    malla login alice --server one:8000,two:8000,three:8000
    malla login bob --signup --server https://media.example.org
    malla login carol --invitation 'https://media.example.org/#invite=…'
    malla login robot --password-stdin < password-file`
}

// Run logs in.
func (c LoginCmd) Run(env *Env) error {
	s, err := c.open(env)
	if err != nil {
		return err
	}
	if len(s.given) > 1 || s.login != s.given[0] { // an earlier login says nothing about these servers
		s.login, s.server, s.account = s.given[0], s.given[0], account{Given: s.given}
	}
	s.account.Token = ""
	s.connect()
	in := &prompter{env: env, lines: bufio.NewReader(env.Stdin)}
	if c.User == "" {
		if c.User, err = in.line("User: "); err != nil {
			return err
		}
	}
	password, err := in.password(c.PasswordStdin, c.Signup || c.Invitation != "")
	if err != nil {
		return err
	}
	token, err := c.authenticate(env.ctx, s, password, in)
	if err != nil {
		return err
	}
	if token.Waiting {
		_, err = fmt.Fprintf(env.Stdout, "Account created. You can log in once an administrator approves it.\n")
		return err
	}
	if me, err := s.Me(env.ctx); err == nil && me.Username != "" {
		c.User = me.Username // the user may have typed it in a different case
	}
	if len(s.given) > 1 {
		s.server = s.Answered()
	}
	saved := account{User: c.User, Token: token.AccessToken, Others: s.others(env.ctx)}
	if saved.Mesh = s.MeshID; len(s.account.Given) > 1 {
		saved.Given = s.account.Given
	}
	s.config.Server, s.config.Logins[s.server] = s.server, saved
	if err := s.config.save(); err != nil {
		return fmt.Errorf("could not save the login: %w", err)
	}
	return c.print(env, map[string]string{"server": s.server, "user": c.User}, "Logged in to %s as %s.\n", s.server, c.User)
}

func (c LoginCmd) authenticate(ctx context.Context, s *session, password string, in *prompter) (api.Token, error) {
	if c.Invitation != "" {
		_, token, linked := strings.Cut(c.Invitation, "#invite=")
		if !linked {
			token = c.Invitation
		}
		return s.SignupInvited(ctx, c.User, password, token)
	}
	if c.Signup {
		return s.Signup(ctx, c.User, password)
	}
	token, err := s.Login(ctx, c.User, password)
	if asked := (*api.Problem)(nil); !errors.As(err, &asked) || asked.Field != "code" {
		return token, err
	}
	code, unasked := in.line("Code from your authenticator app: ")
	if unasked != nil {
		return token, err
	}
	return s.LoginWith(ctx, c.User, password, code)
}

// LogoutCmd ends the user's sessions and forgets the token.
type LogoutCmd struct {
	Remote
}

// Help is shown by --help.
func (LogoutCmd) Help() string {
	return `Ends all your sessions on the mesh, including those in browsers. Any copy of your session
token stops working.`
}

// Run logs out. The token is forgotten even if the server does not answer.
func (c LogoutCmd) Run(env *Env, s *session) error {
	ended := s.Logout(env.ctx)
	delete(s.config.Logins, s.login)
	if err := s.config.save(); err != nil {
		return fmt.Errorf("could not remove the saved login: %w", err)
	}
	if ended != nil {
		return fmt.Errorf("the token was removed from this machine, but the session may still be active on the mesh: %w", ended)
	}
	return c.print(env, map[string]string{"server": s.server}, "Logged out of %s.\n", s.server)
}

// PasswordCmd changes the user's password.
type PasswordCmd struct {
	Remote
	PasswordStdin bool `help:"Read the current and the new password from standard input, one per line."`
	KeepTokens    bool `help:"Keep your API tokens."`
}

// Help is shown by --help.
func (PasswordCmd) Help() string {
	return `Ends all your other sessions, including those in browsers, and revokes your API tokens.

    malla password
    malla password --keep-tokens
    malla password --password-stdin < old-and-new`
}

// Run changes the password and saves the new token.
func (c PasswordCmd) Run(env *Env, s *session) error {
	in := &prompter{env: env, lines: bufio.NewReader(env.Stdin)}
	old, err := in.password(c.PasswordStdin, false)
	if err != nil {
		return err
	}
	if !c.PasswordStdin {
		fmt.Fprintln(env.Stderr, "Now enter the new password.")
	}
	other, err := in.password(c.PasswordStdin, true)
	if err != nil {
		return err
	}
	token, err := s.ChangePasswordWith(env.ctx, api.NewPassword{Password: old, New: other, KeepTokens: c.KeepTokens})
	if err != nil {
		return err
	}
	if err := s.saveToken(token); err != nil {
		return err
	}
	if c.JSON {
		return env.printJSON(map[string]string{"user": s.account.User})
	}
	_, err = fmt.Fprintln(env.Stdout, "Changed.")
	return err
}

// prompter prompts for input on a terminal, or reads it from a pipe.
type prompter struct {
	env   *Env
	lines *bufio.Reader
}

// line asks for one line.
func (q *prompter) line(prompt string) (string, error) {
	if _, ok := q.env.terminal(); ok {
		fmt.Fprint(q.env.Stderr, prompt)
	}
	text, err := q.lines.ReadString('\n')
	if err != nil && (err != io.EOF || text == "") {
		return "", Usage("%snothing was entered. Type it, or pass it on standard input", strings.ToLower(prompt))
	}
	return strings.TrimRight(text, "\r\n"), nil
}

// password reads a password without echo, twice if it is a new one. Without a terminal, the user
// must explicitly choose standard input.
func (q *prompter) password(stdin, twice bool) (string, error) {
	if stdin {
		return q.line("password: ")
	}
	tty, ok := q.env.terminal()
	if !ok {
		return "", Usage("there is no terminal to ask for the password: use --password-stdin")
	}
	password, err := q.hidden(tty, "Password: ")
	if err != nil || !twice {
		return password, err
	}
	again, err := q.hidden(tty, "Again: ")
	if err == nil && again != password {
		err = Usage("the passwords do not match")
	}
	return password, err
}

// hidden reads a line without echo. It restores the terminal if interrupted.
func (q *prompter) hidden(tty *os.File, prompt string) (string, error) {
	before, err := term.GetState(int(tty.Fd()))
	if err != nil {
		return "", err
	}
	type typed struct {
		text []byte
		err  error
	}
	done := make(chan typed, 1)
	fmt.Fprint(q.env.Stderr, prompt)
	go func() {
		text, err := term.ReadPassword(int(tty.Fd()))
		done <- typed{text, err}
	}()
	select {
	case t := <-done:
		fmt.Fprintln(q.env.Stderr)
		return string(t.text), t.err
	case <-q.env.ctx.Done():
		term.Restore(int(tty.Fd()), before)
		fmt.Fprintln(q.env.Stderr)
		return "", context.Canceled // the goroutine ends when the program exits
	}
}

// confirm asks a question and reports whether the answer is "y" or "yes".
func (q *prompter) confirm(question string) (bool, error) {
	if _, ok := q.env.terminal(); !ok {
		return false, Usage("there is no terminal to ask for confirmation: add --yes")
	}
	text, err := q.line(question + " [y/N] ")
	if err != nil {
		return false, nil
	}
	text = strings.ToLower(strings.TrimSpace(text))
	return text == "y" || text == "yes", nil
}
