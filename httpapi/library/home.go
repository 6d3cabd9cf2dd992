package library

import (
	"malla/httpapi/api"
	"malla/node/library"
)

func (c call) showHome() error { return c.sendRows(c.Library().Home()) }

func (c call) listSections() error {
	return c.SendJSON(api.SectionList{Sections: c.Library().Sections()})
}

func (c call) sendRows(shelves []library.CardRow) error {
	home := api.Home{Shelves: []api.HomeShelf{}}
	for _, s := range shelves {
		shelf := api.HomeShelf{Name: s.Name, Total: s.Total}
		for _, card := range s.Cards {
			shelf.Cards = append(shelf.Cards, c.cardOf(card))
		}
		home.Shelves = append(home.Shelves, shelf)
	}
	return c.SendJSON(home)
}

func (c call) cardOf(card library.Card) (h api.HomeCard) {
	switch {
	case card.Album != nil:
		h.Album = new(c.albumOf(*card.Album))
	case card.Series != nil:
		h.Series = new(c.seriesOf(card.Series))
	case card.Artist != nil:
		h.Artist = new(c.artistOf(*card.Artist))
	case card.Playlist != nil:
		h.Playlist = new(c.playlistOf(card.Playlist, false))
	default:
		h.Media = new(c.viewer.Item(card.File))
	}
	return h
}
