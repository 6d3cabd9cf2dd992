package apitest

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"io"
	"path/filepath"
	"strings"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/library"
	"malla/node/library/sidecar"
)

// Library believes what names and first bytes say.
type Library struct {
	log  *Log
	disk *Disk
	now  func() time.Time
	Fail error
}

// Import implements [httpapi.Library].
func (l *Library) Import(ctx context.Context, owner state.UserID, name string, blob blobs.Blob, replace bool) (state.Media, uint64, error) {
	return l.Arrive(ctx, state.Arrival{Owner: owner, Name: name, Blob: blob, Replace: replace})
}

// Arrive is the Arrive of [httpapi.Config].
func (l *Library) Arrive(ctx context.Context, one state.Arrival) (state.Media, uint64, error) {
	if l.Fail != nil {
		return state.Media{}, 0, l.Fail
	}
	r, err := l.disk.Open(ctx, one.Blob.Ref)
	if err != nil {
		return state.Media{}, 0, err
	}
	defer r.Close()
	head := make([]byte, 8)
	n, _ := io.ReadFull(r, head)
	if one.Put != nil && (n == 0 || strings.HasPrefix(string(head[:n]), "text")) {
		one.Beside = true
	} else if strings.HasPrefix(string(head[:n]), "text") {
		return state.Media{}, 0, state.Errorf(state.NotMedia, "this is text, not audio or video")
	}
	content := state.Content{Blob: one.Blob, Type: "audio/mpeg", Kind: "audio", Duration: 3}
	switch filepath.Ext(one.Name) {
	case ".mp4":
		content.Type, content.Kind = "video/mp4", "video"
	case ".svg":
		content.Type = "image/svg+xml"
	}
	if one.Beside {
		content = state.Content{Blob: one.Blob, Type: "image/jpeg", Kind: state.Sidecar}
	}
	if filepath.Ext(one.Name) == ".nfo" {
		rest, _ := io.ReadAll(r)
		content.Tags = state.TagsOf(sidecar.NFO(append(head[:n], rest...)))
	}
	if l.log.View().Level() < state.PlaceLevel {
		one.Guest, one.Path, one.Written = false, "", 0
	}
	if one.Temporary {
		done, err := l.log.Propose(ctx, state.AddTempFile{
			ID: state.MediaID(rand.Text()), Owner: one.Owner, Name: one.Name, Content: content, Uploads: one.Uploads,
			At: l.now(),
		})
		f, _ := l.log.View().TempFile(one.Owner, state.MediaID(done.ID))
		return f.AsMedia(), done.Index, err
	}
	guessed := state.Tags("")
	if !one.Beside {
		guessed = library.DeriveTags(l.log.View(), &state.Media{Owner: one.Owner, Name: one.Name, Content: content},
			cmp.Or(one.Path, one.Album), l.now().Year()+1)
	}
	done, err := l.log.Propose(ctx, state.AddMedia{
		ID: state.MediaID(rand.Text()), Owner: one.Owner, Name: one.Name, Content: content, Replace: one.Replace,
		Uploads: one.Uploads, Upload: one.Upload, Guest: one.Guest, Place: one.Path, Written: one.Written, Put: one.Put, Guessed: guessed, At: l.now(),
	})
	if err != nil {
		return state.Media{}, 0, err
	}
	m, _ := l.log.View().File(state.MediaID(done.ID))
	return m, done.Index, nil
}

// Keep is the KeepTempFile of [httpapi.Config].
func (l *Library) Keep(ctx context.Context, owner state.UserID, id state.MediaID) (state.Media, uint64, error) {
	done, err := l.log.Propose(ctx, state.KeepTempFile{ID: id, Owner: owner, At: l.now()})
	m, _ := l.log.View().File(state.MediaID(done.ID))
	return m, done.Index, err
}

// Convert implements [httpapi.Library].
func (l *Library) Convert(ctx context.Context, item state.Media, ask state.Conversion) (state.Job, uint64, error) {
	format, options := ask.Format, ask.Options
	if ask.Purpose != "" && ask.Purpose != "phone" {
		return state.Job{}, 0, state.InvalidField("purpose", "%q is none of phone", ask.Purpose)
	}
	if ask.Purpose == "phone" && format == "" {
		format = "webm"
	}
	if format != "mp3" && format != "webm" && format != state.LadderFormat {
		return state.Job{}, 0, state.InvalidField("output_format", "%q is none of mp3, webm", format)
	}
	var o struct{ CRF *int }
	if len(options) > 0 && (json.Unmarshal(options, &o) != nil || o.CRF != nil && *o.CRF > 63) {
		return state.Job{}, 0, state.InvalidField("options.crf", "must be from 0 to 63")
	}
	id := rand.Text()
	done, err := l.log.Propose(ctx, state.AddJob{
		ID: state.JobID(id), Owner: cmp.Or(ask.For, item.Owner), Media: item.ID, Priority: ask.Priority, Format: format,
		Options: options, Recipe: format, Batch: ask.Batch,
		Tasks: []state.NewTask{{ID: state.TaskID(id + "-t"), Kind: state.Convert}},
		Album: l.log.View().SharedAlbumRef(cmp.Or(ask.For, item.Owner), item.ID), At: l.now(),
	})
	if err != nil {
		return state.Job{}, 0, err
	}
	job, _ := l.log.View().Job(state.JobID(done.ID))
	return job, done.Index, nil
}
