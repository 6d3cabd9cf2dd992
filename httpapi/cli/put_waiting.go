package cli

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"

	"malla/httpapi/api"
)

// newestWaiting returns the user's newest waiting upload for each path. If the list is unavailable,
// the files are simply sent again.
func (s *session) newestWaiting(ctx context.Context) map[string]api.OfflineUpload {
	list, _ := s.WaitingUploads(ctx)
	all := map[string]api.OfflineUpload{}
	for _, u := range list.Uploads {
		all[waitingPath(u)] = u
	}
	return all
}

// waitingFor returns the newest waiting upload with the path of f.
func (p *uploader) waitingFor(f localFile) api.OfflineUpload {
	return p.waiting[pathKey(cmp.Or(f.libraryPath, filepath.Base(f.path)))]
}

// superseded reports whether a waiting upload may replace what the offline node's library has for f.
func (p *uploader) superseded(f localFile) bool {
	return p.session.offline && p.waitingFor(f).State == api.UploadWaits
}

// previousVersion returns the hash of the version that f corrects. That is the last waiting upload
// from this computer, unless it was discarded or refused. have is the library's file at the path.
func (p *uploader) previousVersion(f localFile, now digest, have api.PlacedFile) string {
	if now.Sent != "" && (now.Sent == have.SHA256 || p.superseded(f) && now.Sent == p.waitingFor(f).SHA256) {
		return now.Sent
	}
	return cmp.Or(now.Put, now.Seen)
}

// alreadyWaits returns the waiting upload with the path and content of f. A refused upload does not
// count: sending the file again either stores it or shows the error.
func (p *uploader) alreadyWaits(f localFile) (m api.Media, ok bool) {
	u := p.waitingFor(f)
	if u.State != api.UploadWaits || u.Size != f.size {
		return m, false
	}
	now, err := p.digests.of(p.env.ctx, f.path)
	m.ID, m.Name, m.Waiting = u.ID, u.Name, api.WaitingUpload
	return m, err == nil && now.SHA256 == u.SHA256
}

// unconfirmedError returns an error without an exit code if files only wait, or were found in the
// library of an offline node. The others may have deleted those long ago.
func (s *session) unconfirmedError(results []result) error {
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
		return fmt.Errorf("%s waiting to sync, with only one copy: %s. For a list, run malla waiting", fileCount(waiting), advice)
	case skipped > 0 && s.offline:
		return fmt.Errorf("the node is offline, and cannot confirm that the mesh still has %s: %s", fileCount(skipped), advice)
	}
	return nil
}
