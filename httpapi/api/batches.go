package api

import "time"

// Batch sums up the jobs that were requested with the same batch.
type Batch struct {
	ID           string    `json:"id"`
	InputFile    string    `json:"input_file"`    // of its first job
	OutputFormat string    `json:"output_format"` // of its first job
	CreatedAt    time.Time `json:"created_at"`
	Jobs         int       `json:"jobs"`
	Active       int       `json:"active"` // pending or processing
	Completed    int       `json:"completed"`
	Flawed       int       `json:"flawed"` // those of the completed ones that have flaws
	Failed       int       `json:"failed"` // without the canceled ones
	Canceled     int       `json:"canceled"`
	Results      int       `json:"results"`              // that can be downloaded now
	Size         int64     `json:"size_bytes"`           // of those results
	TempFiles    []string  `json:"temp_files,omitempty"` // ids of those that are not in the library
}

// BatchList lists the caller's recent batches, newest first.
type BatchList struct {
	Batches []Batch `json:"batches"`
}
