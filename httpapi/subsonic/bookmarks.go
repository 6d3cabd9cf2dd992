package subsonic

import (
	"malla/cluster/state"
	"malla/node/library"
)

const msPerSecond = 1000

func (c *Call) getBookmarks() (*Element, error) {
	all := list{}
	begun, err := c.User.Media(library.Query{Whose: state.All, Begun: true})
	if err != nil {
		return nil, err
	}
	for _, m := range begun.Items {
		if p := c.User.Position(m.ID); p.Seconds > 0 {
			all = append(all, el("bookmark", "position", int64(p.Seconds*msPerSecond), "username", c.Name,
				"comment", "", "created", p.At, "changed", p.At, "entry", c.song("entry", m)))
		}
	}
	return el("bookmarks", "bookmark", all), nil
}

func (c *Call) createBookmark() (*Element, error) {
	return nil, c.setBookmark(float64(c.number("position", 0, maxNumber)) / msPerSecond)
}
func (c *Call) deleteBookmark() (*Element, error) { return nil, c.setBookmark(0) }

func (c *Call) setBookmark(seconds float64) error {
	id, err := c.required("id")
	if err != nil {
		return err
	}
	return c.User.SavePosition(id, &seconds, nil)
}
