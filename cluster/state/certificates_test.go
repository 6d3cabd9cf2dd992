package state

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
)

func TestCertificates(t *testing.T) {
	st := upgraded(t)
	keep := func(name string, size int) KeepCertFile {
		return KeepCertFile{CertFile{Name: name, Data: bytes.Repeat([]byte("x"), size), At: now}}
	}
	for _, name := range []string{"ca/a.test/a.crt", "ca/a.test/a.key", "ca/a.testing/a.crt"} {
		st.ok(keep(name, 10))
	}
	st.ok(keep("ca/a.test/a.crt", 20))
	if f, there := st.s.View().CertFile("ca/a.test/a.crt"); !there || len(f.Data) != 20 {
		t.Errorf("written twice it has %d bytes, want 20", len(f.Data))
	}
	if all := st.s.View().CertFiles("ca/a.test"); len(all) != 2 {
		t.Errorf("the folder has %+v, want length 2", all)
	}
	if saved := new(bytes.Buffer); st.s.View().Backup().Write(saved) != nil || strings.Contains(saved.String(), "a.key") {
		t.Error("a backup has keys")
	}
	st.ok(DropCertFiles{Name: "ca/a.test"})
	if all := st.s.View().CertFiles(""); len(all) != 1 || all[0].Name != "ca/a.testing/a.crt" {
		t.Errorf("what is left is %+v, want length 1 and all[0].Name \"ca/a.testing/a.crt\"", all)
	}
	st.refused(keep("", 1), Invalid)
	st.refused(keep("large", maxCertFile+1), Invalid)
	for i := range maxCertFiles / (maxCertFile + maxCertName) {
		st.ok(keep(fmt.Sprint("file", i), maxCertFile))
	}
	st.refused(keep("more", maxCertFile), Full)
	st.ok(keep("file0", maxCertFile))
}

func TestCertificateIsRequestedByOneNode(t *testing.T) {
	st := upgraded(t)
	take := func(name string, node NodeID, by, from string) TakeCertLock {
		return TakeCertLock{CertLock{Name: name, Node: node, By: by}, from}
	}
	st.ok(take("a.test", "n1", "1", ""))
	st.ok(take("b.test", "n2", "2", ""))
	st.refused(take("a.test", "n2", "3", ""), Conflict)
	st.refused(take("a.test", "n2", "3", "another that died"), Conflict)
	st.ok(LeaveCertLock{Name: "a.test", By: "3"})
	st.ok(take("a.test", "n2", "3", "1"))
	st.ok(LeaveCertLock{Name: "a.test", By: "1"})
	if l, taken := st.s.View().CertLock("a.test"); !taken || l.By != "3" {
		t.Errorf("the lock of a node that died is %+v, %v", l, taken)
	}
	st.ok(RemoveNode{ID: "n2", At: now})
	st.ok(take("c.test", "n1", "4", ""))
	if all := st.s.View().CertLocks(); len(all) != 1 {
		t.Errorf("with the locks of a node that was removed there are %+v, want length 1", all)
	}
	st.refused(take("", "n1", "5", ""), Invalid)
}
