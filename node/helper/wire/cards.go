package wire

import (
	"slices"
	"strings"

	"malla/httpapi/api"
)

// ValidCards returns the results of a helper's graphics cards with every number within its range, and only text that is safe to show.
func ValidCards(foreign []api.Card) []api.Card {
	const mostCards, mostTests, mostLines, fastest = 16, 64, 5, 1e6
	all := []api.Card{}
	for _, card := range foreign[:min(len(foreign), mostCards)] {
		valid := api.Card{Name: Line(card.Name), Driver: Line(card.Driver), Testing: card.Testing, Tests: []api.CardTest{}}
		for _, t := range card.Tests[:min(len(card.Tests), mostTests)] {
			lines := strings.SplitN(t.Reason, "\n", mostLines)
			for i := range lines {
				lines[i] = Line(lines[i])
			}
			t.Encoder, t.Codec, t.Reason, t.FPS = Line(t.Encoder), Line(t.Codec), strings.Join(lines, "\n"), within(t.FPS, fastest)
			t.Cure = api.Cures[t.CureCode]
			if t.Cure == "" { // a helper must not advise the administrator
				t.CureCode = ""
			}
			if slices.Contains(api.CardSteps, t.Step) {
				valid.Tests = append(valid.Tests, t)
			}
		}
		all = append(all, valid)
	}
	return all
}
