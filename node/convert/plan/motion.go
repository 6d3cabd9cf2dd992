package plan

import (
	"fmt"
	"math"

	"malla/node/ffmpeg/tonemap"
)

// Limits of a [Motion].
const (
	motionSeconds                   = 3
	maxMotionRate                   = 60 // frames per second
	maxMotionWidth, maxMotionHeight = 1920, 1080
)

// MotionTimeBase is the seconds per tick of the frames that leave a [Motion.HalfFilter].
const MotionTimeBase = "1/120000"

// A Motion is a short clip that has the original in its top half, and the same frames of the result in its bottom half.
type Motion struct {
	Width, Height int     // of one half
	Frames        int     // that it takes from each video
	FPS           float64 // of those frames
}

// Motion returns the clip that compares a conversion with its original.
func (v Video) Motion() Motion {
	w, h := v.Unaltered().ScreenSize()
	scale := min(1, maxMotionWidth/float64(w), maxMotionHeight/float64(h))
	m := Motion{Width: max(2, nearestEven(scale*float64(w))), Height: max(2, nearestEven(scale*float64(h))), FPS: v.rate()}
	m.Frames = max(2, int(math.Round(motionSeconds*min(m.FPS, 2*maxMotionRate))))
	return m
}

func nearestEven(n float64) int { return 2 * int(math.Round(n/2)) }

// Seconds returns the length of the clip.
func (m Motion) Seconds() float64 { return float64(m.Frames) / m.FPS }

// StartNear returns where the clip begins for a wanted time, so that it ends with the video at the latest.
func (m Motion) StartNear(at, videoSeconds float64) float64 {
	return max(0, min(at, videoSeconds-m.Seconds()))
}

// HalfFilter returns the filters that turn the frames of v, from number first on, into one half of the clip. crop has the
// shares of the original that they lack, as in [Overlay.CroppedShares].
func (m Motion) HalfFilter(v Video, first int, crop [4]float64) string {
	w, h := float64(m.Width), float64(m.Height)
	top, left := nearestEven(crop[0]*h), nearestEven(crop[2]*w)
	height, width := max(2, m.Height-top-nearestEven(crop[1]*h)), max(2, m.Width-left-nearestEven(crop[3]*w))
	picture := v.screenScale(width, height)
	if !v.Color().HDR() {
		picture += ":out_color_matrix=bt709"
	}

	step := int(math.Ceil(m.FPS/maxMotionRate - 0.01))
	frames := fmt.Sprintf(`trim=start_frame=%d:end_frame=%d,select=not(mod(n\,%d)),settb=%s,setpts=N*%d`,
		first, first+m.Frames, step, MotionTimeBase, int(math.Round(120000*float64(step)/m.FPS)))
	return fmt.Sprintf("%s,%s:out_range=tv,format=yuv420p,pad=%d:%d:%d:%d,setsar=1%s", frames, picture, m.Width, m.Height, left, top, tonemap.Tags)
}
