package ingest

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"malla/cluster/state"
	"malla/node/nodetest/suite"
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
		want, err := r.ff.Index(t.Context(), path, InfoOf(item.Content))
		if err != nil {
			t.Fatal(err)
		}
		prober := &slowProber{Prober: r.ff, ready: make(chan struct{})} // its index of a copy is unfit
		close(prober.ready)
		r.cfg.FFmpeg = prober
		if got, err := r.Index(t.Context(), item); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%d: got %+v, %v, want %+v", seen, got, err, want)
		}
	}
}

func TestIndexOfARecordingIsReplacedAfterTheUpgrade(t *testing.T) {
	suite.Slow(t)
	dir, r := t.TempDir(), newRig(t)
	ffmpegs(t, dir, "-f lavfi -i testsrc2=s=64x48:d=6 film.ts")
	item, _, err := r.Import(t.Context(), "u1", "film.ts", r.Blob(filepath.Join(dir, "film.ts")), false)
	if err != nil {
		t.Fatal(err)
	}
	for _, raise := range []state.RaiseLevel{{To: state.DurableLevel - 1}, {To: state.DurableLevel}} {
		if _, err := r.Propose(t.Context(), raise); err != nil {
			t.Fatal(err)
		}
		if _, err := r.indexOf(t.Context(), &item); err != nil {
			t.Fatal(err)
		}
		item, _ = r.View().Media(item.ID)
		if x, err := r.readIndex(t.Context(), &item); err != nil || x.Loose != (raise.To == state.DurableLevel) {
			t.Errorf("level %d: got a loose index: %t, %v, want %t", raise.To, x.Loose, err, !x.Loose)
		}
	}
}
