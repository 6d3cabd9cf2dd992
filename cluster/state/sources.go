package state

import (
	"path"
	"slices"
	"strings"
	"time"

	"malla/blobs"
	"malla/cluster/memdb"
)

// SourceID identifies a served folder.
type SourceID string

// A Source is a served folder: a directory on a node's machine whose files are library items that
// stay in place. malla writes to it only with AllowsReplace.
type Source struct {
	ID      SourceID  `json:"id"`
	Node    NodeID    `json:"node"`
	Dir     string    `json:"dir"`              // path on that machine
	Owner   UserID    `json:"owner"`            // whose library has the files
	As      string    `json:"as,omitempty"`     // path in the library; empty means the root
	Copies  int       `json:"more,omitempty"`   // number of copies on other nodes, or also on this one if there are too few
	Follow  bool      `json:"follow,omitempty"` // move files that have been missing for long to the trash
	AddedAt time.Time `json:"added_at"`

	// Reported by the node.
	LookedAt time.Time `json:"looked_at,omitzero"` // end of the last scan
	AwayAt   time.Time `json:"away_at,omitzero"`   // when it was disconnected; zero if connected
	Problem  string    `json:"problem,omitempty"`  // written by malla, for users
	Files    int       `json:"files,omitempty"`
	Missing  int       `json:"missing,omitempty"` // number of missing files
	Skipped  []Skipped `json:"skipped,omitempty"` // at most MaxSkipped; since ArrivalLevel

	Steady    time.Time `json:"steady,omitzero"`     // since when every scan has found it connected
	AsksAt    time.Time `json:"asks_at,omitzero"`    // when too many files went missing; nothing is trashed until a user confirms
	Device    string    `json:"device,omitempty"`    // the node's ID for its disk at the last scan; since ArrivalLevel
	Mounts    []string  `json:"mounts,omitempty"`    // subfolders that were mount points
	Trashed   int       `json:"trashed,omitempty"`   // number of files in the last move to the trash
	TrashedAt time.Time `json:"trashed_at,omitzero"` // time of that move

	// Since ArrivalLevel.
	ScanAsked uint64 `json:"scan_asked,omitempty"` // log index of the pending scan request; 0 if none
	Read      int    `json:"read,omitempty"`       // files that the running scan has read
	ToRead    int    `json:"to_read,omitempty"`    // new and changed files that it found

	// Since UnhashedLevel.
	Wanted []blobs.Ref `json:"wanted,omitempty"` // files to hash first: see [WantHashes]
	Unread []string    `json:"unread,omitempty"` // subfolders and files that are unreadable or unmounted; at most MaxUnread

	AllowsReplace bool `json:"allows_replace,omitempty"` // the owner's rules may replace its files; set by [ChangeSource]; since PreserveLevel
}

// MaxUnread is the maximum number of unreadable paths recorded per folder.
const MaxUnread = 50

// CannotRead reports whether the last scan could not read a path or one of its parents.
func (s *Source) CannotRead(in string) bool {
	return slices.ContainsFunc(s.Unread, func(dir string) bool { return dir == "" || in == dir || strings.HasPrefix(in, dir+"/") })
}

// Scanning reports whether the node is scanning the folder, or is about to.
func (s *Source) Scanning() bool {
	return s.ScanAsked != 0 || s.ToRead > 0 || s.LookedAt.IsZero() && s.AwayAt.IsZero()
}

var sources = table[Source]{Table: memdb.Table[Source]{
	Name: "sources",
	Indexes: memdb.Indexes[Source]{
		"id":    memdb.Unique(func(s *Source) string { return key(string(s.ID)) }),
		"node":  memdb.Sorted(func(s *Source) string { return key(string(s.Node), s.Dir) }),
		"owner": memdb.Sorted(func(s *Source) string { return key(string(s.Owner)) }),
	},
}}

// AddSource makes a node serve a folder and returns its ID, or the ID of an identical existing one.
// It fails with Conflict if the folder overlaps another served folder, because files would appear
// twice. Since [FilmLevel], the node takes over the same folder from one that has left the mesh.
type AddSource struct {
	Source Source `json:"source"`
}

func (c AddSource) level() int {
	if c.Source.AllowsReplace {
		return PreserveLevel
	}
	return PlaceLevel
}

func (c AddSource) apply(t *tx) (string, error) {
	s := c.Source
	switch {
	case nodes.Get(t.records, "id", key(string(s.Node))) == nil:
		return "", Errorf(NotFound, "no such node")
	case t.view().IsConvertOnly(s.Node):
		return "", errServesNoFolders
	case users.Get(t.records, "id", key(string(s.Owner))) == nil:
		return "", Errorf(NotFound, "no such user")
	case s.Dir == "" || len(s.Dir) > maxPathLen:
		return "", InvalidField("dir", "must be the absolute path of a folder on the node's machine")
	case s.As != "" && CheckPath(s.As) != nil:
		return "", CheckPath(s.As)
	}
	if err := t.checkCopies(s.Copies); err != nil {
		return "", err
	}
	for other := range sources.Each(t.records, "node", key(string(s.Node), s.Dir)) {
		if other.Owner == s.Owner && other.As == s.As && other.Copies == s.Copies && other.Follow == s.Follow && t.view().Level() >= ArrivalLevel {
			return string(other.ID), nil
		}
	}
	if err := t.view().CheckNoOverlap(s.Node, s.Dir); err != nil {
		return "", err
	}
	for _, old := range collect(sources.Each(t.records, "owner", key(string(s.Owner)))) {
		if _, served := t.view().Node(old.Node); !served && old.Dir == s.Dir && old.As == s.As && t.view().Level() >= FilmLevel {
			return ChangeSource{ID: old.ID, Node: s.Node, Copies: new(max(s.Copies, old.Copies)), Follow: &s.Follow, Scan: true}.apply(t)
		}
	}
	sources.put(t, &Source{ID: s.ID, Node: s.Node, Dir: s.Dir, Owner: s.Owner, As: s.As, Copies: s.Copies, Follow: s.Follow, AddedAt: s.AddedAt})
	return string(s.ID), nil
}

// CheckNoOverlap returns a Conflict error if dir overlaps a folder that the node already serves.
func (v *View) CheckNoOverlap(node NodeID, dir string) error {
	for other := range sources.Each(v.records, "node", key(string(node))) {
		if isSubdir(other.Dir, dir) || isSubdir(dir, other.Dir) {
			return Errorf(Conflict, "this node already serves %q", other.Dir)
		}
	}
	return nil
}

// checkCopies returns an error if the mesh has too few nodes for n copies.
func (t *tx) checkCopies(n int) error {
	if all := len(t.view().StorageNodes()); n < 0 || n > all {
		return InvalidField("copies", "must be from 0 to %d, the number of nodes", all)
	}
	return nil
}

// ChangeSource changes the settings of a served folder. Nil and empty fields are left unchanged.
type ChangeSource struct {
	ID     SourceID `json:"id"`
	Node   NodeID   `json:"node,omitempty"` // new node that serves it; since ArrivalLevel
	Copies *int     `json:"copies,omitempty"`
	Follow *bool    `json:"follow,omitempty"`
	Gone   bool     `json:"gone,omitempty"` // confirms that the missing files were deleted
	Scan   bool     `json:"scan,omitempty"` // requests a full scan; since ArrivalLevel

	AllowsReplace *bool `json:"allows_replace,omitempty"` // a new node turns it off; since PreserveLevel
}

func (c ChangeSource) level() int {
	if c.AllowsReplace != nil {
		return PreserveLevel
	}
	if c.Node != "" || c.Scan {
		return ArrivalLevel
	}
	return PlaceLevel
}

func (c ChangeSource) apply(t *tx) (string, error) {
	old := sources.Get(t.records, "id", key(string(c.ID)))
	if old == nil {
		return "", Errorf(NotFound, "no such folder")
	}
	s := *old
	if c.Node != "" {
		if nodes.Get(t.records, "id", key(string(c.Node))) == nil {
			return "", Errorf(NotFound, "no such node")
		}
		if t.view().IsConvertOnly(c.Node) {
			return "", errServesNoFolders
		}
		if err := t.view().CheckNoOverlap(c.Node, s.Dir); err != nil {
			return "", err
		}
		s.Node, s.Device, s.Mounts, t.records.blobsChanged = c.Node, "", nil, t.index
	}
	if c.Copies != nil && *c.Copies != s.Copies {
		if err := t.checkCopies(*c.Copies); err != nil {
			return "", err
		}
		if *c.Copies == 0 {
			if err := t.checkCopiesUnneeded(&s); err != nil {
				return "", err
			}
		}
		s.Copies = *c.Copies
		t.records.blobsChanged = t.index
	}
	if c.Follow != nil {
		s.Follow = *c.Follow
	}
	if c.AllowsReplace != nil {
		t.setAllowsReplace(&s, *c.AllowsReplace)
	} else if c.Node != "" { // the path may mean another folder there
		t.setAllowsReplace(&s, false)
	}
	if c.Gone {
		s.AsksAt = time.Time{}
	}
	if c.Scan {
		s.ScanAsked = t.index
	}
	sources.put(t, &s)
	return string(s.ID), nil
}

// checkCopiesUnneeded returns an error if the mesh's copies are the only ones of some files, because
// these are missing or the folder is disconnected.
func (t *tx) checkCopiesUnneeded(s *Source) error {
	if !s.AwayAt.IsZero() {
		return Errorf(Conflict, "this folder has been disconnected since %s, and its files play from their copies: connect its disk first",
			s.AwayAt.Format(time.DateTime))
	}
	gone := 0
	for _, tb := range []*table[Media]{&media, &sidecars} {
		for m := range tb.Each(t.records, "source", key(string(s.ID))) {
			if m.MissingAt != 0 && !m.Stored && !m.lacksCopies() {
				gone++
			}
		}
	}
	for x := range trash.Each(t.records, "owner", key(string(s.Owner))) {
		if x.Media.Source == s.ID && x.Media.MissingAt != 0 && !x.Media.Stored && !x.Media.lacksCopies() {
			gone++
		}
	}
	if gone > 0 {
		return Errorf(Conflict, "the mesh has the only copies of files that are missing from this folder (%d): delete them first, also from the trash", gone)
	}
	return nil
}

// isSubdir reports whether dir is the directory of, or is inside it.
func isSubdir(dir, of string) bool {
	dir, of = strings.ReplaceAll(dir, `\`, "/"), strings.ReplaceAll(of, `\`, "/")
	return dir == of || strings.HasPrefix(dir, path.Clean(of)+"/") || of == "/"
}

// NoteSource reports the result of a scan.
type NoteSource struct {
	ID       SourceID  `json:"id"`
	LookedAt time.Time `json:"looked_at,omitzero"`
	AwayAt   time.Time `json:"away_at,omitzero"`
	Problem  string    `json:"problem,omitempty"`
	Files    int       `json:"files,omitempty"`
	Missing  int       `json:"missing,omitempty"`
	Partly   bool      `json:"partly,omitempty"` // a subfolder was unreadable or its disk was disconnected
	Device   string    `json:"device,omitempty"` // see [Source]
	Mounts   []string  `json:"mounts,omitempty"`
	Skipped  []Skipped `json:"skipped,omitempty"`
	Unread   []string  `json:"unread,omitempty"`
	Answers  uint64    `json:"answers,omitempty"` // value of ScanAsked when this scan began
}

// NoteScan reports the progress of a long scan. [NoteSource] reports its end.
type NoteScan struct {
	ID     SourceID `json:"id"`
	Read   int      `json:"read"`
	ToRead int      `json:"to_read"`
}

func (NoteScan) level() int { return ArrivalLevel }

func (c NoteScan) apply(t *tx) (string, error) {
	s, ok := t.view().Source(c.ID)
	if !ok {
		return "", Errorf(NotFound, "no such folder")
	}
	s.Read, s.ToRead = c.Read, c.ToRead
	sources.put(t, &s)
	return string(s.ID), nil
}

// Skipped is a file in a served folder that cannot be played.
type Skipped struct {
	In  string `json:"in"`  // path relative to the folder
	Why string `json:"why"` // written by malla, for users
}

// MaxSkipped is the maximum number of skipped files recorded per folder.
const MaxSkipped = 500

func (c NoteSource) level() int {
	if len(c.Unread) > 0 {
		return UnhashedLevel
	}
	if c.Device != "" || len(c.Skipped) > 0 || c.Answers != 0 {
		return ArrivalLevel
	}
	return PlaceLevel
}

func (c NoteSource) apply(t *tx) (string, error) {
	old := sources.Get(t.records, "id", key(string(c.ID)))
	if old == nil {
		return "", Errorf(NotFound, "no such folder")
	}
	s := *old
	s.AwayAt, s.Problem, s.Read, s.ToRead = c.AwayAt, truncateUTF8(c.Problem, MaxNameLen), 0, 0
	if c.Answers == s.ScanAsked {
		s.ScanAsked = 0
	}
	if c.AwayAt.IsZero() {
		s.Files, s.Missing, s.Device, s.Mounts = c.Files, c.Missing, c.Device, c.Mounts
		s.Skipped, s.Unread = c.Skipped[:min(len(c.Skipped), MaxSkipped)], c.Unread[:min(len(c.Unread), MaxUnread)]
		s.noteConnected(c.LookedAt, c.Partly)
	} else {
		s.Steady = time.Time{}
	}
	if !c.LookedAt.IsZero() {
		s.LookedAt = c.LookedAt
	}
	sources.put(t, &s)
	return string(s.ID), nil
}

// RemoveSource stops serving a folder and removes at most Limit of its items. Items of which the
// mesh keeps copies stay, as if they had been uploaded. Its result is empty when it is finished.
type RemoveSource struct {
	ID    SourceID  `json:"id"`
	Limit int       `json:"limit"`
	At    time.Time `json:"at"`
}

func (RemoveSource) level() int { return PlaceLevel }

func (c RemoveSource) apply(t *tx) (string, error) {
	s := sources.Get(t.records, "id", key(string(c.ID)))
	if s == nil {
		return "", Errorf(NotFound, "no such folder")
	}
	left := c.Limit
	for _, tb := range []*table[Media]{&media, &sidecars} {
		for _, old := range first(left, tb.Each(t.records, "source", key(string(s.ID))), always[Media]) {
			left--
			switch copied := s.Copies > 0 && !old.lacksCopies(); {
			case t.moveToOtherSource(old, copied):
			case copied || old.Stored:
				t.unlink(old)
			default:
				t.trashVersions(old, c.At)
				t.forgetFiles(old.ID)
				gone := *old
				gone.In = "" // no user deleted it, so do not record a SourceFile
				t.remove(&gone, 0, c.At)
			}
		}
	}
	for _, x := range collect(trash.Each(t.records, "owner", key(string(s.Owner)))) {
		if x.Media.Source == s.ID {
			t.releaseTrashed(x, s)
		}
	}
	left -= t.releaseFiles(s, left)
	if left <= 0 {
		return "more", nil
	}
	sources.drop(t, s)
	t.records.blobsChanged = t.index
	return "", nil
}

// unlink detaches an item from its served folder and treats it as uploaded.
func (t *tx) unlink(old *Media) {
	m := *old
	m.detachFromSource()
	m.Modified = t.index
	tableOf(&m).put(t, &m)
	t.syncCueTracks(&m)
}

func (m *Media) detachFromSource() {
	m.Source, m.In, m.Stored = "", "", false
	m.setPresent()
}

// file returns the item or sidecar file with the given ID, or nil.
func (r *records) file(id MediaID) *Media {
	if m := media.Get(r, "id", key(string(id))); m != nil {
		return m
	}
	return sidecars.Get(r, "id", key(string(id)))
}

// Sources yields all served folders, grouped by node.
func (v *View) Sources() func(yield func(*Source) bool) { return sources.Each(v.records, "node", "") }

// SourcesOf yields the folders that a node serves.
func (v *View) SourcesOf(node NodeID) func(yield func(*Source) bool) {
	return sources.Each(v.records, "node", key(string(node)))
}

// Source returns the served folder with the given ID.
func (v *View) Source(id SourceID) (Source, bool) {
	return deref(sources.Get(v.records, "id", key(string(id))))
}

// storedCopies returns how many copies of a file's content the mesh keeps, and whether it keeps any.
func (r *records) storedCopies(m *Media) (all blobs.Copies, kept bool) {
	if m.storedInMesh() {
		return blobs.Copies{}, true
	}
	if m.lacksCopies() {
		return blobs.Copies{}, false
	}
	some := false
	for s := range r.sourcesOf(m) {
		some = true
		switch copies := (blobs.Copies{N: s.Copies, Home: string(s.Node)}); {
		case s.Copies > 0 && kept:
			all = all.Merge(copies)
		case s.Copies > 0:
			all, kept = copies, true
		}
	}
	return all, kept || !some
}

// copiesOf is like [records.storedCopies] for all files whose content is blob.
func (v *View) copiesOf(blob blobs.Ref) (all blobs.Copies, kept bool) {
	some := false
	for _, tb := range []*table[Media]{&media, &sidecars} {
		for m := range tb.Each(v.records, "blob", key(blob)) {
			some = true
			switch copies, is := v.records.storedCopies(m); {
			case is && kept:
				all = all.Merge(copies)
			case is:
				all, kept = copies, true
			}
		}
	}
	return all, kept || !some
}

// Origins returns the blob of the files whose content has that manifest, and the nodes that have
// such a file in a served folder.
func (v *View) Origins(manifest blobs.Ref) (blob blobs.Blob, nodes []NodeID) {
	for _, tb := range []*table[Media]{&media, &sidecars} {
		for m := range tb.Each(v.records, "blob", key(manifest)) {
			blob = m.Content.Blob
			for s := range v.SourcesWith(m) {
				if !slices.Contains(nodes, s.Node) {
					nodes = append(nodes, s.Node)
				}
			}
		}
	}
	return blob, nodes
}

// InPlace reports whether blob exists only in served folders, with no copies in the mesh.
func (v *View) InPlace(blob blobs.Ref) bool {
	_, kept := v.copiesOf(blob)
	return !kept
}

// OnlyInFolders reports whether blob comes only from served folders and was never uploaded. The
// state does not know whether copies have been made yet.
func (v *View) OnlyInFolders(blob blobs.Ref) bool {
	some := false
	for _, tb := range []*table[Media]{&media, &sidecars} {
		for m := range tb.Each(v.records, "blob", key(blob)) {
			if some = true; m.storedInMesh() {
				return false
			}
		}
	}
	return some
}

// CheckAvailable returns an error if a served file cannot be read because it is missing or its folder
// is disconnected.
func (v *View) CheckAvailable(m *Media) error {
	if m.storedInMesh() {
		return nil
	}
	var gone error
	for s := range v.SourcesWith(m) {
		switch {
		case s.Copies > 0 && !m.lacksCopies():
			return nil
		case !s.AwayAt.IsZero() && gone == nil:
			n, _ := v.Node(s.Node)
			gone = Errorf(Conflict, "this file is in a folder on %s that has been disconnected since %s: connect its disk",
				n.Name, s.AwayAt.Format(time.DateTime))
		case !s.AwayAt.IsZero():
		case m.MissingAt != 0:
			gone = Errorf(Conflict, "this file has been missing from its folder since %s: put it back to play it again",
				time.UnixMilli(m.MissingAt).UTC().Format(time.DateOnly))
		default:
			return nil
		}
	}
	return gone
}
