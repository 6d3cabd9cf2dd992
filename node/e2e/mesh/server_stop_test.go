package mesh_test

import (
	"bufio"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

func TestStopAnswersAConnectionThatWasJustAccepted(t *testing.T) {
	t.Parallel()
	simnet.Run(t, func(t *testing.T) {
		nd := nodetest.New(t, 1).Node(0)
		addr, dial := strings.TrimPrefix(nd.URL(), "http://"), simnet.Client(t).Transport.(*http.Transport).DialContext
		conn, err := dial(t.Context(), "tcp", addr)
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		if _, err := nd.Client().Version(t.Context()); err != nil { // connections are accepted in order
			t.Fatal(err)
		}
		var stopping sync.WaitGroup
		defer stopping.Wait()
		stopping.Go(nd.Stop)
		nodetest.Eventually(t, "the node refuses connections", func() error {
			if other, err := dial(t.Context(), "tcp", addr); err == nil {
				return errors.Join(errors.New("it accepts them"), other.Close())
			}
			return nil
		})
		fmt.Fprint(conn, "GET /version HTTP/1.1\r\nHost: malla\r\n\r\n")
		res, err := http.ReadResponse(bufio.NewReader(conn), nil)
		if err != nil || res.StatusCode != http.StatusOK {
			t.Fatalf("got %v, %v, want 200", res, err)
		}
		res.Body.Close()
	})
}
