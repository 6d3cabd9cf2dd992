package media

import "strconv"

// A DolbyRecord is what a container says about a video with Dolby Vision in a single layer.
type DolbyRecord struct {
	Profile, Level int
	Base           int // what other players see: 1 is HDR10, 2 SDR, 4 HLG, and 0 nothing useful
}

// DolbyRecord returns the record for an HDR video in HEVC or AV1.
func (s Stream) DolbyRecord() DolbyRecord {
	r := DolbyRecord{Profile: 8, Level: s.level(dolbyLevels), Base: 1}
	if s.Codec == "av1" {
		r.Profile = 10
	}
	switch {
	case s.Color.Dolby() && s.Codec == "hevc":
		r.Profile, r.Base = 5, 0
	case s.Color.Dolby():
		r.Base = 0
	case s.VideoRange() == "HLG":
		r.Base = 4
	}
	return r
}

// Name returns the type of the box or the mapping that has the record.
func (r DolbyRecord) Name() string {
	if r.Profile < 8 {
		return "dvcC"
	}
	return "dvvC"
}

// Encode returns the stored form (Dolby Vision Streams Within the ISO Base Media File Format, section 2.2).
func (r DolbyRecord) Encode() []byte {
	const version, hasDataAndBase, size = 1, 0b101, 24
	fields := r.Profile<<9 | r.Level<<3 | hasDataAndBase
	return append([]byte{version, 0, byte(fields >> 8), byte(fields), byte(r.Base << 4)}, make([]byte, size-5)...)
}

// SetDolbyRecord marks a video as Dolby Vision, for a stored record that [DolbyExtra] has accepted.
func (s *Stream) SetDolbyRecord(content []byte) {
	profile, base := profileAndBase(content)
	s.DolbyVision, s.Color = true, s.Color.WithDolbyVision(Text(strconv.Itoa(int(profile))), Text(strconv.Itoa(int(base))))
}

func profileAndBase(record []byte) (profile, base byte) { return record[2] >> 1, record[4] >> 4 }

// Names of the extras that describe Dolby Vision in any container.
const (
	DolbyRecordExtra = "Dolby Vision record"
	DolbyLayerExtra  = "header of the Dolby Vision enhancement layer"
)

// DolbyExtra returns the extra for a box or a mapping of a type, if it belongs to Dolby Vision. The records of profiles 7, 8
// and 10 are equal if their videos look the same to players without it.
func DolbyExtra(kind string, content []byte) (_ Extra, ok bool) {
	const discBase, hasData = 6, 0b100
	switch {
	case kind == "hvcE":
		return Extra{Name: DolbyLayerExtra, Data: string(content)}, true
	case kind != "dvcC" && kind != "dvvC" || len(content) < 5:
		return Extra{}, false
	}

	profile, base := profileAndBase(content)
	if base == discBase {
		base = 1
	}
	if (profile == 7 || profile == 8 || profile == 10) && base != 0 && content[3]&hasData != 0 {
		content = []byte{base}
	}
	return Extra{Name: DolbyRecordExtra, Data: string(content)}, true
}
