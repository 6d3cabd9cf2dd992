package spec

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"malla/node/media"
)

// A Rung is one quality of a ladder.
type Rung struct {
	Height     int     `json:"height"`      // of the 16:9 frame that holds it, upright or not
	MaxBitrate int     `json:"max_bitrate"` // bits/s
	CRF        float64 `json:"crf"`
	ToneMapped bool    `json:"tone_mapped,omitempty"` // it is in SDR, beside rungs that keep HDR
}

// Limits of a ladder.
const (
	maxHeights              = 8
	MaxRungs                = 2 * maxHeights // in HDR and in SDR
	MaxLadderFPS            = 60
	lowestRung, tallestRung = 144, 4320
)

// IsLadder reports whether the result is a [media.Ladder]. Its highest rung and its other tracks are made like an MP4.
func (f Format) IsLadder() bool { return f.Name == media.LadderFormat }

// ladderOptions names the options of a ladder. The others would break rules that players rely on.
var ladderOptions = strings.Fields(`video_codec ladder crf preset max_bitrate tune film_grain crop fps max_fps scan_type denoise hdr
	audio_bitrate loudness audio_languages subtitle_languages subtitle drop_tracks burn_subtitles from to copy`)

// ladderCRFs are the defaults of a ladder by codec, where they differ. With them, its highest rung is as good as Apple's example.
var ladderCRFs = map[string]string{"h264": "18", "hevc": "20"}

// forLadder returns those of some options that a ladder in a codec takes.
func forLadder(codec VideoCodec, all []Option) (list []Option) {
	for _, o := range all {
		switch o.Name {
		case "fps", "max_fps":
			o.Max = MaxLadderFPS
		case "crf":
			o.Default = cmp.Or(ladderCRFs[codec.ID], o.Default)
		case "copy":
			o.Default, o.Values = CopyNever, []string{CopyNever}
		}
		if slices.Contains(ladderOptions, o.Name) {
			list = append(list, o)
		}
	}
	return list
}

// withLadderSettings sets what a ladder has no option for: progressive video from software, and stereo audio.
func (r *Request) withLadderSettings() {
	r.Video.Encoder, r.Video.Deinterlace = Software, DeinterlaceAuto
	r.Audio.Channels, r.Audio.SampleRate = 2, 48_000
	if r.Video.FPS == 0 && r.Video.MaxFPS == 0 {
		r.Video.MaxFPS = MaxLadderFPS
	}
}

// rungList is the [textSyntax] of the option ladder.
func rungList(text string) (string, error) {
	var heights []int
	for word := range strings.FieldsFuncSeq(text, func(c rune) bool { return c == ',' || c == ' ' }) {
		height, err := strconv.Atoi(strings.TrimSuffix(word, "p"))
		if err != nil || height < lowestRung || height > tallestRung {
			return "", fmt.Errorf("must list heights from %dp to %dp, such as 1080p,720p,360p", lowestRung, tallestRung)
		}
		heights = append(heights, height)
	}
	slices.Sort(heights)
	heights = slices.Compact(heights)
	if len(heights) == 0 || len(heights) > maxHeights {
		return "", fmt.Errorf("must list 1 to %d heights, such as 1080p,720p,360p", maxHeights)
	}

	var words []string
	for _, height := range slices.Backward(heights) {
		words = append(words, strconv.Itoa(height)+"p")
	}
	return strings.Join(words, ","), nil
}

// ListedHeights returns the rungs that the user has asked for, the highest first, or nil.
func (v VideoSettings) ListedHeights() (heights []int) {
	for word := range strings.SplitSeq(v.Ladder, ",") {
		if height, err := strconv.Atoi(strings.TrimSuffix(word, "p")); err == nil {
			heights = append(heights, height)
		}
	}
	return heights
}

// checkRungs validates rungs that another machine has chosen.
func checkRungs(f Format, rungs []Rung) error {
	isInvalid := func(r Rung) bool {
		hasSize, hasRate := r.Height >= 1 && r.Height <= tallestRung, r.MaxBitrate >= 1 && r.MaxBitrate <= MostVideoRate
		return !hasSize || !hasRate || r.CRF < 0 || r.CRF > worstCRF
	}
	if len(rungs) > MaxRungs || slices.ContainsFunc(rungs, isInvalid) || len(rungs) > 0 && !f.IsLadder() {
		return errors.New("the rungs are not valid")
	}
	return nil
}
