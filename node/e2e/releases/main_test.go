// These tests check what every release promises: the legacy API, old data, and backups.
package releases_test

import (
	"testing"

	"malla/node/e2e"
)

func TestMain(m *testing.M) { e2e.Main(m) }
