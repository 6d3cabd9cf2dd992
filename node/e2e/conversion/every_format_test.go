package conversion_test

import (
	"bytes"
	"context"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"malla/httpapi/api"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
	"malla/node/tools/mesh"
	"malla/node/tools/testmedia"
)

// A song and a film are uploaded, converted and shared on one process, and read from another.
func TestConversionToEveryFormatAcrossProcesses(t *testing.T) {
	suite.Slow(t)
	const seconds = 3
	ctx, dir := t.Context(), t.TempDir()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	program := nodetest.Program(t)
	starting, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	m, err := mesh.Start(starting, mesh.Config{Program: program, Nodes: 3, Dir: filepath.Join(dir, "mesh")})
	must(err)
	defer func() { must(m.Close()) }()
	first := &api.Client{Base: m.URL(0)}
	_, err = first.Signup(ctx, "ana", "a password for an hour")
	must(err)
	third := &api.Client{Base: m.URL(2), Token: first.Token, Consistency: api.Strong}
	download := func(id string) []byte {
		var got bytes.Buffer
		_, err := third.Download(ctx, id, &got, 0, nil)
		must(err)
		return got.Bytes()
	}

	must(nodetest.Song(ctx, filepath.Join(dir, "song.flac"), seconds))
	must(testmedia.Film(ctx, filepath.Join(dir, "film.mp4"), seconds, 1))
	var ids []string
	for _, name := range []string{"song.flac", "film.mp4"} {
		data, err := os.ReadFile(filepath.Join(dir, name))
		must(err)
		item, err := first.UploadFile(ctx, api.File{Name: name, Body: bytes.NewReader(data), Size: int64(len(data))})
		must(err)
		if !bytes.Equal(download(item.ID), data) {
			t.Errorf("%s has other bytes on the third node", name)
		}
		audioFormats := testmedia.Formats[:slices.Index(testmedia.Formats, "mp4")]
		for _, format := range suite.Size([]string{"mp3", "mkv"}, testmedia.Formats) {
			if name == "film.mp4" || slices.Contains(audioFormats, format) {
				asked, err := first.Convert(ctx, api.ConvertRequest{InputFile: name, OutputFormat: format})
				must(err)
				ids = append(ids, asked.JobID)
			}
		}
	}
	var job api.Job
	for _, id := range ids {
		if job, err = third.WaitJob(ctx, id, nil); err != nil || job.Status != api.Completed {
			t.Fatalf("%s to %s: %s %s, %v, want job.Status %q", job.InputFile, job.OutputFormat, job.Status, job.Error, err, api.Completed)
		}
		path := filepath.Join(dir, id+"."+job.OutputFormat)
		must(os.WriteFile(path, download(job.OutputID), 0o600))
		facts, err := testmedia.Probe(ctx, path)
		must(err)
		if err := facts.Check(job.OutputFormat, seconds); err != nil {
			t.Errorf("%s to %s: %v", job.InputFile, job.OutputFormat, err)
		}
	}

	shared, err := first.Share(ctx, job.OutputFile, 60)
	must(err)
	link, err := url.Parse(shared.URL)
	must(err)
	want := download(job.OutputID) // a strong read, after which the third node knows the link
	if got, err := nodetest.Get(ctx, m.URL(2)+link.EscapedPath()); err != nil || !bytes.Equal(got, want) {
		t.Errorf("the link gave %d bytes, %v; want the output's %d", len(got), err, len(want))
	}
}
