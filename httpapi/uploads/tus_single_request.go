package uploads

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
	h := c.R().Header
	return c.R().Method == http.MethodPost && h.Get("Content-Type") == api.OffsetType && h.Get("Tus-Resumable") == "1.0.0" && h.Get("Upload-Concat") == "" &&
		size > 0 && size == c.R().ContentLength && size <= min(blobs.ChunkSize, c.MaxUpload)
}

// importSingleRequest imports such a file. The client gets no response until the file is stored, and starts
// over if the connection breaks, so no progress record is needed.
func (c *call) importSingleRequest(size int64) error {
	if err := c.checkCanImport(); err != nil {
		return err
	}
	meta := handler.ParseMetadataHeader(c.R().Header.Get("Upload-Metadata"))
	file, err := parseUploadMetadata(meta)
	if err != nil {
		return err
	}
	file.Owner, file.Replace = c.UserID(), meta["replace"] == "true"
	m, err := c.storeAndImport(file, size, transfer.MarkErrors(c.R().Body), nil)
	if err != nil {
		return err
	}
	if c.waits != nil {
		return c.sendWaiting()
	}
	if now, there := c.View().File(m.ID); there {
		m = now
	}
	body, err := json.Marshal(c.Items.For(c).Item(&m))
	if err != nil {
		return err
	}
	h := c.W().Header()
	for name, value := range importedHeaders(upload.Named{Media: string(m.ID), Name: m.Name}) {
		h.Set(name, value)
	}
	h.Set("Tus-Resumable", "1.0.0")
	h.Set("Location", api.FilesPath+c.uploadID)
	h.Set("Upload-Offset", strconv.FormatInt(size, 10))
	h.Set("Content-Type", "application/json")
	h.Set("Cache-Control", "no-store")
	c.W().WriteHeader(http.StatusCreated)
	c.W().Write(body) // an error only means that the client is gone
	return nil
}
