// These tests check served folders, and what a mesh derives from files.
package library_test

import (
	"testing"

	"malla/node/e2e"
)

func TestMain(m *testing.M) { e2e.Main(m) }
