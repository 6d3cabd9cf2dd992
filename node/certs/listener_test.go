package certs

import (
	"io"
	"net"
	"sync"
	"testing"
)

func TestDualListenerPassesOnWhatItAcceptedBeforeItWasClosed(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	door := NewDualListener(l)
	client, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	accepted, err := door.Accept()
	if err != nil {
		t.Fatal(err)
	}
	door.Close()
	io.WriteString(client, "GET")
	client.Close()

	var handshake sync.WaitGroup
	defer handshake.Wait()
	defer door.Plain().Close()
	handshake.Go(func() { accepted.Read(make([]byte, 1)) })
	plain, err := door.Plain().Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer plain.Close()
	if got, err := io.ReadAll(plain); string(got) != "GET" {
		t.Errorf("got %q, %v, want GET", got, err)
	}
}
