package jobs

import (
	"path"
	"reflect"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"malla/httpapi/api"
)

func TestMaskedJobHidesNamesAndContent(t *testing.T) {
	got := (&Server{Extension: path.Ext}).Masked(api.Job{
		Owner: "ana.maria", InputFile: "a.wav", OutputFile: "a.mp3", OutputID: "m1", Error: "a.wav is damaged", ErrorCode: "damaged", Progress: 50,
		Tasks: []api.Task{{}}, Notes: []string{"note"}, Whole: "short", Redone: "gap", Reused: true,
	})
	want := api.Job{Owner: "•••", InputFile: "•••.wav", OutputFile: "•••.mp3", Error: "the conversion failed", Progress: 50}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("mismatch (-want +got):\n%s", gocmp.Diff(want, got))
	}
}

func TestTimeLeftIgnoresPauses(t *testing.T) {
	if got := covered([]period{{500, 505}, {0, 10}, {2, 4}, {8, 12}, {-9, -1}}); got != 17 {
		t.Errorf("got %d, want 17", got)
	}
}
