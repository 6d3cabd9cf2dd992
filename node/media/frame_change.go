package media

import "errors"

// A FrameChange returns what replaces a packet of a video. It is called in decoding order, with the seconds by which the
// packet is shown after the first one. It must not keep the packet.
type FrameChange func(packet []byte, seconds float64) ([]byte, error)

// MaxGrowth is by how many bytes a [FrameChange] may make a file larger.
const MaxGrowth = 1 << 30

// ErrLayout means that a file is not as FFmpeg writes it.
var ErrLayout = errors.New("the file has an unexpected layout")
