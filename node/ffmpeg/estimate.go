package ffmpeg

import (
	"cmp"
	"context"
	"math"
	"slices"

	"malla/node/media"
)

const (
	audioSampleSeconds = 60
	usualKeyInterval   = 200 // frames
)

// CheckSamples returns an error if samples cannot be spread over the file.
func (s Conversion) CheckSamples(info media.Info) error {
	if expected(info, s) <= 0 || s.EncodesVideo(info) && s.videoSeconds(info) <= 0 {
		return &Error{Kind: Unfit, Msg: "The file's duration is unknown, so no samples can be taken. Convert it without an estimate or target_ssim."}
	}
	return nil
}

// Typical is like [Conversion.Measurement], for what the frames of a scored sample would take within the
// whole video, where keyframes are rarer and FFmpeg is running already.
func (s Conversion) Typical(r Report) Measurement {
	m := s.Measurement(r)
	if n, key := float64(m.Frames), float64(r.keyBytes); s.hasCRF() && n > 1 && n < usualKeyInterval && r.keyBytes < m.Bytes {
		other := (float64(m.Bytes) - key) / (n - 1)
		m.Bytes = int64(n * (other + max(0, key-other)/usualKeyInterval))
	}
	if s.SearchesCRF() {
		m.Seconds += r.Scoring.Seconds()
	}
	m.Seconds = max(m.Seconds/2, m.Seconds-startCost)
	return m
}

// audioSample returns the part of the audio that stands for the whole. Copied audio is taken from the
// start, because seeking would add the packets since a keyframe of the video.
func (s Conversion) audioSample(info media.Info) Sample {
	all := expected(info, s)
	at := Sample{Seconds: min(all, audioSampleSeconds)}
	if len(s.copiedTracks(info)) == 0 {
		at.Start = (all - at.Seconds) / 2
	}
	return at
}

// SampleAudio converts a sample of the audio tracks, if there are any, like [Runner.Sample].
func (r *Runner) SampleAudio(ctx context.Context, p Params, progress func(Progress)) (Report, error) {
	c := p.To.mapStreams(p.Info)
	if len(c.Sounds) == 0 {
		return Report{}, nil
	}
	p.skipVideo = c.Film != nil
	sounds := StreamMap{Sounds: c.Sounds, Copied: Copying{Sound: c.Copied.Sound}, copiedSounds: c.copiedSounds}
	return r.encodeSample(ctx, p, sounds, p.To.audioSample(p.Info), progress)
}

// Estimate predicts the result of the conversion on a number of idle slots, from the totals of the rounds
// of video samples and the report of [Runner.SampleAudio]. It is pure.
func (s Conversion) Estimate(info media.Info, rounds []Measurement, audio Report, slots int) Measurement {
	times := expected(info, s) / max(s.audioSample(info).Seconds, 0.001)
	audioBytes, audioSeconds := int64(times*float64(audio.Bytes)), startCost+times*max(0, audio.Wall.Seconds()-startCost)
	var m Measurement
	switch c := s.mapStreams(info); {
	case len(rounds) > 0:
		m = s.estimateVideo(info, rounds)
	case c.Copied.Film:
		m.Bytes, m.SSIM = copiedVideoBytes(info, audioBytes), 1
	}
	if m.Bytes += audioBytes; s.sizeMB != 0 {
		m.Bytes = min(m.Bytes, s.limit())
	}
	m.Seconds = max((m.Seconds+audioSeconds)/float64(max(1, slots)), audioSeconds) + copyCost*float64(info.Size+m.Bytes)
	return m
}

// estimateVideo extrapolates the round that came closest to the wanted CRF.
func (s Conversion) estimateVideo(info media.Info, rounds []Measurement) Measurement {
	crf := rounds[0].CRF
	if s.SearchesCRF() || s.SharesBits() {
		crf, _ = s.NextCRF(info, rounds)
	}
	m := slices.MinFunc(rounds, func(a, b Measurement) int { return cmp.Compare(math.Abs(a.CRF-crf), math.Abs(b.CRF-crf)) })
	times, larger := s.timesRound(info, m), math.Exp2((m.CRF-crf)/s.crfScale().halving)
	all := Measurement{CRF: crf, SSIM: m.SSIM, Bytes: int64(times * larger * float64(m.Bytes)), Seconds: times * m.Seconds}
	switch {
	case s.SearchesCRF():
		all.Seconds += Total(rounds).Seconds
		if scale := s.crfScale(); crf != m.CRF && crf > scale.least && crf < scale.most {
			all.SSIM = s.targetSSIM
		}
	case s.SharesBits():
		all.Seconds *= 1 + firstPass
	}
	if s.hasTargetRate() && crf != s.crfScale().least {
		all.Bytes = int64(s.videoBytes(info, 0))
	}
	return all
}

// copiedVideoBytes returns the size of the input's video. If no bitrate tells it, the input's audio is taken
// to have the size of the output's.
func copiedVideoBytes(info media.Info, audio int64) int64 {
	if film, _ := info.Video(); film.BitRate > 0 {
		return min(info.Size, int64(float64(film.BitRate)*cmp.Or(film.Duration, info.Duration)/8))
	}
	others := 0.0
	for _, stream := range info.Streams {
		others += float64(stream.BitRate) * info.Duration / 8
	}
	return max(0, info.Size-cmp.Or(int64(others), audio))
}
