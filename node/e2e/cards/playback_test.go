package cards_test

import (
	"regexp"
	"slices"
	"testing"

	"malla/node/e2e"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest"
	"malla/node/tools/testmedia"
)

var partPattern = regexp.MustCompile(`v\d+/(init\.mp4|\d+\.m4s)\?[^"\s]*`)

func TestCardPlaysUntilItFailsOrIsTurnedOff(t *testing.T) {
	card := ffmpegtest.NewCard(t, "h264_vaapi")
	nd := nodetest.New(t, 1, withCards(card)).Node(0)
	admin := nd.Admin()
	awaitTests(t, admin, nd)

	// play decodes a stream as one file. It calls between after the first clip.
	play := func(f film, between func()) {
		t.Helper()
		base := "/media/" + f.id + "/hls/"
		list := regexp.MustCompile(`v\d+\.m3u8\S*`).Find(e2e.Sure(admin.Look(t.Context(), base+"master.m3u8")))
		var stream []byte
		for i, part := range partPattern.FindAllString(string(e2e.Sure(admin.Look(t.Context(), base+string(list)))), -1) {
			if stream = append(stream, e2e.Sure(admin.Look(t.Context(), base+part))...); i == 1 {
				between()
			}
		}
		if got, err := testmedia.Numbers(t.Context(), nodetest.File(t, "stream.mp4", stream)); err != nil || !slices.Equal(got, f.frames) {
			t.Errorf("got the frames %v, %v, want each of %d once and in order", got, err, len(f.frames))
		}
	}

	nd.Set(admin, map[string]any{"software_playback": true})
	card.Forget()
	if play(upload(t, admin, "first.mp4", 3), func() {}); len(card.Runs()) > 0 {
		t.Errorf("got %q, want no run on a card that is turned off", card.Runs())
	}

	nd.Set(admin, map[string]any{"software_playback": false})
	card.OnFor(ffmpegtest.Fails, ` -ss [1-9].*scratch/streams`)
	play(upload(t, admin, "second.mp4", 12), func() {
		if len(card.Runs("scratch/streams", "-hwaccel:", "h264_vaapi")) == 0 {
			t.Errorf("got %q, want a clip that the card has decoded and encoded", card.Runs())
		}
	})
	if len(nd.Logged("a graphics card has failed")) == 0 {
		t.Error("the card has not failed, so software has made no clip")
	}
}
