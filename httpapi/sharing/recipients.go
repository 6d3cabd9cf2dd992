package sharing

import (
	"strings"

	"malla/cluster/state"
	"malla/httpapi/api"
)

const maxRecipients = 200

// listRecipients lists the users that the caller can choose from when sharing. While strangers can sign up, users see only those
// they already share something with, so that nobody can collect the names to guess their passwords.
func (c call) listRecipients() error {
	settings := c.Settings()
	list := api.RecipientList{Users: []string{}}
	list.SignupOpen = settings.AdmitsStrangers()
	if c.Caller().User.Role.PlaybackOnly() { // they share nothing
		return c.SendJSON(list)
	}
	known := map[state.UserID]bool{}
	for g := range c.View().GrantsOf(c.UserID()) {
		known[g.To] = true
	}
	for g := range c.View().GrantsTo(c.UserID()) {
		known[g.Owner] = true
	}
	seesAll, words := c.Caller().User.Role == state.Admin || !list.SignupOpen, strings.ToLower(strings.TrimSpace(c.Query("q")))
	for u := range c.View().Accounts("") {
		if u.ID == c.UserID() || !u.Active() || !seesAll && !known[u.ID] || !strings.Contains(strings.ToLower(u.Name), words) {
			continue
		}
		if list.More = len(list.Users) == maxRecipients; list.More {
			break
		}
		list.Users = append(list.Users, u.Name)
	}
	return c.SendJSON(list)
}
