package demo

import (
	"context"
	"fmt"
	"strings"

	"malla/blobs/retry"
	"malla/httpapi/cli/screen"
)

// showLines prints the events until ctx ends or nobody reads them.
func (d *demo) showLines(ctx context.Context) {
	for more := true; more && !isClosed(d.cfg.Out); {
		more = retry.Sleep(ctx, tick/2)
		var lines []string
		d.locked(func() { lines, d.events = d.events, nil })
		for _, line := range lines {
			if _, err := fmt.Fprintln(d.cfg.Out, line); err != nil {
				return
			}
		}
	}
}

// showScreen draws the screen and handles keys until ctx ends or the user quits. It leaves the last
// report in the terminal.
func (d *demo) showScreen(ctx context.Context) error {
	terminal, err := screen.OpenFullscreen(d.cfg.In, d.cfg.Out)
	if err != nil {
		return err
	}
	defer func() {
		terminal.Close()
		var report []string
		if d.locked(func() { report = d.report }); report != nil {
			fmt.Fprintln(d.cfg.Out, strings.Join(report, "\n"))
		}
	}()
	for ctx.Err() == nil {
		terminal.Draw(func(width, height int) (lines []string) {
			d.locked(func() { lines = d.screen(width, height) })
			return lines
		})
		keys, open := terminal.Keys(tick)
		if !open {
			break
		}
		for _, key := range keys {
			switch key {
			case "q", "Q", "\x03", "\x04", "\x1c": // also Ctrl-C, Ctrl-D and Ctrl-\
				return nil
			default:
				d.locked(func() { d.press(ctx, key) })
			}
		}
	}
	return nil
}

// press handles a key. The caller holds the lock.
func (d *demo) press(ctx context.Context, key string) {
	n, nodes := d.nodes[d.selected], len(d.nodes)
	switch letter := strings.ToLower(key); {
	case key == "\x1b[A" || key == "\x1bOA":
		d.selected = (d.selected + nodes - 1) % nodes
	case key == "\x1b[B" || key == "\x1bOB":
		d.selected = (d.selected + 1) % nodes
	case key[0] >= '1' && int(key[0]-'1') < nodes:
		d.selected = int(key[0] - '1')
	case d.job.ID == "": // the mesh is still forming
	case letter == "k":
		d.strike(ctx, n, killed)
	case letter == "p" && n.is == paused:
		d.revive(ctx, n)
	case letter == "p":
		d.strike(ctx, n, paused)
	case letter == "r":
		if n.is == running {
			d.strike(ctx, n, killed)
		}
		d.revive(ctx, n)
	case letter == "c" && d.idle && !d.signedOut:
		d.idle = false
		d.again <- struct{}{}
	}
}
