package jobs

import (
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
)

// sendSigned answers with an address at which a browser can download path without a token, which it cannot send to
// another node. seconds is how long the content plays. No item has a path as its ID, so the signature opens nothing else.
func (c call) sendSigned(path string, seconds float64) error {
	ttl := auth.LinkTime(seconds)
	query, expires := c.Env.Links.SignFor(c.Caller(), state.MediaID(path), ttl)
	address := path + "?" + query
	return c.SendJSON(api.SignedURL{URL: address, DeviceURL: c.DeviceURL() + address, ExpiresIn: int(ttl.Minutes()), ExpiresAt: api.WireTime(expires)})
}

// downloader returns who is asking for path: the caller, or the user who signed the address. allowed reports whether
// that credential is still valid.
func (c call) downloader(path string) (user state.UserID, allowed func(*state.View) bool, err error) {
	if !c.Caller().Linked {
		return c.UserID(), func(*state.View) bool { return c.StillSignedIn() }, nil
	}
	q := c.R().URL.Query()
	user, err = c.Env.Links.Reader(c.View(), state.MediaID(path), q)
	return user, func(view *state.View) bool {
		_, err := c.Env.Links.Reader(view, state.MediaID(path), q)
		return err == nil
	}, err
}
