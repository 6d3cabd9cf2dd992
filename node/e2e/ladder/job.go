package ladder

import (
	"archive/zip"
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"malla/httpapi"
	"malla/node/e2e"
)

// Start uploads a film and asks for its ladder, with options in JSON. It returns the job's id.
func Start(t *testing.T, c *httpapi.Client, path, options string) string {
	t.Helper()
	item := e2e.Upload(t, c, filepath.Base(path), e2e.Sure(os.ReadFile(path)))
	asked, err := c.Convert(t.Context(), httpapi.ConvertRequest{InputFile: item.ID, OutputFormat: "hls", Options: []byte(options)})
	if err != nil {
		t.Fatalf("ask for a ladder with %s: %v", options, err)
	}
	return asked.JobID
}

// Unpack waits for a job, and unpacks its ladder into dir.
func Unpack(t *testing.T, c *httpapi.Client, id, dir string) httpapi.Job {
	t.Helper()
	job := e2e.WaitJob(t, c, id)
	if job.Status != httpapi.Completed {
		t.Fatalf("got a job that is %s, want it completed: %s", job.Status, job.Error)
	}
	data := e2e.Content(t, c, job.OutputFile)
	files, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err == nil {
		err = os.CopyFS(dir, files)
	}
	if err != nil {
		t.Fatalf("unpack %s: %v", job.OutputFile, err)
	}
	return job
}
