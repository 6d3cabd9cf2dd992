package playback

import (
	"malla/httpapi/api"
	"malla/node/library"
)

func (c call) listSegments() error {
	m, err := c.Library().Playable(c.Param("ref"))
	if err != nil {
		return err
	}
	list := api.MediaSegments{Segments: []api.MediaSegment{}}
	for _, s := range library.Segments(c, &m) {
		list.Segments = append(list.Segments, api.MediaSegment(s))
	}
	return c.SendJSON(list)
}
