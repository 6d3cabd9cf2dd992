// Package audit knows which commands change rights, and describes them for the audit log.
package audit

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/settings"
)

// Entries returns the audit entries for a command, leaving out what the state shows to be
// unchanged. Commands that are not listed here change nobody's permissions.
func Entries(view *state.View, cmd state.Command) []state.AuditEntry {
	one := func(kind state.AuditAction, to state.UserID, what ...string) []state.AuditEntry {
		return []state.AuditEntry{{Kind: kind, To: to, What: strings.Join(slices.DeleteFunc(what, func(w string) bool { return w == "" }), ", ")}}
	}
	switch x := cmd.(type) {
	case state.AddUser:
		return one(state.AccountCreated, x.ID)
	case state.AddFirstAdmin:
		return one(state.AccountCreated, x.ID, string(state.Admin))
	case state.UseInvitation:
		by, _ := view.Ticket(x.Ticket, x.At)
		return one(state.AccountCreated, x.ID, string(by.Role), "by an invitation", withLibrary(by.Library))
	case state.MakeUser:
		return one(state.AccountCreated, x.ID, string(x.Role), waits(x.Waiting))
	case state.JoinBy:
		by, _ := view.Ticket(x.Ticket, x.MakeUser.At)
		return one(state.AccountCreated, x.MakeUser.ID, string(x.Role), "by "+x.Identity.Issuer, waits(x.Waiting), withLibrary(by.Library))
	case state.ChangeUser:
		return accountEntries(view, x)
	case state.FollowClaim:
		by, _ := view.Identity(x.Issuer, x.Subject)
		return one(state.RoleChanged, by.User, string(roleOf(x.Admin)), "by "+x.Issuer)
	case state.SetLimits:
		if what := changed(x.Before, x.Limits); what != "" {
			return one(state.LimitsChanged, x.User, what)
		}
	case state.RemoveUser:
		return one(state.AccountDeleted, x.User)
	case state.RestoreUser:
		return one(state.AccountRestored, x.User)
	case state.EraseUser:
		if u, _ := view.User(x.User); u.Goes.After(x.At) { // the first of many steps
			return one(state.AccountErased, x.User)
		}
	case state.SetPassword:
		return one(state.PasswordChanged, x.User)
	case state.UsePasswordTicket:
		by, _ := view.Ticket(x.Ticket, x.At)
		return one(state.PasswordChanged, by.User, "by a link")
	case state.SetSecondFactor:
		return one(state.TwoFactorChanged, x.User, onOff(x.Second.On()))
	case state.Connect:
		return one(state.ProviderChanged, x.User, "connected with "+x.Issuer)
	case state.Disconnect:
		return one(state.ProviderChanged, x.User, "disconnected")
	case state.AddTicket:
		if x.User == "" {
			return one(state.InvitationCreated, "", string(x.Role), forSeveral(x.More), withLibrary(x.Library))
		}
		return one(state.ResetLinkCreated, x.User)
	case state.RemoveTicket:
		return one(state.InvitationRevoked, "")
	case state.AddJoinCode:
		return one(state.JoinCodeCreated, "", fmt.Sprintf("%.8s", x.ID))
	case state.RevokeJoinCode:
		return one(state.JoinCodeRevoked, "", fmt.Sprintf("%.8s", x.ID))
	case state.AddWebhook:
		to, _ := url.Parse(x.Webhook.URL) // it was checked; its path may be a secret
		return one(state.WebhookCreated, "", to.Host)
	case state.RemoveWebhook:
		return one(state.WebhookDeleted, "")
	case state.AddToken:
		var scopes []string
		for _, s := range x.Scopes {
			scopes = append(scopes, string(s))
		}
		return one(state.TokenCreated, x.User, scopes...)
	case state.ApprovePairing:
		return one(state.TokenCreated, x.User, string(state.TokenApps))
	case state.RemoveToken:
		return one(state.TokenRevoked, x.User)
	case state.AddGrant:
		return one(state.SharingStarted, affectedUser(x.Grant), string(x.Grant.Scope), toAll(x.Grant))
	case state.RemoveGrant:
		return one(state.SharingStopped, affectedUser(x.Grant), string(x.Grant.Scope), toAll(x.Grant))
	case state.AddShare:
		return one(state.LinkCreated, "", string(state.OneItem))
	case state.OpenLink:
		return one(state.LinkCreated, "", linkText(x.Share.Scope), guarded(x.Share.Terms))
	case state.ChangeLink:
		s, _ := view.Link(x.ID, x.At)
		return one(state.LinkChanged, "", linkText(s.Scope), guarded(x.Terms))
	case state.RemoveShare:
		return one(state.LinkRevoked, "")
	case state.AddSource:
		return one(state.SourceAdded, x.Source.Owner)
	case state.ChangeSource:
		if s, _ := view.Source(x.ID); x.AllowsReplace != nil && *x.AllowsReplace != s.AllowsReplace {
			return one(state.SettingsChanged, s.Owner, "allow_replace="+strconv.FormatBool(*x.AllowsReplace), "external folder /"+s.As)
		}
	case state.RemoveSource:
		s, _ := view.Source(x.ID)
		return one(state.SourceRemoved, s.Owner)
	case state.SetSettings:
		if what := settingsText(view, x.Settings); what != "" {
			return one(state.SettingsChanged, "", what)
		}
	}
	return nil
}

// accountEntries returns the audit entries for a change to an account.
func accountEntries(view *state.View, x state.ChangeUser) (all []state.AuditEntry) {
	u, _ := view.User(x.User)
	add := func(is bool, kind state.AuditAction, what string) {
		if is {
			all = append(all, state.AuditEntry{Kind: kind, To: x.User, What: what})
		}
	}
	add(x.Role != nil && *x.Role != u.Role, state.RoleChanged, string(deref(x.Role)))
	add(x.Locked != nil && *x.Locked && u.LockedAt.IsZero(), state.AccountLocked, "")
	add(x.Locked != nil && !*x.Locked && !u.LockedAt.IsZero(), state.AccountUnlocked, "")
	add(x.Waiting != nil && !*x.Waiting && u.Waiting, state.AccountApproved, "")
	if before := *cmp.Or(u.MaxAge, new(state.NoAgeLimit)); x.MaxAge != nil {
		add(*x.MaxAge != before, state.LimitsChanged, "max_age="+strconv.Itoa(*x.MaxAge))
	}
	add(x.NoCode && u.Second.On(), state.TwoFactorChanged, onOff(false))
	return all
}

// settingsText describes a change of the settings, without secrets.
func settingsText(view *state.View, now state.Settings) string {
	old, _ := view.Settings()
	what := changed(settings.Shown(view, old), settings.Shown(view, now))
	if secret := now.Provider.Secret; secret != old.Provider.Secret && secret != "" && old.Provider.Secret != "" {
		what = strings.TrimSpace(what + " oidc_secret=" + api.HiddenSecret)
	}
	if key := now.Online.TMDBKey; key != old.Online.TMDBKey && key != "" && old.Online.TMDBKey != "" {
		what = strings.TrimSpace(what + " tmdb_key=" + api.HiddenSecret)
	}
	return what
}

func deref[T any](p *T) (v T) {
	if p != nil {
		v = *p
	}
	return v
}

func waits(waiting bool) string {
	if waiting {
		return "waits to be let in"
	}
	return ""
}

func forSeveral(more int) string {
	if more > 0 {
		return "for several people"
	}
	return ""
}

func withLibrary(shared bool) string {
	if shared {
		return "with a shared library"
	}
	return ""
}

func roleOf(admin bool) state.Role {
	if admin {
		return state.Admin
	}
	return state.Member
}

func onOff(on bool) string {
	if on {
		return "on"
	}
	return "off"
}

// affectedUser returns the user affected by a grant: the recipient, or the owner if an administrator shares
// a library with everyone.
func affectedUser(g state.Grant) state.UserID {
	if g.House {
		return g.Owner
	}
	return g.To
}

func toAll(g state.Grant) string {
	if g.To == "" {
		return "to everyone"
	}
	return ""
}

func linkText(scope state.Scope) string { return string(cmp.Or(scope, state.OneItem)) }

func guarded(terms state.Terms) string {
	if terms.Password != "" {
		return "with a password"
	}
	switch {
	case terms.Embed && terms.CDN:
		return "for embedding, for a CDN"
	case terms.Embed:
		return "for embedding"
	case terms.CDN:
		return "for a CDN"
	}
	return ""
}

// changed compares two values of the same type as JSON, and lists the changed fields with their new
// values.
func changed(before, now any) string {
	fields := func(v any) map[string]json.RawMessage {
		var all map[string]json.RawMessage
		if text, err := json.Marshal(v); err != nil || json.Unmarshal(text, &all) != nil {
			return nil
		}
		return all
	}
	old, all := fields(before), fields(now)
	var words []string
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if string(old[name]) != string(all[name]) {
			words = append(words, name+"="+strings.Trim(string(all[name]), `"`))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(old)) {
		if _, there := all[name]; !there {
			words = append(words, name+"=default")
		}
	}
	return strings.Join(words, " ")
}
