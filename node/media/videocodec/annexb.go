package videocodec

import (
	"bytes"

	"malla/node/media"
)

// NAL unit types. Some cameras write H.264 and H.265 without a container, as NAL units after start
// codes (ITU-T H.264 and H.265, annex B). The parameter sets come before the first frame.
const (
	h264SPS, h264PPS          = 7, 8
	h265VPS, h265SPS, h265PPS = 32, 33, 34
)

// SniffAnnexB distinguishes raw H.264 from raw H.265 by the types of the first NAL units.
func SniffAnnexB(head []byte) (media.Container, bool) {
	const most = 8 // NAL units until the parameter sets are complete
	start := []byte{0, 0, 1}
	if rest, ok := bytes.CutPrefix(bytes.TrimPrefix(head, []byte{0}), start); ok {
		head = rest
	} else {
		return "", false
	}
	var h264, h265 []byte // unit types
	for range most {
		if len(head) < 2 || head[0]&0x80 != 0 {
			break
		}
		h264, h265 = append(h264, head[0]&0x1f), append(h265, head[0]>>1&0x3f)
		next := bytes.Index(head, start)
		if next < 0 {
			break
		}
		head = head[next+len(start):]
	}
	switch {
	case bytes.Contains(h265, []byte{h265VPS, h265SPS, h265PPS}):
		return media.H265, true
	case bytes.Contains(h264, []byte{h264SPS, h264PPS}):
		return media.H264, true
	}
	return "", false
}
