package jellyfin

import (
	"strconv"

	"malla/cluster/state"
	"malla/node/library"
)

func (c *call) chaptersOf(m *state.Media) []object {
	all := []object{}
	for _, one := range library.Chapters(c, m) {
		all = append(all, object{"Name": one.Title, "StartPositionTicks": ticks(one.Start), "ImageDateModified": dateOf(m.CreatedAt)})
	}
	return all
}

// segmentTypes maps the types of segments to Jellyfin's names.
var segmentTypes = map[string]string{
	library.IntroSegment: "Intro", library.CreditsSegment: "Outro", library.RecapSegment: "Recap", library.PreviewSegment: "Preview",
}

// listSegments lists the parts of a video that apps offer to skip.
func (c *call) listSegments() error {
	m, err := c.video(c.params[0])
	if err != nil {
		return err
	}
	item, _ := c.login.ref(c.params[0])
	wanted, segments := c.list("includesegmenttypes"), []object{}
	for i, s := range library.Segments(c, &m) {
		if len(wanted) > 0 && !has(wanted, segmentTypes[s.Type]) {
			continue
		}
		segments = append(segments, object{
			"Id": c.login.id(hashedRef(labelRef, "segment", string(m.ID), strconv.Itoa(i))), "ItemId": c.login.id(item),
			"Type": segmentTypes[s.Type], "StartTicks": ticks(s.Start), "EndTicks": ticks(s.End),
		})
	}
	return c.SendJSON(object{"Items": segments, "TotalRecordCount": len(segments), "StartIndex": 0})
}
