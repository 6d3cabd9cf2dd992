package plan

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"malla/node/convert/spec"
	"malla/node/ffmpeg"
)

// A Ceiling limits the bitrate of a video for a player that receives Rate bits per second into a buffer.
type Ceiling struct {
	Rate, Buffer int // bits/s and bits
	Start        int // bits that the buffer has before the first frame

	refill int // seconds of the shortest segment or scene
}

// Ceiling returns the limit that the highest bitrate and the level give the video.
func (v Video) Ceiling() (c Ceiling, ok bool) {
	c.Rate, c.Buffer = v.MaxBitrate, cmp.Or(v.Buffer, 2*v.MaxBitrate)
	if level, ok := v.ChosenLevel(); ok {
		c.Rate, c.Buffer = min(cmp.Or(c.Rate, level.Bitrate), level.Bitrate), min(cmp.Or(c.Buffer, level.Buffer), level.Buffer)
	}
	c.Start, c.refill = c.Buffer/10*9, 10
	if v.inScenes {
		c.refill = 5
	}
	if v.isLadder { // it declares the peak that it has, so its segments need leave no bits for the next
		c.refill = 0
	}
	return c, c.Rate != 0
}

// ForSegment returns the ceiling for the encoder of a segment, so that joined segments stay below c. An encoder may leave its
// buffer empty, and the next one needs bits for its keyframe. So each gets a smaller buffer and a lower rate, and the
// player saves the difference for the next.
func (c Ceiling) ForSegment() Ceiling {
	if c.refill == 0 {
		return c
	}
	reserve := min(c.Buffer/2, c.Rate) // with less to start from, the first seconds of a segment look worse
	return Ceiling{Rate: c.Rate - reserve/c.refill, Buffer: c.Buffer - reserve, Start: reserve}
}

// limitedRate returns the frame rate for a video that is faster than MaxFPS, or else 0. It prefers to keep every
// second or third frame, because that moves evenly.
func (v Video) limitedRate() float64 {
	const nearEnough = 0.79
	has := v.shownRate()
	if v.meetsMaxFPS(has) {
		return 0
	}
	even := has / math.Ceil(has/v.MaxFPS/rateJitter)
	if even = math.Round(1000*even) / 1000; even < nearEnough*v.MaxFPS || even > v.MaxFPS || !isUsualRate(even) {
		return v.MaxFPS
	}
	return even
}

// shownRate returns the frames per second of the input, once its fields are frames.
func (v Video) shownRate() float64 {
	switch {
	case v.Fields().undoesTelecine():
		return filmRate
	case v.Fields().Deinterlaces() && v.Fields().isInterlaced():
		return v.Fields().frameRate()
	}
	return v.Source.FPS
}

// rateJitter is the factor by which the mean of a variable frame rate may exceed the rate that it stands for.
const rateJitter = 1.01

func (v Video) meetsMaxFPS(fps float64) bool {
	return fps <= v.MaxFPS || (fps <= rateJitter*v.MaxFPS && !isUsualRate(fps))
}

// isUsualRate reports whether a frame rate is a whole number or one of NTSC, unlike the mean of a variable one.
func isUsualRate(fps float64) bool {
	_, ntsc := spec.NTSC(fps)
	return ntsc || math.Abs(fps-math.Round(fps)) < 0.001
}

// ChosenKeyInterval is like [Video.KeyInterval], but 0 unless the user chose it.
func (v Video) ChosenKeyInterval() int {
	if v.KeySeconds != 0 {
		return max(1, int(v.KeySeconds*v.rate()*1.0011)) // two seconds of NTSC are 60 frames
	}
	return v.KeyFrames
}

// isTuned reports whether the video has settings that only its own encoder follows.
func (v Video) isTuned() bool {
	return v.Tune != "" || v.Params != "" || v.Level != "" || v.MaxBitrate != 0 || v.PerScene
}

// codedPixels returns the pixels of a frame as levels count them.
func (v Video) codedPixels() int64 {
	block := 8
	if v.Codec.ID == spec.X264.ID {
		block = 16
	}
	w, h := v.Size()
	return int64((w+block-1)/block*block) * int64((h+block-1)/block*block)
}

// MaxReferences returns the most reference frames that the level of H.264 allows, or 0 for any.
func (v Video) MaxReferences() int {
	level, _ := v.ChosenLevel()
	return int(min(16, level.StoredPixels/max(1, v.codedPixels())))
}

// checkLevel refuses a video that its level cannot hold.
func (v Video) checkLevel() error {
	holds := func(l spec.CodecLevel) bool {
		side := float64(max(v.Out.Width, v.Out.Height))
		return v.codedPixels() <= l.Pixels && side*side <= 8*float64(l.Pixels) && float64(v.codedPixels())*v.rate() <= 1.001*float64(l.PixelRate) &&
			v.Bitrate <= l.Bitrate
	}
	level, chosen := v.ChosenLevel()
	if refs, _ := v.Param("ref"); v.MaxReferences() != 0 && refs > v.MaxReferences() && holds(level) {
		return &spec.OptionError{Field: "options.encoder_params",
			Reason: fmt.Sprintf("ref can be at most %d for this video at level %s; lower it, or choose a higher level", v.MaxReferences(), level.Name)}
	}
	if !chosen || holds(level) {
		return nil
	}
	cure := "lower the resolution, the frame rate or the bit rate"
	if i := slices.IndexFunc(v.Codec.Levels(), holds); i >= 0 {
		cure = "choose " + v.Codec.Levels()[i].Name + ", or " + cure
	}
	return &spec.OptionError{Field: "options.level", Reason: fmt.Sprintf("%s is too low for %d×%d at %s frames per second; %s",
		level.Name, v.Out.Width, v.Out.Height, ffmpeg.Number(math.Round(100*v.rate())/100), cure)}
}
