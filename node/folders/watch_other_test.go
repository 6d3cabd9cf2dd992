//go:build !linux && !windows

package folders

import (
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"testing"
)

func TestWatchLeavesFileDescriptors(t *testing.T) {
	small, large := t.TempDir(), t.TempDir()
	for i := range maxDescriptors {
		if err := os.WriteFile(filepath.Join(large, strconv.Itoa(i)), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	n := watch(nil, slog.New(slog.DiscardHandler))
	n.setWatched(map[string]bool{small: true, large: true})
	if got := n.watcher.List(); !got[small] || got[large] {
		t.Errorf("got %v, want only the small folder", got)
	}
	n.close()
	if got := descriptors.Load(); got != 0 {
		t.Errorf("got %d descriptors after closing, want 0", got)
	}
}
