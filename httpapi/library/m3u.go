package library

import (
	"mime"
	"slices"

	"malla/httpapi/endpoint"
	"malla/node/library/m3u"
)

// playlistTypes are the MIME types of playlist files. The format is detected from the content.
var playlistTypes = []string{
	"audio/x-mpegurl", "audio/mpegurl", "application/vnd.apple.mpegurl", "application/x-mpegurl",
	"audio/x-scpls", "application/pls+xml", "application/xspf+xml", "application/vnd.ms-wpl", "video/x-ms-asf", "audio/x-ms-wax", "video/x-ms-wvx",
}

// isPlaylistFile reports whether the request body is a playlist file.
func (c call) isPlaylistFile() bool {
	kind, _, _ := mime.ParseMediaType(c.R().Header.Get("Content-Type"))
	return slices.Contains(playlistTypes, kind)
}

// importPlaylist creates a playlist from a file, and reports the entries that are not in the
// library.
func (c call) importPlaylist() error {
	data, err := c.ReadBody(endpoint.MaxListBody)
	if err != nil {
		return err
	}
	p, missing, err := m3u.Import(c.Library(), c.Query("name"), data)
	if err != nil {
		return err
	}
	return c.sendPlaylistJSON(&p, missing)
}

// exportPlaylist sends a playlist as an M3U file.
func (c call) exportPlaylist() error {
	name, data, err := m3u.Export(c.Library(), c.Param("id"))
	if err != nil {
		return err
	}
	h := c.W().Header()
	h.Set("Content-Type", "audio/x-mpegurl; charset=utf-8")
	h.Set("Content-Disposition", endpoint.ContentDisposition("attachment", name))
	h.Set("Cache-Control", "no-store")
	c.W().Write(data) // an error only means that the client is gone
	return nil
}
