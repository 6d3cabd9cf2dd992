package ffmpeg

import (
	"bytes"
	"reflect"
	"testing"

	"malla/node/media"
	"malla/node/nodetest/suite"
)

func TestTimesInAnIndexAreThoseThatFFprobeReads(t *testing.T) {
	suite.Slow(t)
	r := newRunner(t, Limits{})
	with := func(args ...string) []string { return with(keyedArgs, args...) }
	film := makeMedia(t, "film.mp4", with()...)
	late := func(film, sound string) []string {
		return []string{"-itsoffset", film, "-i", makeMedia(t, "film.mp4", with()...), "-itsoffset", sound, "-i", makeMedia(t, "film.mp4", with()...),
			"-map", "0:v", "-map", "1:a", "-c", "copy"}
	}
	for _, row := range []struct {
		name, path string
		unclear    bool
	}{
		{name: "a film", path: film},
		{name: "its index in front", path: makeMedia(t, "in.mp4", with("-movflags", "+faststart")...)},
		{name: "its sound late", path: makeMedia(t, "in.mp4", late("0", "0.7003")...)},
		{name: "its pictures late", path: makeMedia(t, "in.mov", late("1.2345", "0")...)},
		{name: "no reordered pictures", path: makeMedia(t, "in.mp4", with("-bf", "0", "-r", "30000/1001")...)},
		{name: "pictures of changing length", path: makeMedia(t, "in.mp4", with("-vf", "select='mod(n,3)'", "-fps_mode", "vfr")...)},
		{name: "two sounds", path: makeMedia(t, "in.mp4", with("-map", "0", "-map", "1", "-map", "1")...)},
		{name: "a film alone", path: makeMedia(t, "in.mp4", with("-an")...)},
		{name: "a sound alone", path: makeMedia(t, "in.mp4", with("-vn")...)},
		{name: "fragments", path: makeMedia(t, "in.mp4", with("-movflags", "+frag_keyframe")...), unclear: true},
		{name: "a cover", path: songWithCover(t, "in.m4a", "cover.jpg"), unclear: true},
		{name: "sound that is not packed", path: makeMedia(t, "in.mov", with("-c:a", "pcm_s16le")...), unclear: true},
		{name: "cut short", path: writeFile(t, "in.mp4", readFile(t, film)[:20_000]), unclear: true},
		{name: "no MP4", path: writeFile(t, "in.mp4", []byte("noise, and more of it")), unclear: true},
	} {
		t.Run(row.name, func(t *testing.T) {
			got, ok := readTimes(row.path)
			if ok == row.unclear {
				t.Fatalf("read: %t, want other than %v", ok, row.unclear)
			}
			if !ok {
				return
			}
			want, err := r.probePackets(t.Context(), row.path, media.MOV)
			if err != nil {
				t.Fatal(err)
			}
			if near(got.length, want.length, 1e-6) { // in which ffprobe tells it
				want.length = got.length
			}
			for i, s := range want.streams {
				want.streams[i].codec = ""
				const frame = 0.022 // ffprobe may take the last one of a sound for a full one
				if i < len(got.streams) && near(s.seconds(s.end), s.seconds(got.streams[i].end), frame) {
					want.streams[i].end = got.streams[i].end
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
	film := readFile(f, makeMedia(f, "film.mp4", with(keyedArgs, "-movflags", "+faststart")...))
	f.Add(film[:bytes.Index(film, []byte("mdat"))+4])
	f.Fuzz(func(t *testing.T, data []byte) {
		readTimes(writeFile(t, "in.mp4", data))
	})
}
