package browser_test

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
)

func TestMessagesInPartsAreSpanishOnTheSpanishPage(t *testing.T) {
	nd, page, _ := signedIn(t)
	isTrue(t, page, "the English page loads no Spanish", `!performance.getEntriesByType('resource').some(({name}) => /(\/|-)es\.js/.test(name))`)
	do(t, page, "choose Spanish, with modules that the test can reach", chromedp.Navigate(nd.PageURL()+"/app/settings?part=look&modules"),
		click(`[data-choice="es"]`), present(`html[lang="es"]`))

	const localised = `import(new URL('nodetext.js', document.querySelector('script[type=module]').src)).then((module) => module.localised(%q))`
	for _, row := range []struct{ what, message, want string }{
		{"a list", "No node can convert this now: nas.local is paused; attic is switched off; and 2 more.",
			"Ningún nodo puede convertir esto ahora: nas.local está en pausa; attic está apagado; y 2 más."},
		{"messages within messages", `The original was kept: the result differs. Audio track 2 has lost its tag "title".`,
			`Se conservó el original: el resultado es distinto. La pista de audio 2 ha perdido su etiqueta "title".`},
		{"percentages", "The original was kept: the result has 95 % of its size, and may have at most 80 %.",
			"Se conservó el original: el resultado ocupa el 95 % de su tamaño, y el máximo es el 80 %."},
		{"two sentences", "Some files are missing from their folder. Some files are on the node nas, which is offline.",
			"Faltan algunos archivos en su carpeta. Algunos archivos están en el nodo nas, que está desconectado."},
		{"a file's name stays", "Music for Airports: 1.mp3 is not in the library: The file is empty.",
			"Music for Airports: 1.mp3 no está en la biblioteca: El archivo está vacío."},
		{"a node's name stays", "video", "video"},
		{"FFmpeg's words stay", "Invalid data found when processing input", "Invalid data found when processing input"},
	} {
		got, err := chromedp.Run(page, chromedp.Evaluate[string](fmt.Sprintf(localised, row.message), chromedp.EvalAwaitPromise))
		if err != nil || got != row.want {
			t.Errorf("%s: got %q, %v, want %q", row.what, got, err, row.want)
		}
	}
}
