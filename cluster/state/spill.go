package state

import (
	"fmt"
	"io"
)

// blockSize is the size of a block of packed records, in bytes. Tests change it.
var blockSize = 1 << 20

// Spill makes the state keep finished jobs outside of memory. It must be called before the state
// has any records.
//
// The function keep stores a block of at most 1 MiB. See [memdb.Version.SpillTo] for the rest.
func (s *State) Spill(keep func([]byte) (io.ReaderAt, error), fail func(error)) {
	s.View().records.SpillTo(keep, func(err error) { fail(fmt.Errorf("read a finished job from the disk: %w", err)) })
}
