// Command webhook uploads a file, asks for two outputs, and learns of them through a webhook whose signatures it verifies:
//
//	malla tokens add example --scope upload,convert,webhooks
//	MALLA_TOKEN=... go run ./examples/rest/webhook [-server http://localhost:8000] [-listen 127.0.0.1:0]
//
// The nodes must be able to reach the address in -listen. If that is in a private network, the token must be an administrator's.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/signal"
	"time"

	standard "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"malla/httpapi/api"
	"malla/node/tools/testmedia"
)

func main() {
	server := flag.String("server", "http://localhost:8000", "any node of the mesh")
	listen := flag.String("listen", "127.0.0.1:0", "address at which the nodes reach this program")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := run(ctx, os.Stdout, &api.Client{Base: *server, Token: os.Getenv("MALLA_TOKEN")}, *listen)
	if stop(); err != nil {
		fmt.Fprintln(os.Stderr, "FAILED:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, out io.Writer, c *api.Client, listen string) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	listener, err := net.Listen("tcp", listen)
	if err != nil {
		return err
	}
	defer listener.Close()
	hook, err := c.AddWebhook(ctx, api.NewWebhook{URL: "http://" + listener.Addr().String(), Events: []string{"job.completed", "job.failed"}})
	if err != nil {
		return err
	}
	defer c.DeleteWebhook(context.WithoutCancel(ctx), hook.ID)
	verifier, err := standard.NewWebhook(hook.Secret)
	if err != nil {
		return err
	}
	events := make(chan api.WebhookEvent)
	go http.Serve(listener, receiver(verifier, events))

	noise := testmedia.Noise(uint64(os.Getpid()), testmedia.NoiseRate)
	file, err := c.UploadFile(ctx, api.File{Name: "noise.wav", Body: bytes.NewReader(noise), Size: int64(len(noise))})
	if err != nil {
		return err
	}
	queued, err := c.Convert(ctx, api.ConvertRequest{
		InputFile: file.ID, Outputs: []api.Output{{Preset: "podcast"}, {OutputFormat: "flac"}}, Metadata: json.RawMessage(`{"order": 17}`),
	})
	if err != nil {
		return err
	}
	return await(ctx, out, queued.Jobs, events)
}

// receiver passes on the events that have a valid signature.
func receiver(verifier *standard.Webhook, events chan<- api.WebhookEvent) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var e api.WebhookEvent
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, 1<<20))
		if err != nil || verifier.Verify(body, r.Header) != nil || json.Unmarshal(body, &e) != nil {
			http.Error(w, "not from malla", http.StatusUnauthorized)
			return
		}
		select {
		case events <- e:
		case <-r.Context().Done():
		}
	}
}

// await prints the result of each job. An event may come twice, or be about another job.
func await(ctx context.Context, out io.Writer, jobs []api.Queueing, events <-chan api.WebhookEvent) error {
	open := map[string]bool{}
	for _, j := range jobs {
		if open[j.JobID] = true; j.Error != "" {
			return errors.New(j.Error)
		}
	}
	for len(open) > 0 {
		select {
		case e := <-events:
			if !open[e.Data.JobID] {
				continue
			}
			if delete(open, e.Data.JobID); e.Type == "job.failed" {
				return errors.New(e.Data.Error)
			}
			fmt.Fprintf(out, "verified %s: %s for %s\n", e.Type, e.Data.OutputFile, e.Data.Metadata)
		case <-ctx.Done():
			return fmt.Errorf("no event has come: can the nodes reach this program? %w", ctx.Err())
		}
	}
	return nil
}
