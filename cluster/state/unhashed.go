package state

import (
	"encoding/binary"
	"path"
	"slices"
	"time"

	"malla/blobs"
)

// A served file is listed with a provisional blob, and gets its hash later: see [blobs.Provisional].
// Until then the mesh keeps no copies of it, and it equals no other file.

// UnhashedLevel is the first format level with files that are not hashed.
const UnhashedLevel = 9

// Unhashed reports whether the file has not been hashed yet.
func (m *Media) Unhashed() bool { return m.Content.Blob.Ref.IsProvisional() }

// ListedEarly reports whether the file was listed before it was hashed. malla reads as little of such a file as it can.
func (m *Media) ListedEarly() bool { return m.Unhashed() || m.FirstRef != 0 }

// lacksCopies reports whether a served file cannot have copies, even if its folder asks for them.
func (m *Media) lacksCopies() bool { return m.Uncopied || m.Unhashed() }

// Had reports whether ref names the file's content, now or before that was hashed.
func (m *Media) Had(ref blobs.Ref) bool {
	return ref == m.Content.Blob.Ref || ref.IsProvisional() && m.FirstRef == shortRef(ref)
}

func shortRef(ref blobs.Ref) uint32 { return max(1, binary.BigEndian.Uint32(ref[:])) }

// checkUnhashed returns an error unless a provisional blob comes from a served folder.
func (c AddMedia) checkUnhashed() error {
	if c.Content.Blob.Ref.IsProvisional() && (c.In == "" || c.Source == "" || c.Place == "") {
		return Errorf(Busy, "this file has not been read completely yet: try again later")
	}
	return nil
}

// checkComparable returns a Conflict error if only the hashes can tell whether a served file is the one that
// has its path already, and one of them is not known yet.
func (t *tx) checkComparable(c AddMedia, there *Media) error {
	if c.In == "" || there == nil || there.ID == c.own || there.Source == c.Source || there.Content.Blob.Size != c.Content.Blob.Size {
		return nil
	}
	if t.view().AwaitsHash(there) || !there.Unhashed() && c.Content.Blob.Ref.IsProvisional() {
		return ErrAwaitsHash
	}
	return nil
}

// ErrAwaitsHash refuses a served file for now.
var ErrAwaitsHash = Errorf(Conflict, "the library has a file with this name and size, and they are compared when both have been read")

// Waiting returns the library paths of the folder's files that were refused with [ErrAwaitsHash].
func (s *Source) Waiting() (paths []string) {
	for _, x := range s.Skipped {
		if x.Why == ErrAwaitsHash.Error() {
			paths = append(paths, path.Join(s.As, x.In))
		}
	}
	return paths
}

// AwaitsHash reports whether a file has no hash, and can get one.
func (v *View) AwaitsHash(m *Media) bool {
	if !m.Unhashed() || m.MissingAt != 0 {
		return false
	}
	s, ok := v.Source(m.Source)
	in, there := v.servedPath(m)
	return ok && there && s.AwayAt.IsZero() && !s.CannotRead(in) && !slices.ContainsFunc(s.Skipped, func(x Skipped) bool { return x.In == in })
}

// servedPath returns the path of an item's file in its folder. That of an item in the trash may have moved, or be gone.
func (v *View) servedPath(m *Media) (in string, there bool) {
	if _, trashed := v.Trashed(m.ID); !trashed || m.Within != nil {
		return m.In, true
	}
	for f := range sourceFiles.Each(v.records, "item", key(string(m.ID))) {
		if f.SHA256 == m.Content.Blob.SHA256 {
			return f.In, true
		}
	}
	return "", false
}

// GetsHash is like AwaitsHash, but is false while the file's node is down. alive may be nil.
func (v *View) GetsHash(m *Media, alive func(NodeID) bool) bool {
	if !v.AwaitsHash(m) {
		return false
	}
	s, _ := v.Source(m.Source)
	return alive == nil || alive(s.Node)
}

// UnhashedFiles returns the files of a served folder that have no hash and are not missing, including those in the trash.
func (v *View) UnhashedFiles(s *Source) (all []*Media) {
	for x := range v.TrashOf(s.Owner) {
		if !x.OnlyFrom(s.ID) || !x.Media.Unhashed() || x.Media.MissingAt != 0 {
			continue
		}
		if _, there := v.servedPath(&x.Media); there {
			all = append(all, &x.Media)
		}
	}
	for m := range v.FilesFrom(s.ID) {
		if m.Unhashed() && m.MissingAt == 0 {
			all = append(all, m)
		}
	}
	return all
}

// AnalysisPaused reports whether a node must now leave alone the served files that nobody waits for.
func (v *View) AnalysisPaused(node NodeID, now time.Time) bool {
	s, _ := v.Settings()
	n, _ := v.Node(node)
	n.Hours = s.Analysis.Hours
	return s.Analysis.Paused || n.OffHours(now)
}

// Analysis limits the background work that reads served files: hashing, indexes, previews and intros.
type Analysis struct {
	Paused bool  `json:"paused,omitempty"`
	Hours  Hours `json:"hours,omitempty"` // in each node's time zone; empty means always
}

func (a Analysis) check() error {
	if a.Hours != "" && !a.Hours.valid() {
		return InvalidField("analysis_hours", "%q: want a period such as 22:00-07:00, or several with commas; leave it empty for any time",
			Shorten(string(a.Hours)))
	}
	return nil
}

// SetHashes gives served files their hashes. They keep their IDs and everything else. Files that
// have changed or are gone are skipped.
type SetHashes struct {
	Source SourceID     `json:"source"`
	Files  []HashedFile `json:"files"`
}

// A HashedFile is the result of reading a served file.
type HashedFile struct {
	In          string     `json:"in"`
	Provisional blobs.Ref  `json:"provisional"`
	Blob        blobs.Blob `json:"blob"`
	Recording   uint64     `json:"recording,omitempty"`

	// Alike says that only size and samples show Blob to be that file, which cannot be read any more. Blob may
	// be provisional then.
	Alike bool `json:"alike,omitempty"`
}

func (SetHashes) level() int { return UnhashedLevel }

func (c SetHashes) apply(t *tx) (string, error) {
	found := map[blobs.Ref]blobs.Blob{}
	for _, f := range c.Files {
		if !f.Provisional.IsProvisional() || f.Blob.Ref.IsZero() || f.Blob.Ref.IsProvisional() && !f.Alike {
			return "", Errorf(Invalid, "a hash must replace a provisional ref")
		}
	}
	for _, f := range c.Files {
		found[f.Provisional] = f.Blob
		for _, m := range collect(media.Each(t.records, "blob", key(f.Provisional))) {
			if m.Within == nil && m.Source == c.Source {
				t.setHash(m, f)
			}
		}
		if old := sourceFiles.Get(t.records, "id", key(string(c.Source), f.In)); old != nil && old.SHA256 == f.Provisional {
			sourceFiles.put(t, &SourceFile{c.Source, f.In, f.Blob.SHA256, old.Item})
			if x := trash.Get(t.records, "id", key(string(old.Item))); x != nil && x.Media.Content.Blob.Ref == f.Provisional {
				t.setHash(&x.Media, f)
			}
		}
	}
	t.replaceInputs(found)
	if s := sources.Get(t.records, "id", key(string(c.Source))); s != nil && len(s.Wanted) > 0 {
		now := *s
		now.Wanted = slices.DeleteFunc(slices.Clone(s.Wanted), func(ref blobs.Ref) bool { return !found[ref].Ref.IsZero() })
		sources.put(t, &now)
	}
	return "", nil
}

// replaceInputs gives unfinished jobs another blob for a provisional one.
func (t *tx) replaceInputs(found map[blobs.Ref]blobs.Blob) {
	for _, s := range []JobState{Queued, Running} {
		for _, old := range collect(jobs.Each(t.records, "state", key(string(s)))) {
			if blob, ok := found[old.Input.Content.Blob.Ref]; ok {
				j := *old
				j.Input.setBlob(blob)
				jobs.put(t, &j)
				t.wantHash(blob.Ref)
			}
		}
	}
}

// isRelisted reports whether a served file may only have been renamed since it had the provisional blob old. The
// caller knows that it is the same recording.
func (m *Media) isRelisted(old blobs.Blob) bool {
	return old.Ref.IsProvisional() && m.Source != "" && m.Content.Blob.Size == old.Size
}

func (in *Input) setBlob(blob blobs.Blob) {
	content := *in.Content // other jobs may share it
	content.Blob, in.Content = blob, &content
}

// setHash updates a file and its cue tracks, in the library or in the trash.
func (t *tx) setHash(old *Media, f HashedFile) {
	t.markFound(f.Blob.Ref)
	t.records.blobsChanged = t.index
	whole := old.hashed(f, t.index)
	whole.Recording = f.Recording
	tracks := t.cueTracksOf(old)
	for _, x := range t.trashedCueTracks(old) {
		tracks = append(tracks, &x.Media)
	}
	t.putAnywhere(whole)
	for _, was := range tracks {
		track, within := was.hashed(f, t.index), *was.Within
		within.File, track.Within = &whole.Content, &within
		t.putAnywhere(track)
	}
}

// hashed returns a copy of m with the hash.
func (m Media) hashed(f HashedFile, index uint64) *Media {
	m.Content.Blob, m.FirstRef, m.Modified = f.Blob, shortRef(f.Provisional), index
	if f.Alike { // no download may continue with it
		m.FirstRef = shortRef(f.Blob.Ref)
	}
	if m.Cut != nil && m.Cut.Blob == f.Provisional {
		cut := *m.Cut
		cut.Blob, m.Cut = f.Blob.Ref, &cut
	}
	return &m
}

// putAnywhere saves a file where it is: in the library or in the trash.
func (t *tx) putAnywhere(m *Media) {
	if x, ok := t.view().Trashed(m.ID); ok {
		x.Media = *m
		trash.put(t, &x)
	} else {
		tableOf(m).put(t, m)
	}
}

// MarkIrregular records that a film cannot play from the index in its file, because it is damaged or has
// unexpected frames.
type MarkIrregular struct {
	ID   MediaID   `json:"id"`
	Blob blobs.Ref `json:"blob"` // Stale if the file's content has changed
}

func (MarkIrregular) level() int { return UnhashedLevel }

func (c MarkIrregular) apply(t *tx) (string, error) {
	m, ok := t.view().Media(c.ID)
	if !ok || !m.Had(c.Blob) {
		return "", Errorf(Stale, "the file was removed or replaced")
	}
	m.Irregular, m.Modified = true, t.index
	media.put(t, &m)
	return string(m.ID), nil
}

// MaxWanted is the most files of a folder that are hashed ahead of their turn.
const MaxWanted = 200

// WantHashes moves files to the front of those that wait for their hash.
type WantHashes struct {
	Refs []blobs.Ref `json:"refs"` // provisional
}

func (WantHashes) level() int { return UnhashedLevel }

func (c WantHashes) apply(t *tx) (string, error) {
	for _, ref := range c.Refs {
		t.wantHash(ref)
	}
	return "", nil
}

// wantHash does nothing for a blob that has its hash. If too many are wanted, the oldest wish is dropped.
func (t *tx) wantHash(ref blobs.Ref) {
	if !ref.IsProvisional() {
		return
	}
	m := media.Get(t.records, "blob", key(ref))
	if m == nil {
		m = t.trashedWith(ref)
	}
	if m == nil {
		return
	}
	if s, ok := t.view().Source(m.Source); ok && !slices.Contains(s.Wanted, ref) {
		s.Wanted = slices.Concat(s.Wanted[max(0, len(s.Wanted)+1-MaxWanted):], []blobs.Ref{ref})
		sources.put(t, &s)
	}
}

// trashedWith returns an item in the trash with that content, or nil.
func (t *tx) trashedWith(ref blobs.Ref) *Media {
	for x := range trash.Each(t.records, "id", "") {
		if x.Media.Content.Blob.Ref == ref {
			return &x.Media
		}
	}
	return nil
}

// Unhashed returns how many files of a served folder have no hash yet, and their size. Missing files
// do not count.
func (v *View) Unhashed(id SourceID) (files int, bytes int64) {
	return media.Count(v.records, "unhashed", key(string(id))), media.Sum(v.records, "unhashed bytes", key(string(id)))
}

func (m *Media) unhashedKey() string {
	if !m.Unhashed() || m.Within != nil || m.MissingAt != 0 {
		return ""
	}
	return key(string(m.Source))
}

func (m *Media) unhashedBytes() (source string, bytes int64) {
	if source = m.unhashedKey(); source != "" {
		bytes = m.Content.Blob.Size
	}
	return source, bytes
}
