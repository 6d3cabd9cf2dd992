package ladder

import "slices"

// syncTolerance is less than the 21 ms by which a forgotten priming of AAC would delay the audio.
const syncTolerance = 0.015

func (in *inspection) stereoAAC() {
	isStereoAAC := func(a *rendition) bool { return a.Codec == "aac" && a.Channels == 2 }
	for _, r := range in.rungs {
		for _, track := range in.film.Tracks {
			has := slices.ContainsFunc(in.audioOf(r), func(a *rendition) bool { return isStereoAAC(a) && a.declared["LANGUAGE"] == track.Tag })
			in.require(has, "%s has no stereo AAC in the language %q", r.name, track.Tag)
		}
	}
	for _, a := range in.audio {
		in.require(number(a.declared["CHANNELS"]) == float64(a.Channels), "%s has %d channels, but declares %q", a.name, a.Channels, a.declared["CHANNELS"])
	}
}

// trackOf returns the index of the film's track whose language a rendition declares, or -1.
func (in *inspection) trackOf(a *rendition) int {
	return slices.IndexFunc(in.film.Tracks, func(t Track) bool { return t.Tag == a.declared["LANGUAGE"] })
}

func (in *inspection) languages() {
	defaults, names := 0, map[string]bool{}
	for _, a := range in.audio {
		track := in.trackOf(a)
		isThatTrack := track >= 0 && len(a.beeps) > 0 && near(a.beeps[0].pitch, Pitch(track), 100)
		in.require(isThatTrack, "%s does not have the language %q", a.name, a.declared["LANGUAGE"])
		names[a.declared["NAME"]] = true
		if a.declared["DEFAULT"] == "YES" {
			defaults++
		}
	}
	in.require(defaults == min(1, len(in.audio)), "%d audio renditions are the default", defaults)
	in.require(len(names) == len(in.audio) && !names[""], "the audio has the names %v, want one for each", names)
	for _, s := range in.subtitles {
		in.require(s.declared["LANGUAGE"] != "", "%s has no language", s.name)
	}
}

func (in *inspection) gaplessAudio() {
	for _, a := range in.audio {
		step := 1024 / float64(a.SampleRate)
		for i, p := range a.packets {
			want := a.packets[0].Time + float64(i)*step
			if !in.require(near(p.Time, want, rounding), "%s has packet %d at %.4f s, want %.4f", a.name, i, p.Time, want) {
				break
			}
		}
	}
}

func (in *inspection) audioSync() {
	for _, r := range in.rungs {
		in.require(r.late <= r.step()+rounding, "FFmpeg shows %s %.0f ms late, which is more than a frame", r.name, 1000*r.late)
	}
	for _, a := range in.audio {
		track := in.trackOf(a)
		if track < 0 {
			continue // another rule reports that
		}
		want := in.film.beeps(in.film.Tracks[track])
		if !in.require(len(a.beeps) == len(want), "%s has %d beeps, want %d: %v", a.name, len(a.beeps), len(want), a.beeps) {
			continue
		}
		for _, r := range in.rungs {
			for i, at := range want {
				late := a.beeps[i].time - at - r.delay(at)
				if !in.require(near(late, 0, syncTolerance), "at %.1f s, %s is %.0f ms later than %s", at, a.name, 1000*late, r.name) {
					break
				}
			}
		}
	}
}
