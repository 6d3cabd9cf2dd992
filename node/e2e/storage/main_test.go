// These tests check that files survive interrupted uploads, bad disks and lost nodes.
package storage_test

import (
	"testing"

	"malla/node/e2e"
)

func TestMain(m *testing.M) { e2e.Main(m) }
