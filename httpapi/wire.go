package httpapi

import (
	"malla/httpapi/openapi"
)

// uploadForm is the form for uploading a file.
type uploadForm struct {
	File openapi.File `json:"file"` // must have a file name
}

// archiveForm selects the files of a zip archive.
type archiveForm struct {
	Media    []string `json:"media,omitempty"`    // names, paths or ids
	Album    string   `json:"album,omitempty"`    // id
	Playlist string   `json:"playlist,omitempty"` // id
	Folder   string   `json:"folder,omitempty"`   // path
}
