package matroska

import (
	"bytes"
	"slices"
	"testing"

	"malla/node/media"
	"malla/node/media/internal/binio"
	"malla/node/media/internal/demux"
)

func TestExtrasHaveOnlyRealBlockAdditions(t *testing.T) {
	dolby := parent(idAdditionMapping, element{idAdditionType, []byte("dvvC")}, element{idAdditionData, media.DolbyRecord{Profile: 8, Base: 1}.Encode()})
	other, one := parent(idAdditionMapping, number(idAdditionType, 4)), number(idMaxAddition, 1)
	for name, row := range map[string]struct {
		track []element
		want  bool
	}{
		"none, as FFmpeg says":         {[]element{number(idMaxAddition, 0)}, false},
		"Dolby Vision from mkvmerge":   {[]element{one, dolby}, false},
		"transparency":                 {[]element{one}, true},
		"others beside a Dolby record": {[]element{one, dolby, other}, true},
	} {
		file := parent(idSegment, parent(idTracks, parent(idTrackEntry, row.track...))).encode()
		x := &demux.Extras{File: binio.NewBuffered(bytes.NewReader(file), int64(len(file)))}
		AddExtras(x)
		if got := slices.ContainsFunc(x.All, func(e media.Extra) bool { return e.Name == "TrackEntry/55EE" }); got != row.want {
			t.Errorf("%s: got %+v", name, x.All)
		}
	}
}
