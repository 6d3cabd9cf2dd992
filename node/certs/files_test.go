package certs

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"malla/node/certs/certstest"
)

func open(t *testing.T, cert, key string) (*Files, *bytes.Buffer) {
	t.Helper()
	var said bytes.Buffer
	f, err := Open(cert, key, slog.New(slog.NewTextHandler(&said, nil)))
	if err != nil {
		t.Fatal(err)
	}
	return f, &said
}

func TestFilesThatCannotBeUsed(t *testing.T) {
	dir := t.TempDir()
	cert, key := certstest.New(t, "a.test").Write(t, dir)
	_, other := certstest.New(t, "a.test").Write(t, filepath.Join(dir, "other"))
	for name, row := range map[string]struct{ cert, key, want string }{
		"no certificate":      {filepath.Join(dir, "none"), key, "--tls-cert"},
		"no key":              {cert, filepath.Join(dir, "none"), "--tls-key"},
		"another's key":       {cert, other, "its matching private key"},
		"the wrong way round": {key, cert, "switched"},
	} {
		if _, err := Open(row.cert, row.key, slog.New(slog.DiscardHandler)); err == nil || !strings.Contains(err.Error(), row.want) {
			t.Errorf("%s: %v, want an error and %q in it", name, err, row.want)
		}
	}
}

func TestFilesWithAKeyThatOthersCanRead(t *testing.T) {
	cert, key := certstest.New(t, "a.test").Write(t, t.TempDir())
	if _, said := open(t, cert, key); said.Len() > 0 {
		t.Errorf("of a key that is kept well: %s, want nothing logged", said)
	}
	if err := os.Chmod(key, 0o644); err != nil {
		t.Fatal(err)
	}
	if _, said := open(t, cert, key); !strings.Contains(said.String(), "chmod") {
		t.Errorf("of one that all can read: %q, want \"chmod\" in String()", said)
	}
}

// Kubernetes replaces the folder to which the files lead.
func TestLinksThatLeadElsewhere(t *testing.T) {
	dir := t.TempDir()
	current := filepath.Join(dir, "current")
	point := func(name string) {
		t.Helper()
		next := filepath.Join(dir, "next")
		if err := os.Symlink(name, next); err != nil {
			t.Fatal(err)
		}
		if err := os.Rename(next, current); err != nil {
			t.Fatal(err)
		}
	}
	certstest.New(t, "one.test").Write(t, filepath.Join(dir, "one"))
	certstest.New(t, "two.test").Write(t, filepath.Join(dir, "two"))
	point("one")
	f, said := open(t, filepath.Join(current, "tls.crt"), filepath.Join(current, "tls.key"))
	f.reload()
	if f.Name("") != "one.test" || said.Len() > 0 {
		t.Errorf("%s at first, and said %q, want one.test and silence", f.Name(""), said)
	}
	point("two")
	f.reload()
	if want := "two.test"; f.Name("") != want {
		t.Errorf("still %s, want %q", f.Name(""), want)
	}
}

func TestFilesKeepTheOldPairIfTheNewIsBroken(t *testing.T) {
	dir := t.TempDir()
	cert, key := certstest.New(t, "old.test").Write(t, dir)
	f, said := open(t, cert, key)
	next := certstest.New(t, "new.test")
	if err := os.WriteFile(cert, next.Cert, 0o600); err != nil {
		t.Fatal(err)
	}
	if f.reload(); said.Len() > 0 {
		t.Errorf("between the two files: %s, want nothing logged", said)
	}
	for range 3 {
		f.reload()
	}
	if f.Name("") != "old.test" || strings.Count(said.String(), "keeping the previous certificate") != 1 {
		t.Errorf("%s, and said %s", f.Name(""), said)
	}
	next.Write(t, dir)
	if f.reload(); f.Name("") != "new.test" {
		t.Errorf("still %s once the key was there, want \"new.test\"", f.Name(""))
	}
}

func TestFilesGiveTheCertificateName(t *testing.T) {
	for want, names := range map[string][]string{
		"a.test": {"*.test", "a.test", "b.test"}, "b.test": {"a.test", "b.test", "10.0.0.9"}, "10.0.0.7": {"10.0.0.7"}, "": {"*.lan"},
	} {
		cert, key := certstest.New(t, names...).Write(t, t.TempDir())
		f, _ := open(t, cert, key)
		preferred := "c.example"
		if want == "b.test" {
			preferred = want
		}
		if got := f.Name(preferred); got != want {
			t.Errorf("of %v: %q, want %q", names, got, want)
		}
	}
}
