package cli

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"malla/blobs/files"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/cli/fileref"
	"malla/node/library"
)

const (
	maxRefsQuery = 4000 // bytes of references in one URL; proxies refuse much more
	maxNamesakes = 20   // files that are listed for an ambiguous name
)

// allItems lists items page by page, because a longer list lacks their paths and owners.
func (s *session) allItems(ctx context.Context, q api.MediaQuery, refs ...string) ([]api.Media, error) {
	all := []api.Media{}
	for q.Limit = api.MaxPage; ; {
		page, err := s.MediaByRefs(ctx, q, refs...)
		if all = append(all, page.Items...); err != nil || page.Next == "" {
			return all, err
		}
		q.Cursor = page.Next
	}
}

// lookUp returns a set with at least the items that refs could mean. It skips folders.
func (s *session) lookUp(ctx context.Context, refs ...string) (fileref.Set, error) {
	var batches [][]string
	room := 0
	for _, ref := range refs {
		if strings.HasSuffix(ref, "/") {
			continue
		}
		size := len("&ref=" + url.QueryEscape(ref))
		if room -= size; room < 0 {
			batches, room = append(batches, nil), maxRefsQuery-size
		}
		batches[len(batches)-1] = append(batches[len(batches)-1], ref)
	}
	if len(batches) > 1 && s.ignoresRefs(ctx) {
		batches = [][]string{nil}
	}
	set := fileref.Set{}
	for _, batch := range batches {
		items, err := s.allItems(ctx, api.MediaQuery{Whose: "all"}, batch...)
		if err != nil && !api.IsNotFound(err) {
			return nil, err
		}
		set.AddItems(items)
	}
	return set, nil
}

// ignoresRefs reports whether the node is so old that it answers each lookup with the whole library.
func (s *session) ignoresRefs(ctx context.Context) bool {
	page, err := s.MediaByRefs(ctx, api.MediaQuery{Whose: "all", Limit: 1}, "/")
	return err == nil && len(page.Items) > 0
}

// namesakes returns a set for printing references to items. If the node does not answer, the set is
// empty, and the references are IDs.
func (s *session) namesakes(ctx context.Context, items ...api.Media) fileref.Set {
	var names []string
	for _, m := range items {
		if m.Owner == "" {
			names = append(names, m.Name)
		}
	}
	set, _ := s.lookUp(ctx, names...)
	for _, m := range items {
		if set != nil && (m.Kind == state.Sidecar || m.Kind == state.Ladder) {
			set.Add(fileref.File{ID: m.ID, Path: m.Path})
		}
	}
	return set
}

// idOf returns the ID of the only file that ref could mean. known is the result of lookUp for it.
// An unknown name or ID is returned unchanged, for the node to find or refuse.
func (s *session) idOf(ctx context.Context, known fileref.Set, ref string) (string, error) {
	found := known.Find(ref)
	switch where, isPath := library.RefPath(files.ReadableName(ref)); {
	case len(found) > 1:
		return "", ambiguous(found)
	case len(found) == 1:
		return found[0].ID, nil
	case isPath:
		return s.idInFolder(ctx, where)
	}
	return ref, nil
}

func ambiguous(found []fileref.File) error {
	var lines []string
	for _, f := range found {
		lines = append(lines, fileref.Label(f.Exact(), f.ID, cmp.Or(f.Path, f.Name)))
	}
	if slices.Sort(lines); len(lines) > maxNamesakes {
		lines = append(lines[:maxNamesakes], "and more")
	}
	return Usage("this name is ambiguous, because %s have it. Use one of these:\n  %s", fileCount(len(found)), strings.Join(lines, "\n  "))
}

// idInFolder finds a file that lists of items leave out, such as a cover, by its normalized path.
func (s *session) idInFolder(ctx context.Context, path string) (string, error) {
	in, err := s.Folder(ctx, strings.TrimSuffix(path, fileref.LastName(path)))
	if err != nil {
		return "", err
	}
	set := fileref.Set{}
	set.AddItems(in.Items)
	for _, f := range in.Files {
		set.Add(fileref.File{ID: f.ID, Path: f.Path})
	}
	if found := set.Find("/" + path); len(found) == 1 {
		return found[0].ID, nil
	}
	return "", api.StatusProblem(http.StatusNotFound, "there is no file with that path in your library")
}

// item is like idOf, but returns the file.
func (s *session) item(ctx context.Context, known fileref.Set, ref string) (api.Media, error) {
	id, err := s.idOf(ctx, known, ref)
	if api.IsNotFound(err) && s.script { // lists leave out what a token may not see
		if _, refused := s.Info(ctx, fileref.LastName(ref)); api.IsDenied(refused) {
			err = refused
		}
	}
	if err != nil {
		return api.Media{}, err
	}
	return s.Info(ctx, id)
}
