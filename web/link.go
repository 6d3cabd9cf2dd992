package web

import (
	"bytes"
	"net/http"
	"strconv"
	"strings"
)

// A Link holds what the page of a public link shows before any script runs, both to people and to
// apps that build link previews. URLs are absolute. Text is plain; the template escapes it.
type Link struct {
	Title   string // "" if there is nothing to show
	Text    string // a one-sentence description
	Address string
	Kind    string // "audio" or "video" for a single item; otherwise ""
	Picture string // image URL, or ""
	Bytes   string // URL of the media file; "" if there are several or access is restricted
	Type    string // content type of that file
	Embed   string // oEmbed URL

	Framed bool // it is the small player, which other sites may frame

	Data string // JSON from which link.js renders the page
}

// Preview returns the Open Graph type of the link.
func (l Link) Preview() string {
	return map[string]string{"audio": "music.song", "video": "video.other"}[l.Kind]
}

// Write sends the page of the link.
func (l Link) Write(w http.ResponseWriter, status int) error {
	var page bytes.Buffer
	if err := theSite().link.Execute(&page, l); err != nil {
		return err
	}
	h := w.Header()
	h.Set("Content-Security-Policy", CSP())
	if l.Framed {
		h.Set("Content-Security-Policy", strings.TrimSuffix(CSP(), noFrames))
		h.Set("Cross-Origin-Resource-Policy", "cross-origin")
	}
	h.Set("Content-Type", contentTypes[".html"])
	h.Set("Cache-Control", "no-store")
	h.Set("Content-Length", strconv.Itoa(page.Len()))
	w.WriteHeader(status)
	w.Write(page.Bytes()) // fails only if the client has disconnected
	return nil
}
