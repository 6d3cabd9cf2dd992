package screen

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sys/unix"

	"malla/httpapi/api"
)

// onTerminal returns what a display writes to a terminal while it shows a film for 25 seconds.
func onTerminal(t *testing.T) string {
	ours, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	must(t, err)
	defer ours.Close()
	must(t, unix.IoctlSetPointerInt(int(ours.Fd()), unix.TIOCSPTLCK, 0))
	number, err := unix.IoctlGetInt(int(ours.Fd()), unix.TIOCGPTN)
	must(t, err)
	theirs, err := os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	must(t, err)
	_, stop := signal.NotifyContext(t.Context(), unix.SIGUSR1) // starts the runtime's goroutine for signals, which must be outside the bubble
	stop()
	written := make(chan []byte)
	go func() {
		all, _ := io.ReadAll(ours) // a terminal ends with an error
		written <- all
	}()
	synctest.Test(t, func(t *testing.T) {
		defer theirs.Close()
		d := NewDisplay(theirs, theirs)
		d.Update(func(b *Board) { b.SetJob(b.File("", "film.mkv", 1), film(), time.Now()) })
		ctx, interrupt := context.WithTimeout(t.Context(), 25*time.Second)
		defer interrupt()
		hide := d.Show(ctx, func(context.Context) ([]api.NodeStatus, error) { return mesh("alive", "alive", "alive"), nil })
		<-ctx.Done()
		hide()
		d.Println(theirs, "bye\x1b[2J")
	})
	return string(<-written)
}

func TestDisplayOnATerminal(t *testing.T) {
	t.Setenv("TERM", "xterm")
	for noColor, wantColours := range map[string]bool{"": true, "1": false} {
		t.Setenv("NO_COLOR", noColor)
		got := onTerminal(t)
		if colours.MatchString(got) != wantColours || !strings.Contains(got, "segment 2") {
			t.Errorf("NO_COLOR=%s: got %q", noColor, got)
		}
		if want := "A\x1b[?7h\r\x1b[K\x1b[B\x1b[J\x1b[Abye\uFFFD[2J\r\n"; !strings.HasSuffix(got, want) {
			t.Errorf("got %q, want wrapping on and the board erased: %q", got[max(0, len(got)-60):], want)
		}
	}
}

func TestDisplayOnADumbTerminal(t *testing.T) {
	t.Setenv("TERM", "dumb")
	if got := onTerminal(t); strings.Contains(got, "\x1b") || strings.Count(got, "film.mkv: 40%") != 2 {
		t.Errorf("got %q, want a plain line every ten seconds", got)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
