// These tests check other programs as clients and proxies of a mesh.
package clients_test

import (
	"testing"

	"malla/node/e2e"
)

func TestMain(m *testing.M) { e2e.Main(m) }
