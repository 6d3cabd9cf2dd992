package main

import (
	"testing"

	"malla/node/nodetest/suite"
	"malla/node/tools/browser"
)

// TestCrowdShowsTheMissingOneOfAHundred at a glance: it is named first, marked in the
// picture, and shown with what can be done.
func TestCrowdShowsTheMissingOneOfAHundred(t *testing.T) {
	suite.Chromium(t)
	server := crowded()
	defer server.Close()
	for _, width := range []int{1440, 390} {
		page, err := browser.Open(t.Context(), server.URL, user, password, width, 900)
		if err != nil {
			t.Fatal(err)
		}
		defer page.Close()
		if err := page.Go(server.URL + "/app/dashboard"); err != nil {
			t.Fatal(err)
		}
		for _, there := range []string{
			`document.querySelectorAll('#mesh-picture [data-spot]').length === 100`,
			`document.querySelector('#condition h1').textContent.startsWith('node-037 has been offline for ')`,
			`document.querySelector('#node-cards [data-node=node-037] [data-action=forget]')`,
			`document.querySelectorAll('#mesh-picture [data-level=bad]').length === 1`,
			`document.querySelector('#mesh-picture [data-spot=node-037]').getBoundingClientRect().bottom < innerHeight || innerWidth < 500`,
			`document.documentElement.scrollWidth <= innerWidth`,
		} {
			if err := page.Until(there); err != nil {
				t.Errorf("%d pixels wide: %v", width, err)
			}
		}
	}
}
