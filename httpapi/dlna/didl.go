package dlna

import (
	"fmt"
	"path"
	"strings"

	"malla/cluster/state"
	"malla/node/library"
	"malla/node/library/catalog"
)

// A didl builds a list of objects in DIDL-Lite (ContentDirectory:1, section 2.8).
type didl struct {
	*content
	base    string // base URL at which the TV reaches this node
	samsung bool   // the client is a Samsung TV
	b       strings.Builder
	count   int
}

func (d *didl) text() string {
	return `<DIDL-Lite xmlns="urn:schemas-upnp-org:metadata-1-0/DIDL-Lite/" xmlns:dc="http://purl.org/dc/elements/1.1/" xmlns:upnp="urn:schemas-upnp-org:metadata-1-0/upnp/" xmlns:dlna="urn:schemas-dlna-org:metadata-1-0/">` +
		d.b.String() + "</DIDL-Lite>"
}

// tag writes an element, unless text is empty.
func (d *didl) tag(name, text string) {
	if text != "" {
		fmt.Fprintf(&d.b, "<%s>%s</%[1]s>", name, escaped(text))
	}
}

func (d *didl) write(parent, id string, e *entry) {
	d.count++
	kind, more := "container", ` searchable="1"`
	if e.item != nil {
		kind, more = "item", ""
	}
	fmt.Fprintf(&d.b, `<%s id="%s" parentID="%s" restricted="1"%s>`, kind, escaped(id), escaped(parent), more)
	d.tag("dc:title", e.title)
	d.tag("upnp:class", e.class)
	if m := e.item; m != nil {
		d.item(m)
	} else {
		d.tag("dc:creator", e.albumArtist)
		d.tag("upnp:artist", e.albumArtist)
		d.cover(e.cover)
	}
	fmt.Fprintf(&d.b, "</%s>", kind)
}

func (d *didl) item(m *state.Media) {
	if m.Content.Kind == "audio" {
		s := m.Song()
		d.tag("dc:creator", s.Artist)
		d.tag("upnp:artist", s.Artist)
		d.tag("upnp:album", s.Album)
		for _, genre := range state.SplitNames(s.Genre) {
			d.tag("upnp:genre", genre)
		}
		if s.Track > 0 {
			d.tag("upnp:originalTrackNumber", fmt.Sprint(s.Track))
		}
		if s.Year > 0 {
			d.tag("dc:date", fmt.Sprintf("%04d-01-01", s.Year))
		}
	} else if t := catalog.TitleOf(d.view, m); t.Year > 0 {
		d.tag("dc:date", fmt.Sprintf("%04d-01-01", t.Year))
	}
	d.cover(coverArt{"item", m})
	size := fmt.Sprintf(` size="%d"`, m.Content.Blob.Size)
	if m.Within != nil {
		size = "" // unknown until the cue track is extracted
	}
	d.resource(m, originalFormat(m, d.samsung), "/file/"+string(m.ID)+path.Ext(library.FileName(m.Name, m.Content.Type)), size)
	if f, ok := transcodedFormat(m); ok {
		d.resource(m, f, "/whole/"+string(m.ID)+f.ext, "")
	}
}

// resource writes a res element for one format of an item.
func (d *didl) resource(m *state.Media, f format, address, more string) {
	fmt.Fprintf(&d.b, `<res protocolInfo="http-get:*:%s:%s"%s`, escaped(f.mimeType), f.features(), more)
	if m.Content.Duration > 0 {
		fmt.Fprintf(&d.b, ` duration="%s"`, formatDuration(m.Content.Duration))
	}
	for s := range library.Tracks(m) {
		if s.Type == "video" && !f.transcoded && s.Width > 0 {
			fmt.Fprintf(&d.b, ` resolution="%dx%d"`, s.Width, s.Height)
			break
		}
	}
	fmt.Fprintf(&d.b, ">%s%s</res>", escaped(d.base), escaped(address))
}

// formatDuration formats a duration as H:MM:SS.mmm.
func formatDuration(seconds float64) string {
	ms := int64(seconds * 1000)
	return fmt.Sprintf("%d:%02d:%02d.%03d", ms/3_600_000, ms/60_000%60, ms/1000%60, ms%1000)
}

// cover writes the URL of the cover art, if there is any.
func (d *didl) cover(p coverArt) {
	if p.item == nil {
		return
	}
	if m := p.posterItem(d.view); m.Looks.Has(state.Poster) {
		fmt.Fprintf(&d.b, `<upnp:albumArtURI dlna:profileID="JPEG_SM">%s/cover/%s/%s.jpg?v=%s</upnp:albumArtURI>`,
			escaped(d.base), p.of, p.item.ID, m.Looks.Pack.Ref.Short())
	}
}

// posterItem returns the item whose poster is used.
func (p coverArt) posterItem(view *state.View) *state.Media {
	switch p.of {
	case "album":
		return library.ArtworkOf(view, library.ImagesOf(view, p.item).Of(catalog.OfAlbum))
	case "series":
		return library.ImagesOf(view, p.item).Series()
	}
	return library.ArtworkOf(view, p.item)
}

// A format is a format in which an item is served.
type format struct {
	mimeType   string // MIME type
	profile    string // DLNA profile name, or "" if there is none
	ext        string
	transcoded bool // transcoded, not the original file
}

// features returns the DLNA content features of a format: TVs may seek to any byte and buffer ahead
// (DLNA Guidelines, section 7.4.1.3).
func (f format) features() string {
	made, profile := 0, ""
	if f.transcoded {
		made = 1
	}
	if f.profile != "" {
		profile = "DLNA.ORG_PN=" + f.profile + ";"
	}
	return fmt.Sprintf("%sDLNA.ORG_OP=01;DLNA.ORG_CI=%d;DLNA.ORG_FLAGS=01700000000000000000000000000000", profile, made)
}

// originalFormat returns the format of the original file. Samsung TVs use their own MIME type for
// Matroska.
func originalFormat(m *state.Media, samsung bool) format {
	f := format{mimeType: m.Content.Type}
	if samsung && f.mimeType == "video/x-matroska" {
		f.mimeType = "video/x-mkv"
	}
	if f.mimeType == "audio/mpeg" {
		f.profile = "MP3"
	}
	return f
}

// maxTranscodeSeconds is the maximum duration, in seconds, of audio that is transcoded for TVs.
const maxTranscodeSeconds = 1800

// transcodedFormat returns the transcoded format that every TV plays, and reports whether it is offered
// for m.
func transcodedFormat(m *state.Media) (format, bool) {
	switch {
	case m.Content.Kind == "video":
		return format{mimeType: "video/mpeg", profile: "AVC_TS_HP_HD_AAC_MULT5_ISO", ext: ".ts", transcoded: true}, true
	case m.Within != nil || m.Content.Type == "audio/mpeg" || m.Content.Duration > maxTranscodeSeconds:
		return format{}, false
	}
	return format{mimeType: "audio/vnd.dlna.adts", profile: "AAC_ADTS_320", ext: ".aac", transcoded: true}, true
}
