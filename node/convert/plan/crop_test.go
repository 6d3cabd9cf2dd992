package plan

import (
	"fmt"
	"strings"
	"testing"

	"malla/node/convert/plan/plantest"
	"malla/node/convert/spec"
)

func TestCropDecidesTheSize(t *testing.T) {
	for _, row := range []struct {
		options  string
		rotation int
		want     string
	}{
		{`{"crop": "90:90:0:0"}`, 0, "1280 540"}, {`{"crop": "90:90:0:0"}`, 90, "720 1100"}, {`{"crop": "90:90:0:0", "resolution": "360p"}`, 0, "640 270"},
		{`{"crop": "360:360:0:0"}`, 0, "too little"}, {`{"crop": "1:0:0:0"}`, 0, "even"}, {`{"crop": "2:2"}`, 0, "top:bottom"},
	} {
		info, _ := plantest.Feature720(1)
		info.Streams[0].Rotation = row.rotation
		s, err := spec.NewRequest("mp4", []byte(row.options))
		if err == nil {
			err = New(s, info).Check()
		}
		if got := fmt.Sprint(New(s, info).Video.Size()); err == nil && got != row.want || err != nil && !strings.Contains(err.Error(), row.want) {
			t.Errorf("%+v: got %s, %v", row, got, err)
		}
	}
}
