package plan

import (
	"slices"
	"testing"

	"malla/node/convert/spec"
	"malla/node/convert/spec/spectest"
	"malla/node/media"
)

// remux returns a Blu-ray film with a 5.1 track in each codec.
func remux(seconds float64, codecs ...string) media.Info {
	info := media.Info{Container: media.Matroska, Kind: media.Video, Duration: seconds, Size: int64(seconds * 33e6 / 8),
		Streams: []media.Stream{{Type: "video", Codec: "h264", Width: 1920, Height: 1080, FPS: 24}}}
	for i, codec := range codecs {
		info.Streams = append(info.Streams, media.Stream{Index: i + 1, Type: "audio", Codec: codec, Channels: 6, Layout: "5.1(side)", SampleRate: 48000})
	}
	return info
}

func TestSoundPiecesAreMadeOnlyIfTheMeshWouldWait(t *testing.T) {
	film, tiny, mp4 := remux(7200, "ac3", "ac3", "ac3"), remux(48, "ac3", "ac3", "ac3"), remux(7200, "ac3")
	tiny.Streams[0].Width, tiny.Streams[0].Height, mp4.Container = 160, 120, media.MOV
	for _, row := range []struct {
		name            string
		info            media.Info
		format          string
		o               spec.Options
		machines, slots int
		want            int
	}{
		{"one machine", remux(1500, "ac3", "ac3", "ac3"), "mp4", spec.Options{}, 1, 16, 0},
		{"one machine, which would lose much in an interruption", film, "mp4", spec.Options{}, 1, 16, 9},
		{"3 machines", film, "mp4", spec.Options{}, 3, 16, 12},
		{"8 machines", film, "mp4", spec.Options{}, 8, 16, 24},
		{"32 machines", film, "mkv", spec.Options{}, 32, 16, 24},
		{"a tiny picture", tiny, "mp4", spec.Options{Preset: "veryslow"}, 1, 8, 6},
		{"a single slot", tiny, "mp4", spec.Options{}, 1, 1, 0},
		{"TrueHD, which is slow to decode", remux(7200, "truehd"), "mp4", spec.Options{}, 32, 16, 5},
		{"many tracks", remux(7200, slices.Repeat([]string{"ac3"}, 12)...), "mp4", spec.Options{}, 32, 16, 48},
		{"a clip", remux(10, "ac3", "ac3"), "mp4", spec.Options{}, 32, 16, 0},
		{"no audio", remux(7200), "mp4", spec.Options{}, 32, 16, 0},
		{"no Matroska", mp4, "mp4", spec.Options{}, 32, 16, 0},
		{"no AAC", film, "webm", spec.Options{}, 32, 16, 0},
		{"trimmed", film, "mp4", spec.Options{From: 10}, 32, 16, 0},
		{"loudness", film, "mp4", spec.Options{Loudness: -16}, 32, 16, 0},
	} {
		row.o.Copy = spec.CopyNever
		p := New(spectest.To(row.format, row.o), row.info)
		pieces := p.Splitter(0, slices.Repeat([]int{row.slots}, row.machines)).SoundPieces(false)
		if len(pieces) != row.want {
			t.Errorf("%s: got %d pieces, want %d: %v", row.name, len(pieces), row.want, pieces)
		}
		var last SoundPiece
		for _, piece := range pieces {
			if piece.From != last.To || (piece.Track == last.Track) != (last.To != 0) || piece.To != 0 && piece.To < piece.From+500 || piece.Cost <= 0 {
				t.Errorf("%s: got %+v after %+v, want pieces that follow each other", row.name, piece, last)
			}
			last = piece
		}
		if last.To != 0 {
			t.Errorf("%s: got the last piece %+v, want one without an end", row.name, last)
		}
	}
	if got := New(spectest.To("mp4", spec.Options{}), film).Splitter(0, nil).RestCostWithPieces(); got > 30 {
		t.Errorf("got %.0f s for the rest, want at most 30", got)
	}
}

func TestExtractIsReadUnlessTheVideoIsNeeded(t *testing.T) {
	film, captioned := remux(7200, "ac3", "ac3", "ac3"), remux(7200, "ac3")
	captioned.Streams[0].ClosedCaptions = true
	p, track := New(spectest.To("mp4", spec.Options{}), film), int64(640_000/8*7200)
	if got, audio := p.Size().Knowing(map[int]int64{1: track, 2: track, 3: track}).Extract(), 3*track; !p.ReadsExtract() || got < audio || got > film.Size/4 {
		t.Errorf("got %t and %d bytes, want an extract with room for %d", p.ReadsExtract(), got, audio)
	}
	if New(spectest.To("webm", spec.Options{}), captioned).ReadsExtract() || New(spectest.To("mp4", spec.Options{To: 60}), film).ReadsExtract() {
		t.Error("got an extract for closed captions or for a trimmed film")
	}
}

func TestSoundFollowsTheUploadUnlessItsReceiverIsWeak(t *testing.T) {
	p := New(spectest.To("mp4", spec.Options{Copy: spec.CopyNever}), remux(7200, "ac3", "ac3", "ac3"))
	for _, row := range []struct {
		receiver int
		slots    []int
		want     bool
	}{{16, []int{16}, true}, {2, []int{2, 4}, true}, {8, []int{8, 64}, true}, {4, []int{4, 16}, false}, {0, nil, false}} {
		if got := p.Splitter(0, row.slots).SoundFollowsUpload(row.receiver); got != row.want {
			t.Errorf("%+v: got %t", row, got)
		}
	}
	for machines, want := range map[int]int{1: 3, 32: MaxFollowers} {
		if got := p.Splitter(0, slices.Repeat([]int{16}, machines)).SoundPieces(true); len(got) < want || len(got) > MaxFollowers {
			t.Errorf("%d machines: got %d pieces, want %d to %d", machines, len(got), want, MaxFollowers)
		}
	}
}
