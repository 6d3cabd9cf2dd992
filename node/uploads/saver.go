package uploads

import (
	"cmp"
	"errors"
	"sync"
	"time"

	"malla/blobs"
)

// During a request, the record is updated every saveChunks chunks (64 MiB). On a slow connection, a
// stored chunk waits at most saveAfter. Tasks may be waiting for the chunks of a temporary upload.
const (
	saveChunks         = 8
	saveAfter          = 2 * time.Second
	saveTemporaryAfter = 250 * time.Millisecond
)

// A saver updates the record of an upload during one request.
type saver struct {
	save  func() error
	after time.Duration // replaces saveAfter; may be 0

	mu      sync.Mutex // guards the fields below, and is held while saving
	unsaved int        // chunks
	timer   *time.Timer
	err     error
}

// stored counts a stored chunk. It returns an error if the request cannot continue.
func (s *saver) stored() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.unsaved++; s.unsaved >= saveChunks {
		s.flush()
	} else if s.timer == nil {
		s.timer = time.AfterFunc(cmp.Or(s.after, saveAfter), func() {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.flush()
		})
	}
	return s.err
}

func (s *saver) flush() {
	s.stopTimer()
	if s.unsaved == 0 {
		return
	}
	// An election does not interrupt the request: a later chunk tries again.
	if err := s.save(); !errors.Is(err, blobs.ErrUnavailable) {
		s.unsaved, s.err = 0, err
	}
}

func (s *saver) stopTimer() {
	if s.timer != nil {
		s.timer.Stop()
		s.timer = nil
	}
}

// end waits for a save in progress and prevents further ones.
func (s *saver) end() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stopTimer()
	s.unsaved = 0
}
