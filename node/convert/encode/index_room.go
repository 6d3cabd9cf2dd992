package encode

import (
	"slices"
	"strconv"

	"malla/node/convert/spec"
	"malla/node/media"
)

// An MP4 has its index at the start. FFmpeg moves it there at the end, by writing the whole file again. That doubles
// the time of a copy, so a large one gets room for its index in advance.

// indexRoom returns how many bytes to leave for the index of a copied film, or 0 if the index should be moved.
func (a attempt) indexRoom() int64 {
	const (
		largeFile   = 128 << 20
		mostShare   = 0.002     // of the file, which may stay unused
		headers     = 128 << 10 // tags and chapters
		perFrame    = 45        // bytes if every table needs an entry
		perPacket   = 32
		audioFrames = 50 // per second; AAC at 48 kHz has 47
	)
	film := a.tracks.Film()
	if a.plan.Format.Container != media.MOV || !a.tracks.Copied().Film || a.tracks.Cover() != nil || a.plan.IsTrimmed() ||
		a.plan.SizeMB != 0 || a.Info.Size < largeFile || slices.ContainsFunc(a.tracks.Sounds(), spec.IsTrueHD) {
		return 0
	}
	perSecond := perFrame * (film.FPS + float64(len(a.tracks.Subtitles())))
	for _, sound := range a.tracks.Sounds() {
		packets := audioFrames * max(1, float64(sound.SampleRate)/48_000)
		if sound.Codec == "dts" {
			packets *= 2
		}
		perSecond += perPacket * packets
	}
	if room := headers + perSecond*a.Info.Duration; film.FPS > 0 && room < mostShare*float64(a.Info.Size) {
		return int64(room)
	}
	return 0
}

// withIndexRoom replaces the muxer's option that moves the index, if the attempt leaves room for it.
func (a attempt) withIndexRoom(args []string) []string {
	at := slices.Index(args, "+faststart")
	if a.room == 0 || at < 1 {
		return args
	}
	return slices.Concat(args[:at-1], []string{"-moov_size", strconv.FormatInt(a.room, 10)}, args[at+1:])
}

// roomTooSmall is part of FFmpeg's message about an index that does not fit its room.
const roomTooSmall = "reserved_moov_size"
