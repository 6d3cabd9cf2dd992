package browser_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/pquerna/otp/totp"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
)

// looksAfterPeople is an administrator, signed in on the page, who invites bob. Bob makes an
// account, a token for a script and a second factor, and is locked out at last.
func looksAfterPeople(t *testing.T, page context.Context, nd *nodetest.Node) {
	t.Helper()
	value := func(sel string) string {
		return eval[string](t, page, fmt.Sprintf(`document.querySelector(%q).value`, sel))
	}
	typed := func(sel, text string) chromedp.Action[chromedp.Void] {
		return chromedp.SendKeys(chromedp.CSS(sel), text)
	}
	close := click("#sheet .button[data-close]")
	signOut := func() {
		t.Helper()
		do(t, page, "sign out", click("#logout"), visible("#login-user"))
	}

	do(t, page, "invite bob", to("people"), click("#people-invite"), typed("#sheet-note", "Bob"), click(confirm), visible("#one-time-link"))
	invitation := value("#one-time-link")
	mentions(t, page, "#sheet [data-loopback]", "only on this computer")
	do(t, page, "it is listed", close, visible("[data-invitation]"))
	signOut()
	eval[bool](t, page, fmt.Sprintf(`location.hash = new URL(%q).hash, true`, invitation)) // as who pastes it into the open page
	do(t, page, "come by the invitation", typed("#setup-user", "bob"), typed("#setup-pass", "battery staple"),
		click("#setup-submit"), visible("#app-view"))
	eval[bool](t, page, `document.documentElement.id = 'old', new BroadcastChannel('malla.session').postMessage('ana'), true`)
	do(t, page, "begin anew when somebody else signs in beside this tab", absent("#old"), visible("#app-view"))
	eval[bool](t, page, listen)

	do(t, page, "make a token", to("account"), visible("[data-session]"), click("#token-add"), typed("#sheet-name", "cron"), click(`#sheet [value="everything"]`), click(confirm), visible("#new-token"))
	script := nd.Client()
	script.Token = value("#new-token")
	if me, err := script.Me(t.Context()); err != nil || me.Username != "bob" {
		t.Errorf("the token is that of %+v, %v, want Username \"bob\"", me, err)
	}
	do(t, page, "make the password of an app", close, click("#app-add"), typed("#sheet-name", "phone"), click(confirm), visible("#app-password"), visible("#sheet .qr"))
	for _, how := range []url.Values{{"u": {value("#app-user")}, "p": {value("#app-password")}}, {"apiKey": {value("#app-key")}}} {
		if got, want := string(answerAt(t, value("#app-server")+"/rest/tokenInfo?"+how.Encode())), `username="bob"`; !strings.Contains(got, want) {
			t.Errorf("with what the page shows an app gets %s, want %q in it", got, want)
		}
	}
	do(t, page, "close it", close, visible(`[data-app="phone"]`))
	addsAnApp(t, page)
	do(t, page, "turn the second factor on", close, click("#second-on"), visible("#sheet .qr"))
	code := codeOf(t, eval[string](t, page, `document.querySelector('#second-secret').textContent`))
	do(t, page, "show a code", typed("#sheet-code", code), typed("#sheet-password", "battery staple"), click(confirm), visible("#recovery-codes"))
	recovery, _, _ := strings.Cut(eval[string](t, page, `document.querySelector('#recovery-codes').textContent`), "\n")
	do(t, page, "it is on", close, visible("#second-off"))
	noComplaints(t, page)
	signOut()
	eval[bool](t, page, `new BroadcastChannel('malla.session').onmessage = ({data}) => { window.told = data; }, true`)
	do(t, page, "sign in with a code", typed("#login-user", "bob"), typed("#login-pass", "battery staple"), click("#login-submit"),
		visible("#login-code"), typed("#login-code", recovery), click("#login-submit"), visible("#app-view"))
	isTrue(t, page, "the other tabs are told who it is", `window.told === 'bob'`)
	signOut()

	comesByProvider(t, page, nd, signOut)
	televises(t, page, nd)

	limitsSomebody(t, page, script)
	do(t, page, "lock bob out", to("people"),
		click(`[data-user="bob"] [data-action="more"]`), click(`#menu [data-action="lock"]`), visible(`[data-user="bob"][data-state="locked"]`))
	if _, err := script.Me(t.Context()); err == nil {
		t.Error("a script of who is locked out comes in")
	}
	do(t, page, "see what happened to him", click(`[data-user="bob"] [data-action="more"]`), click(`#menu [data-action="audit"]`), visible(`#audit [data-action="everybody"]`), visible(`#audit [data-deed="account_locked"]`))
	do(t, page, "delete his account", click(`[data-user="bob"] [data-action="more"]`), click(`#menu [data-action="delete"]`), click(confirm), absent(`[data-user="bob"]`))
	do(t, page, "and for good", click(`.people-tools [data-choice="deleted"]`), click(`[data-user="bob"] [data-action="more"]`), click(`#menu [data-action="erase"]`), click(confirm), absent(`[data-user="bob"]`))
	eval[bool](t, page, listen)
}

// limitsSomebody says how much bob may have, and deletes for good what he has in the trash.
func limitsSomebody(t *testing.T, page context.Context, bob *httpapi.Client) {
	t.Helper()
	e2e.Upload(t, bob, "old.wav", e2e.Sound(1))
	if _, err := bob.Delete(t.Context(), "old.wav"); err != nil {
		t.Fatal(err)
	}
	has := func(what string, holds func(httpapi.Usage) bool) {
		t.Helper()
		nodetest.Eventually(t, what, func() error {
			if now, err := bob.Usage(t.Context()); err != nil || !holds(now) {
				return fmt.Errorf("%+v, %v", now, err)
			}
			return nil
		})
	}
	more := []chromedp.Action[chromedp.Void]{to("people"), click(`[data-user="bob"] [data-action="more"]`)}
	do(t, page, "give bob a limit", append(more, click(`#menu [data-action="limits"]`), chromedp.SendKeys(chromedp.CSS("#sheet-bytes"), "1.5"), click(confirm), hidden("#sheet"))...)
	has("bob has a limit", func(now httpapi.Usage) bool {
		return now.Bytes.Limit != nil && *now.Bytes.Limit == 1.5e9 && now.Trash > 0
	})
	do(t, page, "free his trash", append(more, click(`#menu [data-action="free"]`), click(confirm), hidden("#sheet"))...)
	has("his trash is free", func(now httpapi.Usage) bool { return now.Trash == 0 && now.Bytes.Used == 0 })
}

// comesByProvider has the administrator connect an account that they have elsewhere, and
// sign in by it. Before that it opens nothing.
func comesByProvider(t *testing.T, page context.Context, nd *nodetest.Node, signOut func()) {
	t.Helper()
	p := startProvider(t, nd.PageURL()+"/auth/provider/callback")
	signIn := func(what, until string) {
		t.Helper()
		do(t, page, what, click("#provider-submit"), chromedp.SendKeys(chromedp.CSS("#username"), p.user), chromedp.SendKeys(chromedp.CSS("#password"), p.password+"\r"), visible(chromedp.CSS(until)))
	}
	nd.Set(nd.Admin(), map[string]any{"oidc_issuer": p.issuer, "oidc_client": p.client, "oidc_secret": p.secret, "oidc_name": "Family"})
	do(t, page, "see the provider", chromedp.Navigate(nd.PageURL()))
	signIn("come without an account", "#auth-notice")
	if said, want :=
		eval[string](t, page, `document.querySelector('#auth-notice').textContent`), "is not linked to a user here"; !strings.Contains(said, want) {
		t.Errorf("who has no account is told %q, want %q in it", said, want)
	}
	do(t, page, "connect it", chromedp.SendKeys(chromedp.CSS("#login-user"), "root"), chromedp.SendKeys(chromedp.CSS("#login-pass"), "correct horse"), click("#login-submit"),
		to("account"), click("#provider-on"), chromedp.SendKeys(chromedp.CSS("#sheet-password"), "correct horse"), click(confirm),
		chromedp.SendKeys(chromedp.CSS("#username"), p.user), chromedp.SendKeys(chromedp.CSS("#password"), p.password+"\r"), visible(".toast"),
		to("account"), visible("#provider-off"))
	signOut()
	signIn("come by it", "#app-view")
	if who, want := eval[string](t, page, `document.querySelector('#session-user').textContent`), "root"; who != want {
		t.Errorf("that is %q, want %q", who, want)
	}
	eval[bool](t, page, listen)
}

// codeOf is what an app with that secret shows now.
func codeOf(t *testing.T, secret string) string {
	t.Helper()
	code, err := totp.GenerateCode(strings.ReplaceAll(secret, " ", ""), time.Now())
	if err != nil {
		t.Fatal(err)
	}
	return code
}

// televises has the administrator choose what televisions show. This node shows them nothing.
func televises(t *testing.T, page context.Context, nd *nodetest.Node) {
	t.Helper()
	do(t, page, "see what televisions show", to("server"), visible("#televisions-show"))
	eval[bool](t, page, `((select) => { select.value = 'user:bob'; return select.dispatchEvent(new Event('change', {bubbles: true})); })(document.querySelector('#televisions-show'))`)
	nodetest.Eventually(t, "televisions show the library of bob", func() error {
		s, err := nd.Admin().Settings(t.Context())
		if err == nil && s.Televisions != "user:bob" {
			err = fmt.Errorf("it is %s", s.Televisions)
		}
		return err
	})
}

// answerAt is what an address answers to who has nothing else.
func answerAt(t *testing.T, address string) []byte {
	t.Helper()
	res, err := http.Get(address)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if err != nil {
		t.Fatal(err)
	}
	return body
}
