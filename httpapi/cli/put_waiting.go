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

// alreadyWaits returns the waiting upload with the path and content of f. A refused upload does not
// count: sending the file again either stores it or shows the error.
func (p *uploader) alreadyWaits(f localFile) (m api.Media, ok bool) {
	u := p.waiting[pathKey(cmp.Or(f.libraryPath, filepath.Base(f.path)))]
	if u.State != api.UploadWaits || u.Size != f.size {
		return m, false
	}
	now, err := p.digests.of(p.env.ctx, f.path)
	m.ID, m.Name, m.Waiting = u.ID, u.Name, api.WaitingUpload
	return m, err == nil && now.SHA256 == u.SHA256
}

// waitingError returns an error without an exit code if any files only wait.
func waitingError(results []result) error {
	n := 0
	for _, r := range results {
		if r.Waiting {
			n++
		}
	}
	if n == 0 {
		return nil
	}
	return fmt.Errorf("%s waiting to sync, with only one copy: keep the originals until this command succeeds. malla waiting shows what waits", fileCount(n))
}
