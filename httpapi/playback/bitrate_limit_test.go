package playback

import "testing"

func TestLimitBitrate(t *testing.T) {
	const head, high, low = "#EXTM3U\n", "#EXT-X-STREAM-INF:BANDWIDTH=5000,AVERAGE-BANDWIDTH=10\ncopy.m3u8\n", "#EXT-X-STREAM-INF:BANDWIDTH=900\nv360.m3u8\n"
	for limit, want := range map[int64]string{5000: head + high + low, 4999: head + low, 1: head + low} {
		if got := string(limitBitrate([]byte(head+high+low), limit)); got != want {
			t.Errorf("up to %d: %q, want %q", limit, got, want)
		}
	}
}
