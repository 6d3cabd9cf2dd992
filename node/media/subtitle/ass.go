package subtitle

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"malla/node/media"
)

// An assScript is what [ParseASS] has learned from a script's header.
type assScript struct {
	width, height float64 // of the frame that positions refer to
	styles        map[string]assStyle
	oldStyles     bool

	styleFields, eventFields []string
}

type assStyle struct {
	alignment alignment
	italic    bool
	size      float64
	margins   [3]float64 // see [assMargins]
}

var assEventFields = strings.Split("layer,start,end,style,name,marginl,marginr,marginv,effect,text", ",")

var assMargins = [3]string{"marginl", "marginr", "marginv"}

func newASSScript() *assScript {
	return &assScript{styles: map[string]assStyle{}, eventFields: assEventFields}
}

// ParseASS returns the events of a Sub Station Alpha script in the order of the file. Drawn shapes
// are left out, so an event may have no text.
func ParseASS(text string) (all []Cue) {
	s := newASSScript()
	for line := range strings.Lines(text) {
		if values, isEvent := s.read(line); isEvent {
			if field := assFields(s.eventFields, values); strings.Contains(string(field("start")), ":") {
				all = append(all, s.event(field))
			}
		}
	}
	return all
}

// read learns from a line of the header, or returns the values of an event.
func (s *assScript) read(line string) (values string, isEvent bool) {
	name, rest, _ := strings.Cut(strings.TrimSpace(line), ":")
	rest = strings.TrimSpace(rest)
	switch strings.ToLower(name) {
	case "[v4 styles]":
		s.oldStyles = true
	case "playresx":
		s.width = float64(media.Text(rest).Count(1 << 20))
	case "playresy":
		s.height = float64(media.Text(rest).Count(1 << 20))
	case "format":
		const most = 64
		if names := strings.SplitN(strings.ToLower(strings.Join(strings.Fields(rest), "")), ",", most); slices.Contains(names, "text") {
			s.eventFields = names
		} else {
			s.styleFields = names
		}
	case "style":
		field := assFields(s.styleFields, rest)
		style := assStyle{alignment: alignment(field("alignment").Count(9)), italic: field("italic").Number() != 0, size: field("fontsize").Number()}
		if s.oldStyles {
			style.alignment = ssaAlignments[field("alignment").Count(11)]
		}
		for i, name := range assMargins {
			style.margins[i] = field(name).Number()
		}
		s.styles[strings.TrimPrefix(string(field("name")), "*")] = style
	case "dialogue":
		return rest, true
	}
	return "", false
}

// frame returns the size of the frame that positions refer to.
func (s *assScript) frame() (width, height float64) {
	return cmp.Or(s.width, s.height*4/3, 384), cmp.Or(s.height, s.width*3/4, 288)
}

func (s *assScript) styleOf(name media.Text) assStyle {
	return s.styles[strings.TrimPrefix(string(name), "*")]
}

// assFields returns a function that looks up the values of a line by name.
func assFields(names []string, line string) func(name string) media.Text {
	values := strings.SplitN(line, ",", len(names))
	return func(name string) media.Text {
		if i := slices.Index(names, name); i >= 0 && i < len(values) {
			return media.Text(strings.TrimSpace(values[i]))
		}
		return ""
	}
}

var (
	assPosition = regexp.MustCompile(`\\(?:pos|move)\(\s*(-?[\d.]+)\s*,\s*(-?[\d.]+)`)
	assShape    = regexp.MustCompile(`\\p[1-9]`)
	assSwitch   = regexp.MustCompile(`\\(?:([ibup])(\d*)\b|r)`)
	assRun      = regexp.MustCompile(`\{[^{}]*\}|\{?(?:\\.|[^{])*`)
	assEscapes  = strings.NewReplacer(`\N`, "\n", `\n`, "\n", `\h`, " ", `\{`, "{", `\}`, "}")
)

func (s *assScript) event(field func(string) media.Text) Cue {
	style, raw := s.styleOf(field("style")), string(field("text"))
	a := alignmentIn(raw, style.alignment.or(bottomCentre))
	e := Cue{assTime(field("start")), assTime(field("end")), style.markUp(raw), a.place(), assShape.MatchString(raw)}
	if m := assPosition.FindStringSubmatch(raw); m != nil {
		width, height := s.frame()
		e.Place = a.placeAt(100*media.Text(m[1]).Number()/width, 100*media.Text(m[2]).Number()/height, 1+strings.Count(e.Text, "\n"))
	}
	return e
}

// assTime parses a time such as 0:01:02.50. Edited files lack the hours, or have a colon before the
// fraction.
func assTime(t media.Text) time.Duration {
	const longest = 1000 * 3600 // seconds
	switch parts := strings.Split(string(t), ":"); len(parts) {
	case 2:
		t = "0:" + t
	case 4:
		t = media.Text(strings.Join(parts[:3], ":") + "." + parts[3])
	}
	return time.Duration(math.Round(min(t.Clock(), longest)*1000)) * time.Millisecond
}

// markUp returns the words of an event with tags for italics, bold and underline.
func (s assStyle) markUp(raw string) string {
	var b strings.Builder
	on, opened, closing := map[string]bool{"i": s.italic}, "", ""
	for _, run := range assRun.FindAllString(raw, -1) {
		if strings.HasPrefix(run, "{") && strings.HasSuffix(run, "}") {
			for _, m := range assSwitch.FindAllStringSubmatch(run, -1) {
				on[m[1]] = media.Text(m[2]).Number() != 0
				if m[0] == `\r` {
					on["i"], on["b"], on["u"] = s.italic, false, false
				}
			}
			continue
		}
		if on["p"] || run == "" {
			continue
		}
		start, end := "", ""
		for _, tag := range []string{"b", "i", "u"} {
			if on[tag] {
				start, end = start+"<"+tag+">", "</"+tag+">"+end
			}
		}
		if start != opened {
			b.WriteString(closing + start)
			opened, closing = start, end
		}
		b.WriteString(assEscapes.Replace(run))
	}
	lines := strings.Split(b.String()+closing, "\n")
	return strings.Join(slices.DeleteFunc(lines, func(line string) bool { return strings.TrimSpace(line) == "" }), "\n")
}
