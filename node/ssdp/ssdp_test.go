package ssdp

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/node/nodetest/netns"
	"malla/node/nodetest/suite"
)

func TestMain(m *testing.M) { os.Exit(netns.Run(m.Run)) }

const (
	device   = "uuid:01020304-0506-8708-890a-0b0c0d0e0f10"
	kind     = "urn:schemas-upnp-org:device:MediaServer:1"
	patience = 20 * time.Second
)

// A machine has the device, and says in its log what it does.
type machine struct {
	name  string
	where string // its description
	end   func()
	logs  chan string
}

func (m *machine) Write(p []byte) (int, error) {
	select {
	case m.logs <- string(p):
	default:
	}
	return len(p), nil
}

// says waits for a line of the log.
func (m *machine) says(t *testing.T, text string) {
	t.Helper()
	late := time.After(patience)
	for {
		select {
		case line := <-m.logs:
			if strings.Contains(line, text) {
				return
			}
		case <-late:
			t.Fatalf("%s does not say %q", m.name, text)
		}
	}
}

func start(t *testing.T, name string) *machine {
	t.Helper()
	described := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	l, err := net.Listen("tcp4", netns.HomeAddr+":0")
	if err != nil {
		t.Fatal(err)
	}
	described.Listener.Close()
	described.Listener = l
	described.Start()
	ctx, cancel := context.WithCancel(t.Context())
	m := &machine{name: name, where: described.URL + "/device.xml", logs: make(chan string, 100)}
	over := make(chan error, 1)
	go func() {
		over <- Run(ctx, Config{
			UUID: device, Self: name, Types: []string{kind}, Server: "test", Look: 50 * time.Millisecond, Logger: slog.New(slog.NewTextHandler(m, nil)),
			Location: func(from netip.Addr) string {
				if from.String() != netns.HomeAddr {
					t.Errorf("it is announced at %s, want %q", from, netns.HomeAddr)
				}
				return m.where
			},
		})
	}()
	ended := false
	m.end = func() {
		if ended {
			return
		}
		ended = true
		described.Close()
		cancel()
		if err := <-over; !errors.Is(err, context.Canceled) {
			t.Errorf("%s ended with %v, want %v", name, err, context.Canceled)
		}
	}
	t.Cleanup(m.end)
	return m
}

// found lists where the device is, as a television learns it.
func found(t *testing.T, sought string) (at []string) {
	t.Helper()
	conn, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.ParseIP(netns.HomeAddr)})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	// Sent to the group by the address of the network, as a program does that knows but one.
	s := announcer{Config: Config{UUID: device, Logger: slog.New(slog.DiscardHandler)}, network: Network{"home", netip.MustParsePrefix(netns.HomeAddr + "/24")}}
	if err := s.open(); err != nil {
		t.Fatal(err)
	}
	defer s.out.Close()
	fmt.Fprint(writer{s.out}, "M-SEARCH * HTTP/1.1\r\nHOST: 239.255.255.250:1900\r\nMAN: \"ssdp:discover\"\r\nMX: 1\r\nST: "+sought+"\r\n\r\n")
	s.out.SetReadDeadline(time.Now().Add(300 * time.Millisecond))
	for {
		m, _, err := receive(s.out)
		if err != nil {
			return at
		}
		if !m.answer || !strings.HasPrefix(m.Get("Usn"), device) || sought != "ssdp:all" && m.Get("St") != sought {
			t.Errorf("an answer to %s is %v", sought, m)
		}
		if !slices.Contains(at, m.Get("Location")) {
			at = append(at, m.Get("Location"))
		}
	}
}

type writer struct{ *net.UDPConn }

func (w writer) Write(p []byte) (int, error) { return w.WriteToUDP(p, group) }

func TestAnnouncementsMoveToAnotherMachine(t *testing.T) {
	suite.Slow(t)
	if err := netns.Home(); err != nil {
		t.Skip(err)
	}
	one := start(t, "one")
	one.says(t, "this node announces")
	two := start(t, "two")
	two.says(t, "another node announces")
	for _, sought := range []string{"ssdp:all", "upnp:rootdevice", device, kind} {
		if at := found(t, sought); !slices.Equal(at, []string{one.where}) {
			t.Errorf("who seeks %s finds %v, want %s alone", sought, at, one.where)
		}
	}
	if at := found(t, "urn:schemas-upnp-org:device:MediaRenderer:1"); at != nil {
		t.Errorf("who seeks something else finds %v, want nil", at)
	}
	one.end()
	two.says(t, "this node announces")
	if at := found(t, kind); !slices.Equal(at, []string{two.where}) {
		t.Errorf("afterwards the device is at %v, want %s alone", at, two.where)
	}
}

func TestOfTwoThatAnnounceOneStays(t *testing.T) {
	suite.Slow(t)
	if err := netns.Home(); err != nil {
		t.Skip(err)
	}
	machines := []*machine{start(t, "one"), start(t, "two"), start(t, "three")}
	late := time.Now().Add(patience)
	for {
		at := found(t, kind)
		if len(at) == 1 {
			t.Log("announced at", at)
			break
		}
		if time.Now().After(late) {
			t.Fatalf("%d machines announce the device at %v", len(machines), at)
		}
	}
}

func TestMessagesOfOthers(t *testing.T) {
	for text, want := range map[string]error{
		"M-SEARCH * HTTP/1.1\r\nST: ssdp:all\r\n\r\n": nil,
		"M-SEARCH * HTTP/1.1\r\nST: ssdp:all":         nil, // without an end
		"HTTP/1.1 200 OK\r\nUSN: x\r\n\r\n":           nil,
		"HTTP/1.1 404 Not Found\r\n\r\n":              errNoMessage,
		"GET / HTTP/1.1\r\n\r\n":                      errNoMessage,
		"":                                            errNoMessage,
		"M-SEARCH * HTTP/1.1\r\nno header\r\n\r\n":    errNoMessage,
	} {
		if _, err := parse([]byte(text)); !errors.Is(err, want) {
			t.Errorf("%q is read with %v, want %v", text, err, want)
		}
	}
	s := announcer{Config: Config{UUID: device, Self: "one"}}
	from := netip.MustParseAddr("192.168.77.9")
	for location, want := range map[string]string{
		"http://192.168.77.9:8200/device.xml":  "http://192.168.77.9:8200/device.xml",
		"http://192.168.77.8:8200/device.xml":  "", // somebody else, whom this machine would call
		"https://192.168.77.9:8200/device.xml": "",
		"http://home/device.xml":               "",
	} {
		m, err := parse([]byte("HTTP/1.1 200 OK\r\nX-Malla-Node: two\r\nUSN: " + device + "\r\nLOCATION: " + location + "\r\n\r\n"))
		if err != nil {
			t.Fatal(err)
		}
		if got := s.described(m, from); got != want {
			t.Errorf("with %s another machine is at %q, want %q", location, got, want)
		}
	}
}
