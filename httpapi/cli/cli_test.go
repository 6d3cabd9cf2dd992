package cli

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"math"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/alecthomas/kong"

	"malla/httpapi"
	"malla/httpapi/cli/exit"
	"malla/node"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// shell runs commands as a person would type them.
type shell struct {
	t   *testing.T
	env Env
}

// newShell returns the shell of a new machine. Inside [simnet.Run], its commands use the simulated network.
func newShell(t *testing.T) *shell {
	s := &shell{t: t, env: Env{ConfigDir: filepath.Join(t.TempDir(), "malla"), ctx: t.Context()}}
	if simnet.Of(t) != nil {
		s.env.HTTP = simnet.Client(t)
	}
	return s
}

// signUpAt returns the shell of a new user, ana.
func signUpAt(t *testing.T, servers string) *shell {
	t.Helper()
	return logIn(t, "ana", "--signup", "--server", servers)
}

// adminAt returns the shell of the administrator root. It creates the account if necessary.
func adminAt(t *testing.T, nd *nodetest.Node) *shell {
	t.Helper()
	nd.Admin()
	return logIn(t, "root", "--server", nd.URL())
}

// logIn returns a new shell after malla login with these arguments.
func logIn(t *testing.T, args ...string) *shell {
	t.Helper()
	s := newShell(t)
	if _, said, code := s.run("correct horse\n", append([]string{"login", "--password-stdin"}, args...)...); code != 0 {
		t.Fatalf("login: %d, %s, want code 0", code, said)
	}
	return s
}

// browse returns the content of a link that a command has printed. Any status other than 200 is an error.
func browse(t *testing.T, link string) ([]byte, error) {
	return e2e.Browse(simnet.Client(t), strings.TrimSpace(link))
}

// run returns what the command printed, and its exit code with what was said.
func (s *shell) run(stdin string, args ...string) (stdout, stderr string, code int) {
	s.t.Helper()
	var out, errs bytes.Buffer
	env := s.env
	env.Stdin, env.Stdout, env.Stderr = strings.NewReader(stdin), &out, &errs
	parser, err := kong.New(onlyCommand(args[0]), append(Options(), kong.Exit(func(int) {}))...)
	if err != nil {
		s.t.Fatal(err)
	}
	chosen, err := parser.Parse(args)
	if err == nil {
		err = chosen.Run(&env)
		env.SaveKnownNodes()
	}
	code = Report(&errs, err)
	return out.String(), errs.String(), code
}

var knownConversions = sync.OnceValue(node.Conversions)

// onlyCommand returns the [Commands] without all others, because a parser for all takes longer to build than most commands run.
func onlyCommand(name string) any {
	commands := New(knownConversions())
	for field, command := range reflect.ValueOf(commands).Fields() {
		if cmp.Or(field.Tag.Get("name"), strings.ToLower(field.Name)) == name {
			one := reflect.New(reflect.StructOf([]reflect.StructField{field}))
			one.Elem().Field(0).Set(command)
			return one.Interface()
		}
	}
	return &commands
}

// ok runs a command that must work, and returns what it printed.
func (s *shell) ok(args ...string) string {
	s.t.Helper()
	out, said, code := s.run("", args...)
	if code != 0 {
		s.t.Fatalf("malla %s: exit code %d: %s, want code 0", strings.Join(args, " "), code, said)
	}
	return out
}

// fails runs a command that must end with the code and say the text.
func (s *shell) fails(code int, text string, args ...string) {
	s.t.Helper()
	_, said, got := s.run("", args...)
	if got != code || !strings.Contains(said, text) {
		s.t.Errorf("malla %s: exit code %d, %q; want %d and %q", strings.Join(args, " "), got, said, code, text)
	}
}

// tone is a WAV file of so many seconds.
func tone(seconds float64, pitch float64) []byte {
	n := int(seconds * 8000)
	data := []byte("RIFF\x00\x00\x00\x00WAVEfmt \x10\x00\x00\x00\x01\x00\x01\x00\x40\x1f\x00\x00\x80\x3e\x00\x00\x02\x00\x10\x00data")
	data = append(data, byte(2*n), byte(2*n>>8), byte(2*n>>16), byte(2*n>>24))
	for i := range n {
		v := int16(8000 * math.Sin(2*math.Pi*pitch*float64(i)/8000))
		data = append(data, byte(v), byte(v>>8))
	}
	size := len(data) - 8
	copy(data[4:], []byte{byte(size), byte(size >> 8), byte(size >> 16), byte(size >> 24)})
	return data
}

func TestFileLifecycle(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		node := nodetest.New(t, 1).Node(0)
		s := newShell(t)
		s.fails(ExitUsage, "malla login --server", "ls")
		s.fails(exit.Denied, "not logged in to "+node.URL(), "ls", "--server", node.URL())

		if _, said, code := s.run("correct horse\n", "login", "ana", "--signup", "--password-stdin", "--server", node.URL()+"/"); code != 0 {
			t.Fatalf("login: %d, %s, want code 0", code, said)
		}
		info, err := os.Stat(filepath.Join(s.env.ConfigDir, "config.json"))
		if err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("config.json: %v, %v", info.Mode(), err)
		}
		dir, err := os.Stat(s.env.ConfigDir)
		if err != nil || dir.Mode().Perm() != 0o700 {
			t.Errorf("its folder: %v, %v", dir.Mode(), err)
		}

		music := t.TempDir()
		song := tone(2, 440)
		for name, data := range map[string][]byte{"song.wav": song, "more/other.wav": tone(1, 220), "notes.txt": []byte("beside")} {
			path := filepath.Join(music, name)
			if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, data, 0o600)); err != nil {
				t.Fatal(err)
			}
		}
		if out := s.ok("put", music); !strings.Contains(out, "song.wav\n") || !strings.Contains(out, "other.wav\n") {
			t.Errorf("put: %q, want \"song.wav\\n\" and \"other.wav\\n\" in it", out)
		}
		if out := s.ok("put", music); strings.Count(out, "is already in the library") != 3 {
			t.Errorf("put again: %q", out)
		}
		s.fails(exit.Failed, "words.txt", "put", nodetest.File(t, "words.txt", []byte("no media")))
		latin := filepath.Join(music, "M\xfcsli.wav") // a name from before UTF-8
		if err := os.WriteFile(latin, tone(1, 110), 0o600); err != nil {
			t.Fatal(err)
		}
		if out, said, code := s.run("", "put", filepath.Join(music, "gone.wav"), latin, filepath.Join(music, "song.wav")); code != exit.Failed ||
			!strings.Contains(out, "Müsli.wav\n") || !strings.Contains(out, "song.wav is already in the library as song.wav\n") ||
			!strings.HasSuffix(said, "gone.wav: no such file or directory\n") {
			t.Errorf("put with one that is gone: %d, %q, %q", code, out, said)
		}
		s.ok("rm", "--yes", filepath.Base(latin))

		if out := s.ok("ls"); !strings.Contains(out, "song.wav") || !strings.Contains(out, "audio") || !strings.Contains(out, "0:02") {
			t.Errorf("ls: %q, want \"song.wav\" and \"audio\" and \"0:02\" in it", out)
		}
		if out, want := s.ok("ls", "oth", "--names", "--consistency", "strong"), "other.wav\n"; out != want {
			t.Errorf("a strong ls: %q, want %q", out, want)
		}
		s.fails(ExitUsage, "stale\",\"session\",\"strong", "ls", "--consistency", "new")
		if out, want := s.ok("ls", "oth", "--names"), "other.wav\n"; out != want {
			t.Errorf("ls oth: %q, want %q", out, want)
		}
		var items []httpapi.Media
		if err := json.Unmarshal([]byte(s.ok("ls", "--json")), &items); err != nil || len(items) != 2 {
			t.Errorf("ls --json: %v, %v, want length 2", items, err)
		}

		if out, want := s.ok("convert", "song.wav", "mp3", "--bitrate", "128k", "--wait"), "song_converted.mp3\n"; out != want {
			t.Errorf("convert: %q, want %q", out, want)
		}
		s.fails(exit.Failed, "bitrate", "convert", "song.wav", "mp3", "--bitrate", "loud")
		s.fails(exit.NotFound, "no file of that name", "convert", "nothing.wav", "mp3")
		if out := s.ok("jobs"); !strings.Contains(out, "song_converted.mp3") || !strings.Contains(out, "completed") {
			t.Errorf("jobs: %q, want \"song_converted.mp3\" and \"completed\" in it", out)
		}
		if out := s.ok("jobs", "--status", "failed", "--json"); strings.TrimSpace(out) != "[]" {
			t.Errorf("failed jobs: %q", out)
		}

		if out, want := s.ok("convert", "song.wav", "other.wav", "flac", "--wait", "--priority", "low", "--option", "compression=3"),
			"song_converted.flac\nother_converted.flac\n"; out != want {
			t.Errorf("convert two: %q, want %q", out, want)
		}
		if out, said, code := s.run("", "convert", "song.wav", "nothing.wav", "--format", "wav", "--wait"); code != exit.Failed ||
			!strings.HasPrefix(out, "song_converted") || !strings.Contains(said, "nothing.wav: there is no file of that name") {
			t.Errorf("convert one of two: %d, %q, %q", code, out, said)
		}
		s.fails(exit.Denied, "administrators", "convert", "song.wav", "mp3", "--priority", "high")
		s.fails(ExitUsage, "the format is missing", "convert", "song.wav")

		there := t.TempDir()
		got := filepath.Join(there, "song.wav")
		s.ok("get", "--dir", there, "song.wav", "song_converted.mp3")
		if data, err := os.ReadFile(got); err != nil || !bytes.Equal(data, song) {
			t.Errorf("get: %d bytes, %v", len(data), err)
		}
		if out, want := s.ok("get", "song.wav", "--output", got), "already downloaded"; !strings.Contains(out, want) {
			t.Errorf("get again: %q, want %q in it", out, want)
		}
		if err := os.WriteFile(got, []byte("mine"), 0o600); err != nil {
			t.Fatal(err)
		}
		s.fails(exit.Failed, "--force", "get", "song.wav", "--output", got)
		s.ok("get", "song.wav", "--output", got, "--force")
		if out := s.ok("get", "song.wav", "-o", "-"); out != string(song) {
			t.Errorf("get to the standard output: %d bytes", len(out))
		}

		link, warning, exitCode := s.run("", "share", "song.wav", "--minutes", "5")
		if link = strings.TrimSpace(link); exitCode != 0 || !strings.Contains(warning, "works only on this computer") {
			t.Fatalf("share: exit code %d, %q, want 0 and a warning about %s", exitCode, warning, link)
		}
		res, err := simnet.Client(t).Get(link)
		if err != nil {
			t.Fatal(err)
		}
		if data := nodetest.Read(t, res.Body); !bytes.Equal(data, song) {
			t.Errorf("the share %s gave %d bytes, %s", link, len(data), res.Status)
		}
		s.fails(ExitUsage, "is not a time", "links", "add", "song.wav", "--until", "tomorrow")
		page := strings.TrimSpace(s.ok("links", "add", "song.wav", "--until", "never", "--downloads", "1", "--title", "A gift"))
		if res, err = simnet.Client(t).Get(page); err != nil {
			t.Fatal(err)
		}
		if text := nodetest.Read(t, res.Body); !bytes.Contains(text, []byte("A gift")) {
			t.Errorf("the page %s shows %s", page, text)
		}
		album := "Blue Hour"
		if _, err := node.User("ana").Edit(t.Context(), "song.wav", httpapi.MediaChange{Tags: map[string]*string{"album": &album}}); err != nil {
			t.Fatal(err)
		}
		s.ok("links", "add", "--album", "blue hour")
		s.fails(exit.Failed, "", "links", "add", "--album", "No Hour")
		list := s.ok("links")
		if !strings.Contains(list, album) {
			t.Errorf("no link to the album: %q, want %q in it", list, album)
		}
		id := regexp.MustCompile(`(?m)^(\w{8}) +song.wav +never expires +0 of 1`).FindStringSubmatch(list)
		if id == nil {
			t.Fatalf("links: %q", list)
		}
		s.ok("links", "change", id[1], "--downloads", "2")
		s.ok("links", "end", id[1])
		if list := s.ok("links"); strings.Contains(list, id[1]) {
			t.Errorf("it is still there: %q", list)
		}

		if out := s.ok("nodes"); !strings.Contains(out, "node1") || !strings.Contains(out, "leader") {
			t.Errorf("nodes: %q, want \"node1\" and \"leader\" in it", out)
		}
		if out := s.ok("status"); !strings.Contains(out, "ana") || !strings.Contains(out, "node1") || !strings.Contains(out, "4 done") {
			t.Errorf("status: %q, want \"ana\" and \"node1\" and \"4 done\" in it", out)
		}
		s.ok("health", node.URL(), "--ready")

		s.fails(ExitUsage, "--yes", "rm", "song.wav")
		s.fails(exit.NotFound, "nothing.wav", "rm", "--yes", "song.wav", "nothing.wav")
		if out := s.ok("ls", "--names"); strings.Contains(out, "song.wav\n") {
			t.Errorf("after rm: %q", out)
		}

		s.ok("logout")
		s.fails(exit.Denied, "malla: you are not logged in", "trash", "list")
		s.fails(exit.Denied, "malla: you are not logged in", "tokens")
		s.fails(exit.Denied, "not logged in", "ls")
		if out := s.ok("status"); strings.Contains(out, "ana") {
			t.Errorf("status after logout: %q", out)
		}
		if _, said, code := s.run("wrong password\n", "login", "ana", "--password-stdin"); code != exit.Failed ||
			!strings.Contains(said, "wrong user name or password") {
			t.Errorf("login with a wrong password: %d, %s, want code %v and \"wrong user name or password\" in said", code, said, exit.Failed)
		}
		if _, said, code := s.run("correct horse\n", "login", "ana", "--password-stdin"); code != 0 {
			t.Errorf("login with the right password: %d, %s, want code 0", code, said)
		}
		s.ok("trash", "list")

		root := adminAt(t, node)
		root.ok("put", got)
		root.ok("convert", "song.wav", "mp3", "--priority", "high")
	})
}

// TestTrashCommands deletes and restores as a person types it.
func TestTrashCommands(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		node := nodetest.New(t, 1).Node(0)
		s := signUpAt(t, node.URL())
		if _, said, _ := s.run("", "trash"); !strings.Contains(said, "The trash is empty") {
			t.Errorf("trash: %q, want \"The trash is empty\" in it", said)
		}
		s.ok("put", nodetest.File(t, "song.wav", tone(1, 440)))
		if out, said, code := s.run("", "rm", "--yes", "song.wav"); code != 0 || out != "deleted song.wav\n" ||
			!strings.Contains(said, "In the trash until 2") {
			t.Errorf("rm: %d, %q, %q, want code 0 and out \"deleted song.wav\\n\" and \"In the trash until 2\" in said", code, out, said)
		}
		if out := s.ok("trash"); !strings.Contains(out, "song.wav") || !strings.Contains(out, "EXPIRES") {
			t.Errorf("trash: %q, want \"song.wav\" and \"EXPIRES\" in it", out)
		}
		s.ok("put", nodetest.File(t, "song.wav", tone(1, 220)))
		if out, want := s.ok("trash", "restore", "song.wav"), "restored song (2).wav\n"; out != want {
			t.Errorf("restore: %q, want %q", out, want)
		}
		s.fails(exit.NotFound, "no such file in the trash", "trash", "restore", "song.wav")
		s.ok("rm", "--yes", "song.wav")
		s.ok("put", nodetest.File(t, "song.wav", tone(1, 330)))
		s.ok("rm", "--yes", "song.wav", "song (2).wav")
		s.fails(ExitUsage, "2 files with that name", "trash", "rm", "--yes", "song.wav")
		s.fails(ExitUsage, "add --yes", "trash", "rm", "song (2).wav")
		s.fails(ExitUsage, "add --yes", "trash", "empty")
		if out, want := s.ok("trash", "rm", "--yes", "song (2).wav"), "deleted song (2).wav permanently\n"; out != want {
			t.Errorf("trash rm: %q, want %q", out, want)
		}
		if out, want := s.ok("trash", "empty", "--yes"), "deleted 2 files permanently\n"; out != want {
			t.Errorf("trash empty: %q, want %q", out, want)
		}
		if out, want := s.ok("trash", "--json"), "[]\n"; out != want {
			t.Errorf("trash --json: %q, want %q", out, want)
		}
	})
}

func TestPlaylistsAndAnotherPassword(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		node := nodetest.New(t, 1).Node(0)
		s := signUpAt(t, node.URL())
		s.ok("put", nodetest.File(t, "a.wav", tone(1, 440)), nodetest.File(t, "b.wav", tone(1, 220)))
		if _, said, _ := s.run("", "playlist"); !strings.Contains(said, "No playlists") {
			t.Errorf("playlist: %q, want \"No playlists\" in it", said)
		}
		order := func(out string) (names string) {
			for _, line := range strings.Split(out, "\n")[1:] {
				if fields := strings.Fields(line); len(fields) > 1 {
					names += fields[1][:1]
				}
			}
			return names
		}
		nodetest.Eventually(t, "there is a playlist", func() error { // a new mesh agrees on its version first
			if _, said, code := s.run("", "playlist", "add", "Niños", "a.wav", "b.wav"); code != 0 {
				return errors.New(said)
			}
			return nil
		})
		if out := s.ok("playlist", "add", "Niños", "--first", "b.wav"); order(out) != "bab" {
			t.Errorf("add: %q", out)
		}
		if out := s.ok("playlist", "drop", "Niños", "1"); order(out) != "ab" {
			t.Errorf("drop: %q", out)
		}
		s.fails(ExitUsage, "no number 3", "playlist", "drop", "Niños", "3")
		s.fails(exit.NotFound, "no playlist", "playlist", "show", "other")
		file := nodetest.File(t, "Copy.m3u", []byte(strings.ReplaceAll(s.ok("playlist", "export", "Niños"), "#PLAYLIST:", "#")+"c.wav\n"))
		if out, said, code := s.run("", "playlist", "import", file); code != 0 || order(out) != "ab" ||
			!strings.Contains(said, "c.wav is not in your library") {
			t.Errorf("import: %d, %q, %q", code, out, said)
		}
		s.ok("playlist", "rm", "--yes", "Niños")
		if _, said, code := s.run("correct horse\nbattery staple\n", "password", "--password-stdin"); code != 0 {
			t.Errorf("password: %d, %q, want code 0", code, said)
		}
		if out := s.ok("playlist"); !strings.Contains(out, "Copy") || strings.Contains(out, "Niños") {
			t.Errorf("playlist: %q", out)
		}
		lookAfterUsers(t, s, node)
	})
}

// settings of the mesh are shown and changed by an administrator.
func settings(t *testing.T, node *nodetest.Node) {
	t.Helper()
	node.Set(node.Admin(), map[string]any{"voters": 3})
	s := adminAt(t, node)
	out := s.ok("settings", "trash-keep=14d", "limit_bytes=50GB", "cut-off=90s")
	if !regexp.MustCompile(`(?s)trash-keep +14d.*cut-off +1m30s.*limit-bytes +50 GB.*limit-jobs +none`).MatchString(out) {
		t.Errorf("settings: %q", out)
	}
	if out := s.ok("settings", "limit-bytes=none"); !regexp.MustCompile(`limit-bytes +none`).MatchString(out) {
		t.Errorf("settings: %q", out)
	}
	if out, said, code := s.run("swordfish\n", "settings", "oidc-client=malla", "oidc-secret=-"); code != 0 ||
		!regexp.MustCompile(`oidc-secret +\(hidden\)`).MatchString(out) {
		t.Errorf("settings: %d, %q, %q", code, out, said)
	}
	s.ok("users", "limit", "root", "bytes=2GB", "jobs=none")
	if out := s.ok("usage"); !regexp.MustCompile(`(?s)storage +0 B +2.0 GB +2.0 GB.*conversions +0 +none`).MatchString(out) {
		t.Errorf("usage: %q", out)
	}
	if out, want := s.ok("users", "free", "root"), "deleted 0 files permanently\n"; out != want {
		t.Errorf("users free: %q, want %q", out, want)
	}
	s.fails(ExitUsage, "expected bytes=", "users", "limit", "root", "color=red")
	s.fails(ExitUsage, "expected NAME=VALUE", "settings", "signup")
	s.fails(ExitUsage, "is not a setting", "settings", "color=red")
	s.fails(ExitUsage, "expected a duration", "settings", "trash-keep=soon")
	s.fails(exit.Failed, "even number", "settings", "voters=4")
}

func TestCanceledJob(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		hold := e2e.NewTaskHold("convert")
		nd := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.Logger = hold.Logger() }).Node(0)
		settings(t, nd)
		s := signUpAt(t, nd.URL())
		s.ok("put", nodetest.File(t, "long.wav", tone(3, 150)))
		hold.Arm()
		var asked httpapi.Converting
		if err := json.Unmarshal([]byte(s.ok("convert", "long.wav", "aac", "--json")), &asked); err != nil {
			t.Fatal(err)
		}
		if !hold.Wait() {
			t.Fatal("the conversion has not started")
		}
		if out := s.ok("cancel", asked.JobID); out != "canceled "+asked.JobID+"\n" {
			t.Errorf("cancel: %q, want %q", out, "canceled "+asked.JobID+"\n")
		}
		if out, want := s.ok("jobs"), "canceled"; !strings.Contains(out, want) {
			t.Errorf("jobs: %q, want %q in it", out, want)
		}
		s.fails(exit.Failed, "ended already", "cancel", asked.JobID)
		if out := s.ok("job", asked.JobID); !strings.Contains(out, "long.wav to aac") || !strings.Contains(out, "canceled, 0%") ||
			!strings.Contains(out, "given_up") {
			t.Errorf("job: %q, want \"long.wav to aac\" and \"canceled, 0%%\" and \"given_up\" in it", out)
		}
		if out := s.ok("log", asked.JobID); !strings.HasPrefix(out, "long.wav to aac\n") || !strings.Contains(out, "canceled") {
			t.Errorf("log: %q, want out with the prefix \"long.wav to aac\\n\" and \"canceled\" in out", out)
		}
		s.fails(exit.Failed, "ended already", "priority", asked.JobID, "low")
		if out := s.ok("retry", asked.JobID); out != "retried "+asked.JobID+"\n" {
			t.Errorf("retry: %q, want %q", out, "retried "+asked.JobID+"\n")
		}
		if out, want := s.ok("job", asked.JobID, "--watch"), "completed, 100%\n"; !strings.HasSuffix(out, want) || strings.Contains(out, "\x1b") {
			t.Errorf("job --watch: %q, want plain lines that end with %q", out, want)
		}
		s.fails(exit.Failed, "failed or was canceled", "retry", asked.JobID)
		s.fails(exit.NotFound, "no job with that id", "cancel", "NOSUCHJOB")
	})
}

// People delete the original of a file that is there already.
func TestPutSendsAgainWhatCannotBeRead(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	for _, row := range []struct {
		name string
		lost int64 // bytes that a chunk has at least which is lost
	}{
		{"its sound is lost, and the list of its chunks is there", 1000},
		{"all of it is lost", 0},
	} {
		t.Run(row.name, func(t *testing.T) {
			simnet.Run(t, func(t *testing.T) {
				node := nodetest.New(t, 1).Node(0)
				s := signUpAt(t, node.URL())
				song := nodetest.File(t, "song.wav", tone(2, 440))
				s.ok("put", song)
				if out, want := s.ok("put", song), "is already in the library"; !strings.Contains(out, want) {
					t.Fatalf("before that: %q, want %q in it", out, want)
				}
				err := filepath.WalkDir(filepath.Join(node.Data(), "blobs", "chunks"), func(path string, d fs.DirEntry, err error) error {
					if err != nil || d.IsDir() {
						return err
					}
					if info, err := d.Info(); err != nil || info.Size() < row.lost {
						return err
					}
					return os.Remove(path)
				})
				if err != nil {
					t.Fatal(err)
				}
				if out, want := s.ok("put", song), "song.wav\n"; out != want {
					t.Errorf("put: %q, want %q", out, want)
				}
				if got := s.ok("get", "song.wav", "--output", "-"); got != string(tone(2, 440)) {
					t.Errorf("it came back with %d bytes", len(got))
				}
				if out, want := s.ok("ls", "--names"), "song.wav\n"; out != want {
					t.Errorf("the library has %q, want %q", out, want)
				}
			})
		})
	}
}

// A put that is interrupted goes on where it stopped; nothing is sent twice.
func TestPutGoesOnAfterAnInterrupt(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		node := nodetest.New(t, 1).Node(0)
		var received atomic.Int64 // bytes of all PATCH requests
		var interrupt atomic.Pointer[context.CancelFunc]
		proxy := simnet.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			var body io.Reader = r.Body
			if r.Method == http.MethodPatch {
				body = readerFunc(func(b []byte) (int, error) {
					n, err := r.Body.Read(b)
					if stop := interrupt.Load(); received.Add(int64(n)) > 5<<20 && stop != nil {
						(*stop)()
					}
					return n, err
				})
			}
			req, err := http.NewRequestWithContext(r.Context(), r.Method, node.URL()+r.URL.RequestURI(), body)
			if err != nil {
				t.Error(err)
				return
			}
			req.Header, req.ContentLength = r.Header.Clone(), r.ContentLength
			res, err := simnet.Client(t).Transport.RoundTrip(req)
			if err != nil {
				w.WriteHeader(http.StatusBadGateway)
				return
			}
			defer res.Body.Close()
			for name, values := range res.Header {
				w.Header()[name] = values
			}
			if at := res.Header.Get("Location"); at != "" {
				w.Header().Set("Location", strings.TrimPrefix(at, node.URL()))
			}
			w.WriteHeader(res.StatusCode)
			io.Copy(w, res.Body)
		}))
		defer proxy.Close()

		s := signUpAt(t, proxy.URL)
		film := tone(700, 440) // 11 MB
		path := nodetest.File(t, "long.wav", film)
		ctx, cancel := context.WithCancel(t.Context())
		s.env.ctx = ctx
		interrupt.Store(&cancel)
		s.fails(exit.Interrupted, "interrupted", "put", path)
		interrupt.Store(nil)
		s.env.ctx = t.Context()
		sent := received.Load()

		if out, want := s.ok("put", path), "long.wav\n"; out != want {
			t.Errorf("put again: %q, want %q", out, want)
		}
		if received.Load()-sent >= int64(len(film)) {
			t.Error("the second run began anew")
		}
		if out := s.ok("get", "long.wav", "-o", "-"); out != string(film) {
			t.Errorf("%d bytes came back, sent were %d", len(out), len(film))
		}
		left, err := os.ReadFile(filepath.Join(s.env.ConfigDir, "uploads.json"))
		if err != nil || strings.TrimSpace(string(left)) != "{}" {
			t.Errorf("uploads.json: %s, %v", left, err)
		}
	})
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(b []byte) (int, error) { return f(b) }
