package cli

import (
	"malla/httpapi/cli/sync"
)

// PutCmd uploads files.
type PutCmd struct {
	Remote
	Paths    []string `arg:"" name:"path" help:"Files and folders to upload."`
	As       string   `placeholder:"PATH" help:"Name of the folder in your library. Use / to put its contents at the top level."`
	Follow   bool     `help:"Move files to the trash if they were deleted from the folder since the last upload."`
	Replace  bool     `help:"Replace different files with the same name, and move the old ones to the trash."`
	Yes      bool     `short:"y" help:"Do not ask for confirmation, even if many files were deleted."`
	Parallel int      `short:"p" help:"Number of files to upload in parallel, at most 16. Default: 3, or 12 if they are small."`
}

// Help is shown by --help.
func (PutCmd) Help() string {
	return `A folder keeps its name and structure, including covers, subtitles and booklets. Hidden
files, system files and files listed in an .ignore file are skipped.
Songs without tags get them from the names of their files and folders.

Run the command again to update the library: only new and changed files are uploaded.
A song with new tags replaces the old version, and a renamed file keeps its playlists and
links. With --follow, files that you deleted go to the trash, too. Files are kept if their
folder is now empty, since its disk may not be connected. So are files from other computers.

A different recording with the same name is kept separately. If the next memory card also
has a ZOOM0001.WAV, it becomes "ZOOM0001 (2).WAV". With --replace, it replaces the first
one, which moves to the trash.

To resume an interrupted upload, run the same command again. The nodes keep an incomplete
upload for 24 hours after its last data arrived. uploads.json, next to the saved login,
tracks incomplete uploads of 8 MiB or more. If a node fails during an upload, another one
continues, and only the last few megabytes are sent again.

In offline mode, files may only wait on one node. The exit code is then 7: keep the
originals until the same command succeeds. See malla waiting --help.

    malla put song.flac film.mkv
    malla put ~/Music --follow
    malla put /media/recorder/STEREO
    malla put /mnt/nas/films --as Films`
}

// Run uploads the files, continuing after errors.
func (c PutCmd) Run(env *Env, s *session) error {
	if c.Parallel < 0 || c.Parallel > 16 {
		return Usage("--parallel %d: must be between 1 and 16", c.Parallel)
	}
	others := s.others(env.ctx) // older nodes do not name them by themselves
	s.Others, s.MayWait = union(s.Others, others), true

	return sync.Put(env.ctx, s.Client, sync.PutOptions{
		Paths: c.Paths, As: c.As, Follow: c.Follow, Replace: c.Replace, Parallel: c.Parallel,
		Confirm:  func(question string) (bool, error) { return confirmDelete(env, c.Yes, question) },
		StateDir: s.config.dir, Output: c.output(env),
	})
}
