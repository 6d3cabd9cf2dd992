// Package dynamichdr reads and writes what Dolby Vision and HDR10+ say about each frame of an HEVC or AV1 video.
//
// A [Reader] gives each frame data that is complete in itself, so that an encoder may reorder the frames, and a video may begin at any.
package dynamichdr

import (
	"bytes"
	"errors"
)

// Limits in bytes. Real data has a tenth of that.
const (
	maxRPU  = 8 << 10
	maxPlus = 2 << 10
)

// Data belongs to one frame. Nil fields are absent. Frames may share them, so they are never changed.
type Data struct {
	Dolby []byte // an RPU for a single layer, from after its prefix to its last byte
	Plus  []byte // an ITU-T T.35 message
}

// plusPrefix begins a message of HDR10+ (SMPTE ST 2094-40). A version follows.
var plusPrefix = []byte("\xb5\x00\x3c\x00\x01\x04")

// A Codec is a way to store data in packets.
type Codec string

// The codecs, by FFmpeg's names.
const (
	HEVC Codec = "hevc"
	AV1  Codec = "av1"
)

// Supports reports whether the video of a codec can have such data.
func Supports(codec string) bool { return Codec(codec) == HEVC || Codec(codec) == AV1 }

// UnitTypes returns the types of the units that may have data, for FFmpeg's filter_units.
func (c Codec) UnitTypes() string {
	if c == AV1 {
		return "5"
	}
	return "39|62"
}

// ErrSample means that a sample does not consist of the units of its codec.
var ErrSample = errors.New("a frame of the video has an unknown form")

// WithDolby returns a sample of MP4 or Matroska with another RPU or none, and without an enhancement layer.
func (c Codec) WithDolby(sample, rpu []byte) ([]byte, error) {
	if c == AV1 {
		return withMetadata(sample, dolbyPrefix, wrapRPU(rpu))
	}
	return withRPUUnit(sample, rpu)
}

// WithPlus returns a sample that an encoder has made with another message of HDR10+ or none.
func (c Codec) WithPlus(sample, message []byte) ([]byte, error) {
	if c == AV1 {
		return withMetadata(sample, plusPrefix, message)
	}
	return withPlusUnit(sample, message)
}

// A Layer is a kind of enhancement layer, as in Dolby Vision's profile 7.
type Layer int

// The layers.
const (
	NoLayer      Layer = iota
	MinimalLayer       // it changes no pixel
	FullLayer
)

// Findings describe all frames that a [Reader] has seen.
type Findings struct {
	Layer   Layer // the most that one refers to
	Damaged bool  // an RPU has a wrong checksum, so the one before took its place
	Unknown bool  // an RPU has a form that is not understood, with the same effect
}

// A Reader takes the packets of a video in decoding order. As in a decoder, data holds until a packet has other data.
type Reader struct {
	Codec Codec
	Findings

	current  Data
	mappings [maxID + 1]*mapping
	display  *display // of the latest RPU in which it was complete
}

// FromSample returns the data of the frame in a sample of MP4 or Matroska.
func (r *Reader) FromSample(sample []byte) Data {
	if r.Codec == AV1 {
		return r.take(dataOfOBUs(sample))
	}
	units, _ := sizedUnits(sample)
	return r.take(dataOfUnits(units))
}

// FromStream is like [Reader.FromSample] for a packet of a raw stream. It needs only the [Codec.UnitTypes].
func (r *Reader) FromStream(packet []byte) Data {
	if r.Codec == AV1 {
		return r.take(dataOfOBUs(packet))
	}
	return r.take(dataOfUnits(startedUnits(packet)))
}

func (r *Reader) take(found Data) Data {
	if found.Plus != nil && len(found.Plus) <= maxPlus && !bytes.Equal(found.Plus, r.current.Plus) {
		r.current.Plus = bytes.Clone(found.Plus)
	}
	switch {
	case found.Dolby == nil:
	case !isIntact(found.Dolby):
		r.Damaged = true
	default:
		r.takeRPU(found.Dolby)
	}
	return r.current
}

func (r *Reader) takeRPU(stored []byte) {
	u, ok := parseRPU(stored)
	if !ok {
		r.Unknown = true
		return
	}
	refers := u.mapping == nil || u.compressed
	if !r.complete(u) {
		r.Unknown = r.Unknown || r.current.Dolby != nil // otherwise the video begins after the RPU that it refers to
		return
	}

	r.Layer = max(r.Layer, u.mapping.layer)
	if u.hasResidual {
		u.dropLayer()
	} else if !refers {
		r.current.Dolby = bytes.Clone(stored)
		return
	}
	r.current.Dolby = u.encode()
}

// complete adds what an RPU leaves to earlier ones, and remembers its own for later ones. It returns false if those are missing.
func (r *Reader) complete(u *rpu) bool {
	switch {
	case u.mapping != nil:
		r.mappings[u.mappingID] = u.mapping
	case r.mappings[u.mappingID] != nil:
		u.mapping = r.mappings[u.mappingID]
	default:
		u.mapping = r.mappings[0]
	}
	switch {
	case u.display == nil:
	case !u.compressed:
		r.display = u.display
	case r.display == nil:
		return false
	default:
		u.display.inherit(r.display)
	}
	u.compressed = false
	return u.mapping != nil && u.mapping.format == u.format
}

// FirstLayer returns the layer that the first RPU in the start of an MP4 or Matroska file refers to.
func FirstLayer(packets []byte) Layer {
	const tries = 16
	from := 0
	for range tries {
		at := bytes.Index(packets[from:], rpuStart)
		if at < 0 {
			break
		}
		r := Reader{Codec: HEVC}
		if from += at; from >= lengthBytes && r.FromSample(packets[from-lengthBytes:min(len(packets), from+maxRPU)]).Dolby != nil {
			return r.Layer
		}
		from++
	}
	return NoLayer
}

// WithActiveArea returns an RPU from a [Reader] with other black bars: their pixels at the top, bottom, left and right.
func WithActiveArea(stored []byte, change func([4]int) [4]int) []byte {
	u, ok := parseRPU(stored)
	if !ok || u.display == nil || !u.display.changeBars(change) {
		return stored
	}
	return u.encode()
}

// HasWindows reports whether a message of HDR10+ names places in the picture.
func HasWindows(message []byte) bool {
	at := len(plusPrefix) + 1
	return len(message) > at && message[at]>>6 > 1
}
