package ingest

import (
	"bytes"
	"context"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"malla/cluster/state"
	"malla/node/media"
	"malla/node/nodetest/suite"
	"malla/node/probe"
)

func TestArrivalsIndexMatroskaWithoutACopy(t *testing.T) {
	suite.Slow(t)
	dir := t.TempDir()
	ffmpegs(t, dir, "-f lavfi -i color=gray:s=640x480:r=10:d=6,noise=alls=100:allf=t -c:v mjpeg -q:v 1 film.mkv") // 25 MB
	path := filepath.Join(dir, "film.mkv")
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	const pause = 1 << 20
	for _, seen := range []int{pause, pause + 1, 0} { // bytes that this node read before the upload was resumed
		r := newRig(t)
		if _, err := r.Propose(t.Context(), state.RaiseLevel{To: state.Level}); err != nil {
			t.Fatal(err)
		}
		r.cfg.Arrivals = &Arrivals{}
		sent := io.MultiReader(r.cfg.Arrivals.Watch("u", 0, bytes.NewReader(data[:seen])), r.cfg.Arrivals.Watch("u", pause, bytes.NewReader(data[pause:])))
		if _, err := io.Copy(io.Discard, sent); err != nil {
			t.Fatal(err)
		}
		item, _, err := r.ImportUpload(t.Context(), state.Arrival{Owner: "u1", Name: "film.mkv", Blob: r.Blob(path), Upload: "u"})
		if indexed := !item.Content.Index.Ref.IsZero(); err != nil || indexed != (seen == pause) || r.BytesRead >= int64(len(data)) {
			t.Fatalf("%d: got an index: %t, %v, after reading %d of %d bytes, want indexed %v and r.BytesRead less than %v",
				seen, indexed, err, r.BytesRead, len(data), (seen == pause), int64(len(data)))
		}
		want, err := r.ff.Index(t.Context(), path, probe.InfoOf(item.Content))
		if err != nil {
			t.Fatal(err)
		}
		if got, err := r.prober(t, blindInspector{r.ff}).Index(t.Context(), item); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%d: got %+v, %v, want %+v", seen, got, err, want)
		}
	}
}

// A blindInspector cannot index a copy.
type blindInspector struct{ probe.Inspector }

func (blindInspector) Index(context.Context, string, media.Info) (media.Index, error) {
	return media.Index{Unfit: "It is not real."}, nil
}
