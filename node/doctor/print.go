package doctor

import (
	"fmt"
	"strings"

	"malla/httpapi/api"
)

// String returns the report for people.
func (r Report) String() string {
	var p page
	fmt.Fprintf(&p, "malla %s on %s\n%s\n\n", r.Version, r.System, r.Processor)
	for _, c := range r.Checks {
		p.line(c.OK, c.Subject+": "+c.Text, c.Cure)
	}
	if len(r.Software) > 0 {
		p.section("Processor", r.Software)
	}
	for _, card := range r.Cards {
		p.section(strings.TrimSuffix(card.Name+", driver "+card.Driver, ", driver "), card.Tests)
	}

	switch {
	case r.HasWorkingCard():
		p.WriteString("\n" + api.CardTip + "\n")
	case len(r.Cards) == 0 && len(r.Software) > 0:
		p.WriteString("\nNo graphics card was found. In Docker, add --device /dev/dri, or --gpus all for NVIDIA.\n")
	}
	return p.String()
}

type page struct{ strings.Builder }

// line writes a finding, and below it the details that are not empty.
func (p *page) line(ok bool, text string, details ...string) {
	fmt.Fprintf(p, "%-4s%s\n", map[bool]string{true: "ok", false: "no"}[ok], text)
	for line := range strings.Lines(strings.Join(details, "\n")) {
		if line = strings.TrimSpace(line); line != "" {
			p.WriteString("      " + line + "\n")
		}
	}
}

// section writes tests. It says each reason and cure once, after the tests in a row that have it.
func (p *page) section(title string, tests []api.CardTest) {
	p.WriteString("\n" + title + "\n")
	for i, t := range tests {
		text := t.Label()
		if t.FPS > 0 {
			text += fmt.Sprintf(": %g frames of 1080p a second", t.FPS)
		}
		var next api.CardTest
		if i+1 < len(tests) {
			next = tests[i+1]
		}
		if next.Reason == t.Reason {
			t.Reason = ""
		}
		if next.Cure == t.Cure {
			t.Cure = ""
		}
		p.line(t.Passed, text, t.Reason, t.Cure)
	}
}
