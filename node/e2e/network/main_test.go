// These tests run the program on machines whose addresses change. Each machine is a network namespace.
package network_test

import (
	"os"
	"testing"

	"malla/node/nodetest/netns"
)

func TestMain(m *testing.M) { os.Exit(netns.Run(m.Run)) }
