package main

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"time"

	"malla/httpapi"
	"malla/node/tools/mesh"
)

// belongings are what people have besides files and jobs. The ledger's lock guards them.
type belongings struct {
	links    []link
	tidied   []tidied
	settings []int64           // how long the trash keeps things, as it was confirmed last, and all that may still come into force
	changed  int               // confirmed changes of settings
	versions map[string]string // SHA-256 of what had a name that something else may have now -> the name
}

// A link opens a file for everybody who has it.
type link struct {
	file
	path string // on every node
}

// tidied is a file that was deleted, and perhaps restored.
type tidied struct {
	file
	at place
}

// A place is where an item is.
type place int

const (
	inLibrary place = iota
	inTrash
	anywhere // of the two: an answer is missing
)

func (l *ledger) addLink(made link) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.links = append(l.links, made)
	l.wrote()
}

func (l *ledger) addTidied(t tidied) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.tidied = append(l.tidied, t)
	if t.at != anywhere {
		l.wrote()
	}
}

// keep notes what the mesh has confirmed: SHA-256 -> name. Whatever becomes of the names,
// the library or the trash must have it.
func (l *ledger) keep(versions map[string]string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.versions == nil {
		l.versions = map[string]string{}
	}
	maps.Copy(l.versions, versions)
}

// settled notes what a setting was changed to. What was not confirmed may come into force
// at any time; the mesh begins with a setting that nobody confirmed.
func (l *ledger) settled(value int64, confirmed bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !confirmed {
		l.settings = append(l.settings, value)
		return
	}
	l.changed++
	l.wrote()
	if len(l.settings) == 0 {
		l.settings = []int64{value}
	}
	l.settings[0] = value
}

// checkBelongings looks whether all that is as it was confirmed on every node, and writes
// down what is not. Then it restores what is in the trash and adds it to the files.
func (l *ledger) checkBelongings(ctx context.Context, nodes []*httpapi.Client) error {
	l.mu.Lock()
	has := l.belongings
	l.mu.Unlock()
	for _, node := range nodes {
		for _, wrong := range slices.Concat(has.places(ctx, node), has.kept(ctx, node), has.opened(ctx, node), has.agreed(ctx, node)) {
			l.lie(node.Base + ": " + wrong)
		}
	}
	trash, err := nodes[0].Trash(ctx, httpapi.TrashQuery{})
	if err != nil {
		return fmt.Errorf("look into the trash: %w", err)
	}
	for _, item := range trash.Items {
		if _, err := nodes[0].Restore(ctx, item.ID); err != nil {
			return fmt.Errorf("restore %s: %w", item.Name, err)
		}
	}
	l.mu.Lock()
	l.lastWrite = time.Time{} // nobody changed anything while all this was looked at
	l.mu.Unlock()
	for _, t := range has.tidied {
		l.addFile(t.file)
	}
	return nil
}

// places returns which items are not where they should be.
func (b belongings) places(ctx context.Context, node *httpapi.Client) (wrong []string) {
	library, err := node.Media(ctx, httpapi.MediaQuery{})
	if err != nil {
		return []string{"the library cannot be listed: " + err.Error()}
	}
	trash, err := node.Trash(ctx, httpapi.TrashQuery{})
	if err != nil {
		return []string{"the trash cannot be listed: " + err.Error()}
	}
	for _, t := range b.tidied {
		listed := slices.ContainsFunc(library.Items, func(m httpapi.Media) bool { return m.ID == t.id })
		deleted := slices.ContainsFunc(trash.Items, func(m httpapi.Trashed) bool { return m.ID == t.id })
		if listed == deleted || t.at == inLibrary && deleted || t.at == inTrash && listed {
			wrong = append(wrong, fmt.Sprintf("%s is in the library: %v, in the trash: %v; confirmed was %s",
				t.name, listed, deleted, []string{"the library", "the trash", "neither"}[t.at]))
		}
	}
	return wrong
}

// kept returns which versions are neither in the library nor in the trash.
func (b belongings) kept(ctx context.Context, node *httpapi.Client) (wrong []string) {
	library, err := node.Tree(ctx, "")
	if err != nil {
		return []string{"the folders cannot be listed: " + err.Error()}
	}
	trash, err := node.Trash(ctx, httpapi.TrashQuery{})
	if err != nil {
		return []string{"the trash cannot be listed: " + err.Error()}
	}
	lost := maps.Clone(b.versions)
	for _, f := range library {
		delete(lost, f.SHA256)
	}
	for _, m := range trash.Items {
		delete(lost, m.SHA256)
	}
	for sha256, name := range lost {
		wrong = append(wrong, fmt.Sprintf("%s with SHA-256 %s is neither in the library nor in the trash", name, sha256))
	}
	return wrong
}

// opened returns which links do not give their files out.
func (b belongings) opened(ctx context.Context, node *httpapi.Client) (wrong []string) {
	for _, l := range b.links {
		if err := l.open(ctx, node.Base); err != nil {
			wrong = append(wrong, fmt.Sprintf("the link to %s: %v", l.name, err))
		}
	}
	return wrong
}

func (l link) open(ctx context.Context, node string) error {
	res, err := mesh.Get(ctx, node+l.path)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	sum := sha256.New()
	if _, err := io.Copy(sum, res.Body); err != nil {
		return err
	}
	if res.StatusCode != http.StatusOK || hex.EncodeToString(sum.Sum(nil)) != l.sha256 {
		return fmt.Errorf("it gives other bytes (%s)", res.Status)
	}
	return nil
}

// agreed returns whether a node has a setting that nobody can have confirmed last.
func (b belongings) agreed(ctx context.Context, node *httpapi.Client) []string {
	has, err := node.Settings(ctx)
	switch {
	case err != nil:
		return []string{"settings: " + err.Error()}
	case b.changed > 0 && !slices.Contains(b.settings, has.TrashKeep):
		return []string{fmt.Sprintf("the trash keeps things for %d s; confirmed was %d", has.TrashKeep, b.settings)}
	}
	return nil
}
