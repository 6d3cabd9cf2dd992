package blobs

import "slices"

// Copies specifies how many nodes store a blob. The zero value means the mesh's default for
// uploads.
type Copies struct {
	N    int    // copies in addition to the original at Home; without a Home, the minimum number of copies
	Home string // the node that has the original in a served folder; it stores a copy only if there are too few other nodes

	Temporary bool      // at most [TempCopies]
	First     [2]string // nodes that have the copies of temporary data before any others; either may be empty
	Single    bool      // one copy of temporary data is enough, because it can be made again
}

// Merge returns the copies needed for a chunk that is shared by two blobs.
func (c Copies) Merge(d Copies) Copies {
	if c == d {
		return c
	}
	if c.Temporary && d.Temporary { // any choice will do that does not depend on the order
		if slices.Compare(c.First[:], d.First[:]) < 0 {
			c.First = d.First
		}
		c.Single = c.Single && d.Single
		return c
	}
	return Copies{N: max(c.all(), d.all())}
}

// all returns the number of copies including the original at Home.
func (c Copies) all() int {
	if c.Home != "" {
		return c.N + 1
	}
	return c.N
}
