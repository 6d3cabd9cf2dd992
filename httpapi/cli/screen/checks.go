package screen

import (
	"fmt"
	"strings"
	"time"
)

// Checks is the state of malla check.
type Checks struct {
	Began                 time.Time
	Files, Ended, Damaged int
	Bytes, EndedBytes     int64
	Running               []Check
}

// A Check is a file that is being decoded.
type Check struct {
	Name  string
	Node  string // empty: this machine
	Size  int64
	Share float64 // that is done, from 0 to 1
}

// progress returns the percentage that is done, and the time left if the rest goes as fast.
func (c *Checks) progress(now time.Time) (percent float64, left string) {
	done := float64(c.EndedBytes)
	for _, f := range c.Running {
		done += f.Share * float64(f.Size)
	}
	share := min(0.99, done/float64(max(1, c.Bytes)))
	if took := now.Sub(c.Began); share > 0 && took > 2*time.Second {
		left = Clock(took.Seconds()*(1-share)/share) + " left"
	}
	return 100 * share, left
}

func (c *Checks) count() string {
	text := fmt.Sprintf("%d of %s", c.Ended, Count(c.Files, "file"))
	if c.Damaged > 0 {
		text += fmt.Sprintf(", %d damaged", c.Damaged)
	}
	return text
}

func (c *Checks) lines(now time.Time, width, height int) []string {
	percent, left := c.progress(now)
	lines := []string{headline(c.count(), percent, left, width)}
	for _, f := range c.Running[:min(len(c.Running), mostLanes)] {
		line := fmt.Sprintf("%3.0f%%  %s", 100*f.Share, shorten(Printable(f.Name), max(8, width-24)))
		if f.Node != "" {
			line += Styled(Dim, "  on "+Printable(f.Node))
		}
		lines = append(lines, line)
	}

	lines = lines[:min(len(lines), max(0, height))]
	for i, line := range lines {
		lines[i] = strings.TrimRight(Clip(line, width), " ")
	}
	return lines
}

func (c *Checks) summary(now time.Time) []string {
	percent, left := c.progress(now)
	return []string{list(c.count(), fmt.Sprintf("%.0f%%", percent), left)}
}
