package accounts

import (
	"cmp"
	"crypto/rand"
	"strings"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
)

func (c call) accountOf(u *state.User) api.Account {
	return api.Account{
		ID:         string(u.ID),
		Username:   u.Name,
		Role:       string(u.Role),
		House:      c.View().IsHousehold(u.ID),
		Locked:     !u.LockedAt.IsZero(),
		Waiting:    u.Waiting,
		NoPassword: u.Password == "" && !c.View().Connected(u.ID, ""),
		Second:     u.Second.On(),
		Files:      c.View().CountMedia(u.ID, ""),
		Usage:      c.usageOf(u.ID),
		Limits:     u.Limits,
		MaxAge:     u.MaxAge,
		CreatedAt:  api.WireTime(u.CreatedAt),
		GoesAt:     api.WireTime(u.Goes),
	}
}

// listUsers lists the accounts whose names contain ?q=. ?state= selects locked, waiting or deleted
// accounts.
func (c call) listUsers() error {
	limit, err := c.Limit()
	if err != nil {
		return err
	}
	fits, people := (*state.User).Active, c.View().Accounts(c.Query("cursor"))
	switch c.Query("state") {
	case "":
		fits = func(*state.User) bool { return true }
	case "locked":
		fits = func(u *state.User) bool { return !u.LockedAt.IsZero() }
	case "waiting":
		fits = func(u *state.User) bool { return u.Waiting }
	case "deleted":
		fits, people, limit = func(*state.User) bool { return true }, c.View().DeletedUsers(), 0
	default:
		return state.InvalidField("state", "must be locked, waiting or deleted")
	}
	words := strings.ToLower(strings.TrimSpace(c.Query("q")))
	list := api.AccountList{Users: []api.Account{}}
	for u := range people {
		if !fits(u) || !strings.Contains(strings.ToLower(u.Name), words) {
			continue
		}
		if limit > 0 && len(list.Users) == limit {
			list.Next = list.Users[limit-1].Username
			break
		}
		list.Users = append(list.Users, c.accountOf(u))
	}
	return c.SendJSON(list)
}

// addAccount creates an account for another person.
func (c call) addAccount() error {
	var ask api.NewAccount
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	make := state.MakeUser{ID: state.UserID(rand.Text()), Name: strings.TrimSpace(ask.Username), Role: state.Role(ask.Role), At: c.Env.Now().UTC()}
	make.Role = cmp.Or(make.Role, state.Member)
	if ask.Password != "" {
		err := auth.CheckNewPassword("password", ask.Password, make.Name)
		if err != nil {
			return err
		}
		if make.Password, err = c.Passwords.Hash(c.R().Context(), ask.Password); err != nil {
			return err
		}
	}
	if _, err := c.Propose(make); err != nil {
		return err
	}
	u, _ := c.View().User(make.ID)
	made := api.MadeAccount{Account: c.accountOf(&u)}
	if ask.Password == "" {
		link, err := c.passwordLink(u, firstPasswordTime)
		if err != nil {
			return err
		}
		made.Link = &link
	}
	return c.SendJSON(made)
}

// account returns the user in the path, given by name or ID.
func (c call) account() (state.User, error) {
	ref := c.Param("id")
	if u, ok := c.View().User(state.UserID(ref)); ok && u.Goes.IsZero() { // ID first, so that a name cannot shadow another user's ID
		return u, nil
	}
	u, ok := c.View().UserByName(ref)
	if !ok {
		return u, state.Errorf(state.NotFound, "there is no user named %q", state.Shorten(ref))
	}
	return u, nil
}

// changeAccount updates an account. Each node enforces the change as soon as it has applied it.
func (c call) changeAccount() error {
	u, err := c.account()
	if err != nil {
		return err
	}
	var ask api.AccountChange
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	if ask.SecondFactor != nil && *ask.SecondFactor {
		return state.InvalidField("second_factor", "can only be turned off: users turn it on themselves")
	}
	limits := u.Limits
	if len(ask.Limits) > 0 {
		if err := endpoint.ReadObject(ask.Limits, &limits); err != nil {
			return err
		}
		if err := limits.Check(); err != nil {
			return err
		}
	}
	if _, err := c.Propose(state.ChangeUser{
		User:    u.ID,
		Role:    (*state.Role)(ask.Role),
		Locked:  ask.Locked,
		Waiting: ask.Waiting,
		NoCode:  ask.SecondFactor != nil,
		MaxAge:  ask.MaxAge,
		At:      c.Env.Now().UTC(),
	}); err != nil {
		return err
	}
	if ask.House != nil && *ask.House != c.View().IsHousehold(u.ID) {
		if err := c.LibraryOf(u.ID).SetHousehold(*ask.House); err != nil {
			return err
		}
	}
	if len(ask.Limits) > 0 {
		if _, err := c.Propose(state.SetLimits{User: u.ID, Before: u.Limits, Limits: limits}); err != nil {
			return err
		}
	}
	u, _ = c.View().User(u.ID)
	return c.SendJSON(c.accountOf(&u))
}

// transferBatch is how many items one Raft log entry transfers to another owner.
const transferBatch = 500

// removeAccount deletes an account. Its library goes to the user in ?to=, or else to the trash with
// the account.
func (c call) removeAccount() error {
	u, err := c.account()
	if err != nil {
		return err
	}
	keep, err := c.TrashKeep()
	if err != nil {
		return err
	}
	remove := state.RemoveUser{User: u.ID, Keep: keep, At: c.Env.Now().UTC()}
	if name := c.Query("to"); name != "" {
		heir, ok := c.View().UserByName(name)
		if !ok || heir.ID == u.ID {
			return state.InvalidField("to", "there is no other user named %q", state.Shorten(name))
		}
		if c.View().Level() >= state.DurableLevel {
			remove.Heir = heir.ID
		}
		remove.Unlock = u.LockedAt.IsZero()
		locked := true // so that nothing is added during the transfer
		if _, err := c.Propose(state.ChangeUser{User: u.ID, Locked: &locked, At: remove.At}); err != nil {
			return err
		}
		for more := "more"; more != ""; {
			done, err := c.Propose(state.GiveLibrary{From: u.ID, To: heir.ID, Limit: transferBatch})
			if err != nil {
				return err
			}
			more = done.ID
		}
	}
	if _, err := c.Propose(remove); err != nil {
		return err
	}
	u, _ = c.View().User(u.ID)
	return c.SendJSON(c.accountOf(&u))
}

// deletedAccount returns a deleted user by ID or former name. If several match, the most recently deleted
// one wins.
func (c call) deletedAccount() (*state.User, error) {
	ref := c.Param("id")
	var found *state.User
	for u := range c.View().DeletedUsers() {
		if string(u.ID) == ref || strings.EqualFold(u.Name, ref) {
			found = u
		}
	}
	if found == nil {
		return nil, state.Errorf(state.NotFound, "there is no deleted user named %q, or the account has already been erased", state.Shorten(ref))
	}
	return found, nil
}

// restoreAccount restores a deleted account.
func (c call) restoreAccount() error {
	var ask api.RestoreAccount
	if c.R().ContentLength != 0 {
		if err := c.ReadJSON(&ask); err != nil {
			return err
		}
	}
	found, err := c.deletedAccount()
	if err != nil {
		return err
	}
	if _, err := c.Propose(state.RestoreUser{User: found.ID, Name: strings.TrimSpace(ask.Username)}); err != nil {
		return err
	}
	u, _ := c.View().User(found.ID)
	return c.SendJSON(c.accountOf(&u))
}

func (c call) usageOf(id state.UserID) api.Usage {
	used, limits := c.View().UsedBy(id, c.Env.Now()), c.View().LimitsOf(id)
	held := func(n int64, limit state.Limit) api.Held {
		most, limited := limit.Max()
		if !limited {
			return api.Held{Used: n}
		}
		left := max(0, most-n)
		return api.Held{Used: n, Limit: &most, Left: &left}
	}
	return api.Usage{
		Bytes: held(used.Bytes, limits.Bytes), Trash: used.Trash, Uploads: held(used.Uploads, limits.Uploads),
		Jobs: held(used.Jobs, limits.Jobs), Shares: held(used.Shares, limits.Shares), Requests: held(0, limits.Requests).Limit,
	}
}

func (c call) showUsage() error { return c.SendJSON(c.usageOf(c.UserID())) }

// emptyTrash empties a user's trash, for an administrator who needs the space immediately.
func (c call) emptyTrash() error {
	u, err := c.account()
	if err != nil {
		return err
	}
	gone, err := c.LibraryOf(u.ID).EmptyTrash(c.View().Index())
	if err != nil {
		return err
	}
	c.Env.Logger.Warn("an administrator emptied a user's trash", "user", c.Caller().User.Name, "of", u.Name, "files", gone)
	return c.SendJSON(api.Emptied{OK: true, Deleted: gone})
}
