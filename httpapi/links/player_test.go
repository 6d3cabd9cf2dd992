package links_test

import (
	"net/url"
	"strings"
	"testing"
	"time"

	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func TestEmbeddingNeedsTheOwnersChoice(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	song := r.AddSong("ana", "song.mp3", nil)
	link, token := r.AddShare("ana", api.NewShare{Media: []string{song}})
	change := func(terms api.ShareTerms) *apitest.Reply {
		return r.Do(apitest.Request{Method: "PATCH", Path: "/shares/" + link.ID, As: "ana", Body: terms})
	}
	described := func() api.Embedded {
		return apitest.Read[api.Embedded](visit(r, "/oembed?url="+url.QueryEscape(link.Page)).Want(200))
	}
	unknown := visit(r, strings.Replace(link.Player, token, strings.Repeat("x", 32), 1))
	wantNotice := func(player string) {
		t.Helper()
		if got := visit(r, player); got.Status != 404 || string(got.Body) != string(unknown.Body) {
			t.Errorf("got %d and %d bytes, want 404 and the notice for an unknown link", got.Status, len(got.Body))
		}
	}
	wantNotice(link.Player)
	if got := described(); got.Type != "link" || got.HTML != "" {
		t.Errorf("got %+v, want a plain link", got)
	}

	if got := apitest.Read[api.Share](change(api.ShareTerms{Embed: new(true)}).Want(200)); !got.Embed || got.Player != "" {
		t.Errorf("got %+v, want embed and no addresses", got)
	}
	if got := apitest.LinkPageData(t, visit(r, link.Player).Want(200)); len(got.Items) != 1 || described().Type != "rich" {
		t.Errorf("got %+v and %+v, want the song in a player", got, described())
	}
	change(api.ShareTerms{Password: new(apitest.Password)}).Refused(400, "embed")
	change(api.ShareTerms{Downloads: new(3)}).Refused(400, "embed")
	change(api.ShareTerms{Embed: new(false), Downloads: new(3)}).Want(200)
	wantNotice(link.Player)
	change(api.ShareTerms{Embed: new(true)}).Refused(400, "embed")

	inbox := api.NewShare{Inbox: true, ShareTerms: api.ShareTerms{Embed: new(true), Room: new(int64(1))}}
	r.Do(apitest.Request{Method: "POST", Path: "/shares", As: "ana", Body: inbox}).Refused(400, "embed")

	ask := api.NewShare{Media: []string{song}, ShareTerms: api.ShareTerms{Embed: new(true)}}
	revoked, _ := r.AddShare("ana", ask)
	expired, _ := r.AddShare("ana", ask)
	apitest.Step("DELETE", "/shares/"+revoked.ID, "ana", nil)(r)
	wantNotice(revoked.Player)
	r.Clock.Advance(8 * 24 * time.Hour)
	wantNotice(expired.Player)
}

func TestEmbeddingGetsItsAddressesWithTheLink(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	song, other := r.AddSong("ana", "song.mp3", nil), r.AddSong("ana", "other.mp3", nil)
	one := apitest.Read[api.Shared](r.Do(apitest.Request{Method: "POST", Path: "/share/" + song, As: "ana"}).Want(200))
	visit(r, one.Stream).Want(200)
	visit(r, one.Poster).Want(404)
	r.AddPreviews(song)
	visit(r, one.Poster).Want(200)
	if one.Manifest != "" {
		t.Errorf("got the manifest %s, want none without a ladder", one.Manifest)
	}
	if both, _ := r.AddShare("ana", api.NewShare{Media: []string{song, other}}); both.LinkAddresses != (api.LinkAddresses{Player: both.Page + "/player"}) {
		t.Errorf("got %+v for two files, want only the player", both.LinkAddresses)
	}
}

func TestEmbeddingIsDescribedByOEmbed(t *testing.T) {
	r := apitest.New(t)
	addLadder(r, "film", ladderFiles("picture"))
	link, _ := r.AddShare("ana", api.NewShare{Media: []string{"film"}, ShareTerms: api.ShareTerms{Embed: new(true), Title: new(`"><b>`)}})
	for query, want := range map[string][2]int{"": {640, 480}, "&maxwidth=400": {400, 300}, "&maxwidth=400&maxheight=150": {200, 150}} {
		for _, address := range []string{link.Page, link.Player} {
			got := apitest.Read[api.Embedded](visit(r, "/oembed?url="+url.QueryEscape(address)+query).Want(200))
			if got.Type != "video" || [2]int{got.PlayerWidth, got.PlayerHeight} != want {
				t.Errorf("%q: got %+v, want a video of %v", query, got, want)
			}
			apitest.WantParts(t, got.HTML, `<iframe src="`+link.Player+`" title="&#34;&gt;&lt;b&gt;"`)
		}
	}
}
