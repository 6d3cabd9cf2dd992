package screen

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"time"

	"malla/blobs/retry"
	"malla/httpapi/api"
)

// LogEvery is the time between reports of progress when there is no terminal.
const LogEvery = 10 * time.Second

const (
	drawEvery  = 200 * time.Millisecond
	nodesEvery = 2 * time.Second
)

// A Display shows a [Board] while a command runs: on a terminal below the command's other output, otherwise as a
// few plain lines now and then. It is safe for concurrent use.
//
// It never changes the terminal's mode. Between updates the cursor rests on an empty line above the board. So
// erasing needs no count of lines, which a narrower window would make wrong, and the echo of keys harms nothing.
type Display struct {
	progress, events io.Writer
	terminal         *os.File // progress, if that can be drawn on

	mu    sync.Mutex // guards the fields below, and the output
	board Board
	shown []string // on the terminal
	size  [2]int   // of the terminal when they were drawn
}

// NewDisplay returns a display that shows an empty board on progress, and prints its events on events. Either may
// be [io.Discard].
func NewDisplay(progress, events io.Writer) *Display {
	d := &Display{progress: progress, events: events}
	if f, ok := progress.(*os.File); ok && CanDraw(f) {
		d.terminal = f
	}
	return d
}

// Update changes the board.
func (d *Display) Update(change func(*Board)) {
	d.mu.Lock()
	defer d.mu.Unlock()
	change(&d.board)
	for _, event := range d.board.TakeEvents() {
		d.above(func() { fmt.Fprintln(d.events, Printable(event)) })
	}
}

// Println prints a line above the board. w may be the board's terminal, or any other writer.
func (d *Display) Println(w io.Writer, line string) {
	d.Above(func() { fmt.Fprintln(w, Printable(line)) })
}

// Above lets print write whole lines above the board.
func (d *Display) Above(print func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.above(print)
}

func (d *Display) above(print func()) {
	visible := d.shown != nil
	d.erase()
	if print(); visible {
		d.draw()
	}
}

// Show shows the board, with the state of the nodes that listNodes returns, until ctx ends or hide is called. The
// caller must call hide, which waits until the board is erased. listNodes may be nil.
func (d *Display) Show(ctx context.Context, listNodes func(context.Context) ([]api.NodeStatus, error)) (hide func()) {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	if listNodes != nil {
		running.Go(func() { d.watchNodes(ctx, listNodes) })
	}
	if d.terminal != nil {
		running.Go(func() { d.keepDrawing(ctx) })
	} else {
		running.Go(func() { d.keepLogging(ctx) })
	}
	return func() {
		cancel()
		running.Wait()
	}
}

func (d *Display) watchNodes(ctx context.Context, listNodes func(context.Context) ([]api.NodeStatus, error)) {
	for more := true; more; more = retry.Sleep(ctx, nodesEvery) {
		nodes, err := listNodes(ctx)
		if err == nil {
			d.Update(func(b *Board) { b.SetNodes(nodes) })
		} else if !api.Transient(err) { // a token may not be allowed to ask; the lanes then follow from the tasks
			d.Update(func(b *Board) { b.forgetNodes() })
			return
		}
	}
}

func (d *Display) keepLogging(ctx context.Context) {
	for retry.Sleep(ctx, LogEvery) {
		d.Update(func(b *Board) {
			for _, line := range b.Summary(time.Now()) {
				fmt.Fprintln(d.progress, line)
			}
		})
	}
}

func (d *Display) keepDrawing(ctx context.Context) {
	ctrlZ := make(chan os.Signal, 1)
	catchSuspend(ctrlZ)
	defer signal.Stop(ctrlZ)
	defer d.Update(func(*Board) { d.erase() })
	for {
		select {
		case <-time.After(drawEvery):
			d.Update(func(*Board) { d.draw() })
		case <-ctrlZ: // otherwise the shell's prompt would appear inside the board
			d.Update(func(*Board) { d.erase(); suspend() })
		case <-ctx.Done():
			return
		}
	}
}

func (d *Display) draw() {
	if inBackground(d.terminal) {
		d.shown = nil
		return
	}
	width, height := sizeOf(d.terminal)
	lines := d.board.Lines(time.Now(), width-1, height-1) // erasing the rest of a full line would take its last character
	size := [2]int{width, height}
	if size != d.size || len(lines) == 0 {
		d.erase()
	}
	if slices.Equal(lines, d.shown) {
		return
	}
	// Wrapping is off, in case the terminal finds a character wider than we do.
	write(d.terminal, fmt.Sprintf("\x1b[?7l\r\x1b[K\r\n%s\x1b[J\r\x1b[%dA\x1b[?7h", strings.Join(lines, "\x1b[K\r\n"), len(lines)))
	d.shown, d.size = lines, size
}

func (d *Display) erase() {
	if d.shown != nil {
		write(d.terminal, "\r\x1b[K\x1b[B\x1b[J\x1b[A") // from the first line, tmux would copy the board into its history
		d.shown = nil
	}
}
