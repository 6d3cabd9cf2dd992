package originals

import "golang.org/x/sys/unix"

func exchangeFiles(one, other string) error { return unix.RenamexNp(one, other, unix.RENAME_SWAP) }
func renameExclusive(from, to string) error { return unix.RenamexNp(from, to, unix.RENAME_EXCL) }
func isOpenForWriting(string) bool          { return false }
