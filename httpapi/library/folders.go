package library

import (
	"cmp"
	"strings"
	"time"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/auth"
	"malla/node/library"
)

// treePageSize is the default page size for ?tree=true.
const treePageSize = 10_000

// listFolder lists a folder, or with ?tree=true all files below it.
func (c call) listFolder() error {
	q, err := c.libraryQuery()
	if err != nil {
		return err
	}
	sharedErr := c.Caller().CheckScope(auth.Read)                // other users' folders
	sidecarErr := c.Caller().CheckScope(auth.Read | auth.Upload) // files that cannot be converted
	if owner, _ := c.View().UserByName(q.Owner); sharedErr != nil && q.Owner != "" && owner.ID != c.UserID() {
		return sharedErr
	}
	answer := api.FolderList{Folders: []api.FolderName{}, Items: []api.Media{}, Files: []api.PlacedFile{}}
	if c.Query("tree") == "true" {
		if sidecarErr != nil {
			return sidecarErr
		}
		q.Limit = cmp.Or(q.Limit, treePageSize)
		files, next, err := c.Library().Tree(c.Param("path"), q)
		if err != nil {
			return err
		}
		for _, f := range files {
			answer.Files = append(answer.Files, c.placedFile(f.File, f.Path))
		}
		answer.Path, answer.Next = strings.Trim(c.Param("path"), "/"), next
		return c.SendJSON(answer)
	}
	q.OnlyItems = sidecarErr != nil
	f, err := c.Library().Folder(c.Param("path"), q)
	if err != nil {
		return err
	}
	answer.Path, answer.Next = f.Path, f.Next
	if f.Path == "" && q.Owner == "" && sharedErr == nil {
		for _, id := range c.View().LibrariesSharedWith(c.UserID()) {
			answer.Libraries = append(answer.Libraries, c.Library().OtherUserName(id))
		}
	}
	for _, in := range f.Folders {
		answer.Folders = append(answer.Folders, api.FolderName{Name: in.Name, Path: below(f.Path, in.Name), Kind: in.Kind})
	}
	for _, m := range f.Files {
		if m.Content.Kind == state.Sidecar || m.IsLadder() {
			answer.Files = append(answer.Files, c.placedFile(&m, below(f.Path, m.FileName())))
		} else {
			answer.Items = append(answer.Items, c.viewer.Item(&m))
		}
	}
	return c.SendJSON(answer)
}

func below(folder, name string) string { return strings.TrimPrefix(folder+"/"+name, "/") }

func (c call) placedFile(m *state.Media, path string) api.PlacedFile {
	f := api.PlacedFile{
		ID:       string(m.ID),
		Name:     m.Name,
		Path:     path,
		Kind:     m.Content.Kind,
		Size:     m.Content.Blob.Size,
		SHA256:   m.Content.Blob.Checksum(),
		LostAt:   api.WireTime(c.View().LostSince(m)),
		AwayAt:   api.WireTime(c.viewer.Absent(m).Since),
		InPlace:  m.Source != "" && c.View().InPlace(m.Content.Blob.Ref),
		External: m.External(),
		Shelved:  m.Shelved,
		Problem:  library.ProblemOf(c.View(), m),
	}
	if m.Owner == c.UserID() {
		f.OriginalID = string(m.Original)
		if m.Superseded != nil {
			f.SupersededBy = string(*m.Superseded)
		}
		if final, _ := c.View().Final(m); final.Replaced != nil {
			f.ReplacedSHA256, f.ReplacedSize = final.Replaced.Checksum(), final.Replaced.Size
		}
	}
	if m.MissingAt != 0 {
		f.MissingAt = api.WireTime(time.UnixMilli(m.MissingAt))
	}
	if m.Written != 0 {
		f.WrittenAt = api.WireTime(time.UnixMilli(m.Written))
	}
	return f
}

func (c call) makeFolder() error {
	path, err := c.Library().MakeFolder(c.Param("path"))
	if err != nil {
		return err
	}
	return c.SendJSON(api.FolderChange{Path: path})
}

func (c call) moveFolder() error {
	var ask api.FolderChange
	if err := c.ReadJSON(&ask); err != nil {
		return err
	}
	path := strings.Trim(c.Param("path"), "/")
	if ask.Kind != nil {
		if err := c.Library().SetFolderKind(path, *ask.Kind); err != nil {
			return err
		}
	}
	if ask.Path != "" || ask.Kind == nil {
		var err error
		if path, err = c.Library().MoveFolder(path, ask.Path); err != nil {
			return err
		}
	}
	return c.SendJSON(api.FolderChange{Path: path, Kind: ask.Kind})
}

// removeFolder moves a folder to the trash, or deletes it if the trash is turned off.
func (c call) removeFolder() error {
	keep, err := c.TrashKeep()
	if err != nil {
		return err
	}
	if err := c.Library().RemoveFolder(c.Param("path"), keep); err != nil {
		return err
	}
	return c.SendJSON(api.Done{OK: true})
}
