package sync

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"golang.org/x/text/unicode/norm"

	"malla/blobs/files"
	"malla/cluster/state"
	"malla/httpapi/cli/console"
	"malla/httpapi/cli/fileref"
	"malla/httpapi/cli/screen"
)

// transfer is an upload in progress.
type transfer struct {
	name       string
	sent, size int64
}

// begin adds a file to the label of the progress bar.
func (p *uploader) begin(f *transfer) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.active = append(p.active, f)
	p.describe()
}

func (p *uploader) end(f *transfer) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.active = slices.DeleteFunc(p.active, func(o *transfer) bool { return o == f })
	p.describe()
}

// describe updates the bar's label with the progress of each file. The caller must hold p.mu.
func (p *uploader) describe() {
	text := p.total
	for _, f := range p.active {
		name := []rune(screen.Printable(f.name))
		if len(name) > 24 {
			name = append(name[:23], '…')
		}
		text += fmt.Sprintf(" · %s %d%%", string(name), 100*f.sent/max(1, f.size))
	}
	p.bar.Describe(text)
}

// advance updates the progress of a file.
func (p *uploader) advance(f *transfer, sent int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	bytes := sent - f.sent
	f.sent = sent
	p.describe()
	p.bar.Add64(bytes)
}

// printNotice prints a notice about an upload in progress.
func (p *uploader) printNotice(format string, args ...any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.bar.Clear()
	fmt.Fprintf(p.opts.Output.Stderr, "malla: "+format+"\n", args...)
}

// maxListedSkipped is how many files that are already in the library are listed by name. The rest are only
// counted.
const maxListedSkipped = 100

// printResult prints the result for a file above the progress bar.
func (p *uploader) printResult(f localFile, r Result) {
	if p.opts.Output.JSON || r.err != nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if r.Skipped && !r.Moved {
		p.skipped++
		if p.skipped > maxListedSkipped {
			return
		}
	}
	p.bar.Clear()
	path, ref := files.ReadableName(r.Path), screen.Printable(p.refOf(f, r))
	switch {
	case r.Waiting:
		fmt.Fprintf(p.opts.Output.Stdout, "%s is waiting to sync\n", screen.Printable(path))
	case r.Older:
		fmt.Fprintf(p.opts.Output.Stdout, "%s is older than %s\n", screen.Printable(path), ref)
	case r.Moved:
		fmt.Fprintf(p.opts.Output.Stdout, "%s has moved to %s\n", screen.Printable(path), screen.Printable(fileref.PathArgument(r.In)))
	case r.Replaced:
		fmt.Fprintf(p.opts.Output.Stdout, "%s was replaced by a rule with the smaller %s\n", screen.Printable(path), ref)
	case r.Skipped:
		fmt.Fprintf(p.opts.Output.Stdout, "%s is already in the library as %s\n", screen.Printable(path), ref)
	case norm.NFC.String(cmp.Or(fileref.LastName(r.In), r.Name)) != norm.NFC.String(filepath.Base(path)):
		fmt.Fprintf(p.opts.Output.Stdout, "%s is now %s\n", screen.Printable(path), ref)
	default:
		fmt.Fprintf(p.opts.Output.Stdout, "%s\n", ref)
	}
}

// printSummary prints how many skipped files were not listed, and points out renamed and outdated files.
func (p *uploader) printSummary(results []Result) {
	if p.opts.Output.JSON {
		return
	}
	if more := p.skipped - maxListedSkipped; more > 0 {
		fmt.Fprintf(p.opts.Output.Stdout, "... and %d more of %s already in the library\n", more, console.Files(len(results)))
	}
	older, renamed := 0, 0
	for _, r := range results {
		switch {
		case r.Older:
			older++
		case r.numbered:
			renamed++
		}
	}
	if renamed > 0 {
		fmt.Fprintf(p.opts.Output.Stdout,
			"Added a number to the name of %s, because the library has a different file with that name. To replace those files, use --replace.\n",
			console.Files(renamed))
	}
	if older > 0 {
		fmt.Fprintf(p.opts.Output.Stdout, "The library has a newer version of %s. The older version is in the trash.\n", console.Files(older))
	}
}

// fileNames returns the media files of the library, and those that this run adds from folders. The
// latter have no ID yet, so they are found by file name only.
func (p *uploader) fileNames(local []localFile) fileref.Set {
	set := fileref.Set{}
	for _, sized := range p.index.bySize {
		for _, m := range sized {
			if m.Kind != state.Sidecar {
				set.Add(fileref.File{ID: m.ID, Name: m.Name, Path: m.Path})
			}
		}
	}
	for _, f := range local {
		at := fileref.PathKey(f.libraryPath)
		if _, known := p.index.byPath[at]; at != "" && !known {
			set[fileref.LastName(at)] = append(set[fileref.LastName(at)], fileref.File{Path: at})
		}
	}
	return set
}

// refOf returns what to print so that other commands find exactly the file of a result.
func (p *uploader) refOf(f localFile, r Result) string {
	unique := !f.sidecar && fileref.IsPlainName(r.Name) && r.Name == cmp.Or(fileref.LastName(r.In), r.Name)
	for _, other := range p.names[fileref.PathKey(r.Name)] {
		unique = unique && (other.ID == r.ID || fileref.PathKey(other.Path) == fileref.PathKey(r.In))
	}
	if unique {
		return r.Name
	}
	return fileref.File{ID: r.ID, Path: r.In}.Exact()
}

// report prints the results if the output is JSON, and returns their errors.
func (p *uploader) report(results []Result) error {
	var errs []error
	for i := range results {
		r := &results[i]
		r.Path = files.ReadableName(r.Path)
		if r.err != nil {
			r.Error = r.err.Error()
			errs = append(errs, fmt.Errorf("%s: %w", r.Path, r.err))
		}
	}
	if p.opts.Output.JSON {
		if err := p.opts.Output.PrintJSON(results); err != nil {
			return err
		}
	}
	return errors.Join(errs...)
}
