package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"strings"
)

// A request is sent once, without the retries of malla's own client, which would hide failures.
type request struct {
	method, url string // an empty method is GET
	body        string
	header      http.Header
}

// copyTo writes the whole answer to w. A status from 300 on is an error.
func (r request) copyTo(ctx context.Context, w io.Writer) error {
	req, err := http.NewRequestWithContext(ctx, r.method, r.url, strings.NewReader(r.body))
	if err != nil {
		return err
	}
	maps.Copy(req.Header, r.header)
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	if res.StatusCode >= http.StatusMultipleChoices {
		said, _ := io.ReadAll(res.Body) // the status is the error
		return fmt.Errorf("%s %s: %s: %.200s", req.Method, req.URL.Path, res.Status, said)
	}
	_, err = io.Copy(w, res.Body)
	return err
}

// answer returns the whole answer.
func (r request) answer(ctx context.Context) ([]byte, error) {
	var all bytes.Buffer
	err := r.copyTo(ctx, &all)
	return all.Bytes(), err
}
