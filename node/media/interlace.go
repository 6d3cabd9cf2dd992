package media

import "slices"

// oftenInterlaced holds the codecs of cameras and capture cards whose files often fail to declare that they
// are interlaced.
var oftenInterlaced = codecSet([]string{"dvvideo", "dnxhd", "mjpeg", "mpeg4", "huffyuv", "ffvhuff", "utvideo", "rawvideo"})

// tvHeights lists the frame heights of TV formats.
var tvHeights = []int{480, 486, 576, 1080}

// MayBeInterlaced reports whether the video may be interlaced.
func (s Stream) MayBeInterlaced() bool {
	return s.Interlaced || oftenInterlaced[s.Codec] && s.HasTVHeight()
}

// HasTVHeight reports whether the frames have as many lines as a TV format that can be interlaced.
func (s Stream) HasTVHeight() bool { return slices.Contains(tvHeights, s.Height) }

// The frames that the deinterlacer must see before and after a frame to treat it exactly as in the
// uncut video.
const (
	deinterlaceBefore = 12
	deinterlaceAfter  = 3
)

// Around returns the frames that must be decoded to encode a segment, which may be more than its
// own.
func (x Index) Around(info Info, s Segment) Segment {
	if film, ok := info.Video(); ok && film.MayBeInterlaced() {
		s.From, s.To = max(0, s.From-deinterlaceBefore), min(len(x.Pictures), s.To+deinterlaceAfter)
	}
	if k, ok := x.after(s.To); ok && k.Open {
		s.To = min(len(x.Pictures), s.To+MaxLeading)
	}
	if x.Rough {
		s.To = min(len(x.Pictures), s.To+LooseMargin)
	}
	if x.Loose {
		s.From, s.To = max(0, s.From-LooseMargin), min(len(x.Pictures), s.To+LooseMargin)
	}
	return s
}
