package stream

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/input"
	"malla/node/media"
)

// Some videos are not seekable: transport streams, old containers, damaged files. One node remuxes
// such a video into a seekable container, and all nodes make clips from that copy. No record
// references the copy, so it is garbage collected after a day. Spliced files get such a copy too,
// even without video.

// A remuxed describes a remuxed copy of a video.
type remuxed struct {
	Blob  blobs.Blob  `json:"blob"`
	Info  media.Info  `json:"info"`
	Index media.Index `json:"index"`
}

// remuxLifetime is how long a copy is used. Unreferenced uploads are kept for twice as long.
const remuxLifetime = 12 * time.Hour

// remuxPart returns the name of the copy in use at the given time. Only nodes request it.
func remuxPart(now time.Time) string {
	return fmt.Sprint("refit-", now.Unix()/int64(remuxLifetime.Seconds()))
}

func isRemux(name string) bool { return strings.HasPrefix(name, "refit-") }

// A remuxMaker remuxes videos on this node.
type remuxMaker struct {
	Blobs   input.Blobs
	Intake  BlobWriter
	FFmpeg  Remuxer
	Recall  func(state.Content) media.Info
	Scratch string
	Left    func() int64 // usable disk space in bytes
}

// BlobWriter stores files in the mesh.
type BlobWriter interface {
	// Write stores the bytes on enough nodes, under an id that the caller chooses.
	Write(ctx context.Context, id string, r io.Reader, limit int64) (blobs.Blob, error)
}

// Remuxer remuxes, probes and indexes videos with FFmpeg.
type Remuxer interface {
	Remux(ctx context.Context, p ffmpeg.Params) (ffmpeg.Result, error)
	Probe(ctx context.Context, path string) (media.Info, error)
	IndexCopy(ctx context.Context, path string, info media.Info) (media.Index, error)
}

// make implements [maker].
func (m *remuxMaker) make(ctx context.Context, item state.Media, name string, keep func(part string, data []byte) error) error {
	if m.Left() < 3*item.Content.Blob.Size { // the original, the copy, and the copy's chunks
		return fmt.Errorf("reserve space to remux a video: %w", blobs.ErrFull)
	}
	dir, err := os.MkdirTemp(m.Scratch, "refit-")
	if err != nil {
		return fmt.Errorf("scratch folder: %w", err)
	}
	defer os.RemoveAll(dir)
	out := filepath.Join(dir, "out")
	err = reading{blob: item.Content.Blob}.with(ctx, m.Blobs, dir, func(in *input.File) error {
		_, err := m.FFmpeg.Remux(ctx, ffmpeg.Params{Input: in.Paths[0], Output: out, Info: m.Recall(item.Content), Urgency: ffmpeg.Watched})
		return err
	})
	if err != nil {
		return err
	}
	var made remuxed
	if made.Info, err = m.FFmpeg.Probe(ctx, out); err != nil {
		return fmt.Errorf("check the remuxed video: %w", err)
	}
	if made.Info.Kind == media.Video {
		if made.Index, err = m.FFmpeg.IndexCopy(ctx, out, made.Info); err != nil {
			return fmt.Errorf("index the remuxed video: %w", err)
		}
	}
	if made.Index.Unfit != "" {
		return state.Errorf(state.NotMedia, "the video must be converted before it can be played: %s", made.Index.Unfit)
	}
	f, err := os.Open(out)
	if err != nil {
		return err
	}
	defer f.Close()
	if made.Blob, err = m.Intake.Write(ctx, rand.Text(), f, made.Info.Size); err != nil {
		return fmt.Errorf("store the remuxed video: %w", err)
	}
	data, err := json.Marshal(made)
	if err != nil {
		return err
	}
	return keep(name, data)
}

// remux has a node remux the video and returns the copy.
func (s *Streams) remux(ctx context.Context, item state.Media) (made remuxed, err error) {
	name := remuxPart(time.Now())
	s.makeDetached(ctx, item, name)
	r, err := s.obtain(ctx, item, name, false)
	if err != nil {
		return made, err
	}
	defer r.Close()
	data, err := io.ReadAll(r)
	if err != nil {
		return made, fmt.Errorf("read the metadata of a remuxed video: %w", err)
	}
	return made, made.read(data)
}

func (m *remuxed) read(data []byte) error {
	if err := json.Unmarshal(data, m); err != nil {
		return fmt.Errorf("read the metadata of a remuxed video: %w", err)
	}
	return nil
}
