package browser_test

import (
	"fmt"
	"testing"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
)

// signupBecomes waits until the setting signup has a value.
func signupBecomes(t *testing.T, admin *httpapi.Client, want string) {
	t.Helper()
	nodetest.Eventually(t, "signup is "+want, func() error {
		if s, err := admin.Settings(t.Context()); err != nil || string(s.Signup) != want {
			return fmt.Errorf("got %q, %v", s.Signup, err)
		}
		return nil
	})
}

func TestFamilyLibraryAsksAndClosesSignUp(t *testing.T) {
	nd, page, root := signedInAsAdmin(t)
	e2e.Upload(t, root, "VID_20260711_183011.mp4", e2e.Generated(t, "film.mp4"))
	ben := nd.User("ben")
	seenByBen := func(want int) {
		t.Helper()
		if list, err := ben.Media(t.Context(), httpapi.MediaQuery{Whose: "all"}); err != nil || len(list.Items) != want {
			t.Errorf("ben sees %d files, %v, want %d", len(list.Items), err, want)
		}
	}
	do(t, page, "choose it", to("people"), click(`[data-user="root"] [data-action="more"]`), click(of("house")), visible(`#signup-open [name="close_signup"]:checked`))
	usable(t, page, "the question")
	seenByBen(0)
	do(t, page, "confirm", click(confirm), hidden("#sheet"))
	signupBecomes(t, root, "invite")
	seenByBen(1)
	noComplaints(t, page)
}

func TestSettingsAreSavedWhenTheyChange(t *testing.T) {
	_, page, root := signedInAsAdmin(t)
	set := func(name, value string) chromedp.Action[chromedp.Void] {
		return chromedp.SetValue(chromedp.CSS("#mesh-"+name), value)
	}
	do(t, page, "enter a wrong value, and then close sign-up", to("server"), visible("#mesh-signup"), set("zone_hours", "night"),
		visible(`#mesh-zone_hours[aria-invalid="true"]`), set("signup", "closed"))
	signupBecomes(t, root, "closed")
	mentions(t, page, `#mesh-settings [role="alert"]`, `Not saved. zone_hours: "night": want two different times`)
	do(t, page, "correct it", set("zone_hours", "22:00-06:00"), absent(`#mesh-settings [role="alert"]`))

	do(t, page, "decline to empty the trash at once", set("trash_keep", "0"), visible(confirm), click("#sheet [data-close]"), hidden("#sheet"))
	becomes(t, page, "the old value is back", `document.querySelector('#mesh-trash_keep').value`, "7")
	do(t, page, "decline to open sign-up", set("signup", "open"), visible(confirm), click("#sheet [data-close]"), hidden("#sheet"))
	do(t, page, "name a provider in three steps", set("oidc_secret", "hush"), set("oidc_issuer", "https://sso.example.org"), visible(`#mesh-oidc_issuer[aria-invalid="true"]`),
		set("oidc_client", "malla"), absent(`#mesh-settings [role="alert"]`))
	eval[bool](t, page, `(field => { field.value = ''; return field.dispatchEvent(new Event('change')); })(document.querySelector('#mesh-oidc_issuer'))`)
	do(t, page, "decline to delete the provider's secret", visible(confirm), click("#sheet [data-close]"), hidden("#sheet"))
	do(t, page, "close the provider's sign-up beside a refused issuer", set("oidc_issuer", "https://other.example.org"), visible(`#mesh-oidc_issuer[aria-invalid="true"]`),
		set("oidc_signup", "closed"))
	do(t, page, "type, and leave the page", chromedp.SendKeys(chromedp.CSS("#mesh-limit_jobs"), "9"), click(link("library")))
	nodetest.Eventually(t, "all of it is saved", func() error {
		s, err := root.Settings(t.Context())
		if err != nil || s.Signup != "closed" || s.OIDCSignup != "closed" || s.OIDCSecret == "" || s.ZoneHours != "22:00-06:00" || s.TrashKeep != 7*86400 || s.LimitJobs == nil || *s.LimitJobs != 9 {
			return fmt.Errorf("got %+v, %v", s, err)
		}
		return nil
	})
	noComplaints(t, page)
}

func TestSharedLibraryFillsTheListsOfThoseOnTheListOfNames(t *testing.T) {
	nd, page, root := signedInAsAdmin(t)
	e2e.Upload(t, root, "Heat (1995).mp4", e2e.Generated(t, "film.mp4"))
	e2e.Upload(t, root, "dusk.wav", tune("Dusk", "Tide", "Blue Hour", "1"))
	nd.User("ben")
	benita, eve, bens := nd.User("benita"), nd.User("eve"), browser(t)
	signIn(t, bens, nd.PageURL()+"/app/library?show=films", "ben")
	do(t, bens, "see no films", visible(".empty"))
	name := func(user string) chromedp.CSS { return chromedp.CSS(fmt.Sprintf(`#recipients [value=%q]`, user)) }
	do(t, page, "choose nobody", click(shelf("films")), click("#library-more"), click(of("open")), visible(name("eve")), click(confirm))
	mentions(t, page, `#sheet [role="alert"]`, "Tick a name")
	do(t, page, "be warned of all users", click(name("everyone")), visible("#signup-open"), click(name("everyone")), absent("#signup-open"))
	do(t, page, "search, and choose two", chromedp.SendKeys(chromedp.CSS("#sheet-user"), "be"), absent(name("eve")), click(name("ben")), click(name("benita")), click(confirm), hidden("#sheet"))
	do(t, bens, "get the films and albums without reloading", visible(in("Heat (1995).mp4", "open")), click(shelf("albums")), visible(collection("Blue Hour")))
	for c, want := range map[*httpapi.Client]int{benita: 2, eve: 0} {
		if list, err := c.Media(t.Context(), httpapi.MediaQuery{Whose: "all"}); err != nil || len(list.Items) != want {
			t.Errorf("got %d files, %v, want %d", len(list.Items), err, want)
		}
	}
	do(t, page, "type a name without ticking it", click("#library-more"), click(of("open")), click(name("benita")), chromedp.SendKeys(chromedp.CSS("#sheet-user"), "eve"), click(confirm))
	mentions(t, page, `#sheet [role="alert"]`, "Tick eve")
	do(t, page, "return to the name", click("#sheet-user"))
	// KeyEvent would submit the form although the page has prevented that.
	if _, err := chromedp.Call(page, input.DispatchKeyEvent, input.DispatchKeyEventParams{Type: "keyDown", Key: "Enter", Text: "\r"}); err != nil {
		t.Fatal(err)
	}
	do(t, page, "share with the name that Enter has ticked, and undo that", visible(name("eve")+":checked"), click(confirm), hidden("#sheet"),
		click(`#toasts > :last-child [data-action="toast"]`))
	isTrue(t, page, "only the new share has ended", `(fetch('/grants').then((answer) => answer.json()).then(({grants}) => { window.users = grants.map(({user}) => user).sort().join(); }),
		window.users === 'ben,benita')`)
	signupBecomes(t, root, "open")
	noComplaints(t, page)
	noComplaints(t, bens)
}

func TestSharingWithAnUnknownNameSharesNothing(t *testing.T) {
	nd, page, ana := signedIn(t)
	e2e.Upload(t, ana, "dusk.wav", tune("Dusk", "Tide", "Blue Hour", "1"))
	ben := nd.User("ben")
	do(t, page, "open the dialog", click(shelf("songs")), click("#library-more"), click(of("open")))
	do(t, page, "tick a name", chromedp.SendKeys(chromedp.CSS("#sheet-user"), "ben"), click(`#recipients [value="ben"]`))
	do(t, page, "and a typo", chromedp.SendKeys(chromedp.CSS("#sheet-user"), "x"), click(`#recipients [value="benx"]`), click(confirm))
	mentions(t, page, `#sheet [role="alert"]`, "has no account here")
	if list, err := ben.Media(t.Context(), httpapi.MediaQuery{Whose: "all"}); err != nil || len(list.Items) != 0 {
		t.Errorf("got %d files, %v, want none", len(list.Items), err)
	}

	do(t, page, "share without the typo", click(`#recipients [value="benx"]`), chromedp.SendKeys(chromedp.CSS("#sheet-user"), "\b"),
		click(confirm), hidden("#sheet"))
	if list, err := ben.Media(t.Context(), httpapi.MediaQuery{Whose: "all"}); err != nil || len(list.Items) != 1 {
		t.Errorf("got %d files, %v, want 1", len(list.Items), err)
	}
}
