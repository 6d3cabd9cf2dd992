package subsonic

import (
	"strconv"

	"malla/cluster/state"
)

func (c *Call) playlist(p *state.Playlist, whole bool) *Element {
	entries, seconds, cover := list{}, 0.0, any(nil)
	for _, m := range c.User.Entries(p) {
		if m.Content.Kind != "audio" {
			continue
		}
		if cover == nil {
			cover = c.cover(m)
		}
		seconds += m.Content.Duration
		entries = append(entries, c.song("entry", m))
	}
	owner, _ := c.User.View().User(p.Owner)
	node := el("playlist", "id", string(p.ID), "name", p.Name, "owner", owner.Name, "public", false, "songCount",
		len(entries), "duration", int(seconds), "created", p.CreatedAt, "changed", p.ChangedAt, "coverArt", cover)
	if whole {
		node.add("entry", entries)
	}
	return node
}

func (c *Call) getPlaylists() (*Element, error) {
	all := list{}
	for p := range c.User.Playlists() {
		all = append(all, c.playlist(p, false))
	}
	return el("playlists", "playlist", all), nil
}

func (c *Call) getPlaylist() (*Element, error) {
	p, err := lookUp(c, "id", c.User.Playlist)
	if err != nil {
		return nil, err
	}
	return c.playlist(&p, true), nil
}

// createPlaylist creates a playlist, or replaces the songs of an existing one.
func (c *Call) createPlaylist() (*Element, error) {
	songs, err := c.User.ItemsOf("songId", c.Args["songId"])
	if err != nil {
		return nil, err
	}
	id := c.Args.Get("playlistId")
	if id == "" {
		name, err := c.required("name")
		if err != nil {
			return nil, err
		}
		p, err := c.User.AddPlaylist(name, songs)
		if err != nil {
			return nil, err
		}
		return c.playlist(&p, true), nil
	}
	if err := c.User.EditPlaylist(state.EditPlaylist{ID: state.PlaylistID(id), Owner: c.User.ID, Clear: true, Add: songs, At: c.User.Now().UTC()}); err != nil {
		return nil, err
	}
	p, err := c.User.Playlist(id)
	if err != nil {
		return nil, err
	}
	return c.playlist(&p, true), nil
}

func (c *Call) updatePlaylist() (*Element, error) {
	p, err := lookUp(c, "playlistId", c.User.Playlist)
	if err != nil {
		return nil, err
	}
	change := state.EditPlaylist{ID: p.ID, Owner: c.User.ID, At: c.User.Now().UTC()}
	if name := c.Args.Get("name"); name != "" {
		change.Name = &name
	}
	if change.Add, err = c.User.ItemsOf("songIdToAdd", c.Args["songIdToAdd"]); err != nil {
		return nil, err
	}
	var numbers []uint64 // numbers of the entries that the app sees
	for n, m := range c.User.Entries(&p) {
		if m.Content.Kind == "audio" {
			numbers = append(numbers, n)
		}
	}
	for _, index := range c.Args["songIndexToRemove"] {
		if i, err := strconv.Atoi(index); err == nil && i >= 0 && i < len(numbers) {
			change.Remove = append(change.Remove, numbers[i])
		}
	}
	return nil, c.User.EditPlaylist(change)
}

func (c *Call) deletePlaylist() (*Element, error) {
	id, err := c.required("id")
	if err != nil {
		return nil, err
	}
	_, err = c.User.Propose(state.RemovePlaylist{ID: state.PlaylistID(id), Owner: c.User.ID})
	return nil, err
}
