package state

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"malla/blobs"
)

func TestBytewiseIsTheOrderOfWholePaths(t *testing.T) {
	st := agreed(t)
	paths := []string{"a/1.txt", "a b/1.txt", "a-b.txt", "a.txt", "a/b/c.mp3", "a/b.mp3", "a/b-c/d.txt", "a0.mp3", "a!/x/y.txt", "é/1.txt", "e\u0301f/1.txt", "z.txt", "a-/a/1.txt"}
	for _, path := range paths {
		st.ok(put(path, path))
	}
	slices.SortFunc(paths, func(a, b string) int { return strings.Compare(NormalizePath(a), NormalizePath(b)) })
	v := st.s.View()
	var walk func(in FolderID, at, from string, yield func(string))
	walk = func(in FolderID, at, from string, yield func(string)) {
		for x := range v.DirEntries("u1", in, from) {
			if x.Thing.File != nil {
				yield(at + x.At)
				continue
			}
			inner, below := strings.CutPrefix(from, x.At)
			if !below {
				inner = ""
			}
			walk(x.Thing.Folder.ID, at+x.At, inner, yield)
		}
	}
	for _, from := range append([]string{"", "a", "a/", "a/b", "a-", "a\x01", "a/\xff", "a b/\xff", "zz"}, paths...) {
		from = NormalizePath(from)
		var got, want []string
		walk(Root, "", from, func(path string) { got = append(got, path) })
		for _, path := range paths {
			if path = NormalizePath(path); path >= from {
				want = append(want, path)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("from %q:\n%q, want\n%q", from, got, want)
		}
	}
}

func pieceOf(id string, n int, text string) AddPiece {
	ref := blobs.RefOf([]byte(text))
	return AddPiece{UploadPart: UploadPart{Of: id, Number: n, Owner: "u1", Blob: blobs.Blob{Ref: ref, SHA256: ref, Size: int64(len(text))}, MD5: "x", At: time.Unix(1_800_000_000, 0).UTC()}}
}

func TestDeliveries(t *testing.T) {
	st := agreed(t)
	begin := BeginDelivery{MultipartUpload{ID: "d1", Owner: "u1", Place: "A/1.txt", Begun: time.Unix(1_800_000_000, 0).UTC()}}
	st.refused(BeginDelivery{MultipartUpload{ID: "d1", Owner: "u1", Place: "A//1.txt"}}, Invalid)
	st.refused(BeginDelivery{MultipartUpload{ID: "d1", Owner: "nobody", Place: "A"}}, NotFound)
	st.ok(begin)
	st.refused(begin, Invalid)
	st.ok(pieceOf("d1", 2, "two"))
	st.ok(pieceOf("d1", 1, "first"))
	st.ok(pieceOf("d1", 1, "one"))
	st.refused(pieceOf("d1", 0, "x"), Invalid)
	st.refused(pieceOf("d1", MaxUploadParts+1, "x"), Invalid)
	st.refused(pieceOf("d2", 1, "x"), NotFound)
	other := pieceOf("d1", 3, "x")
	other.Owner = "u2"
	st.refused(other, NotFound)
	at := time.Unix(1_800_000_000, 0).UTC()
	if used := st.s.View().UsedBy("u1", at); used.Bytes != 6 {
		t.Errorf("the parts take %d bytes, want 6", used.Bytes)
	}
	kept := 0
	for b := range st.s.View().Blobs() {
		if b.Size == 3 {
			kept++
		}
	}
	if kept != 2 {
		t.Errorf("%d parts are kept, want 2", kept)
	}
	var numbers []int
	for p := range st.s.View().UploadParts("d1", 0) {
		numbers = append(numbers, p.Number)
	}
	if fmt.Sprint(numbers) != "[1 2]" {
		t.Errorf("the parts are %v", numbers)
	}

	// The file takes the room of its parts.
	st.ok(SetLimits{User: "u1", Limits: Limits{Bytes: AtMost(6)}})
	st.refused(pieceOf("d1", 3, "x"), Full)
	file := put("A/1.txt", "onetwo")
	file.Content.Blob.Size = 6
	st.refused(file, Full)
	file.Uploads = []string{"d1"}
	st.ok(file)
	if _, err := st.s.View().MultipartUpload("u1", "d1"); err == nil {
		t.Error("the delivery has not ended")
	}
	for range st.s.View().UploadParts("d1", 0) {
		t.Error("a part is left")
	}

	// What is forgotten goes, a few records at a time.
	st.ok(SetLimits{User: "u1", Before: Limits{Bytes: AtMost(6)}})
	begin.ID = "d3"
	st.ok(begin)
	for n := range 5 {
		st.ok(pieceOf("d3", n+1, fmt.Sprint(n)))
	}
	sweep := Sweep{Limit: 4, At: at.Add(multipartExpiry)}
	if st.s.View().NeedsSweep(sweep) {
		t.Error("it is swept too early")
	}
	sweep.At = sweep.At.Add(time.Second)
	for n := range 2 {
		if !st.s.View().NeedsSweep(sweep) {
			t.Fatalf("nothing is left before sweep %d", n+1)
		}
		st.ok(sweep)
	}
	if st.s.View().NeedsSweep(sweep) {
		t.Error("something is left")
	}
	begin.ID = "d4"
	st.ok(begin)
	st.refused(EndDelivery{ID: "d4", Owner: "u2"}, NotFound)
	st.ok(EndDelivery{ID: "d4", Owner: "u1"})
	st.refused(EndDelivery{ID: "d4", Owner: "u1"}, NotFound)
}

func TestFoldersGoWithTheirLastFile(t *testing.T) {
	st := agreed(t)
	one, two := MediaID(st.ok(put("A/B/C/1.txt", "one"))), MediaID(st.ok(put("A/B/2.txt", "two")))
	at := time.Unix(1_800_000_000, 0).UTC()
	st.ok(RemoveFiles{Owner: "u1", Files: []MediaID{one, "none"}, Keep: time.Hour, At: at})
	if _, there := st.s.View().FolderAt("u1", "A/B/C"); there {
		t.Error("an empty folder is left")
	}
	st.ok(MarkFile{Owner: "u1", Folder: st.folderAt("A/B"), Marks: TagsOf(map[string]string{"etag": "x"})})
	st.ok(RemoveFiles{Owner: "u2", Files: []MediaID{two}, At: at})
	st.expect("after somebody else tried", "A/B/2.txt")
	st.ok(RemoveFiles{Owner: "u1", Files: []MediaID{two}, Keep: time.Hour, At: at})
	st.ok(RemoveFiles{Owner: "u1", Folders: []FolderID{st.folderAt("A/B")}, At: at})
	if _, there := st.s.View().FolderAt("u1", "A/B"); there || st.folderAt("A") == "" {
		t.Error("the marked folder is left, or that at the top is gone")
	}
	if !strings.Contains(st.trashed(), "A/B/C/1.txt=") || !strings.Contains(st.trashed(), "A/B/2.txt=") {
		t.Errorf("the trash has %s, want \"A/B/C/1.txt=\" in st.trashed() and \"A/B/2.txt=\" in st.trashed()", st.trashed())
	}
}

func TestMultipartExpiresADayAfterItsLastPart(t *testing.T) {
	st := agreed(t)
	st.ok(BeginDelivery{MultipartUpload{ID: "busy", Owner: "u1", Place: "a", Begun: now}})
	st.ok(BeginDelivery{MultipartUpload{ID: "idle", Owner: "u1", Place: "b", Begun: now.Add(time.Hour)}})
	part := pieceOf("busy", 1, "part")
	part.At = now.Add(20 * time.Hour)
	st.ok(part)
	for _, step := range []struct {
		after time.Duration
		want  string
	}{{25 * time.Hour, "busy idle"}, {25*time.Hour + time.Second, "busy"}, {44 * time.Hour, "busy"}, {44*time.Hour + time.Second, ""}} {
		st.ok(Sweep{Limit: 9, At: now.Add(step.after)})
		var got []string
		for d := range st.s.View().MultipartUploadsOf("u1") {
			got = append(got, d.ID)
		}
		if strings.Join(got, " ") != step.want {
			t.Errorf("after %v: got %q, want %q", step.after, got, step.want)
		}
		st.keeps(step.after.String(), "part", blobs.Copies{}, step.want != "")
	}
}

func TestMultipartFreesOnlyItsOwnSpace(t *testing.T) {
	for _, end := range []Command{EndDelivery{ID: "d1", Owner: "u1"}, EndUploads{IDs: []string{"none", "d1"}}} {
		st := agreed(t)
		st.ok(SetLimits{User: "u1", Limits: Limits{Bytes: AtMost(8)}})
		for _, id := range []string{"d1", "d10"} {
			st.ok(BeginDelivery{MultipartUpload{ID: id, Owner: "u1", Place: "a", Begun: now}})
			st.ok(pieceOf(id, 1, id))
		}
		part := pieceOf("d1", MaxUploadParts, "old")
		part.Uploads = []string{st.ok(BeginUpload{ID: "request", Owner: "u1", Size: 3, At: now})}
		st.ok(part) // it fits into the space that its request reserved
		st.ok(pieceOf("d1", MaxUploadParts, "new"))
		st.keeps("a replaced part", "old", blobs.Copies{}, false)
		if _, err := st.s.View().MultipartUpload("u1", "d1"); err != nil {
			t.Errorf("got %v for the owner, want the upload", err)
		}
		if _, err := st.s.View().MultipartUpload("u2", "d1"); err == nil {
			t.Error("got the upload of another user, want an error")
		}
		st.ok(end)
		if got := st.s.View().UsedBy("u1", now).Bytes; got != 3 {
			t.Errorf("%T: got %d bytes in use, want the 3 of the other upload", end, got)
		}
	}
}
