package subsonic

import (
	"cmp"
	"strconv"

	"malla/cluster/state"
	"malla/node/library"
)

// maxVideos limits the result of getVideos, which has no pagination.
const maxVideos = 5_000

func (c *Call) getVideos() (*Element, error) {
	part, err := c.User.Media(library.Query{Whose: state.All, Kind: "video", Limit: maxVideos, NoTotal: true})
	if err != nil {
		return nil, err
	}
	all := list{}
	for _, m := range part.Items {
		if c.User.Versions(m)[0].ID == m.ID { // each part of a film, because Subsonic knows none
			all = append(all, c.song("video", m))
		}
	}
	return el("videos", "video", all), nil
}

// getVideoInfo returns the subtitle and audio tracks of a film.
func (c *Call) getVideoInfo() (*Element, error) {
	m, err := lookUp(c, "id", c.User.Item)
	if err != nil {
		return nil, err
	}
	captions, sounds := list{}, list{}
	for _, one := range library.Captions(c.User.View(), &m) {
		captions = append(captions, el("captions", "id", one.Part, "name", one.Name))
	}
	for s := range library.Tracks(&m) {
		if s.Type == "audio" {
			sounds = append(sounds,
				el("audioTrack", "id", strconv.Itoa(s.Index), "name", cmp.Or(s.Title, s.Language, s.Codec), "languageCode", omitZero(s.Language)))
		}
	}
	return el("videoInfo", "id", string(m.ID), "captions", captions, "audioTrack", sounds, "conversion", list{}), nil
}
