package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/alecthomas/kong"
)

// manualCmd generates the man pages that ship with the packages.
type manualCmd struct {
	Dir string `arg:"" help:"Folder to write to; created if it does not exist."`
}

// Run writes the man pages.
func (c manualCmd) Run(line *kong.Context) error {
	if err := os.MkdirAll(c.Dir, 0o755); err != nil {
		return err
	}
	for name, text := range manual(line.Model) {
		if err := os.WriteFile(filepath.Join(c.Dir, name+".1"), []byte(text), 0o644); err != nil {
			return err
		}
	}
	return nil
}

// manual returns the man pages of the program and of each command, by name.
func manual(program *kong.Application) map[string]string {
	pages := map[string]string{}
	list := newPage(program.Name, program.Name, program.Node)
	list.macro("SH", "COMMANDS")
	for _, c := range program.Children {
		if c.Hidden {
			continue
		}
		name := program.Name + "-" + c.Name
		list.entry(name+"(1)", c.Help)
		page := newPage(name, program.Name, c)
		for _, below := range c.Leaves(true) {
			page.macro("SH", below.FullPath())
			page.command(program.Name, below)
		}
		pages[name] = page.String()
	}
	pages[program.Name] = list.String()
	return pages
}

// page builds a document in man(7) format.
type page struct{ strings.Builder }

func newPage(name, program string, command *kong.Node) *page {
	p := &page{}
	p.macro("TH", strings.ToUpper(name), "1", "", program)
	p.macro("SH", "NAME")
	p.line(name + " - " + strings.TrimSuffix(command.Help, "."))
	p.macro("SH", "DESCRIPTION")
	p.command(program, command)
	return p
}

// command writes everything that --help shows for a command.
func (p *page) command(program string, c *kong.Node) {
	p.macro("B", program+" "+strings.TrimSpace(c.Summary()))
	p.text(c.Help)
	p.text(c.Detail)
	for _, a := range c.Positional {
		p.entry(a.Summary(), kong.DefaultHelpValueFormatter(a))
	}
	var group *kong.Group
	for _, f := range c.Flags {
		if f.Group != group && f.Group != nil {
			group = f.Group
			p.macro("SS", strings.TrimSuffix(group.Title, ":"))
		}
		if !f.Hidden {
			p.entry(f.String(), kong.DefaultHelpValueFormatter(f.Value))
		}
	}
}

// entry writes a term and its description.
func (p *page) entry(term, meaning string) {
	p.macro("TP")
	p.macro("B", term)
	p.line(meaning)
}

// text writes paragraphs separated by blank lines. Indented paragraphs keep their line breaks, as
// in help texts.
func (p *page) text(s string) {
	for block := range strings.SplitSeq(strings.Trim(s, "\n"), "\n\n") {
		p.macro("PP")
		if !strings.HasPrefix(block, " ") {
			p.line(strings.ReplaceAll(block, "\n", " "))
			continue
		}
		p.macro("nf")
		for line := range strings.SplitSeq(block, "\n") {
			p.line(line)
		}
		p.macro("fi")
	}
}

// roffEscaper escapes text for roff, so that dashes and quotes appear as typed.
var roffEscaper = strings.NewReplacer(`\`, `\e`, "-", `\-`, "'", `\(aq`, "`", `\(ga`, "^", `\(ha`, "~", `\(ti`, `"`, `\(dq`)

func (p *page) line(s string) { fmt.Fprintf(p, "\\&%s\n", roffEscaper.Replace(s)) }

func (p *page) macro(name string, args ...string) {
	fmt.Fprintf(p, ".%s", name)
	for _, a := range args {
		fmt.Fprintf(p, ` "%s"`, roffEscaper.Replace(a))
	}
	p.WriteByte('\n')
}
