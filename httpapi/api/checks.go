package api

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"
)

// A CheckStatus says what decoding a file has shown.
type CheckStatus string

// The results of a check.
const (
	FileIntact      CheckStatus = "intact"
	FileDamaged     CheckStatus = "damaged"     // it has errors, or parts are missing
	FileTruncated   CheckStatus = "truncated"   // its end is missing, and it may have more damage
	FileUnreadable  CheckStatus = "unreadable"  // nothing of it can be played
	FileUnsupported CheckStatus = "unsupported" // malla does not decode it, so nothing is known
)

// CheckResult is what decoding all video and audio of a file has shown.
type CheckResult struct {
	Status    CheckStatus   `json:"status"`
	Reason    string        `json:"reason,omitempty"`           // why it is unreadable or unsupported
	Damage    []DamagedPart `json:"damage,omitempty"`           // in order; the last of a truncated file is its missing end
	Unchecked []int         `json:"unchecked_tracks,omitempty"` // tracks that malla does not decode, counted from 0
}

// IsDamaged reports whether the file is damaged, truncated or unreadable.
func (r CheckResult) IsDamaged() bool {
	return r.Status == FileDamaged || r.Status == FileTruncated || r.Status == FileUnreadable
}

// DamagedPart is a place in a file, in seconds from its start.
type DamagedPart struct {
	From    float64 `json:"from"`
	To      float64 `json:"to"`
	Missing float64 `json:"missing_seconds"` // 0 if everything plays, but with errors
}

// CheckRequest is the body of POST /check.
type CheckRequest struct {
	InputFile string `json:"input_file"`         // id of a file in your library, or of a temporary file
	Remember  bool   `json:"remember,omitempty"` // keep the result for GET /space, and rules from replacing the file if it is damaged; only for your own files

	// Of a file in an external folder: fail with 409 unless it has these times on its disk, to within a microsecond.
	Modified time.Time `json:"modified_at,omitzero"`
	Changed  time.Time `json:"changed_at,omitzero"` // its ctime, which tells it from its copies
}

// CheckEvent is a line of the response to POST /check. The last has a result or an error.
type CheckEvent struct {
	Progress float64      `json:"progress"` // 0 to 100
	Result   *CheckResult `json:"result,omitempty"`
	Error    *Problem     `json:"error,omitempty"`
}

// CheckEventEvery is the time between the lines of the response to POST /check.
const CheckEventEvery = 500 * time.Millisecond

// ChecksPerNode is how many files a node checks at once. It refuses more with status 429.
const ChecksPerNode = 2

// ServedFiles is the response of POST /check/inputs.
type ServedFiles struct {
	Files []ServedFile `json:"files"`
}

// ServedFile is a file of the caller in an external folder, whose node can check it now.
type ServedFile struct {
	ID   string `json:"id"`   // for input_file
	Name string `json:"name"` // on the disk, without its folder
	Size int64  `json:"size_bytes"`
	Node string `json:"node"`
}

// FindServedFiles returns the caller's served files that have one of the sizes.
func (c *Client) FindServedFiles(ctx context.Context, sizes []int64) ([]ServedFile, error) {
	found, err := send[ServedFiles](ctx, c, http.MethodPost, "/check/inputs", InputSearch{sizes})
	return found.Files, err
}

// CheckFile has a node decode a file, and waits for the result. progress gets the share that is done, from 0 to 1.
func (c *Client) CheckFile(ctx context.Context, ask CheckRequest, progress func(share float64)) (CheckResult, error) {
	body, err := json.Marshal(ask)
	if err != nil {
		return CheckResult{}, err
	}
	res, err := c.send(ctx, request{method: http.MethodPost, path: "/check", header: http.Header{"Content-Type": {"application/json"}}, body: body})
	if err != nil {
		return CheckResult{}, err
	}
	defer res.Body.Close()
	return ReadCheckEvents(res.Body, progress)
}

// ReadCheckEvents reads the response to POST /check until its result.
func ReadCheckEvents(r io.Reader, progress func(share float64)) (CheckResult, error) {
	for lines := json.NewDecoder(r); ; {
		var event CheckEvent
		switch err := lines.Decode(&event); {
		case errors.Is(err, io.EOF):
			return CheckResult{}, fmt.Errorf("read the result of a check: %w", io.ErrUnexpectedEOF)
		case err != nil:
			return CheckResult{}, fmt.Errorf("read the result of a check: %w", err)
		case event.Error != nil:
			return CheckResult{}, event.Error
		case event.Result != nil:
			return *event.Result, nil
		}
		progress(event.Progress / 100)
	}
}
