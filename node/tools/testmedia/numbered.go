package testmedia

import (
	"context"
	"fmt"
)

const (
	// NumberedFPS is how many pictures of a numbered film make a second.
	NumberedFPS = 24

	numberBits = 14 // enough for eleven minutes
)

// Numbered writes a film in which each frame shows its own number, from 0, as black and white
// blocks. The extension of path selects the container. args are extra encoding options for ffmpeg.
func Numbered(ctx context.Context, path string, seconds float64, args ...string) error {
	blocks := fmt.Sprintf(`color=s=%dx2:r=%d:d=%g,format=gray,geq=lum='255*mod(floor(N/pow(2\,X))\,2)'`, numberBits, NumberedFPS, seconds)
	large := fmt.Sprintf("scale=%d:%d:flags=neighbor,format=yuv420p", 16*numberBits, 9*numberBits)
	return ffmpeg(ctx, append(append([]string{"-f", "lavfi", "-i", blocks + "," + large}, args...), path)...)
}

// Numbers decodes a film written by [Numbered], or a part of one, and returns the frame numbers in
// display order. Any decoder complaint is an error.
func Numbers(ctx context.Context, path string) ([]int, error) {
	out, err := decodeStrictly(ctx, path, "-vf", fmt.Sprintf("scale=%d:1:flags=area,format=gray", numberBits), "-f", "rawvideo")
	if err != nil {
		return nil, err
	}
	all := make([]int, len(out)/numberBits)
	for i, light := range out {
		if light > 127 {
			all[i/numberBits] |= 1 << (i % numberBits)
		}
	}
	return all, nil
}
