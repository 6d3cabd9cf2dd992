package spec

import "slices"

// A CodecLevel has the limits of a level of a video codec, which tells players how much work a video is.
type CodecLevel struct {
	Name            string
	Pixels          int64 // of a frame
	PixelRate       int64 // per second
	Bitrate, Buffer int   // bits/s and bits
	StoredPixels    int64 // of all reference frames, for H.264
}

// h264Level takes macroblocks and kilobits, as in table A-1 of H.264.
func h264Level(name string, perSecond, perFrame, stored int64, rate, buffer int) CodecLevel {
	return CodecLevel{name, 256 * perFrame, 256 * perSecond, 1000 * rate, 1000 * buffer, 256 * stored}
}

// mainTier takes pixels and kilobits, as in tables A.8 and A.9 of H.265, and in annex A.3 of AV1.
func mainTier(name string, perFrame, perSecond int64, rate int) CodecLevel {
	return CodecLevel{Name: name, Pixels: perFrame, PixelRate: perSecond, Bitrate: 1000 * rate, Buffer: 1000 * rate}
}

// codecLevels lists the levels by encoder.
var codecLevels = map[string][]CodecLevel{
	"libx264": {
		h264Level("2.0", 11_880, 396, 2376, 2000, 2000), h264Level("2.1", 19_800, 792, 4752, 4000, 4000), h264Level("2.2", 20_250, 1620, 8100, 4000, 4000),
		h264Level("3.0", 40_500, 1620, 8100, 10_000, 10_000), h264Level("3.1", 108_000, 3600, 18_000, 14_000, 14_000),
		h264Level("3.2", 216_000, 5120, 20_480, 20_000, 20_000), h264Level("4.0", 245_760, 8192, 32_768, 20_000, 25_000),
		h264Level("4.1", 245_760, 8192, 32_768, 50_000, 62_500), h264Level("4.2", 522_240, 8704, 34_816, 50_000, 62_500),
		h264Level("5.0", 589_824, 22_080, 110_400, 135_000, 135_000), h264Level("5.1", 983_040, 36_864, 184_320, 240_000, 240_000),
		h264Level("5.2", 2_073_600, 36_864, 184_320, 240_000, 240_000), h264Level("6.0", 4_177_920, 139_264, 696_320, 240_000, 240_000),
		h264Level("6.1", 8_355_840, 139_264, 696_320, 480_000, 480_000), h264Level("6.2", 16_711_680, 139_264, 696_320, 800_000, 800_000),
	},
	"libx265": {
		mainTier("2.0", 122_880, 3_686_400, 1500), mainTier("2.1", 245_760, 7_372_800, 3000), mainTier("3.0", 552_960, 16_588_800, 6000),
		mainTier("3.1", 983_040, 33_177_600, 10_000), mainTier("4.0", 2_228_224, 66_846_720, 12_000), mainTier("4.1", 2_228_224, 133_693_440, 20_000),
		mainTier("5.0", 8_912_896, 267_386_880, 25_000), mainTier("5.1", 8_912_896, 534_773_760, 40_000), mainTier("5.2", 8_912_896, 1_069_547_520, 60_000),
		mainTier("6.0", 35_651_584, 1_069_547_520, 60_000), mainTier("6.1", 35_651_584, 2_139_095_040, 120_000),
		mainTier("6.2", 35_651_584, 4_278_190_080, 240_000),
	},
	"libsvtav1": {
		mainTier("2.0", 147_456, 4_423_680, 1500), mainTier("2.1", 278_784, 8_363_520, 3000), mainTier("3.0", 665_856, 19_975_680, 6000),
		mainTier("3.1", 1_065_024, 31_950_720, 10_000), mainTier("4.0", 2_359_296, 70_778_880, 12_000), mainTier("4.1", 2_359_296, 141_557_760, 20_000),
		mainTier("5.0", 8_912_896, 267_386_880, 30_000), mainTier("5.1", 8_912_896, 534_773_760, 40_000), mainTier("5.2", 8_912_896, 1_069_547_520, 60_000),
		mainTier("6.0", 35_651_584, 1_069_547_520, 60_000), mainTier("6.1", 35_651_584, 2_139_095_040, 100_000),
	},
}

// Levels returns the levels of the codec, from the lowest. The caller must not modify them.
func (c VideoCodec) Levels() []CodecLevel { return codecLevels[c.Name] }

// ChosenLevel returns the level that the user chose.
func (v VideoSettings) ChosenLevel() (CodecLevel, bool) {
	levels := v.Codec.Levels()
	if i := slices.IndexFunc(levels, func(l CodecLevel) bool { return l.Name == v.Level }); i >= 0 {
		return levels[i], true
	}
	return CodecLevel{}, false
}

// levelOption returns the option level for an encoder.
func levelOption(encoder string) Option {
	o := optionNamed("level")
	for _, l := range codecLevels[encoder] {
		o.Values = append(o.Values, l.Name)
	}
	return o
}

// levelWord turns 4 into 4.0, and 41 into 4.1.
func levelWord(word string) string {
	switch len(word) {
	case 1:
		return word + ".0"
	case 2:
		return word[:1] + "." + word[1:]
	}
	return word
}
