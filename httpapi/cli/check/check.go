// Package check finds damaged files among those of this machine. It never changes them.
//
// This machine decodes every file that it gets to. A file that a node of the mesh serves may be decoded there instead, which
// needs no transfer. Nothing waits for the mesh, and work that is slow there is begun here too, so a mesh costs no time.
package check

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"sync"

	"malla/httpapi/api"
	"malla/httpapi/cli/checked"
	"malla/httpapi/cli/console"
	"malla/httpapi/cli/exit"
	"malla/httpapi/cli/local"
	"malla/node/filecheck"
	"malla/node/filefilter"
	"malla/node/media"
)

// Options say what to check, and how.
type Options struct {
	Paths    []string // files and folders
	Again    bool     // ignore remembered results
	StateDir string   // for the results; empty if there is none
	Output   console.Output
	Mesh     *api.Client // nil if the user is not logged in
}

// Run checks the files, and prints the progress and the results. It returns an error if any is damaged or could not be checked.
func Run(ctx context.Context, opts Options) error {
	for _, path := range opts.Paths {
		if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
			return exit.WithCode(exit.BadUsage, errors.New(path+": no such file or folder"))
		}
	}

	c := &checker{opts: opts, report: newReporter(opts.Output), seen: map[string]bool{}}
	for _, path := range opts.Paths {
		c.walk(ctx, path)
	}
	var err error
	if len(c.files) > 0 && ctx.Err() == nil {
		err = c.decode(ctx)
	}
	return c.report.summary(cmp.Or(ctx.Err(), err))
}

// A checker runs one command.
type checker struct {
	opts   Options
	report *reporter
	seen   map[string]bool // absolute paths
	files  []*file         // to decode
}

// walk reports the files at a path whose result is known, and collects the others.
func (c *checker) walk(ctx context.Context, path string) {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		c.report.failed(path, local.WithoutPath(err))
	case info.IsDir():
		skipped := filefilter.Walk(path, media.Extensions(), func(string) bool { return ctx.Err() == nil }, func(f filefilter.File) {
			switch {
			case ctx.Err() != nil:
			case errors.Is(f.Err, filefilter.ErrEmpty) || (f.Err == nil && isMedia(f)):
				c.add(f.Path, f.Size)
			case f.Err != nil && (!f.Beside || isMedia(f)):
				c.report.failed(f.Path, f.Err)
			}
		})
		c.report.leftOut(skipped)
	case info.Mode().IsRegular():
		c.add(path, info.Size())
	default:
		c.report.failed(path, errors.New("is neither a file nor a folder"))
	}
}

// isMedia reports whether a file has video or audio. That includes the themes and audio tracks beside a film.
func isMedia(f filefilter.File) bool { return !f.Beside || media.Stem(f.In) != f.In }

func (c *checker) add(path string, size int64) {
	key := local.Key(path)
	if c.seen[key] {
		return
	}
	c.seen[key] = true

	if size == 0 {
		c.report.checked(path, outcome{result: api.CheckResult{Status: api.FileUnreadable, Reason: "The file is empty."}})
	} else if result, ok := checked.Find(c.opts.StateDir, path); ok && !c.opts.Again {
		c.report.checked(path, outcome{result: result, remembered: true})
	} else {
		c.files = append(c.files, &file{path: path, size: size})
	}
}

// decode checks the collected files here and on the mesh.
func (c *checker) decode(ctx context.Context) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	home, leave, err := openHome(ctx, c.opts.Mesh)
	if err != nil {
		return err
	}
	defer leave()

	slices.SortStableFunc(c.files, func(a, b *file) int { return cmp.Compare(b.size, a.size) }) // so that all end together
	queue := newQueue(c.files, home, c.finish)
	defer c.report.showProgress(ctx, c.files)()
	var searching sync.WaitGroup
	searching.Go(func() {
		if c.opts.Mesh == nil {
			return
		}
		err := addNodes(ctx, c.opts.Mesh, c.files, queue)
		if err != nil && ctx.Err() == nil && !api.IsUnknownRoute(err) {
			c.report.meshUnused(err)
		}
	})
	if home.uploads { // a search is quicker than any upload
		searching.Wait()
	}

	queue.run(ctx, c.report.running)
	stop()
	searching.Wait()
	return nil
}

// openHome returns the place that takes any file: this machine, or without FFmpeg the mesh.
func openHome(ctx context.Context, client *api.Client) (_ *place, leave func(), _ error) {
	here, err := filecheck.OpenLocal(ctx)
	if err == nil {
		return thisMachine(here), func() { here.Close() }, nil
	}
	if !errors.Is(err, filecheck.ErrNoFFmpeg) {
		return nil, nil, err
	}

	if client == nil {
		return nil, nil, fmt.Errorf("%w; or log in to a mesh", err)
	}
	if _, err := client.FindServedFiles(ctx, nil); api.IsUnknownRoute(err) {
		return nil, nil, errors.New("FFmpeg is not installed, and the mesh is too old to check files: install FFmpeg, or upgrade the mesh")
	} else if err != nil {
		return nil, nil, err
	}
	return byUpload(client), func() {}, nil
}

// finish reports and remembers the outcome of a file.
func (c *checker) finish(f *file, o outcome) {
	c.report.decoded(f.size)
	if o.err != nil {
		c.report.failed(f.path, o.err)
		return
	}
	if err := checked.Remember(c.opts.StateDir, f.path, o.version, o.result); err != nil {
		c.report.notRemembered(err)
	}
	c.report.checked(f.path, o)
}
