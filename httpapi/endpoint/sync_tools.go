package endpoint

import (
	"strings"

	"malla/node/library"
)

// PathLibrary returns the caller's library as a WebDAV or S3 client sees it.
//
// "rclone move" deletes an original without sending it if a listing shows the same file. Its requests
// are then the same as before a download, so only its name and its write access tell of the danger.
func PathLibrary(c Request) library.User {
	u := c.Library()
	u.LabelUnstored = strings.HasPrefix(c.R().UserAgent(), "rclone/") && c.MayChange() == nil
	return u
}
