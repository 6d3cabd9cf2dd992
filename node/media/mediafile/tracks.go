package mediafile

import (
	"io"
	"slices"

	"malla/node/media"
	"malla/node/media/dynamichdr"
	"malla/node/media/internal/binio"
	"malla/node/media/matroska"
	"malla/node/media/mp4"
	"malla/node/media/subtitle"
	"malla/node/media/videocodec"
)

// Timeline returns the times of the tracks of an MP4 or Matroska file by stream index. It reads the
// index or the packet headers, and decodes nothing. It returns nil for other containers, and if the
// file is damaged or does not match info. The error is a read error.
// Watchers are told how far it has read a Matroska file.
func Timeline(f io.ReaderAt, size int64, info media.Info, watchers ...media.TimesWatcher) ([]media.TrackTimes, error) {
	r := binio.NewReader(f, size)
	frames := map[int]float64{}
	for _, s := range info.Streams {
		frames[s.Index] = s.FrameSeconds()
	}
	var tracks []media.TrackTimes
	switch info.Container {
	case media.MOV:
		tracks = mp4.Timeline(r, frames)
	case media.Matroska, media.WebM:
		tracks = matroska.FollowTimeline(r, frames, func(second float64, soFar func() []media.TrackTimes) {
			for _, reached := range watchers {
				reached(second, func() []media.TrackTimes { return matched(soFar(), info) })
			}
		})
	}
	if r.Err != nil {
		return nil, r.Err
	}
	return matched(tracks, info), nil
}

// matched corrects the times of tracks by their codecs. It returns nil if they are not those of info.
func matched(tracks []media.TrackTimes, info media.Info) []media.TrackTimes {
	for _, s := range info.Streams {
		if s.Index >= len(tracks) {
			continue
		}
		t := &tracks[s.Index]
		if (s.Type == "audio") != (t.Type == "audio") {
			return nil
		}
		if s.Codec == "eac3" && t.End-t.Start < 0.75*float64(t.Packets)*s.FrameSeconds() { // at high bit rates, frames are at most half as long
			t.Drift = 0
		}
	}
	return tracks
}

// A live recording declares its tracks before it knows whether they will get any packets.

// MarkEmptyTracks marks the tracks without packets in a fragmented MP4, or in a Matroska file that
// has no duration. unsure reports that it met bytes it cannot parse, as in a sparse file.
func MarkEmptyTracks(f io.ReaderAt, i *media.Info) (unsure bool) {
	if len(i.Streams) < 2 {
		return false
	}
	r := binio.NewReader(f, i.Size)
	var empty []int
	switch {
	case i.Container == media.MOV:
		empty, unsure = mp4.EmptyTracks(r)
	case (i.Container == media.Matroska || i.Container == media.WebM) && i.Duration == 0:
		for n, t := range matroska.Timeline(r, nil) {
			if t.Packets == 0 {
				empty = append(empty, n)
			}
		}
	}
	left := *i
	left.Streams = slices.Clone(i.Streams)
	for n, s := range left.Streams {
		if (s.IsAudio() || s.IsVideo()) && slices.Contains(empty, s.Index) {
			left.Streams[n].Unused = media.Empty
		}
	}
	switch main := left.Main(); {
	case main.IsVideo():
		*i = left
	case main.IsAudio():
		i.Streams, i.Kind, i.Type = left.Streams, media.Audio, media.MIMEType(i.Container, media.Audio, "")
	}
	return unsure
}

// AddPacketTraits adds the traits that only its first packets show to the main video: closed
// captions, HDR10+, an enhancement layer and the 3D layout. It reads nothing outside the file's [media.Outline].
//
// ffprobe shows these messages only if it decodes them. They repeat and have long signatures, so a search
// of the first packets finds them in any container.
func AddPacketTraits(f io.ReaderAt, info *media.Info) {
	film := info.MainVideo()
	if film == nil {
		return
	}
	captioned, pq := slices.Contains([]string{"h264", "hevc", "mpeg2video"}, film.Codec), film.VideoRange() == "PQ"
	if !captioned && !pq {
		return
	}
	r, first := binio.NewReader(f, info.Size), int64(0)
	switch info.Container {
	case media.MOV:
		lay, _ := mp4.Layout(r)
		first = lay.First
	case media.Matroska, media.WebM:
		first = matroska.FirstCluster(r)
	}
	packets := r.ReadUpTo(first, 1<<20)
	film.ClosedCaptions = captioned && subtitle.HasCaptions(packets)
	film.HDR10Plus = pq && videocodec.HasHDR10Plus(packets)
	film.FullLayer = film.DolbyVision && dynamichdr.FirstLayer(packets) == dynamichdr.FullLayer
	if film.Stereo == "" {
		film.Stereo = videocodec.FramePacking(packets, film.Codec)
	}
}

// HasUnknownDuration reports whether the header of a track says that its duration is unknown, which FFmpeg reads as a very long one.
func HasUnknownDuration(f io.ReaderAt, info media.Info) bool {
	return info.Container == media.MOV && mp4.HasUnknownDuration(binio.NewReader(f, info.Size))
}

// TrackSizes returns the bytes of the tracks by stream index, as far as the headers of a Matroska file have them.
func TrackSizes(f io.ReaderAt, size int64) map[int]int64 {
	return matroska.TrackSizes(binio.NewReader(f, size))
}
