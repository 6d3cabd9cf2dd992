package links

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"net/http"
	"strconv"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/endpoint"
	"malla/web"
)

// PlayerPath is the path of the small player, below the page of a link.
const PlayerPath = "/player"

// player serves the small player, the only page that other sites may frame. A link that does not allow embedding has none, and gets
// the same notice as an unknown link.
func (c Call) player() error {
	token := c.Param("token")
	link, err := c.FindLink(token)
	if err != nil && !errors.Is(err, state.ErrNoLink) {
		return err
	}
	var o Page
	if err == nil && link.Embed {
		if _, err := c.Authorize(&link); err != nil {
			return err
		}
		o = c.pageOf(token, &link)
	}
	if len(o.Items) == 0 {
		return web.Link{Framed: true}.Write(c.W(), http.StatusNotFound)
	}

	data, err := json.Marshal(o)
	if err != nil {
		return fmt.Errorf("encode the contents of a link: %w", err)
	}
	page := web.Link{Framed: true, Title: cmp.Or(o.Title, "malla"), Address: c.BaseURL() + endpoint.LinkPath + token, Data: string(data)}
	page.Embed = c.oEmbedURL(page.Address)
	return page.Write(c.W(), http.StatusOK)
}

// playerErrorPage is like errorPage, inside a frame.
func playerErrorPage(c endpoint.Request, p *api.Problem) bool {
	return writeErrorPage(c, p, web.Link{Framed: true})
}

// addPlayer turns the description of a link into that of its player, in the shape of its first video and within maxwidth and maxheight.
func (c Call) addPlayer(e *api.Embedded, token string, first *Item) {
	const usualWidth = 640
	e.Type = "rich"
	if first.Kind == "video" {
		e.Type = "video"
	}
	shape := 16.0 / 9
	m, _ := c.View().Media(state.MediaID(first.ID))
	for s := range m.Content.Streams.All() {
		if e.Type == "video" && s.Type == "video" && s.Width > 0 && s.Height > 0 {
			shape = float64(s.Width) / float64(s.Height)
			break
		}
	}

	width := min(usualWidth, usualWidth*shape, c.limit("maxwidth"), c.limit("maxheight")*shape)
	e.PlayerWidth, e.PlayerHeight = max(1, int(width+0.5)), max(1, int(width/shape+0.5))
	e.HTML = fmt.Sprintf(`<iframe src="%s" title="%s" width="%d" height="%d" allow="fullscreen; picture-in-picture" style="border: 0"></iframe>`,
		html.EscapeString(c.BaseURL()+endpoint.LinkPath+token+PlayerPath), html.EscapeString(e.Title), e.PlayerWidth, e.PlayerHeight)
}

// limit returns the pixels in the named query parameter, or more than any screen has.
func (c Call) limit(name string) float64 {
	most, err := strconv.Atoi(c.Query(name))
	if err != nil || most <= 0 {
		return 1 << 20
	}
	return float64(most)
}
