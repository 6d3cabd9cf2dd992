package ffmpeg_test

import (
	"bytes"
	"reflect"
	"testing"

	"malla/node/ffmpeg"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/media"
	"malla/node/media/mediatest"
	"malla/node/nodetest/suite"
)

func TestTimesInAnIndexAreThoseThatFFprobeReads(t *testing.T) {
	suite.Slow(t)
	r := ffmpegtest.Runner(t)
	with := func(args ...string) []string { return ffmpegtest.With(ffmpegtest.KeyedArgs, args...) }
	film := ffmpegtest.Make(t, "film.mp4", with()...)
	late := func(film, sound string) []string {
		return []string{"-itsoffset", film, "-i", ffmpegtest.Make(t, "film.mp4", with()...),
			"-itsoffset", sound, "-i", ffmpegtest.Make(t, "film.mp4", with()...),
			"-map", "0:v", "-map", "1:a", "-c", "copy"}
	}
	for _, row := range []struct {
		name, path string
		unclear    bool
	}{
		{name: "a film", path: film},
		{name: "its index in front", path: ffmpegtest.Make(t, "in.mp4", with("-movflags", "+faststart")...)},
		{name: "its sound late", path: ffmpegtest.Make(t, "in.mp4", late("0", "0.7003")...)},
		{name: "its pictures late", path: ffmpegtest.Make(t, "in.mov", late("1.2345", "0")...)},
		{name: "no reordered pictures", path: ffmpegtest.Make(t, "in.mp4", with("-bf", "0", "-r", "30000/1001")...)},
		{name: "pictures of changing length", path: ffmpegtest.Make(t, "in.mp4", with("-vf", "select='mod(n,3)'", "-fps_mode", "vfr")...)},
		{name: "two sounds", path: ffmpegtest.Make(t, "in.mp4", with("-map", "0", "-map", "1", "-map", "1")...)},
		{name: "a film alone", path: ffmpegtest.Make(t, "in.mp4", with("-an")...)},
		{name: "a sound alone", path: ffmpegtest.Make(t, "in.mp4", with("-vn")...)},
		{name: "fragments", path: ffmpegtest.Make(t, "in.mp4", with("-movflags", "+frag_keyframe")...), unclear: true},
		{name: "a cover", path: ffmpegtest.SongWithCover(t, "in.m4a", "cover.jpg"), unclear: true},
		{name: "sound that is not packed", path: ffmpegtest.Make(t, "in.mov", with("-c:a", "pcm_s16le")...), unclear: true},
		{name: "cut short", path: mediatest.Write(t, "in.mp4", mediatest.Read(t, film)[:20_000]), unclear: true},
		{name: "no MP4", path: mediatest.Write(t, "in.mp4", []byte("noise, and more of it")), unclear: true},
	} {
		t.Run(row.name, func(t *testing.T) {
			got, ok := ffmpeg.ReadTimes(t.Context(), ffmpeg.OwnFile{row.path})
			if ok == row.unclear {
				t.Fatalf("read: %t, want other than %v", ok, row.unclear)
			}
			if !ok {
				return
			}
			want, err := r.ProbePackets(t.Context(), row.path, media.MOV)
			if err != nil {
				t.Fatal(err)
			}
			if mediatest.Near(got.Length, want.Length, 1e-6) { // in which ffprobe tells it
				want.Length = got.Length
			}
			if !ffmpegtest.IsVersion5() && mediatest.Near(got.Length, want.Length, 0.002) { // from the tracks, not in milliseconds from the header
				want.Length = got.Length
			}
			for i, s := range want.Streams {
				want.Streams[i].Codec = ""
				const frame = 0.022 // ffprobe may take the last one of a sound for a full one
				if i < len(got.Streams) && mediatest.Near(s.Seconds(s.End), s.Seconds(got.Streams[i].End), frame) {
					want.Streams[i].End = got.Streams[i].End
				}
			}
			if !reflect.DeepEqual(got, want) {
				t.Errorf("read\n%+v, ffprobe\n%+v", got, want)
			}
		})
	}
}

// An index may be damaged anywhere: then ffprobe is asked, or the times are
// others, but nothing breaks.
func FuzzReadTimes(f *testing.F) {
	film := mediatest.Read(f, ffmpegtest.Make(f, "film.mp4", ffmpegtest.With(ffmpegtest.KeyedArgs, "-movflags", "+faststart")...))
	f.Add(film[:bytes.Index(film, []byte("mdat"))+4])
	f.Fuzz(func(t *testing.T, data []byte) {
		ffmpeg.ReadTimes(t.Context(), ffmpeg.OwnFile{mediatest.Write(t, "in.mp4", data)})
	})
}
