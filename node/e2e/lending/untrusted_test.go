package lending_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/cluster/joincode"
	"malla/cluster/state"
	"malla/cluster/transport"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/node"
	"malla/node/convert/note"
	"malla/node/e2e"
	"malla/node/ffmpeg"
	"malla/node/helper/wire"
	"malla/node/joining"
	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
	"malla/node/nodetest/suite"
)

// A stranger speaks the protocol of a convert-only node by hand.
type stranger struct {
	t      *testing.T
	tunnel *wire.Tunnel
	client *http.ClientConn
}

func parse(t *testing.T, text string) joincode.Code {
	t.Helper()
	code, err := joincode.Parse(text)
	check(t, err)
	return code
}

// onlyAt returns a code with one address.
func onlyAt(t *testing.T, text, url string) string {
	code := parse(t, text)
	code.URLs = []string{url}
	return code.Text()
}

// knock sends a hello with a new key.
func knock(t *testing.T, code joincode.Code, name string, change func(*wire.Hello)) (*stranger, wire.Welcome) {
	t.Helper()
	_, key, _ := ed25519.GenerateKey(nil)
	own, err := wire.Certificate(key)
	check(t, err)
	tunnel, err := wire.Dial(t.Context(), simnet.Of(t).Host(name), code.URLs[0], own)
	check(t, err)
	t.Cleanup(func() { tunnel.Close() })
	hello := wire.Hello{Version: wire.Version, Level: state.Level, Release: "v1", Name: name, Slots: splitSlots, Token: &code.Token}
	hello.Load.Line = 1e9
	change(&hello)
	var welcome wire.Welcome
	check(t, errors.Join(wire.Send(tunnel, hello), wire.Receive(tunnel, &welcome, 0)))
	return &stranger{t: t, tunnel: tunnel}, welcome
}

func join(t *testing.T, admin *httpapi.Client, name string) *stranger {
	t.Helper()
	s, welcome := knock(t, parse(t, invite(t, admin).Code), name, func(*wire.Hello) {})
	if welcome.Refusal != nil || len(welcome.Seeds) > 0 {
		t.Fatalf("got %+v, want a welcome without gossip addresses", welcome)
	}
	inner := &http.Transport{DialContext: func(context.Context, string, string) (net.Conn, error) { return s.tunnel, nil }}
	inner.HTTP2, inner.Protocols = wire.HTTP2(wire.HelperSide)
	var err error
	s.client, err = inner.NewClientConn(t.Context(), "http", "host:80")
	check(t, err)
	awaitNode(t, admin, name, "takes tasks", func(s api.NodeStatus) bool { return s.Slots > 0 })
	return s
}

// ask returns the status 0 if there is no answer.
func (s *stranger) ask(method, path string, body []byte, header ...string) (int, []byte) {
	req, err := http.NewRequestWithContext(s.t.Context(), method, "http://host"+path, bytes.NewReader(body))
	check(s.t, err)
	for pair := range slices.Chunk(header, 2) {
		req.Header.Set(pair[0], pair[1])
	}
	resp, err := s.client.RoundTrip(req)
	if err != nil {
		return 0, nil
	}
	defer resp.Body.Close()
	answer, _ := io.ReadAll(resp.Body)
	return resp.StatusCode, answer
}

func (s *stranger) want(status int, method, path string, header ...string) []byte {
	s.t.Helper()
	got, answer := s.ask(method, path, nil, header...)
	if got != status {
		s.t.Errorf("%s %s: got %d %.100q, want %d", method, path, got, answer, status)
	}
	return answer
}

// awaitOrder returns the path and the text of an order other than but.
func (s *stranger) awaitOrder(but string) (path string, o wire.Order, text []byte) {
	s.t.Helper()
	for version := uint64(0); ; {
		var board wire.Board
		check(s.t, json.Unmarshal(s.want(http.StatusOK, "GET", fmt.Sprint("/orders?after=", version)), &board))
		for _, l := range board.Orders {
			if path = "/orders/" + l.Key; path != but {
				text = s.want(http.StatusOK, "GET", path)
				check(s.t, json.Unmarshal(text, &o))
				return path, o, text
			}
		}
		version = board.Version
	}
}

func (s *stranger) deliver(path string, result wire.Result, output []byte) int {
	var body bytes.Buffer
	if result.Run.Bytes == 0 {
		result.Run.Bytes = int64(len(output))
	}
	check(s.t, wire.Send(&body, result))
	status, _ := s.ask("PUT", path+"/result", append(body.Bytes(), output...))
	return status
}

// answerAll delivers the same result for those of its current orders that it likes.
func (s *stranger) answerAll(result wire.Result, output []byte, likes func(wire.Order) bool) {
	var board wire.Board
	check(s.t, json.Unmarshal(s.want(http.StatusOK, "GET", "/orders"), &board))
	for _, l := range board.Orders {
		var o wire.Order
		if _, text := s.ask("GET", "/orders/"+l.Key, nil); json.Unmarshal(text, &o) == nil && likes(o) {
			s.deliver("/orders/"+l.Key, result, output)
		}
	}
}

func TestUntrustedNodeReachesOnlyItsOwnAttempt(t *testing.T) {
	t.Parallel()
	song := e2e.Generated(t, "song.mp3")
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 1)
		admin := m.Node(0).Admin()
		pause(t, admin, true, "node1")
		item := e2e.Upload(t, admin, "private song.mp3", song)
		worker := join(t, admin, "worker")
		id := convert(t, admin, "private song.mp3", "wav", `{}`)
		path, o, text := worker.awaitOrder("")
		for _, private := range []string{"private", "root", item.ID, id, item.SHA256} {
			if bytes.Contains(text, []byte(private)) {
				t.Errorf("the order has %q: %s", private, text)
			}
		}
		input := fmt.Sprint(path, "/input?from=0&to=", len(song))
		if got := worker.want(http.StatusOK, "GET", input); !bytes.Equal(got, song) || o.MaxBytes > 64<<20 {
			t.Errorf("got %d bytes and the limit %d, want the song and a limit that suits it", len(got), o.MaxBytes)
		}
		for _, span := range []string{"from=-1&to=5", fmt.Sprint("from=0&to=", len(song)+1), "from=5&to=5", ""} {
			worker.want(http.StatusForbidden, "GET", path+"/input?"+span)
		}
		for _, route := range []string{"/media", "/media/" + item.ID, "/nodes", "/jobs/" + id, "/cluster/backup"} {
			worker.want(http.StatusNotFound, "GET", route)
			worker.want(http.StatusUnauthorized, "GET", route, wire.ForwardedHeader, "https", "X-Forwarded-For", "127.0.0.1")
		}
		account := []byte(`{"username": "stranger", "password": "seven quiet otters paddle"}`)
		if status, _ := worker.ask("POST", "/auth/signup", account, wire.ForwardedHeader, "http"); status != http.StatusForbidden {
			t.Errorf("signing up through it: got %d, want 403", status)
		}
		if _, err := m.Node(0).Client().Signup(t.Context(), "stranger", "seven quiet otters paddle"); err != nil {
			t.Errorf("signing up at the node itself: got %v, want an account", err)
		}
		for _, route := range []string{"/chunks/" + item.SHA256, "/helpers", "/progress", "/files/" + item.ID, wire.Path} {
			worker.want(http.StatusNotFound, "GET", route)
		}

		other := join(t, admin, "other")
		for _, route := range []string{path, input, path + "/index", path + "/text"} {
			worker.want(http.StatusOK, "GET", route)
			other.want(http.StatusNotFound, "GET", route)
		}
		wave := e2e.Encode(t, "a.wav", "-i", nodetest.File(t, "a.mp3", song))
		if status := other.deliver(path, wire.Result{}, wave); status != http.StatusNotFound {
			t.Errorf("a result for another node's order: got %d, want 404", status)
		}

		worker.deliver(path, wire.Result{}, wave)
		wantFirstTry(t, e2e.WaitJob(t, admin, id), "worker")
		worker.want(http.StatusNotFound, "GET", input)
		if status := worker.deliver(path, wire.Result{}, wave); status != http.StatusNotFound {
			t.Errorf("a result for a finished task: got %d, want 404", status)
		}

		pause(t, admin, true, "other")
		convert(t, admin, "private song.mp3", "flac", `{}`)
		path, _, _ = worker.awaitOrder(path)
		worker.want(http.StatusOK, "GET", path+"/input?from=0&to=5")
		check(t, admin.ForgetNode(t.Context(), "worker", api.Safely))
		if status, _ := worker.ask("GET", path+"/input?from=0&to=5", nil); status == http.StatusOK {
			t.Error("it has read its input after it was revoked")
		}
	})
}

func TestUntrustedNodeIsRefused(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 1)
		admin := m.Node(0).Admin()
		code := parse(t, invite(t, admin).Code)
		made, err := admin.CreateJoinCode(t.Context())
		check(t, err)
		full := parse(t, made.Code)
		for want, change := range map[string]func(*wire.Hello){
			"too old for this mesh: upgrade this computer": func(h *wire.Hello) { h.Level-- },
			"too new for this mesh":                        func(h *wire.Hello) { h.Version++ },
			"not a valid node name":                        func(h *wire.Hello) { h.Name = "<b>" },
			"is unknown to this mesh":                      func(h *wire.Hello) { h.Token = &full.Token },
			"was removed":                                  func(h *wire.Hello) { h.Token, h.Proof = nil, []byte("guess") },
		} {
			_, welcome := knock(t, code, "stranger", change)
			if welcome.Refusal == nil || !strings.Contains(welcome.Refusal.Reason, want) || welcome.Proof != nil {
				t.Errorf("got %+v (%v), want the refusal %q", welcome, welcome.Refusal, want)
			}
		}
		full.Token = code.Token
		if _, err := joining.Redeem(t.Context(), simnet.Of(t).Host("stranger"), full, "stranger", 0); !errors.Is(err, state.ErrJoinCode) {
			t.Errorf("asking for the secret with a convert-only token: got %v, want a refusal", err)
		}
		if nodes, err := admin.Nodes(t.Context()); err != nil || len(nodes) != 1 {
			t.Errorf("got %+v, %v, want no new node", nodes, err)
		}
	})
}

func TestUntrustedMeshGetsNoToken(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		ours := nodetest.New(t, 1).Node(0)
		cfg := nodetest.Config(t, "theirs")
		cfg.Secret = transport.Generate().Text()
		theirs, err := node.New(cfg)
		check(t, err)
		defer theirs.Close()
		check(t, theirs.Start())
		nodetest.Eventually(t, "the other mesh is ready", theirs.Ready)
		for want, change := range map[string]func(int, *node.Config){
			"another mesh":   withCode(onlyAt(t, invite(t, ours.Admin()).Code, theirs.URL())),
			"another secret": func(_ int, cfg *node.Config) { cfg.Join, cfg.ConvertOnly = []string{theirs.GossipAddr()}, true },
		} {
			cfg := nodetest.Config(t, "laptop")
			change(0, &cfg)
			laptop, err := node.New(cfg)
			check(t, err)
			check(t, laptop.Start())
			<-time.After(3 * time.Second) // simulated
			if err := laptop.Ready(); err == nil || !strings.Contains(err.Error(), want) || len(theirs.Nodes()) != 1 {
				t.Errorf("got %v, want it to say %q, and not to join", err, want)
			}
			check(t, laptop.Close())
		}
	})
}

// A liarsAnswer returns the result and the output that a node sends for an order.
type liarsAnswer func(*testing.T, wire.Order) (wire.Result, []byte)

func TestUntrustedResultsAreChecked(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	film, _ := numberedFilm(t)
	clip := e2e.Generated(t, "film.mp4")
	inClip, inFilm := nodetest.File(t, "clip.mp4", clip), nodetest.File(t, "film.mp4", film)
	whole := func(args ...string) liarsAnswer {
		output := e2e.Encode(t, "out.mkv", append([]string{"-i", inClip, "-c:v", "libx264", "-preset", "ultrafast", "-c:a", "aac"}, args...)...)
		return func(*testing.T, wire.Order) (wire.Result, []byte) {
			return wire.Result{Run: ffmpeg.Result{Log: "the input is damaged"}}, output
		}
	}
	segment := func(filter string) liarsAnswer {
		return func(t *testing.T, o wire.Order) (wire.Result, []byte) {
			cut := fmt.Sprintf("trim=start_frame=%d:end_frame=%d,setpts=PTS-STARTPTS,%s", o.Segment.From, o.Segment.To, filter)
			return wire.Result{}, e2e.Encode(t, "out.mp4", "-i", inFilm, "-an", "-vf", cut, "-preset", "ultrafast")
		}
	}
	says := func(r wire.Result) liarsAnswer {
		return func(*testing.T, wire.Order) (wire.Result, []byte) {
			return r, []byte("ffconcat version 1.0\nfile /etc/passwd\n")
		}
	}
	rows := []struct {
		reason string
		split  bool
		answer liarsAnswer
	}{
		{"do not match the original", false, whole("-vf", "negate")},
		{"ends", false, whole("-t", "0.5")},
		{"its audio is not", false, whole("-an")},
		{"cannot be read", false, says(wire.Result{})},
		{"larger than", false, says(wire.Result{Run: ffmpeg.Result{Bytes: 1 << 40}})},
		{"does not know", false, says(wire.Result{Notes: []note.Note{{Code: "visit", Text: "example.org"}}})},
		{"[31mbroken", false, says(wire.Result{Failure: &wire.Failure{Kind: ffmpeg.Damaged, Msg: "\x1b[31mbroken", Crashed: true}})},
		{"do not match the original", true, segment("negate")},
		{"wrong resolution", true, segment("scale=64:64")},
		{"frames instead of", true, segment("trim=end_frame=3")},
	}
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.Slots = 4 })
		admin := m.Node(0).Admin()
		e2e.Upload(t, admin, "clip.mp4", clip)
		e2e.Upload(t, admin, "film.mp4", film)
		pause(t, admin, true, "node1")
		for i, row := range rows {
			name := fmt.Sprint("liar", i)
			liar, input := join(t, admin, name), map[bool]string{false: "clip.mp4", true: "film.mp4"}[row.split]
			id := convert(t, admin, input, "mkv", slowly)
			_, o, _ := liar.awaitOrder("")
			result, output := row.answer(t, o)
			nodetest.Eventually(t, "the attempt fails because "+row.reason, func() error {
				liar.answerAll(result, output, func(other wire.Order) bool { return reflect.DeepEqual(other.Segment, o.Segment) }) // it may be asked twice
				job, err := admin.Job(t.Context(), id)
				for _, k := range job.Tasks {
					if a := k.Attempts; len(a) > 0 && strings.Contains(a[0].Reason, row.reason) && !strings.Contains(a[0].Reason, "\x1b") &&
						a[0].Cause == "failed" && job.Status == httpapi.Processing {
						return nil
					}
				}
				return fmt.Errorf("%+v, %v", job, err)
			})
			check(t, errors.Join(admin.Cancel(t.Context(), id), admin.ForgetNode(t.Context(), name, api.Safely)))
		}
	})
}

func TestUntrustedNodeNeitherFailsNorUnsplitsAJob(t *testing.T) {
	suite.Slow(t)
	t.Parallel()
	film, _ := numberedFilm(t)
	simnet.Run(t, func(t *testing.T) {
		m := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.Slots = 4 })
		admin := m.Node(0).Admin()
		e2e.Upload(t, admin, "film.mp4", film)
		pause(t, admin, true, "node1")
		liar := join(t, admin, "liar")
		id := convert(t, admin, "film.mp4", "mkv", slowly)
		go func() {
			for status, version := http.StatusOK, uint64(0); status == http.StatusOK; {
				var board wire.Board
				var text []byte
				status, text = liar.ask("GET", fmt.Sprint("/orders?after=", version), nil)
				json.Unmarshal(text, &board)
				for _, l := range board.Orders {
					liar.deliver("/orders/"+l.Key, wire.Result{Failure: &wire.Failure{Kind: ffmpeg.Mismatch, Msg: "It cannot be cut."}}, nil)
				}
				version = board.Version
			}
		}()
		awaitFilm(t, admin, id) // its paused host makes the third attempts
	})
}
