package state

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func locking(token, path string) LockFile {
	return LockFile{FileLock: FileLock{Token: token, Owner: "u1", Path: path, Lasts: time.Minute}, At: now}
}

func TestFileLocks(t *testing.T) {
	st := agreed(t)
	folder := locking("t1", "A")
	folder.Deep = true
	st.ok(folder)
	st.refused(locking("t2", "A/b"), Conflict)
	st.ok(locking("t2", "AB"))
	other := locking("t3", "A/b")
	other.Owner = "u2"
	st.ok(other)

	longer := folder
	longer.Lasts, longer.At = 2*MaxLockTime, now.Add(30*time.Second)
	st.ok(longer)
	for x := range st.s.View().FileLocks("u1", now.Add(time.Hour)) {
		if x.Token != "t1" || !x.Ends.Equal(longer.At.Add(MaxLockTime)) {
			t.Errorf("after an hour there is %+v", x)
		}
	}
	late := locking("t4", "AB")
	late.At = now.Add(time.Minute)
	st.ok(late) // t2 has ended
	st.ok(UnlockFiles{Owner: "u1", Tokens: []string{"t1", "t3", "none"}})
	st.ok(locking("t5", "A/b"))
	other.Token = "t6"
	st.refused(other, Conflict) // t3 is another user's

	for name, bad := range map[string]LockFile{"no token": locking("", "x"), "a long token": locking(strings.Repeat("t", MaxNameLen+1), "x"), "no path": locking("t7", "a//b")} {
		t.Run(name, func(*testing.T) { st.refused(bad, Invalid) })
	}
	nobody := locking("t7", "x")
	nobody.Owner = "gone"
	st.refused(nobody, NotFound)
}

func TestFileLocksPerUserAreLimited(t *testing.T) {
	st := agreed(t)
	for i := range maxFileLocks {
		st.ok(locking(fmt.Sprint(i), fmt.Sprint("file ", i)))
	}
	st.refused(locking("more", "another"), Busy)
	st.ok(locking("1", "file 1"))
}

func TestFileLockConflicts(t *testing.T) {
	for _, row := range []struct {
		name     string
		a, b     FileLock
		conflict bool
	}{
		{"two shared locks", FileLock{Path: "A", Shared: true}, FileLock{Path: "A", Shared: true}, false},
		{"a shared and an exclusive lock", FileLock{Path: "A", Shared: true}, FileLock{Path: "A"}, true},
		{"a folder alone and a file in it", FileLock{Path: "A"}, FileLock{Path: "A/b"}, false},
		{"a whole folder and a file in it", FileLock{Path: "A", Deep: true}, FileLock{Path: "A/b/c"}, true},
		{"the whole library and a file", FileLock{Deep: true}, FileLock{Path: "b"}, true},
	} {
		expectSame(t, row.name, row.a.Excludes(&row.b), row.conflict)
		expectSame(t, row.name+", reversed", row.b.Excludes(&row.a), row.conflict)
	}
}
