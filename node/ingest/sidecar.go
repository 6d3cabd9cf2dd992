package ingest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"

	"malla/cluster/state"
	"malla/node/library/classify"
	"malla/node/library/sidecar"
)

// sidecarTypes maps the extensions of sidecar files to MIME types.
var sidecarTypes = map[string]string{
	".jpg": "image/jpeg", ".jpeg": "image/jpeg", ".tbn": "image/jpeg", ".png": "image/png", ".webp": "image/webp", ".gif": "image/gif",
	".srt": "application/x-subrip", ".vtt": "text/vtt", ".txt": "text/plain", ".lrc": "text/plain", ".nfo": "text/plain", ".cue": "text/plain",
	".m3u": "audio/x-mpegurl", ".m3u8": "audio/x-mpegurl", ".pdf": "application/pdf", ".xml": "application/xml", ".json": "application/json",
}

// describeSidecar describes a sidecar file. The MIME type comes from its extension. The fields of an .nfo
// file become tags, and an external audio track is probed so that it can be played with its video.
func (l *Importer) describeSidecar(ctx context.Context, one state.Arrival) (state.Content, error) {
	ending := strings.ToLower(path.Ext(one.Name))
	content := state.Content{Blob: one.Blob, Type: cmp.Or(sidecarTypes[ending], "application/octet-stream"), Kind: state.Sidecar}
	isTrack := classify.IsAudio(one.Name) && one.Blob.Size > 0
	if isTrack && l.cfg.Probe.CanProbe() == nil && l.cfg.State.View().Level() >= state.ArrivalLevel {
		return l.probeAudioTrack(ctx, content)
	}
	if ending != ".nfo" || one.Blob.Size > sidecar.MaxNFO {
		return content, nil
	}
	body, err := l.cfg.Blobs.Open(ctx, one.Blob.Ref)
	if err != nil {
		return content, fmt.Errorf("open %s: %w", one.Blob.Ref.Short(), err)
	}
	defer body.Close()
	text, err := io.ReadAll(body)
	if err != nil {
		return content, fmt.Errorf("read %s: %w", one.Blob.Ref.Short(), err)
	}
	content.Tags = state.TagsOf(sidecar.NFO(text))
	return content, nil
}

// probeAudioTrack adds the duration and streams of an external audio track. A file that turns out not to be
// audio is still kept.
func (l *Importer) probeAudioTrack(ctx context.Context, content state.Content) (state.Content, error) {
	sound, index, err := l.cfg.Probe.Examine(ctx, content.Blob, nil)
	l.cfg.Probe.Forget(index)
	if errors.Is(err, state.ErrNotMedia) || err == nil && sound.Kind != "audio" {
		return content, nil
	}
	sound.Kind, sound.Tags = state.Sidecar, ""
	return sound, err
}
