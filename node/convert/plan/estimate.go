package plan

import (
	"cmp"
	"math"
	"slices"

	"malla/node/ffmpeg"
	"malla/node/media"
)

const audioSampleSeconds = 60

// Check returns an error if samples cannot be spread over the file.
func (s Sampler) Check() error {
	if s.plan.Duration() <= 0 || (s.plan.EncodesVideo() && s.plan.videoSeconds() <= 0) {
		return &ffmpeg.Error{Kind: ffmpeg.Unfit, Msg: "The file's duration is unknown, so no samples can be taken. Convert it without an estimate or target_ssim."}
	}
	return nil
}

// AudioSample returns the part of the audio that stands for the whole. Copied audio is taken from the
// start, because seeking would add the packets since a keyframe of the video.
func (s Sampler) AudioSample() Sample {
	all := s.plan.Duration()
	at := Sample{Seconds: min(all, audioSampleSeconds)}
	if len(s.plan.Tracks.CopiedSounds()) == 0 {
		at.Start = (all - at.Seconds) / 2
	}
	return at
}

// Estimate predicts the result of the conversion on a number of idle slots, from the totals of the rounds
// of video samples and the result of [Sampler.AudioSample]. It is pure.
func (s Sampler) Estimate(rounds []Measurement, audio Measurement, slots float64) Measurement {
	p := s.plan
	times := p.Duration() / max(s.AudioSample().Seconds, 0.001)
	audioBytes, audioSeconds := s.AudioBytes(audio), StartCost+times*max(0, audio.Seconds-StartCost)
	var m Measurement
	switch c := p.Tracks; {
	case len(rounds) > 0:
		m = s.estimateVideo(rounds)
	case c.Copied().Film:
		m.Bytes, m.SSIM = copiedVideoBytes(p.Input, audioBytes), 1
	}
	m.Bytes += audioBytes
	if p.SizeMB != 0 {
		m.Bytes = min(m.Bytes, p.SizeLimit())
	}
	m.Seconds = max((m.Seconds+audioSeconds)/cmp.Or(slots, 1), audioSeconds) + copyCost*float64(p.Input.Size+m.Bytes)
	return m
}

// AudioBytes returns the size of all audio, from the result of [Sampler.AudioSample].
func (s Sampler) AudioBytes(sample Measurement) int64 {
	return int64(s.plan.Duration() / max(s.AudioSample().Seconds, 0.001) * float64(sample.Bytes))
}

// VideoBytes returns the size of the video at the CRF of a round of samples.
func (s Sampler) VideoBytes(round Measurement) int64 {
	return int64(s.timesRound(round) * float64(round.Bytes))
}

// estimateVideo extrapolates the round that came closest to the wanted CRF.
func (s Sampler) estimateVideo(rounds []Measurement) Measurement {
	p := s.plan
	crf := rounds[0].CRF
	if p.FindsCRF() {
		crf, _ = s.NextCRF(rounds)
	}
	m := slices.MinFunc(rounds, func(a, b Measurement) int { return cmp.Compare(math.Abs(a.CRF-crf), math.Abs(b.CRF-crf)) })
	times, larger := s.timesRound(m), math.Exp2((m.CRF-crf)/p.Video.crfScale().halving)
	all := Measurement{CRF: crf, SSIM: m.SSIM, Score: m.Score, Bytes: int64(times * larger * float64(m.Bytes)), Seconds: times * m.Seconds}
	switch {
	case p.SearchesCRF():
		if p.Video.PerScene {
			all.Seconds *= 1 + sceneSearch
		} else {
			all.Seconds += Total(rounds).Seconds
		}
		if scale := p.Video.crfScale(); crf != m.CRF && crf > scale.least && crf < scale.most {
			all = all.WithScore(p.Video.Metric, p.Video.Target)
		}
	case p.SharesBits():
		all.Seconds *= 1 + firstPass
	}
	if p.HasTargetRate() && crf != p.Video.crfScale().least {
		all.Bytes = int64(p.Size().video(0))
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
