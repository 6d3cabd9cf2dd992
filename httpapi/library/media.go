package library

import "malla/httpapi/api"

// listMedia lists the library, filtered by ?q=, ?kind=, ?sort=, ?limit= and others.
func (c call) listMedia() error {
	q, err := c.libraryQuery()
	if err != nil {
		return err
	}
	asked, changed := mediaQuery{c.UserID(), c.R().URL.RawQuery}, c.View().MediaChanged()
	if text := c.texts.cachedList(asked, changed); text != nil && !q.Changes() {
		c.SendText("application/json", text)
		return nil
	}
	p, err := c.Library().Media(q)
	if err != nil {
		return err
	}
	text, err := c.texts.list(asked, changed, p, c.viewer.Personal)
	if err != nil {
		return err
	}
	c.SendText("application/json", text)
	return nil
}

// listVersions lists the files that can be played instead of an item, including it.
func (c call) listVersions() error {
	m, err := c.Library().Item(c.Param("ref"))
	if err != nil {
		return err
	}
	list := api.MediaList{Objects: []string{}, Items: []api.Media{}}
	for _, version := range c.Library().Versions(&m) {
		list.Objects, list.Items = append(list.Objects, version.Name), append(list.Items, c.viewer.Item(version))
	}
	return c.SendJSON(list)
}

func (c call) mediaInfo() error {
	m, err := c.viewer.InScope(c.R().URL.Query().Get("film"))
	if err != nil {
		return err
	}
	return c.SendJSON(c.viewer.Item(&m))
}
