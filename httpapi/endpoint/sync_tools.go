package endpoint

import (
	"slices"
	"strings"

	"malla/cluster/state"
	"malla/node/library"
)

// PathLibrary returns the caller's library as a WebDAV or S3 client sees it.
//
// "rclone move" deletes an original without sending it if a listing shows the same file. Its requests
// are then the same as before a download, so only its name tells of the danger: it needs no write access.
// Read-only passwords from before [state.DurableLevel] keep the real names, which their mirrors have.
//
// With write access, rclone never reads from a state that may be outdated, because the file
// may have been deleted since.
func PathLibrary(c Request) (library.User, error) {
	rclone, writes := strings.Contains(strings.ToLower(c.R().UserAgent()), "rclone"), c.MayChange() == nil
	if !rclone || !writes || !slices.Contains([]string{"GET", "HEAD", "PROPFIND"}, c.R().Method) {
		c.CatchUp()
	} else if err := c.Refresh(); err != nil && !c.Frozen() {
		return library.User{}, err
	}
	u := c.Library()
	app, _ := c.View().Token(c.Caller().Session.Token)
	u.LabelUnstored = rclone && (writes || app.Level >= state.DurableLevel)
	return u, nil
}
