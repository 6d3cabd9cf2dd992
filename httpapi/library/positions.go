package library

import "malla/httpapi/api"

// setPosition saves the caller's playback position. It reaches all nodes within seconds.
func (c call) setPosition() error {
	var ask api.Progressed
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	if ask.Dismissed == nil || ask.Seconds != nil || ask.Seen != nil {
		if err := c.Library().SavePosition(c.Param("ref"), ask.Seconds, ask.Seen); err != nil {
			return err
		}
	}
	if ask.Dismissed != nil {
		if err := c.Library().Dismiss(c.Param("ref"), *ask.Dismissed); err != nil {
			return err
		}
	}
	return c.SendJSON(api.Done{OK: true})
}
