package transcode

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"malla/httpapi/cli/exit"
	"malla/httpapi/cli/local"
	"malla/node/media"
)

// The result of the format hls is a zip file, which becomes a folder. That folder is replaced as a whole, so it must
// hold nothing of the user's.

// ladderName matches the paths of a ladder's files. None leaves its folder, is hidden, or is run by a web server.
var ladderName = regexp.MustCompile(`^(master\.m3u8|manifest\.mpd|poster\.jpg|thumbs\.vtt|thumbs-\d+\.jpg|` +
	trackFolder + `/((index|iframes)\.m3u8|init\.mp4|\d+\.m4s|captions\.vtt))$`)

// trackFolder matches the folders that malla makes for rungs and tracks.
const trackFolder = `(\d+p|\d+p-hdr|audio-\d+|subtitles-\d+)`

// planLadders makes each destination a folder, unless it is named as a zip file.
func (p *Plan) planLadders() error {
	switch ext := local.Extension(p.destination); {
	case ext == "zip" && !p.intoFolder:
		return nil
	case ext == "zip" && p.sourceInfo.IsDir():
		return exit.Usage("%s can hold only one film, but the source is a folder: choose a folder as the destination", p.destination)
	case !p.intoFolder && (ext == "m3u8" || ext == "mpd"):
		return exit.Usage("%s: a ladder is a folder with many files: name that folder, such as site/film", p.destination)
	}

	p.unpacks = true
	if p.sourceInfo.IsDir() {
		return nil
	}
	p.intoFolder = false
	real := realPath(p.destination)
	p.destination = filepath.Clean(p.destination)
	if recordedPath(p.destination) != real || filepath.Base(p.destination) == ".." { // a link stays, and leads to the new folder
		p.destination = real
	}
	return nil
}

// isInLadder reports whether a file belongs to a ladder, and so is no source.
func isInLadder(file string) bool {
	dir, name := filepath.Split(file)
	if !ladderName.MatchString("720p/" + name) {
		return ladderName.MatchString(name) && isLadder(dir)
	}
	return isLadder(filepath.Join(dir, ".."))
}

func isLadder(dir string) bool {
	_, noMaster := os.Lstat(filepath.Join(dir, media.LadderMaster))
	_, noManifest := os.Lstat(filepath.Join(dir, media.LadderManifest))
	return noMaster == nil && noManifest == nil
}

// A ladderFolder says what a folder holds.
type ladderFolder struct {
	digest  local.Digest // of the master playlist, and the names and sizes of the ladder's files; zero if there are none
	foreign string       // the path in it of something else; empty if there is nothing
}

// readLadderFolder lists a folder. Only a folder that its master playlist and its manifest name can be part of a ladder.
func readLadderFolder(dir string) (found ladderFolder, err error) {
	var master, manifest []byte
	if isLadder(dir) {
		if manifest, err = os.ReadFile(filepath.Join(dir, media.LadderManifest)); err != nil {
			return found, err
		}
		if master, err = os.ReadFile(filepath.Join(dir, media.LadderMaster)); err != nil {
			return found, err
		}
	}
	sum := sha256.New()
	sum.Write(master)

	err = fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		switch {
		case err != nil || name == "." || path.Base(name) == ".DS_Store": // Finder leaves that wherever it looks
			return err
		case e.IsDir() && namesFolder(string(master), name) && strings.Contains(string(manifest), `id="`+name+`"`):
			return nil
		case master != nil && e.Type().IsRegular() && ladderName.MatchString(name):
			info, err := e.Info()
			if err == nil {
				fmt.Fprintln(sum, name, info.Size())
				found.digest.Size += info.Size()
			}
			return err
		case found.foreign == "":
			found.foreign = filepath.FromSlash(name)
		}
		if e.IsDir() {
			return fs.SkipDir
		}
		return nil
	})
	if master != nil {
		found.digest.SHA256 = fmt.Sprintf("%x", sum.Sum(nil))
	}
	return found, err
}

// namesFolder reports whether a playlist has an address in a folder, on a line of its own or in an attribute.
func namesFolder(playlist, folder string) bool {
	return strings.Contains(playlist, "\n"+folder+"/") || strings.Contains(playlist, `"`+folder+"/")
}

// checkFolder is [conversion.checkDestination] for a ladder whose destination exists. Files that the user has added to a
// finished ladder do not matter until it is to be replaced.
func (f *conversion) checkFolder(ctx context.Context, recipe string) (finished bool, err error) {
	if !f.replaces.IsDir() {
		return false, fmt.Errorf("%s exists and is not a folder: move it, or choose another destination", f.to)
	}
	found, err := readLadderFolder(f.to)
	if err != nil {
		return false, fmt.Errorf("cannot read %s: %w", f.to, err)
	}
	f.replacedLadder = found.digest
	record, empty := f.records.find(f.to), found == ladderFolder{}
	ours := found.digest.SHA256 != "" && found.digest == record.Output

	switch {
	case ours && record.Recipe == recipe && record.Source.Describes(ctx, f.from):
		return true, f.acceptFinished(record)
	case isInside(f.from, f.replaces):
		return false, fmt.Errorf("%s holds the source, which malla never changes: give the ladder a folder of its own, such as %s", f.to, f.folderBelow())
	case slices.ContainsFunc(f.subtitlePaths, func(path string) bool { return isInside(path, f.replaces) }):
		return false, fmt.Errorf("%s holds a subtitle file of the source, and malla replaces that folder as a whole: move the file out", f.to)
	case found.foreign != "" && found.digest.SHA256 == "":
		return false, fmt.Errorf("%s holds other files, such as %s: give the ladder a folder of its own, such as %s", f.to, found.foreign, f.folderBelow())
	case found.foreign != "":
		return false, fmt.Errorf("%s is not part of the ladder in %s, and malla replaces that folder as a whole: move it out, or choose another destination",
			filepath.Join(f.to, found.foreign), f.to)
	case !empty && f.plan.isSource(f.to):
		return false, fmt.Errorf("%s is an earlier result among the sources, and may be the only copy: move or delete it to convert again", f.to)
	case empty || f.opts.Overwrite:
		return false, f.checkRenaming()
	case ours:
		return false, fmt.Errorf("%s was made from another source or with other options: add --overwrite to replace it", f.to)
	}
	return false, fmt.Errorf("%s holds another ladder, or one that was changed: add --overwrite to replace it", f.to)
}

// checkRenaming returns an error if no other folder can take the name of the destination.
func (f *conversion) checkRenaming() error {
	if here, err := os.Stat("."); err == nil && os.SameFile(here, f.replaces) { // the user's shell would be left in a deleted folder
		return fmt.Errorf("%s is the current folder, which malla cannot replace: choose a folder in it, such as %s", f.to, f.folderBelow())
	}
	const absent = ".malla-absent" // Linux compares the mounts before it looks for the file
	if err := os.Rename(filepath.Join(filepath.Dir(f.to), absent), filepath.Join(f.to, absent)); errors.Is(err, syscall.EXDEV) {
		return fmt.Errorf("%s is a mount point, which malla cannot replace: choose a folder in it, such as %s", f.to, f.folderBelow())
	}
	return nil
}

// folderBelow returns a destination to suggest instead.
func (f *conversion) folderBelow() string {
	name := filepath.Base(f.from)
	return filepath.Join(f.to, strings.TrimSuffix(name, filepath.Ext(name)))
}
