package blobs

// Copies specifies how many nodes store a blob. The zero value means the mesh's default for
// uploads.
type Copies struct {
	N    int    // copies in addition to the original at Home; without a Home, the minimum number of copies
	Home string // the node that has the original in a served folder; it stores a copy only if there are too few other nodes

	Temporary bool // at most [TempCopies]
}

// Merge returns the copies needed for a chunk that is shared by two blobs.
func (c Copies) Merge(d Copies) Copies {
	if c == d {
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
