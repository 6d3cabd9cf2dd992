package media

import "strconv"

// An Extra is a block of metadata in a container. Packets, indexes, padding and what ffprobe reports in full are none.
type Extra struct {
	Name string // where it is, such as moov/udta/XMP_; it may have any bytes of the file
	Data string // empty if it was not read, and so equals no other
	Text bool   // Data is a text, which another container may have as a tag

	Track string // that it is about, such as "audio track 2"; may be empty even then
}

// InterlacingExtra is the name of the extras by which a container says that its video is interlaced, and in which order.
const InterlacingExtra = "interlacing"

// Limits for listing the extras of a file.
const (
	MaxExtraBytes = 64 << 10 // of one that is read
	MaxExtras     = 4096
)

// CameraFile is the name of the attached file in which Matroska keeps the data tracks and other blocks of an MP4.
const CameraFile = "camera.mov"

// MaxCameraData is the largest size of that file in bytes. An iPhone fills it in two hours.
const MaxCameraData = 32 << 20

// TrackLabel returns how users are told about a track of a kind, with its number from 1.
func TrackLabel(kind string, number int) string { return kind + " track " + strconv.Itoa(number) }
