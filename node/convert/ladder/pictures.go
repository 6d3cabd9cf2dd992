package ladder

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"malla/node/ffmpeg"
	"malla/node/hls"
	"malla/node/media"
	"malla/node/media/mp4"
)

// Pictures makes the still pictures of a video.
type Pictures interface {
	// Thumbnails returns [media.LadderThumbs] and its sprite sheets by their names, and the second that makes the best poster.
	Thumbnails(ctx context.Context, v ffmpeg.InputFile) (files map[string][]byte, posterAt float64, err error)
	// Poster returns the first frame as a large JPEG.
	Poster(ctx context.Context, v ffmpeg.InputFile) ([]byte, error)
}

// pictures returns the thumbnails from the keyframes of the lowest rung, and the poster from one of the highest.
func (p Packer) pictures(ctx context.Context, film Film, rungs []*rung, c clock) (map[string][]byte, error) {
	rungs = slices.DeleteFunc(slices.Clone(rungs), func(r *rung) bool { return r.video.KeepsHDR() })
	top, lowest := rungs[0], rungs[len(rungs)-1]
	small, err := writeKeyframes(film, lowest, lowest.groups, c)
	if err != nil {
		return nil, err
	}
	files, posterAt, err := p.Pictures.Thumbnails(ctx, small)
	if err != nil {
		return nil, err
	}

	n := min(int(posterAt*float64(c.second)/float64(c.frame))/top.video.KeyFrames, len(top.groups)-1)
	large, err := writeKeyframes(film, top, top.groups[n:n+1], c)
	if err != nil {
		return nil, err
	}
	files[media.LadderPoster], err = p.Pictures.Poster(ctx, large)
	return files, err
}

// writeKeyframes writes a video of only the keyframes of some groups. It replaces that of an earlier call.
func writeKeyframes(film Film, r *rung, groups []group, c clock) (v ffmpeg.InputFile, err error) {
	const name = "keyframes.mp4"
	out, err := os.Create(filepath.Join(film.Dir, name))
	if err != nil {
		return v, fmt.Errorf("write keyframes: %w", err)
	}
	defer func() { err = errors.Join(err, out.Close()) }()

	data, err := hls.Init("video", r.header, c.second, 0)
	if err != nil {
		return v, err
	}
	var ticks, size int64
	for i, g := range groups {
		s := mp4.Sample{DecodeTime: uint64(ticks), Duration: uint32(int64(len(g.packets)) * c.frame), Flags: hls.Keyframe}
		if s.Data, err = readPacket(g.file, g.packets[0]); err != nil {
			return v, err
		}
		if data, err = hls.AppendFragment(data, i+1, []mp4.Sample{s}); err != nil {
			return v, err
		}
		if _, err := out.Write(data); err != nil {
			return v, fmt.Errorf("write keyframes: %w", err)
		}
		ticks, size, data = ticks+int64(s.Duration), size+int64(len(data)), data[:0]
	}

	video, _ := film.Info.Video()
	video.Index, video.Width, video.Height, video.Duration = 0, r.video.Out.Width, r.video.Out.Height, float64(ticks)/float64(c.second)
	video.FPS, video.PixFmt, video.Color = float64(len(groups))/video.Duration, r.video.PixFmt(), r.video.Color()
	video.Color.Range = "tv"
	info := media.Info{Container: media.MOV, Kind: media.Video, Duration: video.Duration, Size: size, Streams: []media.Stream{video}}
	return ffmpeg.InputFile{Dir: film.Dir, Files: []string{name}, Info: info, Urgency: film.Urgency}, nil
}
