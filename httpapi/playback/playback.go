package playback

import (
	"math"
	"strings"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/library"
)

func (c call) playback() error {
	m, err := c.Library().Playable(c.Param("ref"))
	if err != nil {
		return err
	}
	canCopy, speed := false, 0.0
	if c.StreamStatus != nil {
		canCopy, speed = c.StreamStatus(m)
	}
	player := library.Player{Supports: strings.Split(c.Query("supports"), ","), Quality: c.Query("quality")}
	method, reasons := player.Method(&m, canCopy)
	answer := api.Playback{Method: method}
	best := c.Library().BestVersion(&m, func(version *state.Media) bool {
		how, _ := player.Method(version, false)
		return how == library.Direct
	})
	if best.ID != m.ID {
		answer.Version = new(c.viewer.Item(best))
	}
	for _, r := range reasons {
		answer.Reasons = append(answer.Reasons, api.PlaybackReason(r))
	}
	if method == library.Transcode {
		answer.Speed = math.Ceil(speed*100) / 100
	}
	return c.SendJSON(answer)
}
