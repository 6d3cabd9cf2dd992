package cli

import (
	"maps"
	"slices"

	"malla/httpapi/api"
)

// originalsOf maps the paths of conversions to those of their originals. ids maps the paths of cue tracks to their IDs. Of the
// conversions of a deleted file, the first stands in for it. superseded has those of content that was overwritten.
func originalsOf(files []api.PlacedFile, ids map[string]string) (_ map[string]string, superseded map[string]bool) {
	superseded = map[string]bool{}
	paths, originals := map[string]string{}, map[string]string{}
	for path, id := range ids {
		paths[id] = path
	}
	for _, f := range files {
		paths[f.ID] = f.Path
	}
	for _, f := range files {
		switch {
		case f.OriginalID == "" || f.Path == "":
		case paths[f.SupersededBy] != "":
			originals[f.Path], superseded[f.Path] = paths[f.SupersededBy], true
		case paths[f.OriginalID] == "":
			paths[f.OriginalID] = f.Path
		default:
			originals[f.Path] = paths[f.OriginalID]
		}
	}
	return originals, superseded
}

// restoreOriginals makes the files that were conversions versions again.
func (p *uploader) restoreOriginals(all *takeout, files []api.PlacedFile) (errs []error) {
	converted := map[string]bool{}
	for _, f := range files {
		converted[f.ID] = f.OriginalID != ""
	}
	for _, path := range slices.Sorted(maps.Keys(all.Originals)) {
		id, from := all.ids[pathKey(path)], all.ids[pathKey(all.Originals[path])]
		if id != "" && from != "" && !converted[id] {
			_, err := p.session.Edit(p.env.ctx, id, api.MediaChange{OriginalID: from, Superseded: all.Superseded[path]})
			errs = append(errs, err)
		}
	}
	return errs
}
