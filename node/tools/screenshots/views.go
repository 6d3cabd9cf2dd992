package main

import (
	"bytes"
	"context"
	"fmt"
	"image"
	"image/draw"
	"image/png"
	"os"
	"path/filepath"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"malla/node/tools/browser"
)

// A look is a screen, its colours and a language.
type look struct {
	name          string
	width, height int
	theme         string
	language      string
}

var looks = []look{
	{"desktop", 1440, 900, "light", "en"}, {"dark", 1440, 900, "dark", "en"}, {"phone", 390, 844, "light", "en"}, {"phone-dark", 390, 844, "dark", "en"},
	{"desktop-es", 1440, 900, "light", "es"},
	{"dark-es", 1440, 900, "dark", "es"},
	{"phone-es", 390, 844, "light", "es"},
	{"phone-dark-es", 390, 844, "dark", "es"},
}

// A view is an address of the page, and what is done there before it is looked at.
type view struct {
	name, address string // name: also that of its mock-up
	presses       []string
	there         string // selects what is there once the page shows it
}

const (
	library = "/app/library?show="
	debussy = `[data-collection="Suite bergamasque"] a`
	moon    = `[data-name^="03 Clair"] [data-action=play]`
	general = `[data-name^="The General"] [data-action=open]`
)

var views = []view{
	{"home", "/", nil, `#home .shelf`},
	{"albums", library + "albums", nil, `#library .art`},
	{"album", library + "albums&q=suite", []string{debussy, moon}, `#audio-bar .wave`},
	{"artists", library + "artists", nil, `#library .art`},
	{"artist", library + "artists&q=clara", []string{`#library a`}, `#top`},
	{"songs", library + "songs", nil, `#library .art`},
	{"chosen", library + "songs", []string{`#library [aria-posinset="2"] .item-check`, `#library [aria-posinset="4"] .item-check`}, `#selection-count`},
	{"playing", library + "songs&q=clair", []string{moon, `#audio-large`}, `#words [aria-current]`},
	{"books", library + "books", nil, `#library .art`},
	{"films", library + "films", nil, `#library .art`},
	{"film", library + "films&q=general", []string{general}, `#scenes image`},
	{"watching", library + "films&q=general", []string{general, `#collection [data-action=play]`}, `.watching #audio-seek:enabled`},
	{"series", library + "series", []string{`#library a`}, `.item-note bdi:not(:empty)`},
	{"trash", library + "trash", nil, `#trash .art`},
	{"folders", library + "folders&folder=Films/The General (1926)", nil, `#folder-files`},
	{"history", library + "history", nil, `#library .art`},
	{"playlists", library + "playlists", []string{`#library a`}, `#collection`},
	{"everything", library + "everything", nil, `#library .art`},
	{"search", "/app/search?q=masque", nil, `#quotes`},
	{"states", library + "later", nil, `.empty`},
	{"convert", library + "films&q=general", []string{general, `#collection [data-action=convert]`}, `#comparison[data-state=shown]`},
	{"conversions", "/app/conversions", nil, `#jobs [data-job]`},
	{"guide", "/app/settings", []string{`#guide-open`}, `#convert-pick`},
	{"guide-media", "/app/settings", []string{`#guide-open`, `#guide-next`}, `#guide-folder`},
	{"guide-folder", "/app/settings", []string{`#guide-open`, `#guide-next`, `#guide-folder`, `[data-directory="/"]`}, `[data-action=up]`},
	{"guide-people", "/app/settings", []string{`#guide-open`, `button[data-step=people]`}, `#guide-signup`},
	{"guide-machine", "/app/settings", []string{`#guide-open`, `button[data-step=machine]`}, `#guide [data-action=add-machine]`},
	{"share", library + "films", []string{`#library-more`, `#menu [data-action=open]`, `#recipients [value=everyone]`}, `#signup-open`},
	{"backup", "/app/settings?part=backup", nil, `#backup-all`},
	{"unknown", "/app/flims", nil, `#unknown`},
	{"settings", "/app/settings", nil, `#home-new`},
	{"account", "/app/settings?part=account", nil, `#password-change`},
	{"dashboard", "/app/dashboard", nil, `#node-cards [data-node]:nth-child(3)`},
	{"tv", "/app/settings?part=look", []string{`#television`, `.brand`}, `#home .shelf`}, // last: the browser remembers it
}

// crowds is seen where a hundred nodes are shown.
var crowds = []view{{"crowd", "/app/dashboard", nil, `[data-spot=node-100]`}}

// write writes a picture of each view.
func (l look) write(ctx context.Context, url string, o options, views []view) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Minute)
	defer cancel()
	p, err := browser.Open(ctx, url, user, password, l.width, l.height)
	if err != nil {
		return err
	}
	defer p.Close()
	isPhone := l.width < 500
	screen := chromedp.EmulateViewport(int64(l.width), int64(l.height))
	if isPhone {
		screen = chromedp.EmulateViewport(int64(l.width), int64(l.height), chromedp.EmulateScale(2), chromedp.EmulateMobile, chromedp.EmulateTouch)
	}
	if err := p.Do(screen, l.colours); err != nil {
		return err
	}
	if _, err := browser.Tell[bool](p, fmt.Sprintf(`localStorage.setItem('malla.language', %q), true`, l.language)); err != nil {
		return err
	}
	for _, v := range views {
		name := v.name + "-" + l.name
		if !o.only.MatchString(name) || v.name == "tv" && isPhone {
			continue
		}
		picture, err := v.picture(p, url)
		if err == nil && o.mockups != "" {
			picture, err = withMockup(p, picture, filepath.Join(o.mockups, v.name+".html"))
		}
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		path := filepath.Join(o.to, name+".png")
		if err := os.WriteFile(path, picture, 0o644); err != nil {
			return err
		}
		fmt.Println(path)
	}
	return nil
}

// colours has the browser prefer those of the look.
func (l look) colours(ctx context.Context, t *chromedp.Target) (chromedp.Void, error) {
	_, err := cdp.Call(ctx, t, emulation.SetEmulatedMedia,
		emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: l.theme}}})
	return chromedp.Void{}, err
}

// settled is true when nothing moves and all pictures in sight are there.
const settled = `!document.querySelector('[aria-busy=true]') &&
	document.getAnimations().every((a) => a.playState !== 'running' || a.effect.getTiming().iterations === Infinity) &&
	[...document.images].every((image) => image.complete || !image.checkVisibility() ||
		image.getBoundingClientRect().top > innerHeight || image.getBoundingClientRect().left > innerWidth)`

func (v view) picture(p *browser.Page, url string) ([]byte, error) {
	if err := p.Go(url + v.address); err != nil {
		return nil, err
	}
	if _, err := browser.Tell[bool](p,
		`addEventListener('pagehide', () => { sessionStorage.clear(); localStorage.removeItem('malla.guide'); }), true`); err != nil { // the next view starts afresh
		return nil, err
	}
	for _, selector := range v.presses {
		if err := p.Until(fmt.Sprintf(`(el => el && (el.click(), true))(document.querySelector(%q))`, selector)); err != nil {
			return nil, err
		}
	}
	if err := p.Until(fmt.Sprintf(`document.querySelector(%q)`, v.there)); err != nil {
		return nil, err
	}
	if _, err := browser.Tell[bool](p, `new Promise((done) => setTimeout(() => done(true), 1200))`); err != nil { // it plays a while
		return nil, err
	}
	if err := p.Until(settled); err != nil {
		return nil, err
	}
	return p.Picture()
}

// withMockup places a picture of an HTML file to the right of a PNG, if there is that file.
func withMockup(p *browser.Page, picture []byte, file string) ([]byte, error) {
	file, err := filepath.Abs(file)
	if _, missing := os.Stat(file); err != nil || missing != nil {
		return picture, err
	}
	if err := p.Go("file://" + filepath.ToSlash(file)); err != nil {
		return nil, err
	}
	mockup, err := p.Picture()
	if err != nil {
		return nil, err
	}
	var both *image.RGBA
	for n, data := range [][]byte{picture, mockup} {
		one, err := png.Decode(bytes.NewReader(data))
		if err != nil {
			return nil, err
		}
		const gap = 16 // pixels
		size := one.Bounds().Size()
		if both == nil {
			both = image.NewRGBA(image.Rect(0, 0, 2*size.X+gap, size.Y))
		}
		draw.Draw(both, one.Bounds().Add(image.Pt(n*(size.X+gap), 0)), one, image.Point{}, draw.Src)
	}
	var out bytes.Buffer
	err = png.Encode(&out, both)
	return out.Bytes(), err
}
