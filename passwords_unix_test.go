//go:build unix

package main

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"malla/httpapi"
	"malla/node/nodetest/suite"
)

// The nodes of nodetest hash cheaply, so only the program itself shows the real cost.
func TestPasswordsAreHashedAtFullCost(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	p := serve(t)
	c := &httpapi.Client{Base: "http://" + p.addr}
	if _, err := c.Signup(t.Context(), "ana", "correct horse"); err != nil {
		t.Fatal(err)
	}
	journal, err := os.ReadFile(filepath.Join(filepath.Dir(p.log), "data", "raft", "raft", "journal"))
	if err != nil {
		t.Fatal(err)
	}
	const want = "$argon2id$v=19$m=19456,t=2,p=1$"
	if got := regexp.MustCompile(`\$argon2id\$[^$]*\$[^$]*\$`).Find(journal); string(got) != want {
		t.Errorf("got a stored hash that begins with %q, want %q", got, want)
	}
}
