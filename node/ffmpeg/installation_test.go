package ffmpeg

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

// withFFmpeg is a runner whose ffmpeg is a bash script. In it, $real is the ffmpeg of this machine.
func withFFmpeg(t *testing.T, script string) *Runner {
	t.Helper()
	r := newRunner(t, Limits{})
	r.tools.FFmpeg = writeFile(t, "ffmpeg", fmt.Appendf(nil, "#!/bin/bash\nreal=%s\n%s\n", r.tools.FFmpeg, script))
	if err := os.Chmod(r.tools.FFmpeg, 0o700); err != nil {
		t.Fatal(err)
	}
	r.tools.Free, r.tools.env = errScript, nil
	r.encoding = r.tools.launch()
	return r
}

func TestInstallationFaultsAreNotBlamedOnTheFile(t *testing.T) {
	for _, row := range []struct {
		name, script string
		want         Kind
	}{
		{"a library is missing", `echo "ffmpeg: error while loading shared libraries: libavdevice.so.59: cannot open" >&2; exit 127`, Busy},
		{"a library is too old", `echo "ffmpeg: libm.so.6: version 'GLIBC_2.38' not found (required by ffmpeg)" >&2; exit 1`, Busy},
		{"a library is half written", `kill -BUS $$`, Busy},
		{"the program disappears", `rm "$0"; exit 1`, Busy},
		{"FFmpeg 5 lacks the decoder", `echo "Decoder (codec hevc) not found for input stream #0:0" >&2; exit 1`, NoDecoder},
		{"FFmpeg 9 lacks the decoder", `echo "Decoding requested, but no decoder found for: hevc" >&2; exit 234`, NoDecoder},
		{"OpenH264 cannot decode the profile", `echo "[libopenh264 @ 0x55e2] DecodeFrame failed" >&2; exit 69`, NoDecoder},
		{"only this file makes it crash", `[ "$2" = -version ] || kill -SEGV $$`, Unexpected},
	} {
		t.Run(row.name, func(t *testing.T) {
			in := InputFile{Dir: filepath.Dir(writeFile(t, "in", nil)), Files: []string{"in"}, Info: filmInfo}
			_, err := withFFmpeg(t, row.script).Look(t.Context(), in)
			if told := (*Error)(nil); !errors.As(err, &told) || told.Kind != row.want || told.Transient() != (row.want != Unexpected) {
				t.Errorf("got %v, want %s", err, row.want)
			}
		})
	}
}
