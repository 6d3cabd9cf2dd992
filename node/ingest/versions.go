package ingest

import (
	"context"
	"math"
	"path"
	"slices"
	"strings"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/library"
)

// previousVersion returns the SHA-256 of the file that an upload is a new version of. That is the file at
// the upload's path, or the sender's previous version, stored under a numbered name. It returns
// zero if there is none or the comparison fails.
func (l *Importer) previousVersion(ctx context.Context, one state.Arrival, content state.Content) blobs.Ref {
	view := l.cfg.State.View()
	if there, ok := overwritten(view, one); ok && view.Level() >= state.DurableLevel {
		if there.Content.Blob.SHA256 != content.Blob.SHA256 && l.isVersion(ctx, one, content, &there) {
			return there.Content.Blob.SHA256
		}
		return blobs.Ref{}
	}
	if one.Path == "" || one.Replace || one.Put != nil || view.Level() < state.ArrivalLevel {
		return blobs.Ref{}
	}
	for path, there := range view.NumberedVariants(one.Owner, one.Path) {
		if there == nil || there.Content.Blob.SHA256 == content.Blob.SHA256 || one.Source != "" && there.Source == one.Source {
			break // the path is free, has the same bytes, or has an item from the same served folder
		}
		if path != one.Path && there.Content.Blob.SHA256 != one.Seen {
			continue
		}
		if l.isVersion(ctx, one, content, there) {
			return there.Content.Blob.SHA256
		}
	}
	return blobs.Ref{}
}

// overwritten returns the item whose file the new one overwrites, in a served folder or because the
// sender asks for it.
func overwritten(view *state.View, one state.Arrival) (state.Media, bool) {
	switch {
	case one.In != "":
		return view.ItemOfFile(one.Source, one.In)
	case !one.Replace && one.Put == nil:
		return state.Media{}, false
	case one.Path == "":
		return view.MediaByName(one.Owner, one.Name)
	}
	there, ok := view.FileAt(one.Owner, one.Path)
	if x, emptied := view.Emptied(&there); ok && emptied {
		return x.Media, true
	}
	return there, ok
}

// isVersion reports whether a new file is another version of an existing one: the same recording
// with different tags, or a corrected text file or cover. It reports false if it cannot tell.
func (l *Importer) isVersion(ctx context.Context, one state.Arrival, content state.Content, item *state.Media) bool {
	there := item.Content
	switch {
	case !one.Extends.IsZero() && one.Extends == there.Blob.SHA256:
		return true
	case there.Kind != content.Kind:
		return false
	case content.Kind == state.Sidecar && one.In != "":
		own, _ := l.cfg.State.View().ItemOfFile(one.Source, one.In)
		return own.ID == item.ID && isMetadataFile(one.Name) && !slices.Contains(cameraExtensions, strings.ToLower(path.Ext(one.Name)))
	case content.Kind == state.Sidecar:
		return isMetadataFile(one.Name) && one.Seen == there.Blob.SHA256
	case there.Container != content.Container || !there.Estimated && !content.Estimated && math.Abs(there.Duration-content.Duration) > 1:
		return false
	case one.Recording != 0 && one.Recording == item.Recording && item.Source != "" && !item.Stored:
		return true // the old bytes may be gone; an upload is always compared in full
	}
	var hashes [2]string
	for i, c := range []state.Content{there, content} {
		var err error
		if hashes[i], err = l.cfg.Probe.StreamHash(ctx, c); err != nil {
			l.cfg.Logger.InfoContext(ctx, "cannot compare two files with the same name; treating them as different recordings",
				"blob", c.Blob.Ref.Short(), "err", err)
			return false
		}
	}
	return hashes[0] == hashes[1]
}

// seen returns the hash of the previous version as the sender knows it, if the format level can
// store that.
func (l *Importer) seen(one state.Arrival) blobs.Ref {
	if l.cfg.State.View().Level() < state.ArrivalLevel {
		return blobs.Ref{}
	}
	return one.Seen
}

// textExtensions are the extensions of text files that describe other files.
var textExtensions = strings.Fields(".srt .vtt .ass .ssa .smi .lrc .txt .nfo .cue .m3u .m3u8 .xml .json")

// cameraExtensions are those of the text files that cameras and recorders write. In a served folder,
// a change of such a file may come from the next memory card.
var cameraExtensions = strings.Fields(".srt .txt .xml .json")

// isMetadataFile reports whether a non-media file is metadata or artwork for other files, which users
// may correct. Photos and documents are not: they stand on their own.
func isMetadataFile(name string) bool {
	return slices.Contains(textExtensions, strings.ToLower(path.Ext(name))) || library.IsArtwork(name)
}
