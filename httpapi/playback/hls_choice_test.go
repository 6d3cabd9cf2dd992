package playback

import (
	"fmt"
	"regexp"
	"testing"

	"malla/httpapi/endpoint"
)

func TestNarrowMasterKeepsTheQualitiesThatFit(t *testing.T) {
	master := "#EXTM3U\n"
	for _, q := range []struct {
		name                string
		rate, width, height int
	}{{"copy", 4000, 1920, 1080}, {"v720", 3000, 1280, 720}, {"v1080", 6000, 1920, 1080}, {"v360", 900, 640, 360}} {
		master += fmt.Sprintf("#EXT-X-STREAM-INF:BANDWIDTH=%d,RESOLUTION=%dx%d\n%s.m3u8\n", q.rate, q.width, q.height, q.name)
	}
	for only, want := range map[endpoint.StreamChoice]string{
		{}: "[copy v720 v360]", {Encode: true}: "[v720 v1080 v360]", {Bitrate: 3500}: "[v720 v360]", {Height: 720}: "[v720 v360]",
		{Bitrate: 1}: "[v360]", {Width: 1, Encode: true}: "[v360]",
	} {
		if got := fmt.Sprint(regexp.MustCompile(`copy|v\d+`).FindAllString(string(narrowMaster([]byte(master), &only)), -1)); got != want {
			t.Errorf("%+v: got %s, want %s", only, got, want)
		}
	}
}
