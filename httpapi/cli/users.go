package cli

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"unicode/utf8"

	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/cli/exit"
)

// UsersCmd manages accounts. It is for administrators.
type UsersCmd struct {
	List    UsersListCmd    `cmd:"" default:"withargs" help:"List the accounts."`
	Add     UsersAddCmd     `cmd:"" help:"Create an account and print a link to set its password."`
	Invite  UsersInviteCmd  `cmd:"" help:"Create, list and cancel invitation links."`
	Approve UsersApproveCmd `cmd:"" help:"Approve users who have signed up."`
	Lock    UsersLockCmd    `cmd:"" help:"Lock accounts. Their sessions, links and tokens stop working immediately."`
	Unlock  UsersUnlockCmd  `cmd:"" help:"Unlock users."`
	Role    UsersRoleCmd    `cmd:"" help:"Change the role of a user."`
	House   UsersHouseCmd   `cmd:"" help:"Share a library with all users as a family library."`
	Age     UsersAgeCmd     `cmd:"" help:"Allow a child the videos of the family library up to an age."`
	Limit   UsersLimitCmd   `cmd:"" help:"Set the limits of a user."`
	Free    UsersFreeCmd    `cmd:"" help:"Empty the trash of a user, to free up storage immediately."`
	Reset   UsersResetCmd   `cmd:"" help:"Print a password reset link for a user."`
	Rm      UsersRmCmd      `cmd:"" help:"Delete accounts."`
	Restore UsersRestoreCmd `cmd:"" help:"Restore a deleted account with everything in it."`
	Erase   UsersEraseCmd   `cmd:"" help:"Erase deleted accounts immediately and permanently."`
}

// Help is shown by --help.
func (UsersCmd) Help() string {
	return `For administrators. On the machine of a running node you do not need an account: pass its
data directory with --data DIR. If you can read the mesh secret there, you can create
the first administrator, or reset a forgotten password.

    malla users add alice --admin --here --data /var/lib/malla
    malla users reset alice --here --data /var/lib/malla

    malla users list
    malla users add bob
    malla users invite "for Carol"
    malla users house
    malla users add leo --role child
    malla users age leo 12
    malla users lock bob
    malla users reset bob
    malla users rm bob --to alice`
}

// AtNode extends [Remote] for commands that also work without an account on a node's own machine.
type AtNode struct {
	Remote
	Data string `placeholder:"DIR" help:"Data directory of a node on this machine. If you can read the secret there, you do not need an account. The command connects to that node, or --server."`
}

func (a AtNode) signedIn(env *Env) (*session, error) {
	if a.Data == "" {
		return a.Remote.signedIn(env)
	}
	if env.Shell == nil {
		return nil, Usage("--data: this program cannot read node data directories")
	}
	token, err := env.Shell(a.Data)
	if err != nil {
		return nil, err
	}
	if a.Server == "" && env.LocalURL != nil {
		if a.Server, err = env.LocalURL(a.Data); err != nil {
			return nil, err
		}
	}
	if a.Server == "" {
		a.Server = "http://localhost:8000"
	}
	s, err := a.open(env)
	if err != nil {
		return nil, err
	}
	s.Client = &api.Client{Base: s.given[0], Others: s.given[1:], Trusted: s.given[0], HTTP: s.HTTP, Token: token, Consistency: a.consistency()}
	return s, nil
}

// Chosen holds the flags that set a user's password at once instead of printing a link.
type Chosen struct {
	Here          bool `help:"Ask for the password here instead of printing a link."`
	PasswordStdin bool `help:"Read the password from standard input instead of printing a link."`
}

// A newPassword is a password for another user, and the input that it came from.
type newPassword struct {
	text string
	in   *prompter
}

// readPassword returns nil if the flags ask for a link. Commands call it first, so that a password of the
// wrong length or encoding changes nothing.
func (c Chosen) readPassword(env *Env) (*newPassword, error) {
	if !c.Here && !c.PasswordStdin {
		return nil, nil
	}
	in := &prompter{env: env, lines: bufio.NewReader(env.Stdin)}
	text, err := in.password(c.PasswordStdin, true)
	if err != nil {
		return nil, err
	}
	if strings.ContainsRune(text, utf8.RuneError) { // or an invalid byte
		return nil, errors.New("the password is not valid UTF-8: type it in a terminal that uses UTF-8, or convert it")
	}
	return &newPassword{text, in}, auth.CheckPassword("password", text)
}

// set sets the password through a reset link.
func (p *newPassword) set(env *Env, s *session, link api.Link) error {
	_, token, _ := strings.Cut(link.URL, "#")
	q, err := url.ParseQuery(token)
	if err != nil {
		return fmt.Errorf("the mesh sent an invalid link: %w", err)
	}
	client := &api.Client{Base: s.Answered(), HTTP: s.HTTP}
	_, err = client.ResetPassword(env.ctx, q.Get("reset"), p.text)
	if asked := (*api.Problem)(nil); !errors.As(err, &asked) || asked.Field != "code" {
		return err
	}
	code, unasked := p.in.line("Code from their authenticator app (if it is lost, use --second-factor to remove it): ")
	if unasked != nil {
		return err
	}
	_, err = client.ResetPasswordWith(env.ctx, q.Get("reset"), p.text, code)
	return err
}

// UsersListCmd lists accounts.
type UsersListCmd struct {
	AtNode
	Text  string `arg:"" optional:"" help:"Show only accounts with this text in their names."`
	State string `enum:",locked,waiting,deleted" default:"" help:"Show only accounts that are locked, waiting (for approval) or deleted."`
}

// Run prints the list.
func (c UsersListCmd) Run(env *Env, s *session) error {
	users, err := s.Users(env.ctx, c.Text, c.State)
	if err != nil {
		return err
	}
	rows := [][]string{{"NAME", "ROLE", "FILES", "STORAGE", "LIMIT", "CREATED", "STATE"}}
	for _, u := range users {
		state := accountStatus(u)
		if u.House {
			state = strings.TrimPrefix(state+", family library", ", ")
		}
		if u.MaxAge != nil {
			state = strings.TrimPrefix(fmt.Sprintf("%s, up to age %d", state, *u.MaxAge), ", ")
		}
		rows = append(rows, []string{u.Username, u.Role, strconv.Itoa(u.Files), size(u.Usage.Bytes.Used), quotaOf(u), formatTime(u.CreatedAt), state})
	}
	return c.printList(env, users, rows, "Nobody.")
}

// quotaOf formats a user's storage quota.
func quotaOf(u api.Account) string {
	if u.Usage.Bytes.Limit == nil {
		return unlimited
	}
	return size(*u.Usage.Bytes.Limit)
}

// accountStatus describes why an account cannot be used, or returns "".
func accountStatus(u api.Account) string {
	var words []string
	for _, w := range []struct {
		is   bool
		text string
	}{
		{!u.GoesAt.IsZero(), "deleted, expires " + formatTime(u.GoesAt)},
		{u.Locked, "locked"}, {u.Waiting, "pending approval"}, {u.NoPassword, "has no password yet"},
	} {
		if w.is {
			words = append(words, w.text)
		}
	}
	return strings.Join(words, ", ")
}

// UsersAddCmd creates an account.
type UsersAddCmd struct {
	AtNode
	Name string `arg:"" help:"Name of the new user."`
	NewRole
	Chosen
}

// Run creates the account.
func (c UsersAddCmd) Run(env *Env, s *session) error {
	password, err := c.readPassword(env)
	if err != nil {
		return err
	}
	ask := api.NewAccount{Username: c.Name, Role: c.role()}
	made, err := s.AddUser(env.ctx, ask)
	if err != nil {
		return err
	}
	if made.Link == nil {
		return fmt.Errorf("%s has an account, but the mesh sent no password link: run malla users reset %s", made.Username, made.Username)
	}
	if password != nil {
		if err := password.set(env, s, *made.Link); err != nil {
			return fmt.Errorf("%s has an account, but no password yet: run malla users reset %s: %w", made.Username, made.Username, err)
		}
		made.Link, made.NoPassword = nil, false
	}
	if c.JSON {
		return env.printJSON(made)
	}
	if made.Link == nil {
		_, err = fmt.Fprintf(env.Stdout, "%s can log in.\n", made.Username)
		return err
	}
	return s.printLink(env, *made.Link, made.Username+" can set a password with this link", 1)
}

// NewRole holds the flags for the role of a new user.
type NewRole struct {
	Admin bool   `help:"Make the user an administrator. Same as --role admin."`
	Role  string `enum:"user,admin,viewer,child" default:"user" help:"user, admin, viewer or child: see malla users role --help."`
}

func (r NewRole) role() string {
	if r.Admin {
		return "admin"
	}
	return r.Role
}

// printLink prints only the URL to standard output, for scripts, and its description to standard
// error.
func (s *session) printLink(env *Env, link api.Link, what string, uses int) error {
	times := "once"
	if uses > 1 {
		times = fmt.Sprint(uses, " times")
	}
	fmt.Fprintf(env.Stderr, "%s. It works %s and expires at %s:\n", sanitize(what), times, link.ExpiresAt.Local().Format("2006-01-02 15:04"))
	_, err := fmt.Fprintln(env.Stdout, link.URL)
	s.warnIfLoopback(env, link.URL)
	return err
}

// UsersInviteCmd creates, lists and cancels invitations.
type UsersInviteCmd struct {
	AtNode
	Note string `arg:"" optional:"" help:"Note for the list, such as the name of the invited person."`
	NewRole
	Hours   int    `default:"168" help:"Hours until the link expires."`
	People  int    `default:"1" help:"Number of accounts that the link can create."`
	Library bool   `help:"Share your whole library with those who use the link."`
	List    bool   `help:"List unused invitations."`
	End     string `placeholder:"ID" help:"Cancel an invitation from the list."`
}

// Run creates, lists or cancels invitations, depending on the flags.
func (c UsersInviteCmd) Run(env *Env, s *session) error {
	switch {
	case c.List:
		return c.list(env, s)
	case c.End != "":
		return c.end(env, s)
	}
	ask := api.NewInvitation{Role: c.role(), Note: c.Note, Hours: c.Hours, Library: c.Library}
	if c.People != 1 { // older nodes do not know the field
		ask.People = c.People
	}
	made, err := s.Invite(env.ctx, ask)
	if err != nil {
		return err
	}
	if c.JSON {
		return env.printJSON(made)
	}
	what := "Anyone with this link can create an account"
	if made.Library {
		what += ", and then sees your whole library"
	}
	return s.printLink(env, api.Link{URL: made.URL, ExpiresAt: made.ExpiresAt}, what, made.People)
}

const shownID = 8 // characters of an invitation's id in lists

func (c UsersInviteCmd) list(env *Env, s *session) error {
	all, err := s.Invitations(env.ctx)
	if err != nil {
		return err
	}
	rows := [][]string{{"ID", "NOTE", "ROLE", "CREATED BY", "EXPIRES", "PEOPLE", "SHARES"}}
	for _, x := range all {
		shares := ""
		if x.Library {
			shares = "library"
		}
		rows = append(rows, []string{x.ID[:min(shownID, len(x.ID))], x.Note, x.Role, x.By, formatTime(x.ExpiresAt), fmt.Sprint(max(x.People, 1)), shares})
	}
	return c.printList(env, all, rows, "No invitations.")
}

func (c UsersInviteCmd) end(env *Env, s *session) error {
	all, err := s.Invitations(env.ctx)
	if err != nil {
		return err
	}
	for _, x := range all {
		if len(c.End) >= shownID && strings.HasPrefix(x.ID, c.End) {
			return s.Uninvite(env.ctx, x.ID)
		}
	}
	return WithCode(exit.NotFound, fmt.Errorf("there is no invitation %q: run malla users invite --list to list them", sanitize(c.End)))
}

// change applies a change to each named account in turn.
func (c AtNode) change(env *Env, names []string, to api.AccountChange) error {
	s, err := c.signedIn(env)
	if err != nil {
		return err
	}
	for _, name := range names {
		u, err := s.ChangeUser(env.ctx, name, to)
		if err != nil {
			return fmt.Errorf("%s: %w", sanitize(name), err)
		}
		if c.JSON {
			err = env.printJSON(u)
		} else {
			_, err = fmt.Fprintf(env.Stdout, "%s: %s\n", u.Username, cmp.Or(accountStatus(u), u.Role))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// UsersApproveCmd approves accounts.
type UsersApproveCmd struct {
	AtNode
	Names []string `arg:"" help:"Users to approve."`
}

// Run approves the accounts.
func (c UsersApproveCmd) Run(env *Env) error {
	return c.change(env, c.Names, api.AccountChange{Waiting: new(bool)})
}

// UsersLockCmd locks users out.
type UsersLockCmd struct {
	AtNode
	Names []string `arg:"" help:"Users to lock."`
}

// Help is shown by --help.
func (UsersLockCmd) Help() string {
	return `The user's sessions, tokens and running conversions end immediately. So do the invitations
and password links that a locked administrator created. malla users unlock does not
restore these. The user's public links do not work until you unlock the account.`
}

// Run locks the accounts.
func (c UsersLockCmd) Run(env *Env) error {
	locked := true
	return c.change(env, c.Names, api.AccountChange{Locked: &locked})
}

// UsersUnlockCmd unlocks accounts.
type UsersUnlockCmd struct {
	AtNode
	Names []string `arg:"" help:"Users to unlock."`
}

// Run unlocks the accounts.
func (c UsersUnlockCmd) Run(env *Env) error {
	return c.change(env, c.Names, api.AccountChange{Locked: new(bool)})
}

// UsersRoleCmd changes a role.
type UsersRoleCmd struct {
	AtNode
	Name string `arg:"" help:"Name of the user."`
	Role string `arg:"" enum:"user,admin,viewer,child" help:"user, admin, viewer or child."`
}

// Help is shown by --help.
func (UsersRoleCmd) Help() string {
	return `A user has their own library, with full control over it. An admin also manages the mesh.

A viewer can only watch and listen. They see what is shared with everyone, and have their
own playlists and playback positions. They cannot upload, convert, share, edit or delete.

A child is a viewer who sees only what is shared with them directly, or what
malla users age allows.

A user whose new role has fewer permissions has to log in again.`
}

// Run changes the role.
func (c UsersRoleCmd) Run(env *Env) error {
	return c.change(env, []string{c.Name}, api.AccountChange{Role: &c.Role})
}

// UsersHouseCmd shares a library with all users, or stops sharing it.
type UsersHouseCmd struct {
	AtNode
	Name string `arg:"" optional:"" help:"Owner of the library. Default: you."`
	End  bool   `help:"Stop using it as a family library."`
}

// Help is shown by --help.
func (UsersHouseCmd) Help() string {
	return `All current and future users see this library together with their own files. The files
still belong to their owner, and only the owner can change them.

Children see only what is shared with them directly, or what malla users age allows.

    malla users house
    malla users house --end`
}

// Run starts or stops sharing the library.
func (c UsersHouseCmd) Run(env *Env, s *session) error {
	if c.Name == "" && c.Data != "" {
		return Usage("specify the owner of the library: with --data you are not logged in as a user")
	}
	if c.Name == "" {
		me, err := s.Me(env.ctx)
		if err != nil {
			return err
		}
		c.Name = me.Username
	}
	open := !c.End
	u, err := s.ChangeUser(env.ctx, c.Name, api.AccountChange{House: &open})
	if err != nil {
		return err
	}
	if c.JSON {
		return env.printJSON(u)
	}
	text := "The library of %s is now shared with everyone.\n"
	if !u.House {
		text = "The library of %s is no longer a family library.\n"
	}
	_, err = fmt.Fprintf(env.Stdout, text, u.Username)
	return err
}

// UsersResetCmd creates a password reset link.
type UsersResetCmd struct {
	AtNode
	Name  string `arg:"" help:"User who forgot the password."`
	Hours int    `default:"24" help:"Hours until the link expires."`
	Code  bool   `name:"second-factor" help:"Also turn off two-factor authentication, if the user lost their authenticator app."`
	Chosen
}

// Run prints the link, or sets the password at once.
func (c UsersResetCmd) Run(env *Env, s *session) error {
	password, err := c.readPassword(env)
	if err != nil {
		return err
	}
	if c.Code {
		if _, err := s.ChangeUser(env.ctx, c.Name, api.AccountChange{SecondFactor: new(bool)}); err != nil {
			return err
		}
	}
	link, err := s.ResetUser(env.ctx, c.Name, c.Hours)
	if err != nil {
		return err
	}
	if password != nil {
		if err := password.set(env, s, link); err != nil {
			return err
		}
		_, err = fmt.Fprintf(env.Stdout, "%s can log in with the new password.\n", c.Name)
		return err
	}
	if c.JSON {
		return env.printJSON(link)
	}
	return s.printLink(env, link, c.Name+" can set a new password with this link", 1)
}

// UsersRmCmd deletes accounts.
type UsersRmCmd struct {
	AtNode
	Names []string `arg:"" help:"Users to delete."`
	To    string   `placeholder:"NAME" help:"Give their files and playlists to this user instead of moving them to the trash."`
	Yes   bool     `short:"y" help:"Do not ask for confirmation."`
}

// Help is shown by --help.
func (UsersRmCmd) Help() string {
	return `Moves accounts to the trash, each with its library. Until they expire there,
malla users restore brings them back, except for what also ends when you lock a user:
see malla users lock --help. With --to, another user gets the files, their public links
and the playlists immediately.

To delete accounts permanently before they expire, use malla users erase.`
}

// Run asks for confirmation and deletes the accounts.
func (c UsersRmCmd) Run(env *Env) error {
	question := "Delete the account of " + sanitize(strings.Join(c.Names, ", ")) + "?"
	return c.each(env, c.Names, c.Yes, question, func(s *session, name string) error {
		gone, err := s.RemoveUser(env.ctx, name, c.To)
		if err != nil {
			return err
		}
		if c.JSON {
			return env.printJSON(gone)
		}
		_, err = fmt.Fprintf(env.Stdout, "%s: %s\n", gone.Username, accountStatus(gone))
		return err
	})
}

// UsersEraseCmd permanently erases deleted accounts.
type UsersEraseCmd struct {
	AtNode
	Names []string `arg:"" help:"Names or ids of deleted users."`
	Yes   bool     `short:"y" help:"Do not ask for confirmation."`
}

// Help is shown by --help.
func (UsersEraseCmd) Help() string {
	return `Permanently deletes accounts in the trash, with everything in them. malla users restore
cannot bring them back. Disk space is freed within two days. Older backups still
contain the accounts.

    malla users rm bob
    malla users erase bob`
}

// Run asks for confirmation and erases the accounts.
func (c UsersEraseCmd) Run(env *Env) error {
	question := "Erase " + sanitize(strings.Join(c.Names, ", ")) + " permanently, with all files, links and playlists? This cannot be undone."
	return c.each(env, c.Names, c.Yes, question, func(s *session, name string) error {
		if err := s.EraseUser(env.ctx, name); err != nil {
			return err
		}
		if c.JSON {
			return env.printJSON(map[string]string{"erased": name})
		}
		_, err := fmt.Fprintf(env.Stdout, "%s: erased\n", sanitize(name))
		return err
	})
}

// each asks for confirmation and then calls do for each account, continuing after errors.
func (a AtNode) each(env *Env, names []string, sure bool, question string, do func(s *session, name string) error) error {
	s, err := a.signedIn(env)
	if err != nil {
		return err
	}
	if !sure {
		in := &prompter{env: env, lines: bufio.NewReader(env.Stdin)}
		if yes, err := in.confirm(question); err != nil || !yes {
			return err
		}
	}
	var failed []error
	for _, name := range names {
		if err := do(s, name); err != nil {
			if len(names) > 1 {
				err = fmt.Errorf("%s: %w", sanitize(name), err)
			}
			failed = append(failed, err)
		}
	}
	return errors.Join(failed...)
}

// UsersRestoreCmd restores a deleted account.
type UsersRestoreCmd struct {
	AtNode
	Name string `arg:"" help:"Name or id of the deleted user."`
	As   string `placeholder:"NAME" help:"New username, if the old one is now taken."`
}

// Run restores the account.
func (c UsersRestoreCmd) Run(env *Env, s *session) error {
	u, err := s.RestoreUser(env.ctx, c.Name, c.As)
	if err != nil {
		return err
	}
	return c.print(env, u, "%s was restored, with %s.\n", u.Username, fileCount(u.Files))
}
