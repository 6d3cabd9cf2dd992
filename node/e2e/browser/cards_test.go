package browser_test

import (
	"testing"

	"malla/node"
	"malla/node/e2e"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

func TestCardsShowTheirTestsAndPlayInABrowser(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	suite.Chromium(t)
	card := ffmpegtest.NewCard(t, "h264_vaapi")
	card.OnFor(ffmpegtest.NoDriver, card.AddDevice())
	nd := nodetest.New(t, 1, func(_ int, cfg *node.Config) { cfg.FFmpeg, cfg.CardTestHeight = card.Tools, 72 }).Node(0)
	admin := nd.Admin()
	page := adminDashboard(t, nd, "root", "correct horse")
	do(t, page, "open both cards", click(".graphics-card[data-state=works] summary"), click(".graphics-card[data-state=fails] summary"))
	mentions(t, page, ".graphics-card[data-state=works]", "frames/s in 1080p")
	mentions(t, page, ".graphics-card[data-state=fails]", "Failed to initialise VAAPI")
	mentions(t, page, ".graphics-card[data-state=fails]", "intel-media-va-driver-non-free")
	usable(t, page, "the cards")

	card.OnFor(ffmpegtest.Fails, ` -ss [1-9].*scratch/streams`) // software has other codec headers
	e2e.Upload(t, admin, "old.mkv", e2e.OldFilm(t, 9))
	do(t, page, "play a film", to("everything"), click(in("old.mkv", "play")))
	moves(t, page, "#video-player")
	soon(t, page, "it plays to its end",
		`((video) => video.ended && !video.error && video.getVideoPlaybackQuality().totalVideoFrames >= 90)(document.querySelector('#video-player'))`)
	if len(card.Runs("scratch/streams")) < 2 || len(nd.Logged("a graphics card has failed")) == 0 {
		t.Errorf("got the runs %q, want clips of the card and of software", card.Runs("scratch/streams"))
	}
}
