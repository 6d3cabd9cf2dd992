package cli

import (
	"strings"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"malla/httpapi"
	"malla/httpapi/cli/exit"
	"malla/node"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

// showsTheHouse has an administrator show ana's library to everybody, also to who only watches
// and listens, and takes that back.
func showsTheHouse(t *testing.T, root *shell, nd *nodetest.Node) {
	t.Helper()
	if out, want := root.ok("users", "house", "ana"), "library of ana"; !strings.Contains(out, want) {
		t.Errorf("house: %q, want %q in it", out, want)
	}
	mum := newShell(t)
	atNode := []string{"--password-stdin", "--server", nd.URL()}
	for _, refused := range []string{"contrase\xf1a larga\n", "short\n", ""} { // if one of them left an account, its name would be taken
		if _, said, code := root.run(refused, "users", "add", "mum", "--password-stdin"); code == 0 || strings.Contains(said, "has an account") {
			t.Errorf("users add with the password %q: got %d, %q, want a refusal and no account", refused, code, said)
		}
	}
	if _, said, code := root.run("correct horse\n", "users", "add", "mum", "--role", "viewer", "--password-stdin"); code != 0 {
		t.Fatalf("add: %d, %s, want code 0", code, said)
	}
	if _, said, code := mum.run("correct horse\n", append([]string{"login", "mum"}, atNode...)...); code != 0 {
		t.Fatalf("login: %d, %s, want code 0", code, said)
	}
	if out, want := mum.ok("ls", "--whose", "all"), " (a.wav)"; !strings.Contains(out, want) {
		t.Errorf("mum sees %q, want %q in it", out, want)
	}
	mum.fails(exit.Denied, "only watch and listen", "share", "a.wav")
	root.ok("users", "house", "ana", "--end")
	if out := mum.ok("ls", "--names", "--whose", "all"); out != "" {
		t.Errorf("then mum sees %q, want none", out)
	}
	root.fails(ExitUsage, "0 to 18", "users", "age", "mum", "twelve")
	root.ok("users", "role", "mum", "child")
	if out := root.ok("users", "age", "mum", "12") + root.ok("users", "list"); strings.Count(out, "up to age 12") != 2 {
		t.Errorf("age: %q", out)
	}
	if out, want := root.ok("users", "age", "mum", "none"), "no access"; !strings.Contains(out, want) {
		t.Errorf("age none: %q, want %q in it", out, want)
	}
	root.ok("users", "role", "mum", "viewer")
}

// lookAfterUsers does what an administrator does at a mesh where ana has an account.
func lookAfterUsers(t *testing.T, ana *shell, nd *nodetest.Node) {
	t.Helper()
	root, guest := newShell(t), newShell(t)
	atNode := []string{"--password-stdin", "--data", nd.Data(), "--server", nd.URL()}
	if _, said, code := root.run("battery staple\n", append([]string{"users", "add", "root", "--admin"}, atNode...)...); code == 0 {
		t.Error("who cannot read the secret made an administrator")
	} else if want := "--data"; !strings.Contains(said, want) {
		t.Errorf("refused: %s, want %q in it", said, want)
	}
	root.env.Shell = func(data string) (string, error) {
		return node.ShellToken(node.Config{Data: data, Secret: nodetest.Secret})
	}
	for _, do := range [][]string{{"users", "add", "root", "--admin"}, {"users", "reset", "root"}} { // the first administrator, who then forgets the password
		if _, said, code := root.run("correct horse\n", append(do, atNode...)...); code != 0 {
			t.Fatalf("%v: %d, %s, want code 0", do, code, said)
		}
	}
	login := func(s *shell, password string, args ...string) (said string, code int) {
		_, said, code = s.run(password+"\n", append([]string{"login", "--password-stdin", "--server", nd.URL()}, args...)...)
		return said, code
	}
	if said, code := login(root, "correct horse", "root"); code != 0 {
		t.Fatalf("login: %d, %s, want code 0", code, said)
	}
	letScriptsIn(t, ana, nd.URL())
	ana.fails(exit.Denied, "administrator", "users")
	ana.fails(exit.Denied, "administrator", "audit")
	root.fails(exit.Failed, "last administrator", "users", "lock", "root")

	ana.ok("ls")
	if out, want := root.ok("users", "lock", "ana"), "ana: locked\n"; out != want {
		t.Errorf("lock: %q, want %q", out, want)
	}
	ana.fails(exit.Denied, "", "ls")
	if out, want := root.ok("users", "unlock", "ana"), "ana: user\n"; out != want {
		t.Errorf("unlock: %q, want %q", out, want)
	}
	if said, code := login(ana, "battery staple", "ana"); code != 0 {
		t.Errorf("login after unlocking: %d, %s, want code 0", code, said)
	}
	invitation := strings.TrimSpace(root.ok("users", "invite", "for Bob"))
	if out, want := root.ok("users", "invite", "--list"), "for Bob"; !strings.Contains(out, want) {
		t.Errorf("invitations: %q, want %q in it", out, want)
	}
	if said, code := login(guest, "correct horse", "bob", "--invitation", invitation); code != 0 {
		t.Errorf("login by invitation: %d, %s, want code 0", code, said)
	}
	if out, want := root.ok("users", "role", "bob", "admin"), "bob: admin\n"; out != want {
		t.Errorf("role: %q, want %q", out, want)
	}
	if out := root.ok("audit", "bob", "--kind", "role changed"); strings.Count(out, "\n") != 2 || !strings.Contains(out, "root") ||
		!strings.Contains(out, "admin") {
		t.Errorf("the record of a changed role: %q", out)
	}
	guest.ok("users", "list")
	loginWithCode(t, guest, nd.URL())
	showsTheHouse(t, root, nd)
	if link, want := root.ok("users", "reset", "ana"), "#reset="; !strings.Contains(link, want) {
		t.Errorf("reset: %q, want %q in it", link, want)
	}
	if out, want := root.ok("users", "rm", "--yes", "ana", "--to", "bob"), "ana: deleted"; !strings.HasPrefix(out, want) {
		t.Errorf("rm: %q, want the prefix %q", out, want)
	}
	if out, want := guest.ok("ls", "--names"), "a.wav\n"; !strings.Contains(out, want) {
		t.Errorf("bob has %q, want %q in it", out, want)
	}
	if out, want := root.ok("users", "restore", "ana"), "ana was restored"; !strings.Contains(out, want) {
		t.Errorf("restore: %q, want %q in it", out, want)
	}
	if out, said, code := root.run("", "users", "rm", "--yes", "ana", "nobody", "bob"); code != exit.NotFound || !strings.HasPrefix(out, "ana: deleted") ||
		!strings.Contains(out, "\nbob: deleted") || !strings.Contains(said, "nobody: ") {
		t.Errorf("rm of several: %d, %q, %q", code, out, said)
	}
	root.fails(ExitUsage, "--yes", "users", "erase", "ana")
	if out, want := root.ok("users", "erase", "--yes", "ana", "bob"), "ana: erased\nbob: erased\n"; out != want {
		t.Errorf("erase: %q, want %q", out, want)
	}
	root.fails(exit.NotFound, "", "users", "restore", "ana")
}

// loginWithCode gives bob a second factor, and logs in and turns it off again.
func loginWithCode(t *testing.T, s *shell, server string) {
	t.Helper()
	bob := &httpapi.Client{Base: server, HTTP: simnet.Client(t)}
	if _, err := bob.Login(t.Context(), "bob", "correct horse"); err != nil {
		t.Fatal(err)
	}
	begun, err := bob.BeginSecondFactor(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	code, _ := totp.GenerateCode(begun.Secret, time.Now())
	made, err := bob.SetSecondFactor(t.Context(), httpapi.NewSecondFactor{Password: "correct horse", Secret: begun.Secret, Code: code})
	if err != nil {
		t.Fatal(err)
	}
	for stdin, works := range map[string]bool{"correct horse\n": false, "correct horse\n" + made.Codes[0] + "\n": true} {
		if _, said, code := s.run(stdin, "login", "bob", "--password-stdin", "--server", server); (code == 0) != works {
			t.Errorf("login with %q: %d, %s", stdin, code, said)
		}
	}
	if _, said, code := s.run("correct horse\n", "second-factor", "off", "--password-stdin"); code != 0 {
		t.Errorf("off: %d, %s, want code 0", code, said)
	}
}

// letScriptsIn makes a token and uses it, as who is logged in with s.
func letScriptsIn(t *testing.T, s *shell, server string) {
	t.Helper()
	token := strings.TrimSpace(s.ok("tokens", "add", "cron job", "--scope", "read"))
	if out := s.ok("tokens"); !strings.Contains(out, "cron job  read") || strings.Contains(out, token) {
		t.Errorf("tokens: %q", out)
	}
	script := newShell(t)
	script.env.Token = token
	script.ok("ls", "--server", server)
	script.fails(exit.Denied, "does not have the required scope", "rm", "--yes", "a.wav", "--server", server)
	s.ok("tokens", "rm", "cron job")
	script.fails(exit.Denied, "", "ls", "--server", server)
	if out, want := s.ok("sessions"), "this session"; !strings.Contains(out, want) {
		t.Errorf("sessions: %q, want %q in it", out, want)
	}
	s.ok("sessions", "end", "--others")
	s.fails(exit.Failed, "--password-stdin", "tokens", "add", "later") // nobody has just logged in by this session
	for _, do := range []struct{ typed, command, left string }{
		{"battery staple\n", "tokens add later --password-stdin", "later"},
		{"battery staple\nbattery staple\n", "password --password-stdin --keep-tokens", "later"},
		{"battery staple\nbattery staple\n", "password --password-stdin", ""},
	} {
		if _, said, code := s.run(do.typed, strings.Fields(do.command)...); code != 0 {
			t.Errorf("%s: %d, %s, want code 0", do.command, code, said)
		}
		if out := s.ok("tokens"); strings.Contains(out, "later") != (do.left != "") {
			t.Errorf("after %s there are the tokens %q", do.command, out)
		}
	}
}
