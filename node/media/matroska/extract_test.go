package matroska

import (
	"bytes"
	"errors"
	"io"
	"reflect"
	"slices"
	"strings"
	"testing"

	"malla/node/media/internal/binio"
)

func leaf(id uint64, body string) element { return element{id, []byte(body)} }

// sampleCluster returns a cluster with video in both kinds of blocks, audio and a subtitle.
func sampleCluster(n, frameBytes, soundBytes int) element {
	frame := strings.Repeat("v", frameBytes)
	c := parent(idCluster, element{idTimestamp, binio.Pack(int64(80 * n))},
		leaf(idSimpleBlock, "\x81\x00\x00\x80"+frame), leaf(idSimpleBlock, "\x82\x00\x00\x80"+strings.Repeat("a", soundBytes)),
		parent(idGroup, leaf(idBlock, "\x81\x00\x28\x00"+frame), leaf(idReference, "\xd8")),
		parent(idGroup, leaf(idBlock, "\x83\x00\x10\x00text"), leaf(idBlockDuration, "\x20")))
	return element{idCluster, append(leaf(idCRC, "1234").encode(), c.body...)}
}

var (
	sampleTracks = parent(idTracks, parent(idTrackEntry, leaf(idNumber, "\x01"), leaf(idType, "\x01")),
		parent(idTrackEntry, leaf(idNumber, "\x02"), leaf(idType, "\x02")), parent(idTrackEntry, leaf(idNumber, "\x03"), leaf(idType, "\x11")))
	sampleTags = parent(idTags, parent(idTag, parent(idSimpleTag, leaf(idTagName, "DIRECTOR"), leaf(idTagString, "Nobody"))))
)

// sampleFile returns a file whose seek head points to its last element.
func sampleFile(last element, clusters ...element) []byte {
	seek := func(at int) []byte {
		return parent(idSeekHead, parent(idSeek, element{idSeekPosition, binio.Pack(int64(at))})).encode()
	}
	body := slices.Concat(void(20), parent(0, slices.Concat([]element{sampleTracks}, clusters, []element{leaf(idCues, "")})...).body)
	return slices.Concat(leaf(idEBML, "").encode(), element{idSegment, slices.Concat(seek(len(seek(0))+len(body)), body, last.encode())}.encode())
}

func extractOf(t testing.TB, file []byte, probed int64) []byte {
	t.Helper()
	var out bytes.Buffer
	if err := writeExtract(&out, bytes.NewReader(file), int64(len(file)), probed); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func readerOf(file []byte) *binio.Reader {
	return binio.NewReader(bytes.NewReader(file), int64(len(file)))
}

func TestExtractThinsOnlyTheVideoAfterWhatIsProbed(t *testing.T) {
	file := sampleFile(sampleTags, sampleCluster(0, 1000, 100), sampleCluster(1, 1000, 100), sampleCluster(2, 1000, 100))
	got := extractOf(t, file, 2500)
	frames, sounds := bytes.Count(got, bytes.Repeat([]byte("v"), 1000)), bytes.Count(got, bytes.Repeat([]byte("a"), 100))
	if frames != 3 || sounds != 3 || len(got) > 3700 {
		t.Errorf("got %d whole frames and %d sounds in %d bytes, want 3 of each and little else", frames, sounds, len(got))
	}
	if got, want := Timeline(readerOf(got), nil), Timeline(readerOf(file), nil); want == nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got the times %+v, want %+v", got, want)
	}
	if at := bytes.LastIndex(got, sampleTags.encode()); at < 0 || int64(at) > FirstCluster(readerOf(got)) {
		t.Errorf("got the tags at %d, want them only before the clusters", at)
	}
}

func TestExtractPutsMovedTracksFirst(t *testing.T) {
	clusters := []element{sampleCluster(0, 1000, 100), sampleCluster(1, 1000, 100)}
	moved := bytes.Replace(sampleFile(sampleTracks, clusters...), sampleTracks.encode(), void(int64(len(sampleTracks.encode()))), 1)
	if got, want := extractOf(t, moved, 0), extractOf(t, sampleFile(leaf(idVoid, ""), clusters...), 0); !bytes.Equal(got, want) || len(got) > len(moved)/2 {
		t.Errorf("got %d bytes of %d, want the %d of a file with its tracks at the start", len(got), len(moved), len(want))
	}
}

func TestExtractKeepsWhatIsUnusual(t *testing.T) {
	good := sampleCluster(0, 1000, 100)
	plain := sampleFile(sampleTags, good, good)
	for name, file := range map[string][]byte{
		"no Matroska":            []byte("hello"),
		"nothing":                nil,
		"a truncated file":       plain[:len(plain)-500],
		"joined files":           slices.Concat(plain, plain),
		"more tracks at the end": sampleFile(sampleTracks, good, good),
		"a pointer to nonsense":  sampleFile(leaf(idSimpleBlock, "x"), good, good),
	} {
		if got := extractOf(t, file, 0); !bytes.Equal(got, file) {
			t.Errorf("%s: got %d bytes, want the %d of the file", name, len(got), len(file))
		}
	}
	damaged := element{idCluster, slices.Concat([]byte{0, 0, 0}, good.body)}
	huge := parent(idCluster, element{idSimpleBlock, append([]byte("\x82\x00\x00\x80"), make([]byte, maxThinned)...)})
	for name, e := range map[string]element{"a damaged cluster": damaged, "a huge block": huge, "an unknown element": leaf(0x4242, "junk")} {
		file := sampleFile(sampleTags, good, good, e, good)
		if got, rest := extractOf(t, file, 0), file[bytes.Index(file, e.body):]; !bytes.HasSuffix(got, rest) || len(got) > len(rest)+1600 {
			t.Errorf("%s: got %d bytes, want thinned clusters and the %d from there on", name, len(got), len(rest))
		}
	}
}

// A watchedFile records the reads within its clusters.
type watchedFile struct {
	data           []byte
	from, to       int64
	next, read     int64
	backwards, bad bool
}

func (f *watchedFile) ReadAt(b []byte, at int64) (int, error) {
	if at > f.from && at < f.to {
		if f.bad {
			return 0, io.ErrClosedPipe
		}
		f.backwards, f.next = f.backwards || at < f.next, at+int64(len(b))
	}
	f.read += int64(len(b))
	return bytes.NewReader(f.data).ReadAt(b, at)
}

func TestExtractReadsLittleAndForwards(t *testing.T) {
	var clusters []element
	for n := range 50 { // 33 Mbit/s of video, and three tracks of 640 kbit/s
		clusters = append(clusters, sampleCluster(n, 165_000, 19_200))
	}
	file := sampleFile(sampleTags, clusters...)
	size := int64(len(file))
	f := &watchedFile{data: file, from: FirstCluster(readerOf(file)), to: size - 100}
	if err := writeExtract(io.Discard, f, size, 0); err != nil || f.backwards || f.read > size/10 {
		t.Errorf("got %v after reading %d of %d bytes, backwards: %t; want a tenth, forwards", err, f.read, size, f.backwards)
	}
	if f.bad = true; !errors.Is(WriteExtract(io.Discard, f, size), io.ErrClosedPipe) {
		t.Error("got no read error")
	}
	if err := WriteExtract(io.Discard, bytes.NewReader(file[:size/2]), size); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("got %v for a file that is too short, want %v", err, io.ErrUnexpectedEOF)
	}
	_, closed := io.Pipe()
	closed.Close()
	if err := WriteExtract(closed, bytes.NewReader(file), size); !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("got %v, want the write error", err)
	}
}

func TestTimelineFindsStylesWhereverABlockLies(t *testing.T) {
	cue := leaf(idSimpleBlock, "\x83\x00\x00\x80"+strings.Repeat("x", 200)+"<font")
	for gap := int64(minVoid); gap < 4200; gap += 50 {
		file := sampleFile(sampleTags, element{idCluster, append(void(gap), cue.encode()...)})
		if !Timeline(readerOf(file), nil)[2].Styled {
			t.Fatalf("got no style after %d bytes", gap)
		}
	}
}

func FuzzExtractKeepsTimesAndTags(f *testing.F) {
	file := sampleFile(sampleTags, sampleCluster(0, 9, 3), sampleCluster(1, 9, 3))
	for i := range file {
		f.Add(slices.Concat(file[:i], []byte{file[i] ^ 2}, file[i+1:]))
		f.Add(file[:i])
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		got := extractOf(t, data, 0)
		if len(got) > 5*len(data) {
			t.Errorf("got %d bytes from %d", len(got), len(data))
		}
		moved := false // the file then has no timeline, since its tracks come too late
		eachPart(readerOf(data), func(p segmentPart) { moved = moved || p.id == idTracks && p.from > FirstCluster(readerOf(data)) })
		if got, want := Timeline(readerOf(got), nil), Timeline(readerOf(data), nil); !reflect.DeepEqual(got, want) && !(moved && len(want) == 0) {
			t.Errorf("got the times %+v, want %+v", got, want)
		}
		if got, want := readTagLevels(readerOf(got)), readTagLevels(readerOf(data)); !reflect.DeepEqual(got, want) {
			t.Errorf("got the tags %v, want %v", got, want)
		}
		if track, err := ReadAudioTrack(bytes.NewReader(data), int64(len(data))); err == nil || errors.Is(err, ErrNoAudioTrack) {
			_ = track.EachFrame(func([]byte) error { return nil }) // it must only end
		}
	})
}
