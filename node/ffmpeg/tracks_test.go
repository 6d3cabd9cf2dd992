package ffmpeg_test

import (
	"bytes"
	"testing"

	"malla/node/convert/plan"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestTracksOfSplicedFilesAreJoined(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	link := mediatest.Read(t, ffmpegtest.Recorded(t, "in.ogg", 20, "A:400 -c:a flac"))
	if _, unsure, err := r.Peek(t.Context(), mediatest.Write(t, "in.ogg", bytes.Repeat(link, 2))); !unsure {
		t.Errorf("a large link twice: got a description and the error %v, want to read it all", err)
	}
	path := ffmpegtest.InARow(t, "in.ts", "A:600", "A:1200 -mpegts_start_pid 512")
	if info := ffmpegtest.Probe(t, r, path); !info.IsSpliced() || len(info.Streams) != 1 || !mediatest.Near(info.Duration, 4, 0.1) {
		t.Errorf("got %+v, want one spliced track of 4 s", info)
	}
}

func TestTracksOfDataAreNotTakenForLateAudio(t *testing.T) {
	suite.Slow(t)
	path := ffmpegtest.Recorded(t, "in.ts", 2, "V:red A:600 -f data -i "+mediatest.Write(t, "data", []byte("position"))+
		" -map 0 -map 1 -map 1 -map 2 -c:d copy -bsf:d setts=ts=0 -bsf:a:1 noise=dropamount=1")
	if info := ffmpegtest.Probe(t, ffmpegtest.Runner(t), path); info.IsSpliced() {
		t.Errorf("got %+v, want an ordinary file", info)
	}
}

func TestTracksThatBeginInALaterFragmentAreKept(t *testing.T) {
	suite.Slow(t)
	path := ffmpegtest.Recorded(t, "in.mp4", 2, "V:red:d=20 -itsoffset 18 A:600 -g 25 -movflags frag_keyframe+empty_moov")
	if info := ffmpegtest.Probe(t, ffmpegtest.Runner(t), path); plan.CountAudioTracks(info) != 1 {
		t.Errorf("got %+v, want an audio track", info)
	}
}
