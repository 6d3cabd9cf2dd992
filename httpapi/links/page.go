package links

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"image/jpeg"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/endpoint"
	"malla/node/library"
	"malla/node/library/catalog"
	"malla/node/media"
	"malla/web"
)

// Page is the data shown on the page of a link. Programs may read it there too.
type Page struct {
	Title     string    `json:"title"`
	By        string    `json:"by"`                  // name of the owner
	ExpiresAt time.Time `json:"expires_at,omitzero"` // omitted if the link never expires
	Items     []Item    `json:"items"`
	Counted   bool      `json:"counted,omitempty"` // playing or saving counts towards the download limit
	All       string    `json:"all,omitempty"`     // URL of a zip file with all items
	Locked    bool      `json:"locked,omitempty"`  // a password is required; no other field is set
	Inbox     bool      `json:"inbox,omitempty"`   // the link accepts uploads
	Room      int64     `json:"room,omitempty"`    // bytes that may still be uploaded
}

// Item is the public description of an item: only what is needed to play it. Its URLs are below the
// link's URL.
type Item struct {
	ID       string  `json:"id"`
	Name     string  `json:"name"`
	Kind     string  `json:"kind"`
	Type     string  `json:"type"`
	Codecs   string  `json:"codecs,omitempty"`
	UseHLS   bool    `json:"use_hls,omitempty"`
	Size     int64   `json:"size"`
	Duration float64 `json:"duration"`
	Title    string  `json:"title"`
	Artist   string  `json:"artist,omitempty"`
	Album    string  `json:"album,omitempty"`
	URL      string  `json:"url"`
	Poster   string  `json:"poster,omitempty"`
	Thumbs   string  `json:"thumbs,omitempty"`
	Waveform string  `json:"waveform,omitempty"`

	Audiobook bool `json:"audiobook,omitempty"`
}

func (c Call) itemOf(token string, m *state.Media) Item {
	song, below := m.Song(), endpoint.LinkPath+token
	item := Item{
		ID:        string(m.ID),
		Name:      m.Name,
		Kind:      m.Content.Kind,
		Type:      m.Content.Type,
		Codecs:    c.Env.Codecs(m.Content),
		UseHLS:    library.NeedsStream(m),
		Size:      m.Size(),
		Duration:  m.Content.Duration,
		Title:     c.Library().Title(m),
		Artist:    song.Artist,
		Album:     song.Album,
		URL:       below + "/media/" + string(m.ID),
		Audiobook: catalog.IsBook(c.View(), m),
	}
	if m.IsLadder() { // visitors see a film, which can only be streamed
		item.Kind, item.UseHLS = "video", true
	}
	item.Poster = endpoint.PosterPath(m, library.ArtworkOf(c.View(), m))
	if item.Poster != "" {
		item.Poster = below + item.Poster
	}
	for to, part := range map[*string]string{&item.Thumbs: "thumbs.vtt", &item.Waveform: "waveform.json"} {
		if address := endpoint.PreviewPath(m, part); address != "" {
			*to = below + address
		}
	}
	return item
}

// pageOf returns the current contents of the link.
func (c Call) pageOf(token string, link *state.Share) Page {
	o := Page{Title: c.Library().LinkTitle(link), ExpiresAt: api.WireTime(link.ExpiresAt), Items: []Item{}, Counted: link.Downloads > 0}
	if owner, ok := c.View().User(link.Owner); ok {
		o.By = owner.Name
	}
	if o.Inbox = link.Scope == state.Inbox; o.Inbox {
		o.Room = link.SpaceLeft()
	}
	for m := range c.View().LinkedItems(link) {
		o.Items = append(o.Items, c.itemOf(token, m))
	}
	if len(o.Items) > 0 && link.Scope != "" {
		o.All = endpoint.LinkPath + token + "/archive"
	}
	return o
}

// hasContent reports whether the page has any items or accepts uploads.
func (o *Page) hasContent() bool { return len(o.Items) > 0 || o.Inbox }

// linkPage serves the page of a link, or a friendly error page if the link is invalid or empty.
func (c Call) linkPage() error {
	token := c.Param("token")
	link, err := c.FindLink(token)
	if err != nil {
		return c.noLinkPage(err)
	}
	v, err := c.Authorize(&link)
	if errors.Is(err, ErrLocked) {
		return web.Link{Title: "malla", Text: ErrLocked.Detail, Data: `{"locked":true}`}.Write(c.W(), http.StatusUnauthorized)
	}
	if err != nil {
		return c.noLinkPage(err)
	}
	o := c.pageOf(token, &link)
	if !o.hasContent() {
		return c.noLinkPage(state.ErrNoLink)
	}
	if o.Counted && !v.known {
		c.setVisitCookie(v) // so that retrying a download after a node failure is not counted twice
	}
	data, err := json.Marshal(o)
	if err != nil {
		return fmt.Errorf("encode the contents of a link: %w", err)
	}
	page := c.previewOf(token, &link, &o)
	page.Data = string(data)
	return page.Write(c.W(), http.StatusOK)
}

// previewOf returns the link preview for chat apps. It omits the media URL if downloads are
// limited.
func (c Call) previewOf(token string, link *state.Share, o *Page) web.Link {
	base := c.BaseURL()
	page := web.Link{Title: cmp.Or(o.Title, "malla"), Text: "Shared by " + o.By, Address: base + endpoint.LinkPath + token}
	if o.Inbox {
		page.Text = "Send files to " + o.By
	}
	page.Embed = c.oEmbedURL(page.Address)
	if with := firstWithPoster(o.Items); with != nil && link.Password == "" {
		page.Picture = base + posterURL(with.Poster, "640")
	}
	if link.Scope != "" {
		return page
	}
	only := o.Items[0]
	if only.Artist != "" {
		page.Text = library.Isolated(only.Artist) + " · " + page.Text
	}
	if !o.Counted && link.Password == "" && only.Type != media.LadderType {
		page.Kind, page.Type, page.Bytes = only.Kind, only.Type, base+only.URL
	}
	return page
}

// oEmbedURL returns the address that describes the page of a link.
func (c Call) oEmbedURL(page string) string {
	return c.BaseURL() + "/oembed?" + url.Values{"format": {"json"}, "url": {page}}.Encode()
}

// noLinkPage serves the "link not found" page for [state.ErrNoLink], and returns other errors
// unchanged.
func (c Call) noLinkPage(err error) error {
	if !errors.Is(err, state.ErrNoLink) {
		return err
	}
	return web.Link{}.Write(c.W(), http.StatusNotFound)
}

// errorPage serves an error page to browsers that reveals nothing about the node. The page
// reloads itself if the error is temporary.
func errorPage(c endpoint.Request, p *api.Problem) bool { return writeErrorPage(c, p, web.Link{}) }

func writeErrorPage(c endpoint.Request, p *api.Problem, page web.Link) bool {
	if !strings.Contains(c.R().Header.Get("Accept"), "text/html") {
		return false
	}
	page.Title, page.Text, page.Data = "This link cannot be opened", "Ask the person who sent it to you.", `{"refused":"never"}`
	if again := c.W().Header().Get("Retry-After"); again != "" {
		page.Title, page.Text, page.Data = "This link cannot be opened at the moment", "This page will retry automatically.", `{"refused":"later"}`
		c.W().Header().Set("Refresh", again)
	}
	return page.Write(c.W(), p.Status) == nil
}

func firstWithPoster(items []Item) *Item {
	if i := slices.IndexFunc(items, func(item Item) bool { return item.Poster != "" }); i >= 0 {
		return &items[i]
	}
	return nil
}

// posterURL returns the URL of a poster in the given size.
func posterURL(poster, size string) string { return poster + "&size=" + size }

// oEmbed describes the link named by ?url=. Only the end of that URL matters; the rest depends on
// how the client reached the mesh.
func (c Call) oEmbed() error {
	if format := c.Query("format"); format != "" && format != "json" {
		return api.StatusProblem(http.StatusNotImplemented, "only the JSON format is supported")
	}
	asked, err := url.Parse(c.Query("url"))
	page := ""
	if err == nil {
		page = strings.TrimSuffix(asked.Path, PlayerPath)
	}
	if !strings.HasSuffix(path.Dir(page), strings.TrimSuffix(endpoint.LinkPath, "/")) {
		return state.InvalidField("url", "must be the address of a public link")
	}
	token := path.Base(page)
	link, err := c.FindLink(token)
	if err != nil {
		return err
	}
	if _, err := c.Authorize(&link); err != nil {
		return err
	}
	o := c.pageOf(token, &link)
	if !o.hasContent() {
		return state.ErrNoLink
	}
	e := api.Embedded{Version: "1.0", Type: "link", Title: cmp.Or(o.Title, "malla"), Author: o.By, Provider: "malla", Home: c.BaseURL()}
	if with := firstWithPoster(o.Items); with != nil {
		c.addThumbnail(&e, with)
	}
	if link.Embed {
		c.addPlayer(&e, token, &o.Items[0])
	}
	return c.SendJSON(e)
}

// addThumbnail adds the item's largest poster that fits maxwidth and maxheight.
func (c Call) addThumbnail(e *api.Embedded, item *Item) {
	m, ok := c.View().Media(state.MediaID(item.ID))
	if !ok {
		return
	}
	for _, size := range []string{"640", "320", "160"} {
		data, err := c.ReadPoster(&m, size)
		if err != nil {
			continue // the preview works without an image
		}
		picture, err := jpeg.DecodeConfig(bytes.NewReader(data))
		if err == nil && c.fits("maxwidth", picture.Width) && c.fits("maxheight", picture.Height) {
			e.Picture, e.Width, e.Height = c.BaseURL()+posterURL(item.Poster, size), picture.Width, picture.Height
			return
		}
	}
}

// fits reports whether pixels is within the limit in the named query parameter.
func (c Call) fits(name string, pixels int) bool {
	most, err := strconv.Atoi(c.Query(name))
	return err != nil || pixels <= most
}
