package dynamichdr

import (
	"encoding/binary"
	"slices"

	"malla/node/media"
)

// Light is the static metadata of an HDR video. Zero fields are absent.
type Light struct {
	Mastering media.Mastering
	Level     media.LightLevel
}

// Types of SEI messages, and of AV1's metadata.
const (
	masteringMessage, levelMessage   = 137, 144
	masteringMetadata, levelMetadata = 2, 1
)

// WithLight returns a sample that an encoder has made. If it is a keyframe, it has those parts of l that the encoder has left out.
func (c Codec) WithLight(sample []byte, l Light) ([]byte, error) {
	if c == AV1 {
		return withLightOBUs(sample, l)
	}
	return withLightUnits(sample, l)
}

func (l Light) levelBytes() []byte {
	if l.Level == (media.LightLevel{}) {
		return nil
	}
	return binary.BigEndian.AppendUint16(binary.BigEndian.AppendUint16(nil, uint16(l.Level.MaxCLL)), uint16(l.Level.MaxFALL))
}

func masteringBytes(m media.Mastering) (data []byte) {
	if m == (media.Mastering{}) {
		return nil
	}
	for _, point := range m.Points {
		data = binary.BigEndian.AppendUint16(data, point)
	}
	return binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(data, m.Max), m.Min)
}

// withLightUnits follows H.265, sections D.2.28 and D.2.35.
func withLightUnits(sample []byte, l Light) ([]byte, error) {
	const firstKeySlice, lastKeySlice = 16, 23
	units, ok := sizedUnits(sample)
	if !ok {
		return nil, ErrSample
	}
	first := slices.IndexFunc(units, isSlice)
	if first < 0 || typeOf(units[first]) < firstKeySlice || typeOf(units[first]) > lastKeySlice {
		return sample, nil
	}

	slice := units[first]
	add := func(kind int, data []byte) {
		has := func(unit []byte) bool { return messageOf(unit, kind, nil) != nil }
		if data != nil && !slices.ContainsFunc(units, has) {
			message := slices.Concat([]byte{byte(kind), byte(len(data))}, data, []byte{unitEnd})
			units = slices.Insert(units, first, unitBefore(slice, prefixSEI, message))
		}
	}
	add(levelMessage, l.levelBytes())
	add(masteringMessage, masteringBytes(l.Mastering))
	return joinUnits(units), nil
}

// withLightOBUs follows AV1, sections 5.8.3 and 5.8.4. Encoders repeat the sequence header with each keyframe.
func withLightOBUs(sample []byte, l Light) ([]byte, error) {
	const sequenceHeader = 1
	all, ok := splitOBUs(sample)
	if !ok {
		return nil, ErrSample
	}
	var out []byte
	add := func(kind byte, data []byte) {
		has := func(o obu) bool { return o.kind == metadataOBU && len(o.content) > 0 && o.content[0] == kind }
		if data != nil && !slices.ContainsFunc(all, has) {
			out = append(append(append(out, metadataOBU<<3|hasSize, byte(len(data)+2), kind), data...), unitEnd)
		}
	}
	for _, o := range all {
		out = append(out, o.whole...)
		if o.kind == sequenceHeader {
			add(levelMetadata, l.levelBytes())
			add(masteringMetadata, masteringBytes(inAV1Units(l.Mastering)))
		}
	}
	return out, nil
}

// inAV1Units returns m in binary fractions, and with red first.
func inAV1Units(m media.Mastering) media.Mastering {
	scale := func(value uint32, from, to uint64) uint64 { return (uint64(value)*to + from/2) / from }
	out := media.Mastering{Max: uint32(scale(m.Max, media.LuminanceUnits, 1<<8)), Min: uint32(scale(m.Min, media.LuminanceUnits, 1<<14))}
	for to, from := range []int{4, 5, 0, 1, 2, 3, 6, 7} {
		out.Points[to] = uint16(min(scale(uint32(m.Points[from]), media.ChromaUnits, 1<<16), 1<<16-1))
	}
	return out
}
