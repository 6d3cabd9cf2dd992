package m3u

import (
	"cmp"
	"encoding/xml"
	"io"
	"slices"
	"strconv"
	"strings"

	"malla/node/media/charset"
)

// parse parses a playlist in any supported format and charset.
func parse(data []byte) file {
	text := strings.TrimSpace(strings.NewReplacer("\ufeff", "", "\x00", "", "\r", "\n").Replace(charset.ToUTF8(data, "")))
	first, _, _ := strings.Cut(text, "\n")
	switch {
	case strings.EqualFold(strings.TrimSpace(first), "[playlist]"):
		return readPLS(text)
	case strings.HasPrefix(text, "<"):
		return readXML(text)
	}
	return readM3U(text)
}

func readM3U(text string) (list file) {
	title := ""
	for text := range strings.SplitSeq(text, "\n") {
		text = strings.TrimSpace(text)
		directive, value, _ := strings.Cut(text, ":")
		switch {
		case text == "":
		case strings.EqualFold(directive, "#PLAYLIST"):
			list.name = strings.TrimSpace(value)
		case strings.EqualFold(directive, "#EXTINF"):
			_, title, _ = strings.Cut(value, ",")
		case text[0] != '#':
			list.lines = append(list.lines, line{text, strings.TrimSpace(title)})
			title = ""
		}
	}
	return list
}

// readPLS parses the entries File1=… and Title1=…, in numeric order.
func readPLS(text string) (list file) {
	songs := map[int]line{}
	for text := range strings.SplitSeq(text, "\n") {
		name, value, _ := strings.Cut(text, "=")
		name, value = strings.ToLower(strings.TrimSpace(name)), strings.TrimSpace(value)
		kind := strings.TrimRight(name, "0123456789")
		n, err := strconv.Atoi(name[len(kind):])
		if err != nil {
			continue
		}
		song := songs[n]
		switch kind {
		case "file":
			song.path = value
		case "title":
			song.title = value
		}
		songs[n] = song
	}
	var numbers []int
	for n, song := range songs {
		if song != (line{}) {
			numbers = append(numbers, n)
		}
	}
	slices.Sort(numbers)
	for _, n := range numbers {
		list.lines = append(list.lines, songs[n])
	}
	return list
}

// readXML parses XSPF (xspf.org), which describes songs in elements, and the Windows Media Player
// formats WPL and ASX, which use attributes.
func readXML(text string) (list file) {
	d := xml.NewDecoder(strings.NewReader(text))
	d.Strict, d.Entity = false, xml.HTMLEntity
	d.CharsetReader = func(_ string, in io.Reader) (io.Reader, error) { return in, nil } // already decoded to UTF-8
	var song *track
	element := ""
	for {
		token, err := d.Token()
		if err != nil {
			return list // keep what could be read of a damaged file
		}
		switch one := token.(type) {
		case xml.StartElement:
			switch element = strings.ToLower(one.Name.Local); element {
			case "track", "entry":
				song = &track{}
			case "media":
				list.add(track{attribute(one, "src"), attribute(one, "trackTitle"), attribute(one, "trackArtist")})
			case "ref":
				if song != nil {
					song.path = cmp.Or(song.path, attribute(one, "href"))
				}
			}
		case xml.EndElement:
			if name := strings.ToLower(one.Name.Local); song != nil && (name == "track" || name == "entry") {
				list.add(*song)
				song = nil
			}
			element = ""
		case xml.CharData:
			value := strings.TrimSpace(string(one))
			switch {
			case song == nil && element == "title":
				list.name = cmp.Or(list.name, value)
			case song != nil:
				song.read(element, value)
			}
		}
	}
}

// A track is an entry of an XML playlist.
type track struct{ path, title, artist string }

func (t *track) read(element, value string) {
	switch element {
	case "location":
		t.path = cmp.Or(t.path, value)
	case "title":
		t.title = cmp.Or(t.title, value)
	case "creator", "author":
		t.artist = cmp.Or(t.artist, value)
	}
}

// add appends t, with its title in M3U form.
func (l *file) add(t track) {
	if t.title != "" && t.artist != "" {
		t.title = t.artist + " - " + t.title
	}
	if t.path != "" || t.title != "" {
		l.lines = append(l.lines, line{t.path, t.title})
	}
}

func attribute(e xml.StartElement, name string) string {
	for _, a := range e.Attr {
		if strings.EqualFold(a.Name.Local, name) {
			return strings.TrimSpace(a.Value)
		}
	}
	return ""
}
