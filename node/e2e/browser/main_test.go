// These tests check the web page in real browsers.
package browser_test

import (
	"testing"

	"malla/node/e2e"
)

func TestMain(m *testing.M) {
	defer chromiums.close()
	e2e.Main(m)
}
