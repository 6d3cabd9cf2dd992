package library

import (
	"slices"
	"strconv"
	"strings"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/endpoint"
	"malla/node/library"
)

func (c call) listPlaylists() error {
	list := api.PlaylistList{Playlists: []api.Playlist{}}
	for p := range c.Library().Playlists() {
		list.Playlists = append(list.Playlists, c.playlistOf(p, false))
	}
	return c.SendJSON(list)
}

func (c call) showPlaylist() error {
	p, err := c.Library().Playlist(c.Param("id"))
	if err != nil {
		return err
	}
	return c.SendJSON(c.playlistOf(&p, true))
}

func (c call) addPlaylist() error {
	if c.isPlaylistFile() {
		return c.importPlaylist()
	}
	var ask api.NewPlaylist
	if err := c.ReadLongJSON(&ask, endpoint.MaxListBody); err != nil {
		return err
	}
	p, err := c.newPlaylist(ask)
	if err != nil {
		return err
	}
	return c.sendPlaylistJSON(&p, nil)
}

func (c call) newPlaylist(ask api.NewPlaylist) (state.Playlist, error) {
	name := strings.TrimSpace(ask.Name)
	if ask.Rules != nil {
		if len(ask.Media) > 0 {
			return state.Playlist{}, state.InvalidField("media", "cannot be combined with rules: send only one of them")
		}
		return c.Library().AddSmartPlaylist(name, state.Rules(*ask.Rules))
	}
	found, err := c.Library().ItemsOf("media", ask.Media)
	if err != nil {
		return state.Playlist{}, err
	}
	return c.Library().AddPlaylist(name, found)
}

func (c call) sendPlaylistJSON(p *state.Playlist, missing []string) error {
	made := c.playlistOf(p, true)
	made.Missing = missing
	return c.SendJSON(made)
}

func (c call) changePlaylist() error {
	var ask api.PlaylistChange
	if err := c.ReadLongJSON(&ask, endpoint.MaxListBody); err != nil {
		return err
	}
	change := state.EditPlaylist{ID: state.PlaylistID(c.Param("id")), Owner: c.UserID(), At: c.Env.Now().UTC()}
	if ask.Name != nil {
		change.Name = new(strings.TrimSpace(*ask.Name))
	}
	if ask.Rules != nil {
		change.Rules = new(state.Rules(*ask.Rules))
	}
	add := ask.Add
	if ask.Media != nil {
		change.Clear, add = true, slices.Concat(*ask.Media, ask.Add)
	}
	var err error
	if change.Add, err = c.Library().ItemsOf("add", add); err != nil {
		return err
	}
	if change.Remove, err = entryNumbers("remove", ask.Remove); err != nil {
		return err
	}
	if change.Move, err = entryNumbers("move", ask.Move); err != nil {
		return err
	}
	switch ask.After {
	case "":
	case "first":
		change.After = new(uint64(0))
	default:
		after, err := entryNumbers("after", []string{ask.After})
		if err != nil {
			return err
		}
		change.After = &after[0]
	}
	if err := c.Library().EditPlaylist(change); err != nil {
		return err
	}
	p, err := c.Library().Playlist(string(change.ID))
	if err != nil {
		return err
	}
	return c.SendJSON(c.playlistOf(&p, true))
}

func (c call) removePlaylist() error {
	return endpoint.Commit(c, state.RemovePlaylist{ID: state.PlaylistID(c.Param("id")), Owner: c.UserID()})
}

func (c call) playlistOf(p *state.Playlist, whole bool) api.Playlist {
	wire := api.Playlist{
		ID:        string(p.ID),
		Name:      p.Name,
		Owner:     c.Library().OtherUserName(p.Owner),
		CreatedAt: api.WireTime(p.CreatedAt),
		UpdatedAt: api.WireTime(p.ChangedAt),
		Waiting:   c.View().PlaylistWaits(p.ID),
	}
	if p.Rules != nil {
		if wire.Rules = new(api.Rules(*p.Rules)); !whole {
			return wire
		}
	}
	pictured := map[state.AlbumKey]bool{}
	for n, m := range c.Library().Entries(p) {
		wire.Count++
		wire.Duration += m.Content.Duration
		if whole {
			wire.Entries = append(wire.Entries, api.Entry{ID: strconv.FormatUint(n, 10), Item: c.viewer.Item(m)})
		}
		if wire.Poster == "" && m.Looks.Has(state.Poster) {
			wire.Poster = c.Items.Media(m).Poster
		}
		if k := m.StoredAlbumKey(); len(wire.Posters) < mosaicSize && wire.Count <= mosaicEntries && !pictured[k] {
			if poster := endpoint.PosterPath(m, library.ImagesOf(c.View(), m).Poster()); poster != "" {
				wire.Posters, pictured[k] = append(wire.Posters, poster), k.Album != ""
			}
		}
	}
	return wire
}

// The cover of a playlist has the images of several albums or videos, from among its first entries.
const (
	mosaicSize    = 4
	mosaicEntries = 50
)

func entryNumbers(field string, ids []string) ([]uint64, error) {
	var numbers []uint64
	for _, id := range ids {
		n, err := strconv.ParseUint(id, 10, 64)
		if err != nil || n == 0 {
			return nil, state.InvalidField(field, "must be entry ids from GET /playlists/{id}")
		}
		numbers = append(numbers, n)
	}
	return numbers, nil
}
