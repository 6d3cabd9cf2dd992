package library

import (
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/endpoint"
)

func (c call) editMedia() error {
	var ask api.MediaChange
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	if ask.Guest != nil && *ask.Guest {
		return state.InvalidField("guest", "can only be set to false, which adds the file to your library")
	}
	moves, edits := ask.Path != "" || !ask.WrittenAt.IsZero(), ask.Name != "" || len(ask.Tags) > 0 || ask.Guest != nil
	if !moves && !edits && ask.OriginalID == "" {
		return state.InvalidField("name", "is missing: send a new name, a path, or tags")
	}
	ref := c.Param("ref")
	var m state.Media
	var err error
	if ask.OriginalID != "" {
		m, err = c.Library().SetOriginal(ref, ask.OriginalID, ask.Superseded)
		if err != nil {
			return err
		}
	}
	if edits {
		if m, err = c.Library().Edit(ref, ask.Name, ask.Tags); err != nil {
			return err
		}
		ref = string(m.ID)
	}
	if moves {
		if m, err = c.Library().Move(ref, ask.Path, ask.WrittenAt); err != nil {
			return err
		}
	}
	return c.SendJSON(c.viewer.Item(&m))
}

// editMany edits the listed items that still exist, and returns them.
func (c call) editMany() error {
	var ask api.MediaChanges
	if err := c.ReadLongJSON(&ask, endpoint.MaxListBody); err != nil {
		return err
	}
	found, err := c.Library().EditAll(ask.Media, ask.Tags)
	if err != nil {
		return err
	}
	list := api.MediaList{Objects: []string{}, Items: []api.Media{}}
	for _, m := range found {
		list.Objects, list.Items = append(list.Objects, m.Name), append(list.Items, c.viewer.Item(&m))
	}
	return c.SendJSON(list)
}
