package media

// An Extra is a block of metadata in a container. Packets, indexes, padding and what ffprobe reports in full are none.
type Extra struct {
	Name string // where it is, such as moov/udta/XMP_; it may have any bytes of the file
	Data string // empty if it was not read, and so equals no other
	Text bool   // Data is a text, which another container may have as a tag
}

// Limits for listing the extras of a file.
const (
	MaxExtraBytes = 64 << 10 // of one that is read
	MaxExtras     = 4096
)
