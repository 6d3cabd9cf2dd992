package ingest

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"testing"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/ingest/ingesttest"
)

// A copier remembers the chunks that it has copied, or fails.
type copier struct {
	err    error
	copied []blobs.Ref
}

func (*copier) Chunks(_ context.Context, b blobs.Blob) ([]blobs.Ref, error) {
	return []blobs.Ref{b.Ref}, nil
}

func (c *copier) Confirm(ctx context.Context, _ string, refs []blobs.Ref) error {
	if c.err == nil && !blobs.IsTemporary(ctx) {
		c.copied = append(c.copied, refs...)
	}
	return c.err
}

func TestTempFileIsKeptOnlyWithEnoughCopies(t *testing.T) {
	m, copies := ingesttest.New(t), &copier{err: blobs.ErrUnavailable}
	l, err := New(Config{State: m, Proposer: m, Copier: copies, Now: time.Now, Scratch: t.TempDir(), Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	film, index := blobs.RefOf([]byte("film")), blobs.RefOf([]byte("index"))
	content := state.Content{Kind: "video", Blob: blobs.Blob{Ref: film, SHA256: film, Size: 4}, Index: blobs.Blob{Ref: index, Size: 5}}
	for _, cmd := range []state.Command{
		state.RegisterNode{ID: "n1", Name: "n1", Level: state.Level}, state.RaiseLevel{To: state.Level},
		state.AddTempFile{ID: "in", Owner: "u1", Name: "film.mkv", Content: content, At: time.Now()},
	} {
		if _, err := m.Propose(t.Context(), cmd); err != nil {
			t.Fatal(err)
		}
	}
	if _, _, err := l.Keep(t.Context(), "u1", "in"); !errors.Is(err, blobs.ErrUnavailable) || m.View().Item("in") != nil {
		t.Errorf("without other nodes: got %v, want an error and no item", err)
	}
	copies.err = nil
	if item, _, err := l.Keep(t.Context(), "u1", "in"); err != nil || item.ID != "in" || !slices.Equal(copies.copied, []blobs.Ref{film, index}) {
		t.Errorf("got the item %q, %v, and %d copied blobs, want it after copies of the film and its index", item.ID, err, len(copies.copied))
	}
}
