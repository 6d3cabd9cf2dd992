//go:build !linux

package cards

// groupOf describes the group of a file. Only Linux has device files for cards.
func groupOf(string) string { return "another group" }
