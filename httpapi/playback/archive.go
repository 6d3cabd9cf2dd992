package playback

import (
	"archive/zip"
	"context"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/url"
	"strings"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/endpoint"
	"malla/httpapi/transfer"
	"malla/node/library"
)

// archive streams several items as one zip file. They are selected by ?media= (repeatable),
// ?album=, ?playlist= or ?folder=. A POST form takes the same fields, for lists that are too long
// for a URL.
func (c call) archive() error {
	q := c.R().URL.Query()
	if kind, _, _ := mime.ParseMediaType(c.R().Header.Get("Content-Type")); c.R().Method == "POST" && kind == "application/x-www-form-urlencoded" {
		body, err := c.ReadBody(endpoint.MaxListBody)
		if err != nil {
			return err
		}
		if q, err = url.ParseQuery(string(body)); err != nil {
			return state.Errorf(state.Invalid, "the form cannot be read")
		}
	}
	name, items, err := c.Library().CollectExport(q["media"], q.Get("folder"),
		library.Query{Album: q.Get("album"), Playlist: q.Get("playlist"), Owner: q.Get("owner")})
	if err != nil {
		return err
	}
	if len(items) == 0 {
		return state.InvalidField("media", "is missing: specify files in your library, an album, a playlist or a folder")
	}
	u, session := c.Caller().User, c.Caller().Session
	return c.SendArchive(name, items, endpoint.ArchiveAccess{
		Any: func(view *state.View) bool { return !c.Env.Sessions.Ended(view, u, session) },
		One: func(view *state.View, m *state.Media) bool {
			now, there := view.File(m.ID)
			return m.Owner == u.ID || there && view.MayRead(u.ID, &now) // an own item deleted meanwhile is still intact in the trash
		},
	})
}

// SendArchive sends items as a zip file. It skips items that the caller may no longer read when
// their turn comes.
func (c call) SendArchive(name string, items []library.ExportItem, may endpoint.ArchiveAccess) error {
	h := c.W().Header()
	h.Set("Content-Type", "application/zip")
	h.Set("Content-Disposition", endpoint.ContentDisposition("attachment", library.FileNamed(name, "zip")))
	h.Set("Cache-Control", "no-store")
	if c.R().Method == "HEAD" {
		return nil
	}
	defer c.ReleaseView()()
	if err := c.writeZip(items, may); err != nil {
		c.Env.Logger.Warn("archive download interrupted", "req", c.ID(), "err", err)
		return transfer.ErrAborted
	}
	return nil
}

// writeZip writes the items to a zip stream, uncompressed because media does not compress.
func (c call) writeZip(items []library.ExportItem, may endpoint.ArchiveAccess) error {
	var under state.Media // the item being written
	to := c.PacedWriter(func(view *state.View) bool { return may.Any(view) && may.One(view, &under) })
	defer to.Release()
	out := zip.NewWriter(to)
	var missing []string
	for _, x := range items {
		m, name := x.Item, x.Name
		view := c.Env.View()
		if !may.Any(view) {
			return transfer.ErrRevoked
		}
		if under = m; !may.One(view, &m) {
			continue
		}
		if err := c.writeZipEntry(out, x); errors.Is(err, errUnreadable) {
			missing = append(missing, name)
		} else if err != nil {
			return fmt.Errorf("archive media %s: %w", m.ID, err)
		}
	}
	if missing != nil {
		if err := c.listMissing(out, missing); err != nil {
			return err
		}
	}
	return out.Close()
}

// errUnreadable means that a file is known to be damaged, or that its served folder does not have it now.
var errUnreadable = errors.New("the file cannot be read")

// listMissing adds a file that names those that were left out.
func (c call) listMissing(out *zip.Writer, names []string) error {
	list, err := out.CreateHeader(&zip.FileHeader{Name: "MISSING FILES.txt", Method: zip.Store, Modified: c.Env.Now()})
	if err == nil {
		_, err = fmt.Fprintf(list, "These files are missing, changed or lost, or their disk is not connected:\n\n%s\n", strings.Join(names, "\n"))
	}
	return err
}

func (c call) writeZipEntry(out *zip.Writer, x library.ExportItem) error {
	m, name := x.Item, x.Name
	ctx, done := context.WithCancel(blobs.Temporary(c.R().Context(), x.Temporary))
	defer done()
	if view := c.Env.View(); view.CheckAvailable(&m) != nil || view.CheckIntact(&m) != nil {
		return errUnreadable
	}
	body, _, err := c.openContent(ctx, m, true)
	if err == nil {
		defer body.Close()
	}
	if err == nil && m.External() {
		err = readEnds(body)
	}
	if err != nil && m.External() && ctx.Err() == nil {
		return errUnreadable
	}
	if err != nil {
		return err
	}
	file, err := out.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Store, Modified: m.CreatedAt})
	if err != nil {
		return err
	}
	_, err = io.Copy(file, body)
	return err
}

// readEnds reads the last and the first byte of a file, and rewinds it. Only reading shows that a served file has changed, and
// tag editors change an end of it without its size and time.
func readEnds(file blobs.Reader) error {
	for _, at := range []int64{file.Size() - 1, 0} {
		if _, err := file.Seek(max(0, at), io.SeekStart); err != nil {
			return err
		}
		if _, err := io.CopyN(io.Discard, file, min(1, file.Size())); err != nil {
			return err
		}
	}
	_, err := file.Seek(0, io.SeekStart)
	return err
}

// archiveForm selects the files of a zip archive.
type archiveForm struct {
	Media    []string `json:"media,omitempty"`    // names, paths or ids
	Album    string   `json:"album,omitempty"`    // id
	Playlist string   `json:"playlist,omitempty"` // id
	Folder   string   `json:"folder,omitempty"`   // path
}
