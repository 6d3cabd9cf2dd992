package ffmpeg

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"malla/node/media"
)

// A platform is a system's way to open a card, and to decode and filter on it.
type platform struct {
	vendors []*vendor
	hwaccel string // FFmpeg's name for it
	frames  string // the pixel format of frames that are on the card

	scale   string // a filter, with verbs for the width, the height and the pixel format
	toneMap string // a filter from HDR10 to BT.709; empty: FFmpeg has none
	deep    bool   // its result keeps 10 bits
}

var (
	cuda = &platform{vendors: []*vendor{nvenc}, hwaccel: "cuda", frames: "cuda", scale: "scale_cuda=w=%[1]d:h=%[2]d"}
	drm  = &platform{vendors: []*vendor{qsv, vaapi, amf}, hwaccel: "vaapi", frames: "vaapi", scale: "scale_vaapi=w=%[1]d:h=%[2]d",
		toneMap: "tonemap_vaapi=format=nv12:matrix=bt709:primaries=bt709:transfer=bt709"}
	direct3D   = &platform{vendors: []*vendor{qsv, amf}, hwaccel: "d3d11va", frames: "d3d11", scale: "scale_d3d11=width=%d:height=%d:format=%s"}
	appleVideo = &platform{vendors: []*vendor{videoToolbox}, hwaccel: "videotoolbox", frames: "videotoolbox_vld", scale: "scale_vt=w=%[1]d:h=%[2]d",
		toneMap: "scale_vt=color_matrix=bt709:color_primaries=bt709:color_transfer=bt709", deep: true}
)

// MayToneMap reports whether FFmpeg has a filter with which the card may tone-map.
func (c Card) MayToneMap() bool { return c.platform.toneMap != "" }

// deviceArgs returns the global options that open the card.
func (c Card) deviceArgs() []string {
	switch c.platform {
	case drm:
		return []string{"-init_hw_device", "vaapi=card:" + c.Device, "-filter_hw_device", "card"}
	case direct3D:
		return []string{"-init_hw_device", "d3d11va=card:" + strconv.Itoa(c.number)}
	}
	return nil
}

// CardSteps are what a card does before it encodes. The later ones need Decode.
type CardSteps struct{ Decode, Scale, ToneMap bool }

// and returns the steps that both have.
func (s CardSteps) and(other CardSteps) CardSteps {
	if !s.Decode || !other.Decode {
		return CardSteps{}
	}
	return CardSteps{Decode: true, Scale: s.Scale && other.Scale, ToneMap: s.ToneMap && other.ToneMap}
}

// fallbacks returns s, and then ever fewer steps, down to none.
func (s CardSteps) fallbacks() (all []CardSteps) {
	for _, most := range []CardSteps{s, {Decode: true, Scale: true}, {Decode: true, ToneMap: true}, {Decode: true}, {}} {
		if some := s.and(most); !slices.Contains(all, some) {
			all = append(all, some)
		}
	}
	return all
}

// A Decoding is a kind of video that a card may be able to decode.
type Decoding struct {
	Codec string
	Depth int
}

// Decodings lists the kinds that are worth decoding on a card. Their standards define every pixel, so a card must agree with software.
var Decodings = []Decoding{{"h264", 8}, {"hevc", 8}, {"hevc", 10}, {"vp9", 8}, {"vp9", 10}, {"av1", 8}, {"av1", 10}}

// DecodingOf returns the kind of a video. It is zero if no card should decode it.
func DecodingOf(film media.Stream) Decoding {
	kind := Decoding{film.Codec, map[string]int{"yuv420p": 8, "yuv420p10le": 10}[film.PixFmt]}
	plain := film.Upright() && !film.Interlaced && film.Color.Range != "pc" // FFmpeg does not rotate frames that are on a card
	if !plain || !slices.Contains(Decodings, kind) {
		return Decoding{}
	}
	return kind
}

// A CardUse is the way in which one run uses a card. The zero value uses none.
type CardUse struct {
	HardwareEncoder
	Steps CardSteps
}

// IsZero reports whether the run uses no card.
func (u CardUse) IsZero() bool { return u.Card.platform == nil }

// InputArgs returns the options that go right before the input, which has that video.
func (u CardUse) InputArgs(film media.Stream) []string {
	args := u.Card.deviceArgs()
	if u.vendor == qsv {
		args = append(args, "-init_hw_device", "qsv=encoder@card")
	}
	if !u.Steps.Decode {
		return args
	}

	// With frames that stay on the card, FFmpeg fails if it cannot decode there, instead of changing to software.
	// Each thread would need frames of its own there.
	p, stream := u.Card.platform, ":"+strconv.Itoa(film.Index)
	args = append(args, "-hwaccel"+stream, p.hwaccel, "-hwaccel_output_format"+stream, p.frames, "-threads", "1")
	if p == cuda {
		args = append(args, "-hwaccel_device"+stream, strconv.Itoa(u.Card.number))
	}
	if film.Codec == "av1" { // the default is a library that uses no card
		args = append(args, "-c"+stream, "av1")
	}
	return args
}

// Filter returns the filters that run on the card, and then bring the frames into memory. It is empty unless the card decodes.
func (u CardUse) Filter(film media.Stream, width, height int) string {
	if !u.Steps.Decode {
		return ""
	}
	p, deep := u.Card.platform, DecodingOf(film).Depth > 8
	var chain []string
	if u.Steps.Scale {
		chain = append(chain, fmt.Sprintf(p.scale, width, height, cardPixels(deep)))
	}
	if u.Steps.ToneMap {
		chain, deep = append(chain, p.toneMap), p.deep
	}
	planar := map[bool]string{false: "yuv420p", true: "yuv420p10le"}[deep] // in FFmpeg 5.1 and 7.1, scale may lose the colours of the card's format
	return strings.Join(append(chain, "hwdownload", "format="+cardPixels(deep), "format="+planar), ",")
}

// Download is like [CardUse.Filter] for a further output that takes the frames as they are decoded. It ends with a comma, or is empty.
func (u CardUse) Download(film media.Stream) string {
	if !u.Steps.Decode {
		return ""
	}
	u.Steps = CardSteps{Decode: true}
	return u.Filter(film, 0, 0) + ","
}

// cardPixels returns the pixel format that cards use.
func cardPixels(tenBit bool) string {
	if tenBit {
		return "p010le"
	}
	return "nv12"
}
