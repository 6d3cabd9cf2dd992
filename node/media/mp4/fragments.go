package mp4

import (
	"bytes"
	"encoding/binary"
	"errors"

	"malla/node/media/internal/binio"
	"malla/node/media/videocodec"
)

// A Fragmented is a fragmented MP4 with one track, or a part of one (ISO/IEC 14496-12, section 8.8).
type Fragmented struct {
	Descriptions  []byte   // the whole stsd box; nil if there is no init segment
	Width, Height uint32   // for display, in units of 1/65536 pixel
	Samples       []Sample // in decoding order
}

// A Sample is a packet of a fragment. Its times are in ticks of the track.
type Sample struct {
	DecodeTime uint64
	Duration   uint32
	Delay      int32  // from decoding to presentation
	Flags      uint32 // section 8.8.3.1
	Data       []byte
}

var errFragments = errors.New("damaged MP4 fragments")

// ParseFragmented reads an init segment, fragments, or both. The data of the samples are parts of file.
func ParseFragmented(file []byte) (Fragmented, error) {
	var f Fragmented
	var defaults sampleDefaults
	r := binio.NewReader(bytes.NewReader(file), int64(len(file)))
	for at := int64(0); at < r.Size; {
		a, ok := boxAt(r, at, r.Size)
		switch {
		case ok && a.kind == "moov":
			defaults = f.readInit(file[a.from:a.to])
		case ok && a.kind == "moof":
			ok = f.readFragment(file, at, loadedBox(file[a.from:a.to]).find("traf"), defaults)
		}
		if !ok {
			return Fragmented{}, errFragments
		}
		at = a.to
	}
	return f, nil
}

// ParameterSets returns the codec, h264 or hevc, and the NAL units that its decoder needs before the first
// frame. codec is empty for any other track.
func (f Fragmented) ParameterSets() (codec string, units [][]byte) {
	switch kind, config := videoConfig(loadedBox(f.Descriptions).find("stsd")); kind {
	case "avcC":
		return "h264", videocodec.AVCParameterSets(config)
	case "hvcC":
		return "hevc", videocodec.HEVCParameterSets(config)
	}
	return "", nil
}

// sampleDefaults holds the values for samples that state none.
type sampleDefaults struct{ duration, size, flags uint32 }

func (f *Fragmented) readInit(moov loadedBox) sampleDefaults {
	header, stsd, trex := moov.find("trak", "tkhd"), sampleDescriptions(moov), moov.find("mvex", "trex")
	if len(header) < 8 || stsd == nil || len(trex) < 24 {
		return sampleDefaults{}
	}
	word := binary.BigEndian.Uint32
	f.Descriptions, f.Width, f.Height = encodeBox("stsd", stsd), word(header[len(header)-8:]), word(header[len(header)-4:])
	return sampleDefaults{word(trex[12:]), word(trex[16:]), word(trex[20:])}
}

// readFragment adds the samples of a traf box, whose moof box is at the offset base (sections 8.8.7 and 8.8.8).
func (f *Fragmented) readFragment(file []byte, base int64, traf loadedBox, d sampleDefaults) bool {
	const (
		hasBase, hasDescription, hasDefaultDuration, hasDefaultSize, hasDefaultFlags = 0x1, 0x2, 0x8, 0x10, 0x20
		hasOffset, hasFirstFlags, hasDuration, hasSize, hasFlags, hasDelay           = 0x1, 0x4, 0x100, 0x200, 0x400, 0x800
	)
	header := newFieldReader(traf.find("tfhd"))
	header.next() // the track
	if header.flags&hasBase != 0 {
		base = int64(header.next())<<32 | int64(header.next())
	}
	header.optional(hasDescription, 0)
	d.duration = header.optional(hasDefaultDuration, d.duration)
	d.size = header.optional(hasDefaultSize, d.size)
	d.flags = header.optional(hasDefaultFlags, d.flags)
	due, timed := fragmentTime(traf)
	at := base
	for kind, body := range traf.children {
		if kind != "trun" {
			continue
		}
		run := newFieldReader(body)
		count := run.next()
		if run.flags&hasOffset != 0 {
			at = base + int64(int32(run.next()))
		}
		flags := run.optional(hasFirstFlags, d.flags)
		if run.short || int64(count) > int64(len(file)-len(f.Samples)) { // empty samples take no room in the file
			return false
		}
		for range count {
			s := Sample{DecodeTime: uint64(due), Duration: run.optional(hasDuration, d.duration)}
			size := int64(run.optional(hasSize, d.size))
			s.Flags = run.optional(hasFlags, flags)
			s.Delay = int32(run.optional(hasDelay, 0))
			if run.short || at < 0 || size > int64(len(file))-at {
				return false
			}
			s.Data = file[at : at+size : at+size]
			f.Samples = append(f.Samples, s)
			at, due, flags = at+size, due+int64(s.Duration), d.flags
		}
	}
	return timed && !header.short
}

// fragmentTime returns the decoding time of the first sample of a traf box (section 8.8.12).
func fragmentTime(traf loadedBox) (ticks int64, ok bool) {
	switch b := traf.find("tfdt"); {
	case len(b) >= 12 && b[0] == 1:
		return int64(binary.BigEndian.Uint64(b[4:])), true
	case len(b) >= 8 && b[0] == 0:
		return int64(binary.BigEndian.Uint32(b[4:])), true
	}
	return 0, false
}

// A fieldReader reads the 32-bit fields of a box whose flags say which ones it has.
type fieldReader struct {
	flags uint32
	rest  []byte
	short bool // the box ended early
}

func newFieldReader(b loadedBox) *fieldReader {
	r := &fieldReader{rest: b}
	r.flags = r.next()
	return r
}

func (r *fieldReader) next() uint32 {
	if len(r.rest) < 4 {
		r.short = true
		return 0
	}
	n := binary.BigEndian.Uint32(r.rest)
	r.rest = r.rest[4:]
	return n
}

// optional returns the next field if the box has that flag, and else the fallback.
func (r *fieldReader) optional(flag, fallback uint32) uint32 {
	if r.flags&flag == 0 {
		return fallback
	}
	return r.next()
}
