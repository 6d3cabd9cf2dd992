package cli

import (
	"fmt"

	"malla/httpapi/api"
)

// LostCmd lists damaged files, parts of which no node has any more.
type LostCmd struct {
	Remote
}

// Help is shown by --help.
func (LostCmd) Help() string {
	return `Lists lost files in your library: parts of them are missing from all disks of the
mesh. Administrators see the files of all users. To repair them:

- You have the original: upload it again (malla put). Links and playlists then work
  as before.
- You have an old disk or a removed node: start it with malla serve --rejoin.
- You have a backup with files: restore it as a separate mesh, and upload the files again.
- You have none of these: delete the file (malla rm).`
}

// Run prints the list.
func (c LostCmd) Run(env *Env, s *session) error {
	lost, err := s.lost(env)
	if err != nil {
		return err
	}
	if c.JSON {
		return env.printJSON(lost)
	}
	if lost.Total == 0 {
		fmt.Fprintln(env.Stderr, "The mesh has lost no stored data. To find damage inside films and songs, run: malla check FOLDER")
		return nil
	}
	rows := [][]string{{"NAME", "OWNER", "SIZE", "LOST SINCE", "ID"}}
	for _, f := range lost.Files {
		rows = append(rows, []string{f.Name, f.Owner, size(f.Size), formatTime(f.LostAt), f.ID})
	}
	if err := table(env.Stdout, rows); err != nil {
		return err
	}
	_, err = fmt.Fprintf(env.Stderr, "%s, %s. For repairs, see: malla lost --help\n", fileCount(lost.Total), size(lost.Bytes))
	return err
}

// lost returns the user's lost files, or those of all users for an administrator.
func (s *session) lost(env *Env) (api.LostFiles, error) {
	me, err := s.Me(env.ctx)
	if err != nil {
		return api.LostFiles{}, err
	}
	if me.Role == "admin" {
		return s.Lost(env.ctx)
	}
	own, err := s.Media(env.ctx, api.MediaQuery{Lost: true})
	lost := api.LostFiles{Files: []api.LostFile{}, Total: len(own.Items)}
	for _, m := range own.Items {
		lost.Files = append(lost.Files, api.LostFile{ID: m.ID, Name: m.Name, Owner: me.Username, Size: m.Size, SHA256: m.SHA256, LostAt: m.LostAt})
		lost.Bytes += m.Size
	}
	return lost, err
}
