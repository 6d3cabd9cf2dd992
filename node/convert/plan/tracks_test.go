package plan

import (
	"testing"

	"malla/node/convert/note"
	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/media"
)

func TestTooManyTracksAreBounded(t *testing.T) {
	info := media.Info{Container: media.Matroska, Duration: 1, Streams: []media.Stream{{Type: "video", Codec: "h264", Width: 64, Height: 64}}}
	for i := 1; i < 64; i++ {
		kind, codec := "audio", "aac"
		if i > 25 {
			kind, codec = "subtitle", "subrip"
		}
		info.Streams = append(info.Streams, media.Stream{Index: i, Type: kind, Codec: codec, Channels: 2, SampleRate: 48000, Default: i == 20})
	}
	const maxSounds = 16
	p := New(spectest.To("mkv", spec.Options{}), info)
	c, notes := p.Tracks, note.Texts(append(p.Notes(), p.Tracks.CopyNotes()...))
	if len(c.Sounds()) != maxSounds || len(c.Subtitles()) != spec.MaxSubtitles || len(notes) != 3 || !c.Copied().Sound || c.Sounds()[maxSounds-1].Index != 20 {
		t.Errorf("%d sounds, %d subtitles, %q", len(c.Sounds()), len(c.Subtitles()), notes)
	}
}
