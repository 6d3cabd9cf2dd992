package httpapi

import (
	"malla/httpapi/openapi"
)

// uploadForm is the form for uploading a file.
type uploadForm struct {
	File openapi.File `json:"file"` // must have a file name
}
