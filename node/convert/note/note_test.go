package note

import (
	"reflect"
	"testing"
)

func TestNoteHasItsArgumentsAndItsText(t *testing.T) {
	type args = map[string]string
	for _, row := range [][2]Note{
		{VideoCopied.With(), {"video_copied", nil, false, "The video was copied without encoding."}},
		{DataDropped.With("1"), {"data_dropped", args{"count": "1"}, true, "1 data track was left out."}},
		{TagsMissing.With("2", "{count}"), {"tags_missing", args{"count": "2", "names": "{count}"}, true, "2 tags were left out ({count})."}},
		{TrackNameMissing.With(Track("audio", 1, 2)), {"track_name_missing", args{"track": "audio:2"}, true, "Audio track 2 lost its name."}},
		{TrackNameMissing.With(Track("video", 0, 1)), {"track_name_missing", args{"track": "video"}, true, "The video track lost its name."}},
	} {
		if !reflect.DeepEqual(row[0], row[1]) {
			t.Errorf("got %+v, want %+v", row[0], row[1])
		}
	}
}
