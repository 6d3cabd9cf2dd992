package api

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"unicode"

	"malla/blobs/files"
)

// IdempotencyHeader names the header with which a request for a conversion can be repeated safely.
const IdempotencyHeader = "Idempotency-Key"

// Convert queues a conversion. If it is uncertain whether the mesh got the request, it repeats it with the same idempotency key.
func (c *Client) Convert(ctx context.Context, ask ConvertRequest) (Converting, error) {
	ask.InputFile, ask.InputFiles = files.ReadableName(ask.InputFile), slices.Clone(ask.InputFiles)
	for i, name := range ask.InputFiles {
		ask.InputFiles[i] = files.ReadableName(name)
	}
	ask.IdempotencyKey = cmp.Or(ask.IdempotencyKey, rand.Text())
	if strings.ContainsFunc(ask.IdempotencyKey, unicode.IsControl) {
		return Converting{}, errors.New("the idempotency key has a control character: use printable text, such as a UUID")
	}
	answer, failed := c.convertOnce(ctx, ask)
	if !isUncertain(failed) && !answer.Incomplete {
		return answer, failed
	}
	ask.Repeated = true // an older mesh refuses this, and would otherwise start a second job
	var delay backoff
	for cause := cmp.Or(failed, errIncomplete); delay.wait(ctx, cause) == nil; {
		again, err := c.convertOnce(ctx, ask)
		if cause = cmp.Or(err, errIncomplete); err == nil {
			answer, failed = again, nil
		}
		if err == nil && !again.Incomplete {
			break
		}
	}
	return answer, failed
}

// errIncomplete stands for a response with Incomplete, as a reason to try again.
var errIncomplete error = &Problem{Status: http.StatusServiceUnavailable}

func (c *Client) convertOnce(ctx context.Context, ask ConvertRequest) (answer Converting, err error) {
	body, err := json.Marshal(ask)
	if err != nil {
		return answer, fmt.Errorf("write the request: %w", err)
	}
	header := http.Header{"Accept": {"application/json"}, "Content-Type": {"application/json"}, IdempotencyHeader: {ask.IdempotencyKey}}
	path, query := "/convert", url.Values{}
	if ask.KeepParts {
		query.Set("keep_parts", "true")
	}
	if ask.OneOfMany {
		query.Set("one_of_many", "true")
	}
	if len(query) > 0 {
		path += "?" + query.Encode()
	}
	err = c.receive(ctx, request{method: http.MethodPost, path: path, header: header, body: body}, &answer)
	return answer, err
}

// isUncertain reports whether a change may have been made in spite of an error.
func isUncertain(err error) bool {
	var p *Problem
	return errors.Is(err, ErrUncertain) || errors.As(err, &p) && (p.Uncertain() || isGatewayError(p.Status))
}

// AllJobs yields the user's conversions, newest first, and reads further pages as needed. An empty status matches all. It ends after
// an error.
func (c *Client) AllJobs(ctx context.Context, status string) iter.Seq2[Job, error] {
	return func(yield func(Job, error) bool) {
		for v := (url.Values{"limit": {"200"}, "status": {status}}); ; {
			page, err := get[JobList](ctx, c, "/jobs?"+v.Encode())
			if err != nil {
				yield(Job{}, err)
				return
			}
			for _, j := range page.Jobs {
				if !yield(j, nil) {
					return
				}
			}
			if v.Set("cursor", page.Next); page.Next == "" {
				return
			}
		}
	}
}
