package ssdp

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/textproto"
	"slices"
	"strings"
	"time"
)

// selfHeader is our own header, which identifies the sending machine. Other devices ignore it.
const selfHeader = "X-Malla-Node"

// Values of the NTS header in an announcement.
const (
	alive  = "ssdp:alive"
	byebye = "ssdp:byebye"
)

// A message is a received SSDP message.
type message struct {
	textproto.MIMEHeader
	method string // M-SEARCH or NOTIFY
	answer bool   // it is a response to a search
}

// errNoMessage means that a packet is not an SSDP message.
var errNoMessage = errors.New("not an SSDP message")

const maxMessage = 8 << 10 // bytes

func receive(conn *net.UDPConn) (m message, from netip.AddrPort, err error) {
	buffer := make([]byte, maxMessage)
	n, from, err := conn.ReadFromUDPAddrPort(buffer)
	if err != nil {
		return m, from, err
	}
	m, err = parse(buffer[:n])
	return m, netip.AddrPortFrom(from.Addr().Unmap(), from.Port()), err
}

// parse reads a message. Some programs leave out the empty line at its end.
func parse(data []byte) (m message, err error) {
	r := textproto.NewReader(bufio.NewReader(bytes.NewReader(append(bytes.TrimRight(data, "\r\n"), "\r\n\r\n"...))))
	first, err := r.ReadLine()
	if err != nil {
		return m, errNoMessage
	}
	words := strings.Fields(first)
	switch {
	case len(words) > 1 && strings.HasPrefix(words[0], "HTTP/") && words[1] == "200":
		m.answer = true
	case len(words) == 3 && words[1] == "*" && (words[0] == "M-SEARCH" || words[0] == "NOTIFY"):
		m.method = words[0]
	default:
		return m, errNoMessage
	}
	if m.MIMEHeader, err = r.ReadMIMEHeader(); err != nil {
		return m, errNoMessage
	}
	return m, nil
}

// targets returns the search targets that the device responds to.
func (s *announcer) targets() []string {
	return slices.Concat([]string{"upnp:rootdevice", s.UUID}, s.Types)
}

// usn returns the unique service name for one of the device's targets.
func (s *announcer) usn(target string) string {
	if target == s.UUID {
		return target
	}
	return s.UUID + "::" + target
}

// deviceHeaders returns the headers that describe the device in every message.
func (s *announcer) deviceHeaders(target string) string {
	return fmt.Sprintf("USN: %s\r\nCACHE-CONTROL: max-age=%d\r\nLOCATION: %s\r\nSERVER: %s\r\n%s: %s\r\n\r\n",
		s.usn(target), int(maxAge/time.Second), s.Location(s.network.Prefix.Addr()), s.Server, selfHeader, s.Self)
}

// notify multicasts an alive or byebye notification. Losing one is harmless, because announcements
// are repeated.
func (s *announcer) notify(what string) {
	for _, target := range s.targets() {
		text := fmt.Sprintf("NOTIFY * HTTP/1.1\r\nHOST: %s\r\nNT: %s\r\nNTS: %s\r\n%s", group, target, what, s.deviceHeaders(target))
		if _, err := s.out.WriteToUDP([]byte(text), group); err != nil {
			s.Logger.Debug("cannot send an SSDP announcement", "network", s.network.Prefix, "err", err)
		}
	}
}

// answer responds to a search for the device.
func (s *announcer) answer(m message, from netip.AddrPort) {
	sought := m.Get("St")
	if m.Get("Man") != `"ssdp:discover"` || m.Get(selfHeader) == s.Self {
		return
	}
	for _, target := range s.targets() {
		if sought != "ssdp:all" && sought != target {
			continue
		}
		text := fmt.Sprintf("HTTP/1.1 200 OK\r\nEXT:\r\nDATE: %s\r\nST: %s\r\n%s",
			time.Now().UTC().Format("Mon, 02 Jan 2006 15:04:05 GMT"), target, s.deviceHeaders(target))
		if _, err := s.out.WriteToUDPAddrPort([]byte(text), from); err != nil {
			s.Logger.Debug("cannot send an SSDP response", "to", from, "err", err)
		}
	}
}
