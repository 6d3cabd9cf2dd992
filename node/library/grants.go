package library

import "malla/cluster/state"

// Everyone is the recipient of a grant for all users.
const Everyone = "everyone"

// Share shares something with another user or with [Everyone]: the whole library, or the item, album
// or playlist identified by ref.
func (u User) Share(scope state.Scope, ref, to string) (state.Grant, error) {
	return u.Grant(state.Grant{Scope: scope, Ref: ref}, to)
}

// Grant is like Share, but takes the scope, the ref and the options from g.
func (u User) Grant(g state.Grant, to string) (state.Grant, error) {
	g.Owner, g.CreatedAt = u.ID, u.Now().UTC()
	switch ref := g.Ref; g.Scope {
	case state.OneItem:
		m, err := u.Own(ref)
		if err != nil {
			return g, err
		}
		if err := m.CheckPlayable("ref"); err != nil { // no list would show it to the other user
			return g, err
		}
		g.Ref = string(m.ID)
	case state.OneAlbum:
		var err error
		if g.Ref, g.Album, err = u.albumToShare(ref); err != nil {
			return g, err
		}
	}
	switch to {
	case "":
		return g, state.InvalidField("user", "is missing: give a user name, or everyone")
	case Everyone:
	default:
		other, ok := u.View().UserByName(to)
		if !ok {
			return g, state.InvalidField("user", "%q has no account here", state.Shorten(to))
		}
		g.To = other.ID
	}
	if g.Album != nil {
		g.Ref = u.refOfGrant(&g)
	}
	_, err := u.Propose(state.AddGrant{Grant: g})
	for stored := range u.View().GrantsOf(u.ID) {
		if stored.First != "" && stored.ID() == g.ID() {
			g.First = stored.First
		}
	}
	return g, err
}

// SetHousehold makes the whole library a household library, which all users see together with their
// own. If open is false, it stops sharing the library with everyone.
func (u User) SetHousehold(open bool) error {
	g := state.Grant{Owner: u.ID, Scope: state.WholeLibrary, House: true, CreatedAt: u.Now().UTC()}
	if !open {
		return u.Unshare(g)
	}
	_, err := u.Propose(state.AddGrant{Grant: g})
	return err
}

// DefaultScope returns the default scope of the user's pages. It is [state.All] if anything is shared
// with the user or they may only play, and otherwise "", meaning their own items.
func (u User) DefaultScope() state.Whose {
	return u.scopeWith(func(*state.Grant) bool { return true })
}

// scopeWith returns [state.All] if a grant that counts applies to the user, and otherwise the scope of the household. What a user
// shares with everyone does not count while strangers can sign up, or any of them could switch everybody's lists.
func (u User) scopeWith(counts func(*state.Grant) bool) state.Whose {
	settings, stored := u.View().Settings()
	for g := range u.View().GrantsTo(u.ID) {
		owner, _ := u.View().User(g.Owner)
		if counts(g) && (g.To != "" || owner.Role == state.Admin || stored && !settings.AdmitsStrangers()) {
			return state.All
		}
	}
	return u.householdScope()
}

// Unshare revokes a grant.
func (u User) Unshare(g state.Grant) error {
	g.Album = nil // it may be long, and is not needed
	remove := state.RemoveGrant{Grant: g}
	if u.View().Level() >= state.RevokeLevel {
		remove.At = u.Now().UTC()
	}
	_, err := u.Propose(remove)
	return err
}
