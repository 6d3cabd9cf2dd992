package folders

import (
	"context"
	"errors"
	"path"
	"regexp"
	"slices"
	"strings"

	"malla/cluster/state"
)

// sidecarSuffix matches what follows the stem of a recording in the name of its sidecar file, as in
// Film.en.srt or a camera's C0001M01.XML.
var sidecarSuffix = regexp.MustCompile(`^([-._ ]|M\d\d\.)`)

func stemOf(name string) string { return strings.TrimSuffix(name, path.Ext(name)) }

// splitSidecars sets aside the sidecar files whose recording may have taken the name of another one.
// They are imported later, or by the next scan if their recording is unsettled.
func (l *scan) splitSidecars(todo []*candidate, unsettled []string) (first, later []*candidate) {
	if l.view.Level() < state.DurableLevel || !slices.ContainsFunc(todo, func(c *candidate) bool { return c.Beside }) {
		return todo, nil
	}
	recordings := map[string]string{} // stem -> path
	for in, f := range l.files {
		if !f.Beside {
			recordings[stemOf(in)] = max(in, recordings[stemOf(in)])
		}
	}
	for _, c := range todo {
		of := ""
		for at := len(c.In) - 1; c.Beside && of == "" && at > 0 && c.In[at] != '/'; at-- {
			if sidecarSuffix.MatchString(c.In[at:]) {
				of = recordings[c.In[:at]]
			}
		}
		_, taken := l.view.FileAt(l.source.Owner, path.Join(l.source.As, of))
		if of == "" || !taken && l.items[of] == nil {
			first = append(first, c)
		} else if _, waits := slices.BinarySearch(unsettled, of); !waits {
			c.recording, later = of, append(later, c)
		}
	}
	return first, later
}

// followRecording returns the library path for a file. A sidecar file gets the number that its
// recording has. If it has overwritten the sidecar file of an earlier recording, that one stays with
// the earlier recording.
func (l *scan) followRecording(ctx context.Context, c *candidate) (string, error) {
	view, plain := l.cfg.State.View(), path.Join(l.source.As, c.In)
	if c.recording == "" {
		return plain, nil
	}
	item, ok := view.ItemOfFile(l.source.ID, c.recording)
	if !ok {
		return plain, nil
	}
	suffix := c.In[len(stemOf(c.recording)):]
	beside := func(m *state.Media) string {
		if at := view.PathOf(m); isNumbered(at, path.Join(l.source.As, c.recording)) {
			return stemOf(at) + suffix
		}
		return plain
	}
	to := beside(&item)
	old, ok := view.ItemOfFile(l.source.ID, c.In)
	if !ok {
		return to, nil
	}
	at := view.PathOf(&old)
	other, there := view.FileAt(l.source.Owner, strings.TrimSuffix(at, suffix)+path.Ext(c.recording))
	foreign := there && other.ID != item.ID && at != to && (at == plain || isNumbered(at, plain)) // it is next to another recording
	if !foreign && old.Created >= item.Created {
		return to, nil
	}
	earlier := view.DisplacedFrom(l.source.ID, c.recording)
	if !foreign && (to == plain || to == at) && (earlier == nil || !view.ExpectsCopies(&old)) {
		return to, nil
	}
	_, err := l.cfg.Proposer.Propose(ctx, state.DisplaceFiles{Source: l.source.ID, Gone: []state.FileVersion{old.Version()}, At: l.cfg.Now().UTC()})
	if err == nil && earlier != nil && at == plain && beside(earlier) != plain {
		err = l.place(ctx, []state.Placement{{ID: old.ID, Path: beside(earlier)}})
	}
	if errors.Is(err, state.ErrConflict) || errors.Is(err, state.ErrNotFound) || errors.Is(err, state.ErrInvalid) {
		err = nil // it keeps its name
	}
	return to, err
}
