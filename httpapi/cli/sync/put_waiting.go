package sync

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"

	"malla/httpapi/api"
	"malla/httpapi/cli/console"
	"malla/httpapi/cli/fileref"
	"malla/httpapi/cli/local"
)

// newestWaiting returns the user's newest waiting upload for each path. If the list is unavailable,
// the files are simply sent again.
func (p *uploader) newestWaiting(ctx context.Context) map[string]api.OfflineUpload {
	list, _ := p.client.WaitingUploads(ctx)
	all := map[string]api.OfflineUpload{}
	for _, u := range list.Uploads {
		all[fileref.WaitingPath(u)] = u
	}
	return all
}

// waitingFor returns the newest waiting upload with the path of f.
func (p *uploader) waitingFor(f localFile) api.OfflineUpload {
	return p.waiting[fileref.PathKey(cmp.Or(f.libraryPath, filepath.Base(f.path)))]
}

// superseded reports whether a waiting upload may replace what the offline node's library has for f.
func (p *uploader) superseded(f localFile) bool {
	return p.offline && p.waitingFor(f).State == api.UploadWaits
}

// previousVersion returns the hash of the version that f corrects. That is the last waiting upload
// from this computer, unless it was discarded or refused. have is the library's file at the path.
func (p *uploader) previousVersion(f localFile, now local.Digest, have api.PlacedFile) string {
	stillWaits := p.superseded(f) && now.Sent == p.waitingFor(f).SHA256
	if now.Sent != "" && (now.Sent == have.SHA256 || stillWaits) {
		return now.Sent
	}
	return cmp.Or(now.Put, now.Seen)
}

// alreadyWaits returns the waiting upload with the path and content of f. A refused upload does not
// count: sending the file again either stores it or shows the error.
func (p *uploader) alreadyWaits(ctx context.Context, f localFile) (m api.Media, ok bool) {
	u := p.waitingFor(f)
	if u.State != api.UploadWaits || u.Size != f.size {
		return m, false
	}
	now, err := p.digests.of(ctx, f.path)
	m.ID, m.Name, m.Waiting = u.ID, u.Name, api.WaitingUpload
	return m, err == nil && now.SHA256 == u.SHA256
}

// unconfirmedError returns an error without an exit code if files only wait, or were found in the
// library of an offline node. The others may have deleted those long ago.
func (p *uploader) unconfirmedError(results []Result) error {
	waiting, skipped := 0, 0
	for _, r := range results {
		if r.Waiting {
			waiting++
		} else if r.Skipped {
			skipped++
		}
	}
	const advice = "keep the originals until this command succeeds"
	switch {
	case waiting > 0:
		return fmt.Errorf("%s waiting to sync, with only one copy: %s. For a list, run malla waiting", console.Files(waiting), advice)
	case skipped > 0 && p.offline:
		return fmt.Errorf("the node is offline, and cannot confirm that the mesh still has %s: %s", console.Files(skipped), advice)
	}
	return nil
}
