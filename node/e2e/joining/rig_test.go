package joining_test

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node"
	"malla/node/nodetest"
	"malla/node/nodetest/logfile"
	"malla/node/nodetest/ramdir"
	"malla/node/nodetest/simnet"
)

// A machine runs nodes as malla serve does without flags.
type machine struct {
	t   *testing.T
	dir string
	log logfile.File
}

func onMachine(t *testing.T, test func(t *testing.T, m machine)) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) { test(t, machine{t, ramdir.New(t), logfile.New(t, "nodes")}) })
}

type flag func(*node.Config)

func join(with string) flag       { return func(c *node.Config) { c.Join = []string{with} } }
func withSecret(text string) flag { return func(c *node.Config) { c.Secret = text } }

func (m machine) path(names ...string) string { return filepath.Join(m.dir, filepath.Join(names...)) }

func (m machine) config(data string, flags ...flag) node.Config {
	c := nodetest.Config(m.t, data)
	c.Data, c.Logger = m.path(data), m.log.Logger()
	c.HTTP, c.Gossip, c.Peer, c.Name, c.Secret = "", "", "", "", ""
	for _, f := range flags {
		f(&c)
	}
	return c
}

// A served is a running node.
type served struct {
	*node.Node
	t   *testing.T
	cfg node.Config
}

func (m machine) start(data string, flags ...flag) *served {
	m.t.Helper()
	s := &served{t: m.t, cfg: m.config(data, flags...)}
	s.open()
	m.t.Cleanup(func() { s.Close() })
	return s
}

func (m machine) serve(data string, flags ...flag) *served {
	m.t.Helper()
	return m.start(data, flags...).ready()
}

// refuses checks that a node does not start, and that it stores no new secret.
func (m machine) refuses(words string, final bool, data string, flags ...flag) {
	m.t.Helper()
	before := m.secret(data)
	n, err := node.New(m.config(data, flags...))
	if err == nil {
		n.Close()
	}
	if err == nil || !strings.Contains(err.Error(), words) || errors.As(err, new(*node.SettingError)) != final {
		m.t.Errorf("got %v, want %q (final: %v)", err, words, final)
	}
	if m.secret(data) != before {
		m.t.Errorf("%s: the secret in %s changed", words, data)
	}
}

func (m machine) secret(data string) string {
	text, _ := os.ReadFile(m.path(data, "secret"))
	return strings.TrimSpace(string(text))
}

func (s *served) open() {
	s.t.Helper()
	n, err := node.New(s.cfg)
	check(s.t, err)
	s.Node = n
	check(s.t, n.Start())
}

// ready waits until the node would greet, and restarts it when it asks for that.
func (s *served) ready() *served {
	s.t.Helper()
	nodetest.Eventually(s.t, s.cfg.Data+" is ready", func() error {
		select {
		case err := <-s.Failed():
			if !errors.Is(err, node.ErrRestart) {
				s.t.Fatalf("got %v, want %v", err, node.ErrRestart)
			}
			check(s.t, s.Close())
			s.open()
		default:
		}
		return s.Ready()
	})
	s.Greet(s.t.Context(), io.Discard)
	return s
}

func (s *served) client() *api.Client { return &api.Client{Base: s.URL(), HTTP: simnet.Client(s.t)} }

// shell returns the client of a command with --data.
func (s *served) shell() *api.Client {
	s.t.Helper()
	c := s.client()
	var errURL, errToken error
	c.Base, errURL = node.LocalURL(s.cfg.Data)
	c.Token, errToken = node.ShellToken(s.cfg)
	check(s.t, cmp.Or(errURL, errToken))
	return c
}

func (s *served) invite() api.JoinCode {
	s.t.Helper()
	made, err := s.shell().CreateJoinCode(s.t.Context())
	check(s.t, err)
	return made
}

// admin creates the first administrator.
func (s *served) admin() *api.Client {
	s.t.Helper()
	c := s.client()
	link, _ := s.SetupURL()
	_, err := c.Setup(s.t.Context(), link[strings.LastIndex(link, "=")+1:], "root", "correct horse")
	check(s.t, err)
	return c
}

func (s *served) place() string { return fmt.Sprint(s.Name(), " ", s.URL(), " ", s.GossipAddr()) }

func song(seed byte) []byte {
	data, _ := io.ReadAll(nodetest.Wave(seed, 8000))
	return data
}

func put(t *testing.T, c *api.Client, seed byte) {
	t.Helper()
	_, err := c.Upload(t.Context(), fmt.Sprint(seed, ".wav"), bytes.NewReader(song(seed)), int64(len(song(seed))), nil)
	check(t, err)
}

func get(t *testing.T, c *api.Client, seed byte) {
	t.Helper()
	var got bytes.Buffer
	_, err := c.Download(t.Context(), fmt.Sprint(seed, ".wav"), &got, 0, nil)
	check(t, err)
	if !bytes.Equal(got.Bytes(), song(seed)) {
		t.Errorf("song %d differs", seed)
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
