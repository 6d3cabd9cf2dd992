package node

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"malla/blobs"
	"malla/blobs/retry"
	"malla/cluster/state"
	"malla/httpapi"
)

// copiesTimeout is the timeout for asking other nodes which files of a served folder they have. Files
// not confirmed by then count as uncopied; the next call continues from there.
const copiesTimeout = 8 * time.Second

// Uncopied returns the files of a served folder that the other nodes lack.
func (n *Node) Uncopied(ctx context.Context, id state.SourceID) (httpapi.Uncopied, error) {
	if n.helper != nil {
		return httpapi.Uncopied{}, errOnlyConverts
	}
	if err := n.catchUp(ctx); err != nil {
		return httpapi.Uncopied{}, err // there may be files that this node does not know yet
	}
	view := n.state.View()
	s, ok := view.Source(id)
	if !ok {
		return httpapi.Uncopied{}, state.Errorf(state.NotFound, "no such folder")
	}
	ctx, cancel := context.WithTimeout(ctx, copiesTimeout)
	defer cancel()
	alone, kept := view.Needed(&s, n.peers.alive)
	left, why := n.underReplicated(ctx, view, &s, kept)
	left = slices.DeleteFunc(left, func(m *state.Media) bool {
		stuck := m.Unhashed() && !view.AwaitsHash(m)
		if stuck {
			alone = append(alone, m)
		}
		return stuck
	})
	u := httpapi.Uncopied{Why: why, Copying: len(left)}
	if u.Why != "" { // they cannot be copied
		alone, u.Copying = append(alone, left...), 0
	} else {
		for _, m := range left {
			u.CopyingBytes += m.Content.Blob.Size
		}
	}
	u.Files = len(alone)
	for _, m := range alone[:min(len(alone), httpapi.UncopiedPaths)] {
		u.Paths = append(u.Paths, view.PathOf(m))
	}
	switch waiting, stuck := n.waitingFiles(ctx, view, &s); {
	case stuck || why != "":
		u.Files += len(waiting)
		u.Paths = append(u.Paths, waiting[:min(len(waiting), httpapi.UncopiedPaths-len(u.Paths))]...)
		u.Why = cmp.Or(why, "they must be compared with files on a node that does not answer")
	default:
		u.Copying += len(waiting)
	}
	return u, nil
}

// waitingFiles returns the paths of the files that get no copies until another folder has hashed its own, and asks for those hashes.
// stuck reports that the node of such a folder is down.
func (n *Node) waitingFiles(ctx context.Context, view *state.View, s *state.Source) (paths []string, stuck bool) {
	if s.Copies == 0 {
		return nil, false
	}
	paths = s.Waiting()
	var others []*state.Media
	for _, path := range paths {
		if m, ok := view.FileAt(s.Owner, path); ok && view.AwaitsHash(&m) {
			others, stuck = append(others, &m), stuck || !view.GetsHash(&m, n.peers.alive)
		}
	}
	n.wantHashes(ctx, view, others)
	return paths, stuck
}

// underReplicated returns those of files that have too few copies, and the reason why they cannot be copied
// now, or "" if they can.
func (n *Node) underReplicated(ctx context.Context, view *state.View, s *state.Source, files []*state.Media) (some []*state.Media, why string) {
	n.wantHashes(ctx, view, files) // somebody waits for their copies
	var all []blobs.Blob
	for _, m := range files {
		all = append(all, m.Content.Blob)
	}
	left := map[blobs.Blob]bool{}
	for _, b := range n.replica.Uncopied(ctx, all) {
		left[b] = true
	}
	why = n.unreachable(view, s)
	return slices.DeleteFunc(files, func(m *state.Media) bool {
		lost := why == "" && !view.LostSince(m).IsZero() // the folder does not have it either
		return lost || !left[m.Content.Blob]
	}), why
}

// unreachable returns the reason why the folder's files cannot be read now, or "" if they can.
func (n *Node) unreachable(view *state.View, s *state.Source) string {
	for _, k := range n.peers.nodeInfos() {
		switch {
		case k.record.ID != s.Node:
		case !k.alive():
			return k.record.Name + " does not answer"
		case !s.AwayAt.IsZero():
			return fmt.Sprintf("its disk has been disconnected since %s", s.AwayAt.UTC().Format(time.DateTime))
		default:
			return ""
		}
	}
	return "its node is no longer in the mesh"
}

// checkFolders returns an error if the files in a node's served folders prevent removing it from
// the mesh, as decided by refuse.
func (n *Node) checkFolders(ctx context.Context, id state.NodeID, refuse func(httpapi.Uncopied, string) error) error {
	for s := range n.state.View().SourcesOf(id) {
		u, err := n.Uncopied(ctx, s.ID)
		if err == nil {
			err = refuse(u, s.Dir)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// removeFolders stops serving this node's folders. Files of which the mesh has copies stay in the
// libraries.
func (n *Node) removeFolders(ctx context.Context) error {
	for s := range n.state.View().SourcesOf(n.id) {
		for more := true; more; {
			done, err := n.cluster.Propose(ctx, state.RemoveSource{ID: s.ID, Limit: 500, At: time.Now().UTC()})
			if err != nil {
				return err
			}
			more = done.ID != ""
		}
	}
	return nil
}

// copiesFolders reports whether the node has a served folder whose files should be copied.
func (n *Node) copiesFolders(id state.NodeID) bool {
	for s := range n.state.View().SourcesOf(id) {
		if s.Copies > 0 {
			return true
		}
	}
	return false
}

// watchFolders tracks, while this node is draining, whether the other nodes have the required
// copies of its served folders. The node is not empty until they do.
func (n *Node) watchFolders(ctx context.Context) error {
	for {
		view, start := n.state.View(), time.Now()
		rec, _ := view.Node(n.id)
		draining := !rec.DrainingAt.IsZero()
		spared := draining && !n.folders.Leaving() && n.foldersCopied(ctx, view)
		n.foldersHaveCopies.Store(spared)
		if !draining || spared {
			if named := view.BlobsChanged(); !n.waitForReferenceChange(ctx, named, draining) {
				return ctx.Err()
			}
			continue
		}
		if !retry.Sleep(ctx, max(time.Second, 4*time.Since(start))) { // poll: there is no notification when copying is done
			return ctx.Err()
		}
	}
}

// waitForReferenceChange waits until the referenced blobs change or this node starts or stops draining. It
// returns false if ctx is done first.
func (n *Node) waitForReferenceChange(ctx context.Context, named uint64, draining bool) bool {
	for {
		view := n.state.View()
		if rec, _ := view.Node(n.id); view.BlobsChanged() != named || draining == rec.DrainingAt.IsZero() {
			return true
		}
		if !waitFor(ctx, view.Changed()) {
			return false
		}
	}
}

func (n *Node) foldersCopied(ctx context.Context, view *state.View) bool {
	for s := range view.SourcesOf(n.id) {
		_, kept := view.Needed(s, n.peers.alive)
		waiting, _ := n.waitingFiles(ctx, view, s)
		if left, _ := n.underReplicated(ctx, view, s, kept); len(left)+len(waiting) > 0 {
			return false
		}
	}
	return true
}
