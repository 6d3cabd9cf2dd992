package ffmpeg_test

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/nodetest/suite"
)

func cardWork(t *testing.T) ffmpeg.CardWork {
	return ffmpeg.CardWork{Codec: "h264", Width: 64, Height: 48, Scratch: filepath.Join(t.TempDir(), "size")}
}

// On a busy machine, a trial at the priority of films runs out of time, and the node would never use its hardware.
func TestHardwareIsTriedAheadOfOtherWork(t *testing.T) {
	suite.Slow(t)
	own, err := exec.Command("nice").Output()
	if err != nil {
		suite.Missing(t, "nice")
	}
	card := ffmpegtest.NewCard(t, "h264_vaapi")
	// malla sets the priority just after the start, and the limit of CPU time after that.
	card.Tools.FFmpeg = ffmpegtest.Script(t, "ffmpeg", fmt.Sprintf(`#!/bin/bash
while [[ $OSTYPE == linux* && $(ulimit -t) == unlimited ]]; do :; done; [ "$(nice)" -le $((%s + %d)) ] && exec %s "$@"`,
		own, ffmpeg.Niceness(ffmpeg.Watched), card.Tools.FFmpeg))
	card.Tools.KeepPriority = false
	if err := card.Proven(ffmpeg.Config{}).Hardware().CheckSize(t.Context(), cardWork(t)); err != nil {
		t.Errorf("%v%s", err, ffmpegtest.Details(err))
	}
}

func TestHardwareGetsTheVariablesOfDrivers(t *testing.T) {
	suite.Slow(t)
	t.Setenv("CUDA_VISIBLE_DEVICES", "1")
	t.Setenv("LIBVA_DRIVER_NAME", "iHD")
	card := ffmpegtest.NewCard(t, "h264_vaapi")
	err := card.Proven(ffmpeg.Config{}).Hardware().CheckSize(t.Context(), cardWork(t))
	if err != nil || len(card.Runs("CUDA_VISIBLE_DEVICES", "LIBVA_DRIVER_NAME")) != 1 {
		t.Errorf("got %v and the runs %q, want one with both variables", err, card.Runs())
	}
}

// holder occupies slots of cards.
type holder struct {
	t       *testing.T
	hw      *ffmpeg.Hardware
	began   chan string // gets the name of the card
	release chan error  // ends one encode
	ended   chan error
}

func newHolder(t *testing.T, r *ffmpeg.Runner) holder {
	return holder{t, r.Hardware(), make(chan string, 16), make(chan error), make(chan error, 16)}
}

func (h holder) start(w ffmpeg.CardWork) {
	var running sync.WaitGroup
	h.t.Cleanup(running.Wait)
	running.Go(func() {
		h.ended <- h.hw.Use(h.t.Context(), w, func(use ffmpeg.CardUse) error {
			h.began <- use.Card.Name
			select {
			case err := <-h.release:
				return err
			case <-h.t.Context().Done():
				return h.t.Context().Err()
			}
		})
	})
}

// isFull reports whether some work would have to wait.
func (h holder) isFull(w ffmpeg.CardWork) bool {
	ctx, cancel := context.WithCancel(h.t.Context())
	cancel()
	return h.hw.Use(ctx, w, func(ffmpeg.CardUse) error { return nil }) != nil
}

func TestHardwareFillsTheSlotsOfAllCards(t *testing.T) {
	suite.Slow(t)
	card := ffmpegtest.NewCard(t, "h264_nvenc")
	card.AddDevice()
	r := card.Proven(ffmpeg.Config{})
	h, clip := newHolder(t, r), ffmpeg.CardWork{Purpose: ffmpeg.PlaybackClip, Group: r.Hardware().Groups().Playback()}
	var got []string
	for range 2 * ffmpeg.DefaultCardSlots {
		h.start(cardWork(t))
		got = append(got, <-h.began)
	}
	if want := []string{"cuda:0", "cuda:1", "cuda:0", "cuda:1"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if !h.isFull(cardWork(t)) || h.isFull(clip) {
		t.Error("want no slot for a fifth conversion, but one for playback")
	}
	if _, slots := r.Hardware().Groups().For(ffmpeg.EncoderBits([]string{"h264_nvenc"})); slots != 4 {
		t.Errorf("the mesh hears of %d slots, want 4", slots)
	}

	h.start(cardWork(t))
	h.release <- nil
	<-h.began
}

func TestHardwareWithFullMemoryEncodesAlone(t *testing.T) {
	suite.Slow(t)
	h := newHolder(t, ffmpegtest.NewCard(t, "h264_vaapi").Proven(ffmpeg.Config{}))
	for range 2 {
		h.start(cardWork(t))
		<-h.began
	}
	h.release <- &ffmpeg.Error{Kind: ffmpeg.Unexpected, Log: "out of memory"}
	h.release <- nil
	if err := <-h.ended; err != nil {
		t.Fatal(err)
	}

	<-h.began
	if !h.isFull(cardWork(t)) {
		t.Error("another conversion may run beside the second try")
	}
	h.release <- nil
	if err := <-h.ended; err != nil || h.isFull(cardWork(t)) {
		t.Errorf("got %v, want the second try to work and to free the card", err)
	}
}

func TestHardwareTakesTheNextCardAndDoubtsTheFirst(t *testing.T) {
	suite.Slow(t)
	card := ffmpegtest.NewCard(t, "h264_vaapi")
	card.AddDevice()
	card.OnFor(ffmpegtest.Fails, "renderD128")
	hw := card.Proven(ffmpeg.Config{}).Hardware()
	var used string
	if err := hw.Use(t.Context(), cardWork(t), func(use ffmpeg.CardUse) error { used = use.Card.Name; return nil }); err != nil || used != "renderD129" {
		t.Errorf("got %v on %q, want the second card", err, used)
	}
	if doubted := <-hw.Doubts(); doubted.Name != "renderD128" {
		t.Errorf("got doubts about %s, want the first card", doubted.Name)
	}

	full := &ffmpeg.Error{Kind: ffmpeg.DiskFull}
	if err := hw.Use(t.Context(), cardWork(t), func(ffmpeg.CardUse) error { return full }); !errors.Is(err, full) {
		t.Errorf("got %v, want the full disk, for which no card is to blame", err)
	}
	card.On(ffmpegtest.Fails)
	work := cardWork(t)
	work.Width *= 2
	if err := hw.CheckSize(t.Context(), work); !errors.Is(err, ffmpeg.ErrCardFailed) || !strings.Contains(ffmpegtest.Details(err), "Failed to end picture") {
		t.Errorf("got %v%s, want a failure of the card in its own words", err, ffmpegtest.Details(err))
	}
}

func TestHardwareThatHangsHasFailed(t *testing.T) {
	suite.Slow(t)
	card := ffmpegtest.NewCard(t, "h264_vaapi")
	card.On(ffmpegtest.Hangs)
	err := card.Proven(ffmpeg.Config{Limits: ffmpeg.Limits{Stall: 2 * time.Second}}).Hardware().CheckSize(t.Context(), cardWork(t))
	if told, _ := errors.AsType[*ffmpeg.Error](err); !errors.Is(err, ffmpeg.ErrCardFailed) || told.Cause != ffmpeg.Stalled {
		t.Errorf("got %#v, want a card that has failed by stalling", err)
	}
}

func TestHardwareRemembersTheStepsThatWork(t *testing.T) {
	suite.Slow(t)
	hw, work := ffmpegtest.NewCard(t, "h264_vaapi").Proven(ffmpeg.Config{}).Hardware(), cardWork(t)
	work.Source, work.Steps = media.Stream{Codec: "h264", PixFmt: "yuv420p", Width: 128, Height: 96}, ffmpeg.CardSteps{Decode: true, Scale: true}
	var tried []ffmpeg.CardSteps
	for range 2 {
		hw.Use(t.Context(), work, func(use ffmpeg.CardUse) error {
			if tried = append(tried, use.Steps); use.Steps.Scale {
				return &ffmpeg.Error{Kind: ffmpeg.Unexpected}
			}
			return nil
		})
	}
	if want := []ffmpeg.CardSteps{work.Steps, {Decode: true}, {Decode: true}}; !slices.Equal(tried, want) {
		t.Errorf("got %+v, want %+v", tried, want)
	}
}

func TestHardwareGroupsFollowTheCodecHeaders(t *testing.T) {
	r := ffmpegtest.New(t, ffmpeg.Config{Tools: &ffmpeg.Tools{}})
	groupOf := func(name string, headers ...uint32) (ffmpeg.CardGroup, int) {
		var all []ffmpeg.Abilities
		for _, header := range headers {
			all = append(all, ffmpeg.Abilities{Encoders: []ffmpeg.Proven{{HardwareEncoder: ffmpegtest.Hardware(t, name), Header: header}}})
		}
		r.Hardware().Approve(all)
		return r.Hardware().Groups().For(ffmpeg.EncoderBits([]string{name}))
	}
	one, _ := groupOf("hevc_nvenc", 1)
	if group, slots := groupOf("hevc_nvenc", 1, 2, 1); group != one || slots != 2*ffmpeg.DefaultCardSlots {
		t.Errorf("three cards, of which two are alike: got %x with %d slots, want %x with those of two", group, slots, one)
	}
	otherHeader, _ := groupOf("hevc_nvenc", 2)
	otherVendor, _ := groupOf("hevc_vaapi", 1)
	if otherHeader == one || otherVendor == one {
		t.Errorf("got the groups %x, %x and %x, want three", one, otherHeader, otherVendor)
	}
	if group, slots := r.Hardware().Groups().For(ffmpeg.EncoderBits([]string{"libx264"})); group != 0 || slots != 0 {
		t.Errorf("software: got the group %x with %d slots, want none", group, slots)
	}
}
