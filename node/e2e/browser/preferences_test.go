package browser_test

import (
	"bytes"
	"fmt"
	"testing"

	"malla/httpapi"
	"malla/httpapi/api"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

func TestPreferencesOfTheAccountInABrowser(t *testing.T) {
	suite.Long(t)
	_, page, ana := signedIn(t)
	film := e2e.OldFilmWith(t, 30, "Castellano")
	if _, err := ana.UploadFile(t.Context(), httpapi.File{Name: "S01E01.mkv", Path: "TV/Dark/S01E01.mkv", Body: bytes.NewReader(film), Size: int64(len(film))}); err != nil {
		t.Fatal(err)
	}
	saved := func(want api.Preferences) {
		t.Helper()
		nodetest.Eventually(t, "the account has the preferences", func() error {
			if got, err := ana.Preferences(t.Context()); err != nil || got != want {
				return fmt.Errorf("got %+v, %v, want %+v", got, err, want)
			}
			return nil
		})
	}
	if _, err := ana.SetPreferences(t.Context(), api.PreferencesChange{AudioLanguage: new("spa"), SubtitleMode: new("always")}); err != nil { // as from a TV
		t.Fatal(err)
	}
	do(t, page, "mark the series", click(shelf("series")), click(`[data-collection="Dark"] a`), click(`.detail [data-action="favourite"]`), present(`.detail [data-action="favourite"][aria-pressed="true"]`))
	if all, err := ana.Series(t.Context(), map[string][]string{"favourite": {"true"}}); err != nil || len(all.Series) != 1 {
		t.Errorf("got the favourites %+v, %v, want the series", all, err)
	}
	do(t, page, "play it", click(in("S01E01.mkv", "play")))
	isTrue(t, page, "it starts in Spanish", `document.querySelector('#choice-sound')?.value === 'a2' && document.querySelector('#choice-captions').value === 's3'`)
	choose(t, page, "captions", "")
	saved(api.Preferences{AudioLanguage: "es", SubtitleMode: "forced"})
	do(t, page, "open the settings", click("#video-close"), to("playing"), visible("#subtitle-language"))
	isTrue(t, page, "choose French", `(select => (select.value = 'fr', select.dispatchEvent(new Event('change'))))(document.querySelector('#subtitle-language'))`)
	saved(api.Preferences{AudioLanguage: "es", SubtitleLanguage: "fr", SubtitleMode: "forced"})
	noComplaints(t, page)
}
