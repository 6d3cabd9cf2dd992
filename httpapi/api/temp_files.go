package api

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"
)

// TempFile is an input or a result of a temporary conversion. It is not in the library.
type TempFile struct {
	ID        string    `json:"id"`
	Name      string    `json:"name"`
	Kind      string    `json:"kind,omitempty"` // audio, video or ladder
	Size      int64     `json:"size_bytes"`
	SHA256    string    `json:"sha256"`
	JobID     string    `json:"job_id,omitempty"` // of the job that made it
	URL       string    `json:"url"`              // path from which to download it
	ExpiresAt time.Time `json:"expires_at"`       // a day after its last use
}

// TempFileList lists the caller's temporary files.
type TempFileList struct {
	Files []TempFile `json:"files"`
}

// KeptFile is the item that a temporary file has become.
type KeptFile struct {
	ID   string `json:"id"`
	Name string `json:"name"` // with a number if another file has the name
}

// MaxInputSizes is the number of sizes that one InputSearch may have.
const MaxInputSizes = 10_000

// InputSearch asks which files need no upload. Sizes come first, so that a client only hashes files that may match.
type InputSearch struct {
	Sizes []int64 `json:"sizes"` // in bytes, at most 10,000
}

// KnownInputs is the response to an InputSearch.
type KnownInputs struct {
	Files []KnownInput `json:"files"`
}

// KnownInput is a file of the caller that the mesh stores.
type KnownInput struct {
	ID        string `json:"id"` // for input_file
	Size      int64  `json:"size_bytes"`
	SHA256    string `json:"sha256"`
	Temporary bool   `json:"temporary,omitempty"` // delete it after use: it is neither in the library nor held
	Served    bool   `json:"served,omitempty"`    // it is in an external folder, and goes offline with its node
}

// TempFilePath returns the path of a temporary file.
func TempFilePath(id string) string { return "/temp-files/" + url.PathEscape(id) }

// TempFiles lists the caller's temporary files.
func (c *Client) TempFiles(ctx context.Context) ([]TempFile, error) {
	list, err := get[TempFileList](ctx, c, "/temp-files")
	return list.Files, err
}

// FindInputs returns the caller's files that have one of the sizes.
func (c *Client) FindInputs(ctx context.Context, sizes []int64) ([]KnownInput, error) {
	return c.findInputs(ctx, "", sizes)
}

// FindAllInputs is like [Client.FindInputs], and also returns files in external folders.
func (c *Client) FindAllInputs(ctx context.Context, sizes []int64) ([]KnownInput, error) {
	return c.findInputs(ctx, "?served=true", sizes)
}

func (c *Client) findInputs(ctx context.Context, query string, sizes []int64) ([]KnownInput, error) {
	found, err := send[KnownInputs](ctx, c, http.MethodPost, "/convert/inputs"+query, InputSearch{sizes})
	return found.Files, err
}

// DownloadTempFile is like [Client.Download] for a temporary file.
func (c *Client) DownloadTempFile(ctx context.Context, id string, dst io.Writer, from int64, progress func(at, size int64)) (int64, error) {
	return c.download(ctx, TempFilePath(id), dst, from, progress)
}

// DeleteTempFile deletes a temporary file.
func (c *Client) DeleteTempFile(ctx context.Context, id string) error {
	return c.call(ctx, http.MethodDelete, TempFilePath(id), nil, nil)
}

// AwaitJob is like [Client.Job], but first waits up to the given number of seconds for the job to end.
func (c *Client) AwaitJob(ctx context.Context, id string, seconds int) (Job, error) {
	return get[Job](ctx, c, fmt.Sprintf("/jobs/%s?wait=%d", url.PathEscape(id), seconds))
}

// CheckConversion returns the error that a request would get whatever its input. It queues nothing.
func (c *Client) CheckConversion(ctx context.Context, ask ConvertRequest) error {
	return c.call(ctx, http.MethodPost, "/convert/check", ask, nil)
}

// KeepTempFile moves a temporary file into the caller's library.
func (c *Client) KeepTempFile(ctx context.Context, id string) (KeptFile, error) {
	return send[KeptFile](ctx, c, http.MethodPost, TempFilePath(id)+"/keep", nil)
}

// InputProgress says what a node does with an input before its job exists.
type InputProgress struct {
	Reading float64 `json:"reading_progress"` // 0 to 100: how much it has read to find the frames; 0 if it is not doing that
}

// InputProgress asks about an input for which a request to convert is waiting.
func (c *Client) InputProgress(ctx context.Context, id string) (InputProgress, error) {
	return get[InputProgress](ctx, c, "/convert/inputs/"+url.PathEscape(id))
}
