package probe

import (
	"reflect"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"malla/blobs"
	"malla/node/media"
)

// full fills every field of v with something, so that a field that is not kept
// shows.
func full(v reflect.Value) {
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			full(v.Field(i))
		}
	case reflect.String:
		v.SetString("text")
	case reflect.Int, reflect.Int64:
		v.SetInt(90)
	case reflect.Float64:
		v.SetFloat(1.5)
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Map:
		v.Set(reflect.ValueOf(map[string]string{"title": "text"}))
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 2, 2))
		full(v.Index(0))
		full(v.Index(1))
	}
}

func TestContentKeepsAllOfAProbe(t *testing.T) {
	var info media.Info
	full(reflect.ValueOf(&info).Elem())
	info.Measured = false // only of interest to whoever probes
	info.Streams[0].Type, info.Streams[0].Cover = "video", true
	info.Streams[1].Type, info.Streams[1].Cover = "audio", false
	info.Streams[0].Variant, info.Streams[1].Variant = 0, 0 // only plans have one
	info.Streams[0].Width = 120
	info.Streams[0].Samples, info.Streams[1].PixFmt = "", "" // a picture has none of the one, a sound none of the other
	blob := blobs.Blob{Ref: blobs.RefOf([]byte("x")), Size: info.Size}
	if got := InfoOf(Describe(blob, info)); !reflect.DeepEqual(got, info) {
		t.Errorf("mismatch (-want +got):\n%s", gocmp.Diff(info, got))
	}
	info.Streams[0].Color = media.Color{}
	if got, want := InfoOf(Describe(blob, info)), (media.Color{}); got.Streams[0].Color != want {
		t.Errorf("colours out of nothing: %+v, want %+v", got.Streams[0].Color, want)
	}
}
