package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"malla/httpapi/api"
	"malla/httpapi/cli/exit"
	"malla/httpapi/cli/fileref"
)

// A selection holds the arguments of a command, with each folder replaced by its files.
type selection struct {
	refs    []string // arguments, and references to the files of folders
	known   fileref.Set
	folders []string // paths of the folders; "" is the top level

	results map[string]bool // those of refs that were converted from another file of their folder
	guests  map[string]bool // those of refs that came from somebody else, and are not accepted yet
}

// expand replaces the folders among refs with their audio and video files. A folder needs no slash at
// its end, unless a file has the same name.
func (s *session) expand(ctx context.Context, refs ...string) (all selection, err error) {
	if all.known, err = s.lookUp(ctx, refs...); err != nil {
		return all, err
	}
	all.results, all.guests = map[string]bool{}, map[string]bool{}
	named := map[string]bool{} // IDs of the files that are arguments themselves
	for _, ref := range refs {
		for _, f := range all.known.Find(ref) {
			named[f.ID] = true
		}
	}
	for _, ref := range refs {
		marked, folder := strings.HasSuffix(ref, "/"), strings.Trim(strings.TrimPrefix(ref, "./"), "/")
		if !marked && (strings.Trim(folder, ".") == "" || len(all.known.Find(ref)) > 0) {
			all.refs = append(all.refs, ref)
			continue
		}
		items, err := s.itemsBelow(ctx, folder)
		switch {
		case !marked && api.IsNotFound(err):
			all.refs = append(all.refs, ref)
			continue
		case err != nil:
			return all, fmt.Errorf("%s: %w", sanitize(ref), err)
		case len(items) == 0:
			return all, WithCode(exit.NotFound, fmt.Errorf("%s: this folder has no audio or video files", sanitize(ref)))
		}
		all.folders = append(all.folders, folder)
		all.known.AddItems(items)
		stems := map[string]bool{}
		for _, m := range items {
			stems[strings.TrimSuffix(m.Name, path.Ext(m.Name))] = true
		}
		for _, m := range items {
			ref := all.known.Exact(m)
			stem, _, converted := strings.Cut(m.Name, "_converted")
			if all.refs = append(all.refs, ref); !named[m.ID] {
				all.results[ref], all.guests[ref] = converted && m.JobID != "" && stems[stem], m.Guest
			}
		}
	}
	return all, nil
}

// itemsBelow returns the items of a folder by name, then those of its subfolders. An album file with
// a cue sheet counts as its tracks.
func (s *session) itemsBelow(ctx context.Context, folder string) (all []api.Media, err error) {
	in, err := s.Folder(ctx, folder)
	if err != nil {
		return nil, err
	}
	for _, m := range in.Items {
		items := []api.Media{m}
		if m.Songs > 0 {
			if items, err = s.allItems(ctx, api.MediaQuery{}, m.ID); err != nil {
				return nil, err
			}
			items = slices.DeleteFunc(items, func(track api.Media) bool { return track.Within == nil || track.Within.ID != m.ID })
			slices.SortFunc(items, func(a, b api.Media) int { return cmp.Compare(a.Within.Number, b.Within.Number) })
		}
		all = append(all, items...)
	}
	for _, sub := range in.Folders {
		items, err := s.itemsBelow(ctx, sub.Path)
		if err != nil {
			return nil, err
		}
		all = append(all, items...)
	}
	return all, nil
}

// idsOf is like idOf for a command that needs all of its files.
func (s *session) idsOf(ctx context.Context, all selection) (ids []string, err error) {
	var errs []error
	for _, ref := range all.refs {
		id, err := s.idOf(ctx, all.known, ref)
		if ids = append(ids, id); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", sanitize(ref), err))
		}
	}
	return ids, errors.Join(errs...)
}

// linkTo returns the request for a public link to files and folders. It has a title only if refs is
// a single folder.
func (s *session) linkTo(env *Env, refs ...string) (ask api.NewShare, err error) {
	all, err := s.expand(env.ctx, refs...)
	if err != nil {
		return ask, err
	}
	if slices.Contains(all.folders, "") { // such as "$FOLDER/" with an empty variable
		return ask, Usage("/ would make your whole library public: name the folders to share")
	}
	all.dropGuests(env, "malla links add")
	if len(refs) > 0 && len(all.refs) == 0 {
		return ask, WithCode(exit.NotFound, errors.New("there is nothing to share"))
	}
	if len(refs) == 1 && len(all.folders) == 1 {
		ask.Title = new(fileref.PathKey(fileref.LastName(all.folders[0])))
	}
	ids, err := s.idsOf(env.ctx, all)
	ask.Media = union(ids)
	return ask, err
}

// dropGuests removes other people's uploads that only came with a folder, before the files can
// become public. Their sender chose that folder, by their tags.
func (all *selection) dropGuests(env *Env, command string) {
	all.refs = slices.DeleteFunc(all.refs, func(ref string) bool {
		if all.guests[ref] {
			fmt.Fprintf(env.Stderr, "Skipped %s, which came from somebody else. To include it, name it in %s.\n", sanitize(ref), command)
		}
		return all.guests[ref]
	})
}
