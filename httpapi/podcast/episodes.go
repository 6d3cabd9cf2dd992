package podcast

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"path"
	"strings"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/endpoint"
	"malla/httpapi/links"
	"malla/node/library"
)

// Paths below the page of a public link. Podcast apps keep no cookies and work only with URLs, so
// the feed URL is the secret. It expires with the link.
const (
	Name          = "feed"
	episodePath   = "/episodes/"
	coverPath     = "/covers/"
	feedCoverName = "feed.jpg"
	episodeRate   = 192 // kbit/s of transcoded episodes
)

// An episode describes the file that podcast apps get for an item.
type episode struct {
	ext, contentType string
	bytes            int64
	transcoded       bool // transcoded on the fly
}

// directTypes lists the content types that every podcast app plays, with their allowed codecs and
// file extension.
var directTypes = map[string]struct{ film, sound, ending string }{
	"audio/mpeg": {"", "mp3", ".mp3"}, "audio/mp4": {"", "aac", ".m4a"}, "video/mp4": {"h264", "aac", ".mp4"},
}

// episodeOf returns how an item is served as an episode. It returns false if the item is neither
// audio nor video, or needs transcoding and has no audio.
func (c call) episodeOf(m *state.Media) (e episode, ok bool) {
	if m.Content.Kind != "audio" && m.Content.Kind != "video" {
		return e, false
	}
	if as, plain := directTypes[m.Content.Type]; plain && hasOnly(m, as.film, as.sound) {
		return episode{ext: as.ending, contentType: m.Content.Type, bytes: m.Content.Blob.Size}, true
	}
	sound, err := c.openMP3(m)
	if err != nil {
		return e, false
	}
	defer sound.Close()
	return episode{ext: ".mp3", contentType: "audio/mpeg", bytes: sound.Size(), transcoded: true}, true
}

// hasOnly reports whether all video and audio streams of an item use the given codecs.
func hasOnly(m *state.Media, film, sound string) bool {
	for s := range library.Tracks(m) {
		if s.Type == "video" && s.Codec != film || s.Type == "audio" && s.Codec != sound {
			return false
		}
	}
	return true
}

func (c call) openMP3(m *state.Media) (blobs.Reader, error) {
	return c.OpenAudio(*m, new("mp3"), episodeRate, 0)
}

// feedLink returns the link named in the URL. Podcast apps send its password with every request,
// by HTTP Basic.
func (c call) feedLink() (state.Share, links.Visitor, error) {
	link, err := c.FindLink(c.Param("token"))
	if err != nil {
		return link, links.Visitor{}, err
	}
	v, err := c.Authorize(&link)
	if errors.Is(err, links.ErrLocked) {
		c.W().Header().Set("WWW-Authenticate", `Basic realm="malla", charset="UTF-8"`)
	}
	return link, v, err
}

// serveFeed serves a public link as an RSS feed.
func (c call) serveFeed() error {
	link, _, err := c.feedLink()
	if err != nil {
		return err
	}
	if link.Scope == state.Inbox {
		return state.ErrNoLink
	}
	page := c.BaseURL() + endpoint.LinkPath + c.Param("token")
	f := Feed{Title: cmp.Or(c.Library().LinkTitle(&link), "malla"), Page: page, Address: page + "/" + Name, Cover: page + coverPath + feedCoverName}
	if owner, ok := c.View().User(link.Owner); ok {
		f.Author, f.Text = owner.Name, "Shared by "+owner.Name
	}
	there := map[state.MediaID]bool{}
	for m := range c.View().LinkedItems(&link) {
		e, ok := c.episodeOf(m)
		if !ok || there[m.ID] {
			continue
		}
		there[m.ID] = true
		song := m.Song()
		entry := Entry{
			ID: string(m.ID), Title: c.Library().Title(m), Author: song.Artist, Text: song.Album, Came: m.CreatedAt, Seconds: m.Content.Duration,
			Address: page + episodePath + string(m.ID) + e.ext, Type: e.contentType, Bytes: e.bytes,
		}
		if version := library.PictureVersion(c.View(), m); version != "" {
			entry.Cover = page + coverPath + string(m.ID) + ".jpg?v=" + version
		}
		f.Entries = append(f.Entries, entry)
	}
	text, err := Write(f, c.Env.Now())
	if err != nil {
		return err
	}
	h := c.W().Header()
	h.Set("Content-Type", "application/rss+xml; charset=utf-8")
	h.Set("Cache-Control", "private, no-cache")
	h.Set("ETag", fmt.Sprintf(`"%x"`, sha256.Sum256(text)))
	c.SendContent(text)
	return nil
}

// serveEpisode serves an episode: the original file, or its audio as MP3.
func (c call) serveEpisode() error {
	link, m, v, err := c.feedItem()
	if err != nil {
		return err
	}
	e, ok := c.episodeOf(&m)
	if !ok || e.ext != path.Ext(c.Param("name")) {
		return state.ErrNoLink
	}
	if !e.transcoded {
		return c.SendLinked(&link, m, v)
	}
	sound, err := c.openMP3(&m)
	if err != nil {
		return err
	}
	defer sound.Close()
	afterwards, err := c.CountDownload(&link, v)
	if err != nil {
		return err
	}
	as := m
	as.Content.Type = e.contentType
	as.Name = strings.TrimSuffix(m.Name, path.Ext(m.Name)) + e.ext
	how := endpoint.SendOptions{Embed: true, Allowed: c.StillAllows(link.ID, m.ID), ETag: m.Content.Blob.SHA256.String() + "-mp3"}
	if err := c.SendAudio(as, sound, how); err != nil {
		return err
	}
	afterwards()
	return nil
}

// feedItem returns the item named by the last element of an episode or cover URL.
func (c call) feedItem() (state.Share, state.Media, links.Visitor, error) {
	link, v, err := c.feedLink()
	if err != nil {
		return link, state.Media{}, v, err
	}
	name := c.Param("name")
	m, ok := c.View().LinkedItem(&link, state.MediaID(strings.TrimSuffix(name, path.Ext(name))))
	if !ok {
		return link, m, v, state.ErrNoLink
	}
	return link, m, v, nil
}
