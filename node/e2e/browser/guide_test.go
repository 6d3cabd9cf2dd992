package browser_test

import (
	"context"
	"fmt"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

// countClicks lets the page count presses of the mouse in clicks.
const countClicks = `window.clicks = 0, addEventListener('pointerdown', () => { clicks += 1; }, true), true`

// signIn signs in at an address of the page, with the password that all users of the tests have.
func signIn(t *testing.T, page context.Context, address, user string) {
	t.Helper()
	do(t, page, "sign in as "+user, chromedp.Navigate(address), paste("#login-user", user), paste("#login-pass", "correct horse"),
		click("#login-submit"), visible("#app-view"))
	eval[bool](t, page, listen)
}

// signedInAsAdmin is like signedIn, for the administrator root, on Home.
func signedInAsAdmin(t *testing.T) (nd *nodetest.Node, page context.Context, root *httpapi.Client) {
	t.Helper()
	t.Parallel()
	suite.Chromium(t)
	nd, page = nodetest.New(t, 1).Node(0), browser(t)
	root = nd.Admin()
	signIn(t, page, nd.PageURL(), "root")
	return nd, page, root
}

// createAccount fills in the form of a setup or invitation link. It takes one click.
func createAccount(t *testing.T, page context.Context, link, user, password string) {
	t.Helper()
	do(t, page, "open the link", chromedp.Navigate(link), visible("#setup-user"))
	eval[bool](t, page, listen)
	eval[bool](t, page, countClicks)
	do(t, page, "create the account", chromedp.SendKeys(chromedp.CSS("#setup-user"), user), chromedp.SendKeys(chromedp.CSS("#setup-pass"), password), click("#setup-submit"))
}

func directory(name string) chromedp.CSS {
	return chromedp.CSS(fmt.Sprintf(`#directories [data-directory=%q]`, name))
}

func TestGuideLeadsToAPlayingFilmAndAGuestInFewClicks(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	suite.Chromium(t)
	nd, page, top := nodetest.New(t, 1).Node(0), browser(t), t.TempDir()
	e2e.WriteOld(t, filepath.Join(top, "mnt", "nas", "media", "Films", "Heat (1995).mp4"), e2e.Generated(t, "long.mp4"))
	e2e.WriteOld(t, filepath.Join(top, "mnt", "nas", "media", "Dark", "Dark S01E01.mp4"), e2e.Generated(t, "film.mp4"))
	e2e.WriteOld(t, filepath.Join(top, "mnt", "nas", "media", "Music", "dusk.wav"), tune("Dusk", "Tide", "Blue Hour", "1"))
	setup, _ := nd.SetupURL()
	createAccount(t, page, setup, "root", "correct horse")
	do(t, page, "skip converting", click("#guide-next"))
	do(t, page, "add a folder that is three levels down", click("#guide-folder"), visible(directory("/")), visible("#sheet-dir:focus"), chromedp.KeyEvent(top),
		visible(chromedp.CSS(fmt.Sprintf(`#directories[data-path=%q]`, top))), click(directory("mnt")), click(directory("nas")), click(directory("media")), visible(directory("Films")),
		click(confirm), hidden("#sheet"))
	const heat = `#shelf-films [data-name="Heat (1995).mp4"]`
	do(t, page, "see Home fill, and play the film", present(`#shelf-series [data-collection="Dark"]`), present(`#shelf-albums [data-collection="Blue Hour"]`), click(heat+` [data-action="play"]`))
	moves(t, page, "#video-player")
	toFilm := eval[int](t, page, `clicks`)
	if toFilm > 8 {
		t.Errorf("got %d clicks to the film, want at most 8", toFilm)
	}

	do(t, page, "invite people", click("#video-close"), absent("#scans"), click("#guide-invite"), visible("#guide-link"))
	toLink := eval[int](t, page, `clicks`) - toFilm
	guest := browser(t)
	createAccount(t, guest, eval[string](t, page, `document.querySelector('#guide-link').value`), "maria", "correct horse")
	do(t, guest, "see the film", visible(`#home [data-name="Heat (1995).mp4"]`))
	if n := toLink + eval[int](t, guest, `clicks`); n > 4 {
		t.Errorf("got %d more clicks until the guest sees the film, want at most 4", n)
	}
	do(t, guest, "find it under Films, without a guide", absent("#guide"), click(shelf("films")), visible(in("Heat (1995).mp4", "open")))

	do(t, page, "let only invited people sign up", chromedp.SetValue(chromedp.CSS("#guide-signup"), "invite"))
	isTrue(t, page, "that is saved", `said.includes('Settings saved')`)
	eval[bool](t, page, `(list => { list.value = 'open'; return list.dispatchEvent(new Event('change')); })(document.querySelector('#guide-signup'))`)
	do(t, page, "decline to open it again", visible(confirm), click("#sheet [data-close]"), hidden("#sheet"))
	becomes(t, page, "the saved value is back", `document.querySelector('#guide-signup').value`, "invite")
	if _, err := nd.Client().Login(t.Context(), "maria", "correct horse"); err != nil {
		t.Errorf("maria cannot sign in: %v", err)
	}
	do(t, page, "finish", click("#guide-next"), visible(`#guide [data-action="add-machine"]`), click("#guide-next"), absent("#guide"))
	noComplaints(t, page)
	do(t, page, "load the page again", chromedp.Reload(), visible("#shelf-new"), absent("#guide"))
}

func TestFolderBrowserRefusesWhatIsNoFolder(t *testing.T) {
	nd, page, root := signedInAsAdmin(t)
	do(t, page, "open the dialog from an empty Home", click("#home-source"), visible(directory("/")))
	usable(t, page, "the folder browser")
	for dir, want := range map[string]string{
		"smb://nas/films": "is a network address", filepath.Join(t.TempDir(), "flims"): "there is no folder", "films": "is not a full path", nd.Data(): "belongs to the system",
	} {
		do(t, page, "add "+dir, chromedp.SetValue(chromedp.CSS("#sheet-dir"), dir), click(confirm))
		mentions(t, page, `#sheet[open] [role="alert"]`, want)
	}
	if all, err := root.Sources(t.Context()); err != nil || len(all) > 0 {
		t.Errorf("got the folders %+v, %v, want none", all, err)
	}

	dir := t.TempDir()
	e2e.WriteOld(t, filepath.Join(dir, "dusk.wav"), tune("Dusk", "", "", ""))
	do(t, page, "add a real folder", chromedp.SetValue(chromedp.CSS("#sheet-dir"), dir), click(confirm), hidden("#sheet"))
	if all, err := root.Sources(t.Context()); err != nil || len(all) != 1 {
		t.Errorf("got the folders %+v, %v, want one", all, err)
	}
	noComplaints(t, page)
}

func TestNodeThatIsDownIsNamedOnHomeAndInThePlayer(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	suite.Chromium(t)
	m, page, dir := nodetest.New(t, 3), browser(t), t.TempDir()
	e2e.WriteOld(t, filepath.Join(dir, "films", "Heat (1995).mp4"), e2e.Generated(t, "long.mp4"))
	m.Node(0).Admin()
	nas, name := m.Node(2), m.Node(2).Name()
	signIn(t, page, m.Node(0).PageURL(), "root")
	do(t, page, "browse another node", click("#home-source"), visible(directory("/")), chromedp.SetValue(chromedp.CSS("#sheet-node"), name),
		chromedp.SetValue(chromedp.CSS("#sheet-dir"), dir), click(directory("films")))
	mentions(t, page, "#directory-about", "1 media file")
	do(t, page, "add its folder", click(confirm), hidden("#sheet"), visible(`#home [data-name="Heat (1995).mp4"]`), absent("#scans"), absent("#mesh-warning"))
	nas.Kill()
	mentions(t, page, "#mesh-warning", name+" has been offline")
	do(t, page, "play its film", click(shelf("films")), present("#library .absent"), click(in("Heat (1995).mp4", "play")))
	mentions(t, page, "#video-failed", "folder on "+name+", which has been offline")
	usable(t, page, "a film that cannot be played")
	nas.Restart()
	do(t, page, "try again once it is back", absent("#library .absent"), click(`#video-failed [data-action="retry"]`), absent("#video-failed"))
	moves(t, page, "#video-player")
	do(t, page, "see that all is well", click("#video-close"), click(link("library")), visible("#home"), absent("#mesh-warning"))
	noComplaints(t, page)
}

func TestBackupIsDownloadedFromThePage(t *testing.T) {
	_, page, root := signedInAsAdmin(t)
	e2e.Upload(t, root, "dusk.wav", tune("Dusk", "Tide", "Blue Hour", "1"))
	do(t, page, "open the section", to("backup"))
	mentions(t, page, "#backup-last", "No backup")
	usable(t, page, "the backup section")
	eval[bool](t, page, listenToSaving)
	do(t, page, "download everything", click("#backup-all"))
	if found, err := chromedp.Run(page, chromedp.Evaluate[bool](`(`+saved+`).then((tar) => tar.includes('Blue Hour'))`, chromedp.EvalAwaitPromise)); err != nil || !found {
		t.Errorf("got %v, %v, want a backup with the song", found, err)
	}
	mentions(t, page, "#backup-last", "The last backup is from")
	noComplaints(t, page)
}
