package plan

import (
	"slices"

	"malla/node/convert/spec"
	"malla/node/media"
)

// unusedReasons explains the streams that are never converted.
var unusedReasons = map[media.Unused]Reason{
	media.OtherProgramme: becauseOtherProgramme, media.Empty: becauseEmptyTrack, media.Channel: becauseMergedChannel, media.Ended: becauseEmptyTrack,
}

func droppedTrack(why Reason) Track { return Track{Action: Drop, Reason: why} }
func copiedTrack(why Reason) Track  { return Track{Action: Copy, Reason: why, Encoder: spec.CopyCodec} }

// keptTrack returns a track that is encoded, unless it is compatible.
func keptTrack(why Reason, encoder string) Track {
	if why == becauseCompatible {
		return copiedTrack(why)
	}
	return Track{Action: Encode, Reason: why, Encoder: encoder}
}

// planTracks decides what happens to each stream.
func planTracks(p Plan) Tracks {
	all, kept := make(Tracks, 0, len(p.Input.Streams)), map[string]int{} // kind -> tracks so far
	left, wanted, sounds := withoutDropped(p).Streams, withChosenAudio(p).Streams, keptSounds(p)
	for _, s := range p.Input.Streams {
		var t Track
		switch why, unused := unusedReasons[s.Unused]; {
		case s.Cover:
			t = coverTrack(p, s)
		case unused:
			t = droppedTrack(why)
		case p.DropTracks != "" && !slices.Contains(left, s):
			t = droppedTrack(becauseRemoved)
		case !slices.Contains(wanted, s):
			t = droppedTrack(becauseUnwanted)
		case s.Type == "audio":
			t = audioTrack(p, s, sounds)
		case s.Type == "data":
			t = dataTrack(p, s)
		case p.Format.Kind == media.Audio:
			t = droppedTrack(becauseAudioOnly)
		case s == p.Video.Source && p.MustCopyVideo():
			t = copiedTrack(becauseAsked)
		case s == p.Video.Source:
			t = keptTrack(videoReason(p), p.Video.Codec.Name)
		case s.Type == "video":
			t = droppedTrack(becauseOnlyOne)
		case s.Type == "subtitle":
			t = subtitleTrack(p, s, kept[s.Type])
			s.Default = s.Default && p.Video.Burned.Type == "" // or players would draw it over the burned one
		case s.Type != "attachment" || !p.Format.Caps.Files[s.Codec]:
			t = droppedTrack(becauseUnsupported)
		case kept[s.Type] >= p.trackLimit(spec.MaxFonts):
			t = droppedTrack(becauseTooMany)
		default:
			t = copiedTrack(becauseCompatible)
		}
		t.Stream = s
		all = append(all, t)
		if t.isKept() {
			kept[t.Kind()]++
		}
	}
	all = withListedTracks(p, all)
	return append(all, captionTracks(p, all)...)
}

// trackLimit returns how many tracks of a kind the output may have, given the usual limit.
func (p Plan) trackLimit(usual int) int {
	if p.Preserve {
		return media.MaxStreams
	}
	return usual
}

// keptSounds returns all chosen audio tracks if the format holds that many, and always the main one.
func keptSounds(p Plan) []media.Stream {
	heard, ok := p.MainAudio()
	if !ok {
		return nil
	}
	all := slices.DeleteFunc(slices.Clone(withChosenAudio(p).Streams), func(s media.Stream) bool { return !s.IsAudio() })
	all = all[:min(len(all), p.trackLimit(p.Format.Caps.Sounds))]
	if len(all) > 0 && !slices.Contains(all, heard) {
		all[len(all)-1] = heard
	}
	return all
}

func audioTrack(p Plan, sound media.Stream, kept []media.Stream) Track {
	switch keeps := slices.Contains(kept, sound); {
	case keeps && p.Audio.MustCopy(sound):
		return copiedTrack(becauseAsked)
	case keeps:
		return keptTrack(audioReason(p, sound), p.Audio.For(sound).Codec.Encoder)
	case !sound.IsAudio():
		return droppedTrack(becauseUndecodable)
	case p.Format.Caps.Sounds == 1:
		return droppedTrack(becauseOnlyOne)
	}
	return droppedTrack(becauseTooMany)
}

// subtitleTrack decides about subtitles that follow so many kept ones.
func subtitleTrack(p Plan, s media.Stream, kept int) Track {
	switch encoder := p.Format.Caps.EncoderOf(s.Codec); {
	case s == p.Video.Burned:
		return Track{Action: Burn, Reason: becauseAsked}
	case !spec.InLanguages(s, p.SubtitleLanguages):
		return droppedTrack(becauseUnwanted)
	case s.Codec == "":
		return droppedTrack(becauseUndecodable)
	case encoder == "":
		return droppedTrack(becauseUnsupported)
	case encoder == spec.CopyCodec && kept < p.trackLimit(spec.MaxSubtitles):
		return copiedTrack(becauseCompatible)
	case kept >= spec.MaxSubtitles:
		return droppedTrack(becauseTooMany)
	case encoder == s.Codec:
		return Track{Action: Encode, Reason: becauseUnreliableTimes, Encoder: encoder}
	default:
		return Track{Action: Encode, Reason: becauseOtherCodec, Encoder: encoder}
	}
}

func coverTrack(p Plan, s media.Stream) Track {
	switch cover, ok := p.Input.Cover(); {
	case !ok || !p.Format.Caps.Covers[cover.Codec]:
		return droppedTrack(becauseUnsupported)
	case s != cover:
		return droppedTrack(becauseOnlyOne)
	}
	return copiedTrack(becauseCompatible)
}

// dataTrack decides about a data track. None is mapped, but muxers make some again from chapters and tags.
func dataTrack(p Plan, s media.Stream) Track {
	chapters := p.Input.Container == media.MOV && p.Input.Chapters > 0 && s.Codec == "bin_data"
	switch {
	case chapters && !p.KeepsChapters():
		return droppedTrack(becauseUnsupported)
	case chapters, s.Codec == media.Timecode && p.Format.Kind == media.Video && p.Format.Container != media.AVI:
		return Track{Action: Copy, Reason: becauseKeptAsMetadata}
	case p.AttachesCameraData():
		return Track{Action: Copy, Reason: becauseAttached}
	}
	return droppedTrack(becauseDataTrack)
}

// captionTracks returns a subtitle track for closed captions that the video itself loses.
func captionTracks(p Plan, others Tracks) Tracks {
	encoder := p.Format.Caps.EncoderOf(media.CaptionTrack.Codec)
	if !p.Video.Source.ClosedCaptions || others.Copied().Film || p.Video.encodesCaptions() || encoder == "" || p.SubtitleLanguages == spec.NoTracks {
		return nil
	}
	return Tracks{{Stream: media.CaptionTrack, Action: Encode, Reason: becauseOtherCodec, Encoder: encoder}}
}
