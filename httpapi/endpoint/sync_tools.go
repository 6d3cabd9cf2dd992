package endpoint

import (
	"slices"
	"strings"

	"malla/node/library"
)

// PathLibrary returns the caller's library as a WebDAV or S3 client sees it.
//
// "rclone move" deletes an original without sending it if a listing shows the same file. Its requests
// are then the same as before a download, so only its name and its write access tell of the danger.
// It never reads from a state that may be outdated, because the file may have been deleted since.
func PathLibrary(c Request) (library.User, error) {
	mayMove := strings.HasPrefix(c.R().UserAgent(), "rclone/") && c.MayChange() == nil
	if !mayMove || !slices.Contains([]string{"GET", "HEAD", "PROPFIND"}, c.R().Method) {
		c.CatchUp()
	} else if err := c.Refresh(); err != nil {
		return library.User{}, err
	}
	u := c.Library()
	u.LabelUnstored = mayMove
	return u, nil
}
