package uploads

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"strconv"
	"strings"

	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/httpapi/openapi"
	"malla/httpapi/transfer"
	"malla/node/library"
)

const (
	maxParts     = 16        // form parts before the file
	maxFieldSize = 64 << 10  // bytes of a part that is not the file
	formBuffer   = 128 << 10 // read buffer size
	formOverhead = 256 << 10 // maximum bytes of a form besides the file
)

// upload accepts one file in the form part "file". It streams the data: the file is not held in
// memory, and is not added to the library until the last byte is stored.
func (c *call) upload() error {
	if err := c.checkCanImport(); err != nil {
		return err
	}
	c.allowWaiting()
	replace := false
	if text := c.Query("replace"); text != "" {
		var err error
		if replace, err = strconv.ParseBool(text); err != nil {
			return state.InvalidField("replace", "must be true or false")
		}
	}
	if c.R().ContentLength > c.MaxUpload+formOverhead {
		return c.tooLarge()
	}
	if err := c.checkSpace(c.R().ContentLength - formOverhead); err != nil {
		return err
	}
	c.RequestBody().SetPace(transfer.FilePace)
	file, name, err := c.openFile()
	if err != nil {
		return err
	}
	var first [1]byte
	if n, err := io.ReadFull(file, first[:]); n == 0 && errors.Is(err, io.EOF) {
		return state.InvalidField(api.FilePart, "is empty: there is nothing in %q", name)
	} else if err != nil {
		return c.truncatedBody(err)
	}
	m, err := c.storeAndImport(state.Arrival{Owner: c.UserID(), Name: name, Replace: replace},
		c.R().ContentLength-formOverhead, io.MultiReader(bytes.NewReader(first[:]), file), nil)
	if err != nil {
		return err
	}
	if c.waits != nil {
		return c.sendWaiting()
	}
	return c.SendJSON(api.Uploaded{OK: true, Name: m.Name, ID: string(m.ID), Item: c.Items.Media(&m)})
}

// openFile finds the file in the form, and returns it with its name.
func (c *call) openFile() (io.Reader, string, error) {
	kind, params, _ := mime.ParseMediaType(c.R().Header.Get("Content-Type"))
	switch {
	case kind != "multipart/form-data":
		return nil, "", api.StatusProblem(http.StatusUnsupportedMediaType, "send the file as multipart/form-data, in a part named %q", api.FilePart)
	case params["boundary"] == "":
		return nil, "", state.InvalidField("Content-Type", "has no boundary for multipart/form-data")
	case c.R().Header.Get("Content-Encoding") != "":
		return nil, "", api.StatusProblem(http.StatusUnsupportedMediaType, "compressed requests are not supported")
	}
	// Buffer the connection, because the multipart reader reads only 4 KiB at a time.
	parts := multipart.NewReader(bufio.NewReaderSize(c.R().Body, formBuffer), params["boundary"])
	for range maxParts {
		part, err := parts.NextRawPart()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, "", c.truncatedBody(err)
		}
		if part.FormName() != api.FilePart {
			if err := c.skip(part); err != nil {
				return nil, "", err
			}
			continue
		}
		name := cleanName(part)
		if err := state.CheckMediaName(name); err != nil {
			return nil, "", state.InvalidField(api.FilePart, "needs a filename")
		}
		return transfer.MarkErrors(part), name, nil
	}
	return nil, "", state.InvalidField(api.FilePart, "is missing: send the file in a part with this name")
}

// skip discards a part that is not the file.
func (c *call) skip(part *multipart.Part) error {
	n, err := io.Copy(io.Discard, io.LimitReader(part, maxFieldSize+1))
	if err != nil {
		return c.truncatedBody(err)
	}
	if n > maxFieldSize {
		return state.InvalidField(state.Shorten(part.FormName()), "is too long: send the file in a part named %q", api.FilePart)
	}
	return nil
}

// unescapeName undoes how browsers escape file names (WHATWG, multipart/form-data).
var unescapeName = strings.NewReplacer("%22", `"`, "%0D", " ", "%0d", " ", "%0A", " ", "%0a", " ")

// cleanName returns the file name of a form part, without folders and forbidden characters.
func cleanName(part *multipart.Part) string {
	_, params, err := mime.ParseMediaType(part.Header.Get("Content-Disposition"))
	if err != nil {
		return ""
	}
	return library.CleanName(unescapeName.Replace(params["filename"]))
}

// uploadForm is the form for uploading a file.
type uploadForm struct {
	File openapi.File `json:"file"` // must have a file name
}
