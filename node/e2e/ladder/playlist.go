package ladder

import (
	"cmp"
	"fmt"
	"io/fs"
	"math"
	"path"
	"regexp"
	"strconv"
	"strings"
)

// A playlist is a file of RFC 8216, with its addresses resolved to names in the folder.
type playlist struct {
	name     string
	tags     []tag
	init     string
	segments []segment
}

// A tag is a line that starts with #EXT.
type tag struct {
	name, value string
	attributes  map[string]string // without quotes
	file        string            // that its URI or the next line names
}

// A segment is an entry of a media playlist.
type segment struct {
	file           string
	start, seconds float64 // by EXTINF
	offset         int     // of data in the file
	data           []byte
}

var attributePattern = regexp.MustCompile(`([A-Z0-9-]+)=("[^"]*"|[^",]*)`)

// readPlaylist also reads the segments.
func readPlaylist(folder fs.FS, name string) (*playlist, error) {
	text, err := fs.ReadFile(folder, name)
	if err != nil {
		return nil, err
	}
	if !strings.HasPrefix(string(text), "#EXTM3U") {
		return nil, fmt.Errorf("%s does not start with #EXTM3U", name)
	}

	p := &playlist{name: name}
	var pending []tag // since the last address
	for line := range strings.Lines(string(text)) {
		line = strings.TrimSpace(line)
		switch {
		case strings.HasPrefix(line, "#EXT"):
			t := parseTag(name, line)
			p.tags, pending = append(p.tags, t), append(pending, t)
		case line == "" || line[0] == '#':
		case len(pending) > 0 && pending[len(pending)-1].name == "EXT-X-STREAM-INF":
			p.tags[len(p.tags)-1].file, pending = resolve(name, line), nil
		default:
			if err := p.addSegment(folder, resolve(name, line), pending); err != nil {
				return nil, fmt.Errorf("%s: %w", name, err)
			}
			pending = nil
		}
	}
	p.init = p.first("EXT-X-MAP").file
	return p, nil
}

func parseTag(in, line string) tag {
	t := tag{attributes: map[string]string{}}
	t.name, t.value, _ = strings.Cut(line[1:], ":")
	for _, found := range attributePattern.FindAllStringSubmatch(t.value, -1) {
		t.attributes[found[1]] = strings.Trim(found[2], `"`)
	}
	if uri := t.attributes["URI"]; uri != "" {
		t.file = resolve(in, uri)
	}
	return t
}

// resolve returns the file that an address in another file names. An absolute address gives a name that cannot be opened.
func resolve(in, address string) string {
	if strings.HasPrefix(address, "/") || strings.Contains(address, ":") {
		return address
	}
	return path.Join(path.Dir(in), address)
}

func (p *playlist) addSegment(folder fs.FS, file string, tags []tag) (err error) {
	s := segment{file: file, start: p.seconds()}
	if s.data, err = fs.ReadFile(folder, file); err != nil {
		return err
	}
	for _, t := range tags {
		switch t.name {
		case "EXTINF":
			seconds, _, _ := strings.Cut(t.value, ",")
			s.seconds = number(seconds)
		case "EXT-X-BYTERANGE":
			length, offset, hasOffset := strings.Cut(t.value, "@")
			s.offset = int(number(offset))
			if last := len(p.segments) - 1; !hasOffset && last >= 0 {
				s.offset = p.segments[last].offset + len(p.segments[last].data)
			}
			end := s.offset + int(number(length))
			if end > len(s.data) {
				return fmt.Errorf("the range %s exceeds the %d bytes of %s", t.value, len(s.data), file)
			}
			s.data = s.data[s.offset:end:end]
		}
	}
	if s.seconds <= 0 {
		return fmt.Errorf("%s has no duration", file)
	}
	p.segments = append(p.segments, s)
	return nil
}

func (p *playlist) all(name string) (found []tag) {
	for _, t := range p.tags {
		if t.name == name {
			found = append(found, t)
		}
	}
	return found
}

// first returns the zero tag if there is none.
func (p *playlist) first(name string) tag { return append(p.all(name), tag{})[0] }

func (p *playlist) target() float64 { return number(p.first("EXT-X-TARGETDURATION").value) }

func (p *playlist) seconds() float64 {
	if len(p.segments) == 0 {
		return 0
	}
	last := p.segments[len(p.segments)-1]
	return last.start + last.seconds
}

// average returns the bits per second of all segments.
func (p *playlist) average() float64 {
	size := 0
	for _, s := range p.segments {
		size += len(s.data)
	}
	return 8 * float64(size) / p.seconds()
}

// peak returns the most bits per second of any run of segments that lasts 0.5 to 1.5 target durations (RFC 8216, 4.1).
func (p *playlist) peak() (most float64) {
	target := p.target()
	for i := range p.segments {
		size, seconds := 0, 0.0
		for _, s := range p.segments[i:] {
			size, seconds = size+len(s.data), seconds+s.seconds
			if seconds >= target/2 && seconds <= 1.5*target {
				most = max(most, 8*float64(size)/seconds)
			}
		}
	}
	return cmp.Or(most, p.average())
}

// number reads a decimal or a fraction. Anything else is 0.
func number(text string) float64 {
	if above, below, isFraction := strings.Cut(text, "/"); isFraction {
		return number(above) / math.Max(1, number(below))
	}
	n, _ := strconv.ParseFloat(text, 64)
	return n
}
