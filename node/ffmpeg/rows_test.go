package ffmpeg

import "testing"

func TestRowsOfFFmpeg44EndBeforeTheirSideData(t *testing.T) {
	var got []string
	w := RowWriter{Take: func(f []string) error { got = f; return nil }}
	if w.Write([]byte("stream|25/1|1/16000side_data|\n")); got[2] != "1/16000" {
		t.Errorf("got %q, want got[2] \"1/16000\"", got)
	}
}
