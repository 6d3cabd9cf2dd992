package links

import (
	"errors"
	"net/url"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/httpapi/auth"
	"malla/httpapi/endpoint"
	"malla/node/library"
)

// FindLink returns the link for a token. Every link route looks up its link here, and finds items
// only through it.
func (c Call) FindLink(token string) (link state.Share, err error) {
	c.W().Header().Set("X-Robots-Tag", "noindex")
	id, ok := auth.ShareIDOf(token)
	good, err := c.TrySecret(token, func() bool {
		found := false
		if ok {
			link, found = c.View().Link(id, c.Env.Now())
		}
		return found
	})
	if err == nil && !good {
		err = state.ErrNoLink
	}
	return link, err
}

// linkedItem returns the item named in the URL, if the link gives the visitor access to it.
func (c Call) linkedItem() (state.Share, state.Media, Visitor, error) {
	link, err := c.FindLink(c.Param("token"))
	if err != nil {
		return link, state.Media{}, Visitor{}, err
	}
	v, err := c.Authorize(&link)
	if err != nil {
		return link, state.Media{}, v, err
	}
	m, ok := c.View().LinkedItem(&link, state.MediaID(c.Param("ref")))
	if !ok {
		return link, m, v, state.ErrNoLink
	}
	return link, m, v, nil
}

// StillAllows returns a function that reports whether the link still gives access to item in a later
// view.
func (c Call) StillAllows(link state.ShareID, item state.MediaID) func(*state.View) bool {
	return func(view *state.View) bool {
		now, ok := view.Link(link, c.Env.Now())
		if ok {
			_, ok = view.LinkedItem(&now, item)
		}
		return ok
	}
}

// serveItem serves the file of one item of a link.
func (c Call) serveItem() error {
	link, m, v, err := c.linkedItem()
	if err != nil {
		return err
	}
	return c.SendLinked(&link, m, v)
}

// SendLinked sends an item of the link and counts the download.
func (c Call) SendLinked(link *state.Share, m state.Media, v Visitor) error {
	afterwards, err := c.CountDownload(link, v)
	if err != nil {
		return err
	}
	if err := c.SendFile(m, endpoint.SendOptions{Embed: true, Allowed: c.StillAllows(link.ID, m.ID)}); err != nil {
		return err
	}
	afterwards()
	return nil
}

// serveDownload serves a link as a download: its only item, or a zip file of all items.
func (c Call) serveDownload() error {
	c.W().Header().Set("Access-Control-Allow-Origin", "*")
	link, err := c.FindLink(c.Param("token"))
	if err != nil {
		return err
	}
	v, err := c.Authorize(&link)
	if err != nil {
		if errors.Is(err, ErrLocked) {
			c.W().Header().Set("WWW-Authenticate", `Basic realm="malla", charset="UTF-8"`)
		}
		return err
	}
	if link.Scope != "" {
		return c.sendZip(&link, v)
	}
	m, ok := c.View().LinkedItem(&link, link.Media)
	if !ok {
		return state.ErrNoLink
	}
	return c.SendLinked(&link, m, v)
}

// serveArchive serves all items of a link as a zip file.
func (c Call) serveArchive() error {
	link, err := c.FindLink(c.Param("token"))
	if err != nil {
		return err
	}
	v, err := c.Authorize(&link)
	if err != nil {
		return err
	}
	return c.sendZip(&link, v)
}

func (c Call) sendZip(link *state.Share, v Visitor) error {
	var items []state.Media
	for m := range c.View().LinkedItems(link) {
		items = append(items, *m)
	}
	if len(items) == 0 {
		return state.ErrNoLink
	}
	afterwards, err := c.CountDownload(link, v)
	if err != nil {
		return err
	}
	may := endpoint.ArchiveAccess{
		Any: func(view *state.View) bool { _, ok := view.Link(link.ID, c.Env.Now()); return ok },
		One: func(view *state.View, m *state.Media) bool { return c.StillAllows(link.ID, m.ID)(view) },
	}
	if err := c.SendArchive(c.Library().LinkTitle(link), library.FlatExport(items), may); err != nil {
		return err
	}
	afterwards()
	return nil
}

// withItem returns a handler that looks up the item named in the URL and passes it to show.
func withItem(show func(Call, state.Media) error) func(Call) error {
	return func(c Call) error {
		_, m, _, err := c.linkedItem()
		if err != nil {
			return err
		}
		endpoint.AllowAllOrigins(c.W().Header())
		return show(c, m)
	}
}

func (c Call) poster(m state.Media) error { return c.SendPoster(m, c.Query("size")) }

func (c Call) thumbs(m state.Media) error { return c.SendThumbs(m, c.Param("n")) }

// hls sends a part of an item's stream. Audio and video count as a download, playlists and texts do not.
func (c Call) hls() error {
	link, m, v, err := c.linkedItem()
	if err != nil {
		return err
	}
	part, query, afterwards := strings.TrimPrefix(c.Param("part"), "/"), url.Values{}, func() {}
	if _, err := c.R().Cookie(visitCookie); err != nil && (link.Downloads > 0 || link.Password != "") {
		c.bind(&link, v, query)
	}
	if strings.HasSuffix(part, ".m4s") || strings.HasSuffix(part, ".mp4") {
		if afterwards, err = c.CountDownload(&link, v); err != nil {
			return err
		}
	}
	how := endpoint.SendOptions{Embed: true, Allowed: c.StillAllows(link.ID, m.ID), Public: c.cacheTime(&link)}
	if err := c.SendStream(m, part, query, how); err != nil {
		return err
	}
	afterwards()
	return nil
}

// cacheTime returns how long a CDN may keep the segments of a link: a year, but not beyond its expiry.
func (c Call) cacheTime(link *state.Share) time.Duration {
	const year = 365 * 24 * time.Hour
	switch {
	case !link.CDN:
		return 0
	case link.ExpiresAt.IsZero():
		return year
	}
	return min(year, link.ExpiresAt.Sub(c.Env.Now()))
}
