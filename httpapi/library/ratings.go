package library

import (
	"math"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/items"
	"malla/node/library"
)

func (c call) rateMedia() error { return c.rate(c.Param("ref"), library.User.Rate) }

// rateAlbum handles both albums and artists.
func (c call) rateAlbum() error { return c.rate(c.Param("id"), library.User.RateAlbum) }

func (c call) rateSeries() error { return c.rate(c.Param("id"), library.User.MarkSeries) }

func (c call) rate(ref string, judge func(library.User, string, library.RatingChange) (state.Rating, error)) error {
	var ask api.TasteChange
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	x, err := judge(c.Library(), ref, library.RatingChange{Favourite: ask.Favourite, Rating: ask.Rating, Later: ask.Later, At: ask.At})
	if err != nil {
		return err
	}
	return c.SendJSON(items.UserData(x))
}

// addPlay counts a play. It responds after the play is committed.
func (c call) addPlay() error {
	var ask api.NewPlay
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	var heard *time.Duration
	if ask.Seconds != nil {
		if s := *ask.Seconds; math.IsNaN(s) || s < 0 || s > maxPlayedSeconds {
			return state.InvalidField("seconds", "must be the number of seconds played")
		}
		heard = new(time.Duration(*ask.Seconds * float64(time.Second)))
	}
	m, err := c.Library().Play(c.Param("ref"), ask.At, heard, ask.Count)
	if err != nil {
		return err
	}
	c.Agreed(0)
	return c.SendJSON(items.UserData(c.Library().RatingOf(&m)))
}

const maxPlayedSeconds = 1e9 // seconds
