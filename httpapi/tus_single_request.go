package httpapi

import (
	"encoding/json"
	"net/http"
	"strconv"

	"github.com/tus/tusd/v2/pkg/handler"

	"malla/blobs"
	"malla/blobs/upload"
	"malla/httpapi/api"
	"malla/httpapi/transfer"
)

// isSingleRequestUpload reports whether a tus creation request contains all of a small file (the
// creation-with-upload extension).
func (c *call) isSingleRequestUpload(size int64) bool {
	h := c.r.Header
	return c.r.Method == http.MethodPost && h.Get("Content-Type") == api.OffsetType && h.Get("Tus-Resumable") == "1.0.0" && h.Get("Upload-Concat") == "" &&
		size > 0 && size == c.r.ContentLength && size <= min(blobs.ChunkSize, c.api.cfg.MaxUpload)
}

// importSingleRequest imports such a file. The client gets no response until the file is stored, and starts
// over if the connection breaks, so no progress record is needed.
func (c *call) importSingleRequest(size int64) error {
	if err := c.api.checkCanImport(); err != nil {
		return err
	}
	meta := handler.ParseMetadataHeader(c.r.Header.Get("Upload-Metadata"))
	file, err := parseUploadMetadata(meta)
	if err != nil {
		return err
	}
	file.Owner, file.Replace = c.UserID(), meta["replace"] == "true"
	m, err := c.storeAndImport(file, size, transfer.MarkErrors(c.r.Body), nil)
	if err != nil {
		return err
	}
	if c.waits != nil {
		return c.sendWaiting()
	}
	if now, there := c.view.File(m.ID); there {
		m = now
	}
	body, err := json.Marshal(c.items().Item(&m))
	if err != nil {
		return err
	}
	h := c.w.Header()
	for name, value := range importedHeaders(upload.Named{Media: string(m.ID), Name: m.Name}) {
		h.Set(name, value)
	}
	h.Set("Tus-Resumable", "1.0.0")
	h.Set("Location", api.FilesPath+c.uploadID)
	h.Set("Upload-Offset", strconv.FormatInt(size, 10))
	h.Set("Content-Type", "application/json")
	h.Set("Cache-Control", "no-store")
	c.w.WriteHeader(http.StatusCreated)
	c.w.Write(body) // an error only means that the client is gone
	return nil
}
