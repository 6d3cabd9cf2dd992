package ladder

import (
	"math"
	"slices"
)

const segmentSeconds = 6

func (in *inspection) segmentLength() {
	for _, r := range in.media() {
		in.require(r.target() == segmentSeconds, "%s has the target duration %g", r.name, r.target())
		tolerance := in.longestStep(in.rungs[0]) + 2*r.step()
		for _, s := range r.segments[:len(r.segments)-1] {
			in.require(near(s.seconds, segmentSeconds, tolerance), "%s lasts %.3f s", s.file, s.seconds)
		}
	}
}

func (in *inspection) segmentLimit() {
	for _, r := range slices.Concat(in.media(), in.subtitles) {
		for _, s := range r.segments {
			in.require(s.seconds <= r.target()+0.5, "%s lasts %.3f s, but the target is %g", s.file, s.seconds, r.target())
		}
	}
}

// declaredDurations compares sums, so that errors cannot add up. Only the end, which FFmpeg guesses, may be off by a frame.
func (in *inspection) declaredDurations() {
	for _, r := range in.media() {
		first, last := r.packets[0].Time, r.packets[len(r.packets)-1].Time
		for i, s := range r.segments {
			start, tolerance := r.packetsOf(i)[0].Time-first, rounding
			if r.Type == "audio" {
				tolerance += r.step() // the priming may count or not
			}
			in.require(near(s.start, start, tolerance), "%s starts at %.4f s, but at %.4f by EXTINF", s.file, start, s.start)
		}
		length := last - first + r.step()
		in.require(near(r.seconds(), length, in.longestStep(r)+rounding), "%s lasts %.4f s, but %.4f by EXTINF", r.name, length, r.seconds())
	}
}

func (in *inspection) sameTarget() {
	for _, r := range in.media() {
		in.require(r.target() == in.rungs[0].target(), "%s has the target %g, but %s %g", r.name, r.target(), in.rungs[0].name, in.rungs[0].target())
	}
}

func (in *inspection) sameLength() {
	first := in.rungs[0]
	for _, r := range in.media() {
		in.require(near(r.seconds(), first.seconds(), 2*r.step()+rounding), "%s lasts %.3f s, but %s %.3f", r.name, r.seconds(), first.name, first.seconds())
		in.require(near(r.packets[0].Time, first.packets[0].Time, 0.1), "%s starts at %.3f s, but %s at %.3f",
			r.name, r.packets[0].Time, first.name, first.packets[0].Time)
	}
}

func (in *inspection) finishedPlaylists() {
	for _, r := range slices.Concat(in.media(), in.subtitles) {
		in.require(r.first("EXT-X-PLAYLIST-TYPE").value == "VOD", "%s does not have the type VOD", r.name)
		in.require(len(r.all("EXT-X-ENDLIST")) == 1, "%s has no end", r.name)
		in.require(r.init == "" || number(r.first("EXT-X-VERSION").value) >= 6, "%s needs version 6 for EXT-X-MAP", r.name)
	}
}

func (in *inspection) independentSegments() {
	const name = "EXT-X-INDEPENDENT-SEGMENTS"
	for _, r := range in.rungs {
		in.require(len(in.master.all(name))+len(r.all(name)) > 0, "neither the master playlist nor %s has %s", r.name, name)
	}
}

// bandwidth returns a bit rate of a rung, with that of its largest audio (9.13).
func (in *inspection) bandwidth(rung *rendition, rate func(*playlist) float64) float64 {
	audio := 0.0
	for _, a := range in.audioOf(rung) {
		audio = max(audio, rate(a.playlist))
	}
	return rate(rung.playlist) + audio
}

func (in *inspection) requireBandwidth(r *rendition, attribute string, rate float64) {
	declared := number(r.declared[attribute])
	in.require(near(rate, declared, declared/10), "%s has %.0f b/s, but declares a %s of %.0f", r.name, rate, attribute, declared)
}

func (in *inspection) averageBandwidth() {
	for _, r := range in.rungs {
		in.requireBandwidth(r, "AVERAGE-BANDWIDTH", in.bandwidth(r, (*playlist).average))
	}
}

func (in *inspection) peakBandwidth() {
	for _, r := range in.rungs {
		in.requireBandwidth(r, "BANDWIDTH", in.bandwidth(r, (*playlist).peak))
	}
}

func (in *inspection) peakLimit() {
	for _, r := range in.rungs {
		peak, average := in.bandwidth(r, (*playlist).peak), in.bandwidth(r, (*playlist).average)
		in.require(peak <= 2*average, "%s has a peak of %.0f b/s, %.2f times its average", r.name, peak, peak/average)
	}
}

func (in *inspection) defaultVariant() {
	distance := func(r *rendition) float64 { return math.Abs(in.bandwidth(r, (*playlist).average) - 2e6) }
	for _, r := range in.rungs {
		in.require(distance(r) >= distance(in.rungs[0]), "%s is nearer than %s", r.name, in.rungs[0].name)
	}
}
