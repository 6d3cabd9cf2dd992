package sidecar

import (
	"regexp"
	"slices"
	"strings"
)

const maxNFODepth = 16

// An element is an XML element of an .nfo file.
type element struct {
	name     string // in lower case, without a namespace
	attrs    string // as written
	text     strings.Builder
	children []*element
	closed   bool // its own end tag was found
	cut      bool // the file ends inside it, so its text may be incomplete
	inText   bool // follows other text on its line, as a placeholder in release notes does
}

// An xmlReader builds a tree from the XML that tools and people write. Whatever is not a well-formed tag,
// comment or CDATA section is text. No tag contains a second <, so a stray one cannot hide the next element.
type xmlReader struct {
	top        element    // holds the top-level elements and the text around them
	open       []*element // starts with top
	inText     bool       // the current line has text since its last tag
	unclosed   []string   // the terminators of sections that the rest of the file lacks
	hasProlog  bool       // has a declaration or a comment before its first element
	endsInTag  bool
	broken     bool // has markup that cannot be read for certain
	hidRating  bool // an age rating is part of broken markup
	hasStrayed bool // has text where XML has none: outside of elements, or directly in a top-level one
}

const (
	xmlName      = `[A-Za-z_][\w.:-]*`
	xmlAttribute = `(` + xmlName + `)\s*=\s*("[^"]*"|'[^']*'|[^\s"'>]*[^\s"'>/])`
)

var (
	xmlTag        = regexp.MustCompile(`^<(/?)(` + xmlName + `)((?:\s*` + xmlAttribute + `)*)\s*/?>`)
	xmlAttributes = regexp.MustCompile(xmlAttribute)
	xmlProlog     = regexp.MustCompile(`(?i)^<(?:\?[a-z]|!DOCTYPE)[^>]*>`)
	// xmlTagStart matches the beginning of a tag at the end of a file.
	xmlTagStart = regexp.MustCompile(`^<(?:!-?|[/?!]?(?:\[?` + xmlName + `(?:\s[^>]*=[^>]*|\s+[\w:]*)?/?)?)\s*$`)
	ratingTag   = regexp.MustCompile(`(?i)<\s*/?\s*(?:\w+:)?(?:mpaa|customrating|certification)\b`)
	anyTag      = regexp.MustCompile(`</?` + xmlName + `[^<>]*>`)
)

// proseElements hold text only, so that tags in them are formatting or part of the text.
var proseElements = []string{"title", "originaltitle", "sorttitle", "showtitle", "plot", "outline", "tagline", "review", "biography"}

// formatElements are the HTML elements that descriptions are pasted with.
var formatElements = []string{"a", "b", "br", "div", "em", "font", "hr", "i", "img", "li", "p", "span", "strong", "sub", "sup", "u", "ul"}

func readXML(text string) *xmlReader {
	r := &xmlReader{}
	r.open = []*element{&r.top}
	for text != "" {
		text = text[r.readToken(text):]
	}
	for _, e := range r.open {
		e.cut = true
	}
	return r
}

func (r *xmlReader) current() *element { return r.open[len(r.open)-1] }

// readToken reads the markup or the text at the start of rest, and returns its length.
func (r *xmlReader) readToken(rest string) int {
	token := rest
	if next := strings.IndexByte(rest[1:], '<'); next >= 0 {
		token = rest[:1+next]
	}
	if token[0] == '<' {
		if n := r.readMarkup(token, rest); n > 0 {
			return n
		}
		r.hidRating = r.hidRating || ratingTag.MatchString(token)
	}
	r.addText(unescape(token))
	return len(token)
}

// readMarkup returns the length of the markup at the start of rest, or 0 if there is none. token is rest up
// to the next <.
func (r *xmlReader) readMarkup(token, rest string) int {
	if strings.HasPrefix(token, "<!--") {
		return r.readComment(rest)
	}
	if strings.HasPrefix(token, "<![CDATA[") {
		content, n := r.section(rest, "<![CDATA[", "]]>")
		r.hidRating = r.hidRating || ratingTag.MatchString(content)
		r.addText(content)
		return n
	}
	if tag := xmlTag.FindStringSubmatch(token); tag != nil {
		name := strings.ToLower(tag[2][strings.LastIndexByte(tag[2], ':')+1:])
		r.readTag(tag[0], name, tag[3])
		return len(tag[0])
	}
	if prolog := xmlProlog.FindString(token); prolog != "" {
		r.hasProlog = true
		return len(prolog)
	}
	if len(token) == len(rest) && xmlTagStart.MatchString(token) {
		r.endsInTag = true
		return len(token)
	}
	return 0
}

// section returns the content and the length of a comment or CDATA section. The length is 0 if it never ends.
func (r *xmlReader) section(rest, start, end string) (content string, n int) {
	if slices.Contains(r.unclosed, end) { // searching again for each start would take quadratic time
		return "", 0
	}
	content, _, ok := strings.Cut(rest[len(start):], end)
	if !ok {
		r.unclosed, r.broken = append(r.unclosed, end), true
		return "", 0
	}
	return content, len(start) + len(content) + len(end)
}

func (r *xmlReader) readComment(rest string) int {
	content, n := r.section(rest, "<!--", "-->")
	if !r.hasStrayed && len(r.top.children) == 0 && !strings.HasPrefix(rest, "<!---") { // more dashes are ASCII art
		r.hasProlog, r.endsInTag = true, r.endsInTag || n == 0
	}
	if ratingTag.MatchString(content) && !isCommentedOut(content) {
		r.hidRating = true
	}
	return n
}

// isCommentedOut reports whether a comment holds whole elements. If not, it began by accident in some text.
func isCommentedOut(comment string) bool {
	depth := 0
	for _, tag := range anyTag.FindAllString(comment, -1) {
		if tag[1] == '/' {
			depth--
		} else if !strings.HasSuffix(tag, "/>") {
			depth++
		}
		if depth < 0 {
			return false
		}
	}
	return depth == 0 && !strings.Contains(comment, "<!--")
}

func (r *xmlReader) addText(text string) {
	r.current().text.WriteString(text)
	if len(r.open) <= 2 && !r.hasStrayed {
		r.hasStrayed = strings.TrimSpace(anyURL.ReplaceAllString(text, "")) != ""
	}
	if at := strings.LastIndexByte(text, '\n'); at >= 0 {
		text, r.inText = text[at:], false
	}
	r.inText = r.inText || strings.TrimSpace(text) != ""
}

func (r *xmlReader) readTag(tag, name, attrs string) {
	inProse := slices.Contains(proseElements, r.current().name)
	switch isEnd := tag[1] == '/'; {
	case slices.Contains(formatElements, name):
		if name == "br" || isEnd && (name == "p" || name == "li") {
			r.addText("\n")
		}
	case isEnd:
		if !r.closeElement(name) && inProse {
			r.addText(tag)
		}
	case inProse && !isField(name):
		r.addText(tag)
	case len(r.open) > maxNFODepth:
		r.broken, r.hidRating = true, r.hidRating || isRatingField(name)
	default:
		if inProse { // its end tag is missing
			r.open, r.broken = r.open[:len(r.open)-1], true
		}
		e, parent := &element{name: name, attrs: attrs, closed: strings.HasSuffix(tag, "/>"), inText: r.inText}, r.current()
		parent.children, r.inText = append(parent.children, e), false
		if !e.closed {
			r.open = append(r.open, e)
		}
	}
}

// closeElement closes the innermost open element with that name, and reports whether there is one.
func (r *xmlReader) closeElement(name string) bool {
	for i := len(r.open) - 1; i > 0; i-- {
		if e := r.open[i]; e.name == name {
			// If a description ends inside one of its fields, this may not be its real end.
			r.broken = r.broken || i < len(r.open)-1 && (i == 1 || nfoKinds[name] != "")
			e.closed, r.open, r.inText = true, r.open[:i], false
			r.top.text.WriteByte('\n') // keeps apart the URLs before and behind
			return true
		}
	}
	r.hidRating = r.hidRating || isRatingField(name)
	return false
}

// first returns the first non-empty child with that name, or an empty element.
func (e *element) first(name string) *element {
	for _, c := range e.children {
		if c.name == name && !c.isEmpty() {
			return c
		}
	}
	return &element{}
}

func (e *element) isEmpty() bool {
	return len(e.children) == 0 && strings.TrimSpace(e.text.String()) == ""
}

// value returns the text of e on one line. It returns "" if that is longer than [maxValue], or cut off: half
// of an ID is the ID of another film.
func (e *element) value() string {
	if text := strings.TrimSpace(e.text.String()); len(text) <= maxValue && !e.cut {
		return oneLine(text)
	}
	return ""
}

func (e *element) attr(name string) string {
	for _, found := range xmlAttributes.FindAllStringSubmatch(e.attrs, -1) {
		if strings.EqualFold(found[1], name) && len(found[2]) <= maxValue {
			return unescape(strings.Trim(found[2], `"'`))
		}
	}
	return ""
}

// values returns up to most distinct texts of the children with that name. A child may list
// several, separated by " / ".
func (e *element) values(name string, most int) (all []string) {
	for _, c := range e.children {
		if c.name != name {
			continue
		}
		for one := range strings.SplitSeq(c.value(), " / ") {
			if one != "" && len(all) < most && !slices.Contains(all, one) {
				all = append(all, one)
			}
		}
	}
	return all
}
