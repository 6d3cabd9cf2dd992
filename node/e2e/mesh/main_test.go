// These tests check how nodes join, leave, restart and work apart.
package mesh_test

import (
	"testing"

	"malla/node/e2e"
)

func TestMain(m *testing.M) { e2e.Main(m) }
