package folders

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path"
	"path/filepath"
	"time"

	"malla/blobs"
	"malla/blobs/files"
	"malla/blobs/inplace"
	"malla/blobs/retry"
	"malla/cluster/state"
	"malla/node/originals"
)

// A replacer writes the results of rules to one folder, and deletes the originals that have expired. It does nothing unless the
// folder allows replacing. It changes only files: the scan updates their items.
type replacer struct {
	*Folders
	source state.SourceID
	log    *slog.Logger

	swept time.Time            // end of the full scan after which it last cleaned up
	tries map[resultKey]*tries // of the results that it has handled since
}

type resultKey struct {
	item state.MediaID
	blob blobs.Ref
}

type tries struct {
	count int
	next  time.Time
}

const (
	replacerPause = 100 * time.Millisecond // the state changes constantly

	// patience is how long a result waits for its folder. By then, originals have expired and left room.
	patience = originals.DefaultKeep + 24*time.Hour
)

var retryWriting = retry.Backoff{First: 10 * time.Second, Max: time.Hour}

var errUnreadable = errors.New("its result cannot be read from the mesh")

// run works until ctx ends.
func (p *replacer) run(ctx context.Context) {
	for retry.Sleep(ctx, replacerPause) {
		view := p.cfg.State.View()
		var again <-chan time.Time
		if s, _ := view.Source(p.source); s.AllowsReplace && p.step(ctx, view, &s) {
			again = time.After(retryWriting.First)
		}
		select {
		case <-view.Changed():
		case <-again:
		case <-ctx.Done():
		}
	}
}

// step does what is due, and reports whether something may be left.
func (p *replacer) step(ctx context.Context, view *state.View, s *state.Source) (more bool) {
	if p.cfg.Ready() != nil {
		return true
	}
	if p.tries == nil || !s.LookedAt.Equal(p.swept) {
		if p.cfg.CatchUp(ctx) != nil {
			return true
		}
		p.sweep(ctx, view)
		p.swept, p.tries = s.LookedAt, map[resultKey]*tries{}
	}

	for f := range view.AwaitingFolders() {
		m := view.Item(f.Media)
		if m == nil || m.Source != p.source {
			continue
		}
		more = true
		key := resultKey{m.ID, f.Result.Blob.Ref}
		t := cmp.Or(p.tries[key], &tries{})
		if time.Now().Before(t.next) {
			continue
		}
		if err := p.replace(ctx, f, m); err != nil && ctx.Err() == nil {
			p.report(ctx, f, m, err)
		}
		t.count++
		t.next, p.tries[key] = time.Now().Add(retryWriting.After(t.count)), t
	}
	return more
}

// allowed returns the folder, unless the state no longer asks to replace the file of m with the result of f.
func (p *replacer) allowed(f *state.RuleFile, m *state.Media) (*state.Source, error) {
	view := p.cfg.State.View()
	s, _ := view.Source(p.source)
	record, _ := view.RuleFile(f.Media, f.Target)
	item := view.Item(f.Media)
	waits := record.Result != nil && *record.Result == *f.Result
	unchanged := item != nil && item.Source == p.source && item.In == m.In && item.Content.Blob.Ref == f.Input
	if !waits || !unchanged || !view.MayReplaceInFolder(item) {
		return nil, errNotAllowed
	}
	return &s, nil
}

// confirm is like allowed, and also asks the leader: a node that is cut off may not know that replacing was turned off.
func (p *replacer) confirm(ctx context.Context, f *state.RuleFile, m *state.Media) (*state.Source, error) {
	if p.cfg.CatchUp(ctx) != nil {
		return nil, errNotAllowed
	}
	return p.allowed(f, m)
}

// replace puts the result of f in the place of the file of m.
func (p *replacer) replace(ctx context.Context, f *state.RuleFile, m *state.Media) error {
	s, err := p.confirm(ctx, f, m)
	if err != nil {
		return err
	}
	file, err := p.lookAt(s, m, f.Result.Format)
	if err != nil {
		return err
	}
	dir := filepath.Dir(file.Path)
	hidden := p.hiddenFile(dir)
	_ = os.Remove(hidden) // of a process that was killed; otherwise it cannot be made
	name, need := m.ResultName(f.Result.Format), f.Result.Blob.Size
	if trial, _ := file.Try(); trial.Copies && name == path.Base(m.In) {
		need += m.Size()
	}
	if free, known := originals.FreeSpace(file.Path); known && free < need {
		return ErrDiskFull
	}

	defer os.Remove(hidden)
	stillAllowed := func() error {
		_, err := p.allowed(f, m)
		return err
	}
	if err := p.fetch(ctx, f.Result.Blob, hidden, stillAllowed); err != nil {
		return explained(err)
	}
	if err := p.checkContent(ctx, file, m.Content.Blob); err != nil {
		p.Changed(filepath.Join(s.Dir, filepath.FromSlash(m.In))) // its timestamps may not show it
		return explained(err)
	}
	if _, err := p.confirm(ctx, f, m); err != nil {
		return err
	}
	if _, err := p.writableDir(s, path.Dir(m.In)); err != nil {
		return err
	}

	_, err = originals.Replace(originals.Replacement{Source: file, Result: hidden, Name: name, Keep: originals.DefaultKeep})
	p.Changed(filepath.Join(s.Dir, filepath.FromSlash(path.Dir(m.In)), name))
	if err == nil {
		p.log.Info("replaced a served file", "file", m.In, "media", m.ID, "rule", f.Rule)
	}
	return explained(err)
}

// hiddenFile returns where a result is written first. Only this replacer uses the name, for one result at a time.
func (p *replacer) hiddenFile(dir string) string {
	return filepath.Join(dir, ".malla-rule-"+string(p.source)+".part")
}

// fetch writes a blob to a new file, for as long as mayWrite returns nil, and verifies its hash.
func (p *replacer) fetch(ctx context.Context, blob blobs.Blob, to string, mayWrite func() error) error {
	unreadable := func(err error) error {
		p.log.Warn("cannot read the result of a rule", "ref", blob.Ref.Short(), "err", err)
		return errUnreadable
	}
	from, err := p.cfg.Blobs.Open(ctx, blob.Ref)
	if err != nil {
		return unreadable(err)
	}
	defer from.Close()
	file, err := files.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	defer file.Close()

	sum, buffer := sha256.New(), make([]byte, min(blob.Size, 1<<20))
	for left := blob.Size; left > 0; left -= int64(len(buffer)) {
		buffer = buffer[:min(left, int64(len(buffer)))]
		if _, err := io.ReadFull(from, buffer); err != nil {
			return unreadable(err)
		}
		if err := cmp.Or(ctx.Err(), mayWrite()); err != nil {
			return err
		}
		if _, err := io.MultiWriter(file, sum).Write(buffer); err != nil {
			return err
		}
	}
	if blobs.Ref(sum.Sum(nil)) != blob.SHA256 {
		return unreadable(blobs.ErrCorrupt)
	}
	return errors.Join(files.Sync(file), file.Close())
}

// checkContent reads all of a file, and returns an error unless it is the blob that the job has read.
func (p *replacer) checkContent(ctx context.Context, file originals.Source, want blobs.Blob) error {
	open, err := inplace.Open(file.Path, p.private)
	if err != nil {
		return err
	}
	defer open.Close()
	found, _, err := inplace.Read(ctx, open, io.Discard)
	if errors.Is(err, inplace.ErrChanging) || (err == nil && found.SHA256 != want.SHA256) {
		return originals.ErrChanged
	}
	return err
}

// report records why a result was not written. A file that has changed waits for the scan, because it may be that result.
func (p *replacer) report(ctx context.Context, f *state.RuleFile, m *state.Media, why error) {
	if errors.Is(why, errNotAllowed) {
		return // the leader drops the result
	}
	if m.Displaced {
		why = originals.ErrChanged
	}
	note := state.NoteUnwritten{Media: f.Media, Target: f.Target, Result: f.Result.Blob.Ref}
	note.GivesUp = m.Displaced || isOneOf(lasting, why) || p.cfg.Now().Sub(f.At) > patience
	note.Reason = fmt.Sprintf("%s cannot be replaced yet: %v.", m.Name, why)
	if note.GivesUp {
		note.Reason = fmt.Sprintf("%s%v.", state.OriginalKept, why)
	}
	if note.Reason == f.Reason {
		return
	}

	p.log.Warn("cannot replace a served file", "file", m.In, "media", m.ID, "err", why)
	if _, err := p.cfg.Proposer.Propose(ctx, note); err != nil && !errors.Is(err, state.ErrStale) {
		p.log.Warn("cannot record why a file was not replaced", "media", m.ID, "err", err)
	}
}

// sweep cleans up after interrupted replacements, and deletes the originals that have expired.
func (p *replacer) sweep(ctx context.Context, view *state.View) {
	subfolders := map[string]bool{}
	for m := range view.FilesFrom(p.source) {
		subfolders[path.Dir(m.In)] = true
	}
	for in := range subfolders {
		s, _ := p.cfg.State.View().Source(p.source)
		if ctx.Err() != nil || !s.AllowsReplace || p.checkConnected(&s) != nil {
			return
		}
		dir, err := p.writableDir(&s, in)
		if err != nil {
			continue
		}
		if err := p.sweepDir(dir); err != nil {
			p.log.Warn("cannot clean up the originals of replaced files", "in", in, "err", err)
		}
	}
}

func (p *replacer) sweepDir(dir string) error {
	if _, err := os.Lstat(p.hiddenFile(dir)); err == nil {
		_ = os.Remove(p.hiddenFile(dir)) // otherwise after the next scan
	}
	recovered := originals.Recover(dir)
	kept, _, err := originals.List(dir)
	failures := []error{recovered, err}
	for _, k := range kept {
		if p.cfg.Now().Before(k.Until) {
			continue
		}
		stays := []error{originals.ErrNoResult, originals.ErrOtherFile, originals.ErrBusy, originals.ErrGone}
		if err := k.Delete(); !isOneOf(stays, err) {
			failures = append(failures, err)
		}
	}
	return errors.Join(failures...)
}
