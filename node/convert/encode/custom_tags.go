package encode

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"syscall"
	"unicode/utf8"

	"malla/node/convert/plan"
	"malla/node/convert/spec"
	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/mediafile"
	"malla/node/media/tagmap"
)

// withoutGains returns the arguments that remove the [plan.GainTags] tags if the loudness changes.
func withoutGains(audio plan.Audio, tracks plan.Tracks) (args []string) {
	if audio.Loudness == 0 || tracks.Copied().Sound || len(tracks.Sounds()) == 0 {
		return nil
	}
	for _, name := range plan.GainTags {
		args = append(args, "-metadata", name+"=", "-metadata:s:a", name+"=")
	}
	return args
}

// outputTags returns the tags that the output should have. written are those that FFmpeg gave it.
func (a attempt) outputTags(written tagmap.Tags, copied spec.Copying) tagmap.Tags {
	tags := slices.Clone(a.read.tags)
	if !a.read.complete {
		tags.Fill(written)
	}
	for _, name := range songTags {
		value, own := a.Info.Tags[name], tags.Get(name)
		worse := strings.HasPrefix(own, value) || own != "" && strings.ContainsRune(value, utf8.RuneError)
		if a.Info.Kind == media.Audio && !worse {
			tags.Set(name, value)
		}
	}
	wrong := slices.Collect(maps.Keys(a.Retag))
	if a.plan.Audio.Loudness != 0 {
		wrong = append(wrong, plan.GainTags...)
	}
	if !copied.Sound {
		wrong = append(wrong, "mp3gain_undo", "mp3gain_minmax", "mp3gain_album_minmax")
	}
	if a.plan.From != 0 || a.plan.To != 0 {
		wrong = append(wrong, "cuesheet")
	}
	if !a.plan.Format.Caps.Camera {
		wrong = append(wrong, plan.CameraTags...)
	}
	for _, name := range wrong {
		tags.Set(name, "")
	}
	for _, name := range slices.Sorted(maps.Keys(a.Retag)) {
		if value := a.Retag[name]; value != "" { // an empty one may be another name of the same tag
			tags.Set(name, value)
		}
	}
	for _, name := range []string{"track", "disc"} { // an album in one file may call itself track 1 of 1
		if a.Retag[name] != "" && media.Text(tags.Get(name)).Number() > media.Text(tags.Get(name+"_total")).Number() {
			tags.Set(name+"_total", "")
		}
	}
	return tags
}

// tagPatches returns the changes that complete the tags and the gapless information of the output. A
// video or a WAV file changes only if it lacks a tag.
func (o outputEditor) tagPatches(out *os.File) ([]media.Patch, error) {
	a, report := o.attempt, o.report
	defer o.runner.RecoverParser()
	made := media.Info{Container: a.plan.Format.Container, Kind: a.plan.Format.Kind}
	written, _ := mediafile.ReadTags(out, report.Bytes, made)
	tags := a.outputTags(written, report.Copied)
	if made.Kind == media.Video || made.Container == media.WAV {
		has := written.Names()
		if !slices.ContainsFunc(tags.Names(), func(name string) bool { return !slices.Contains(has, name) }) {
			return nil, nil
		}
	}
	return mediafile.WriteTags(out, report.Bytes, made.Container, tags, a.outputGapless(mediafile.ReadGapless(out, report.Bytes, made), report.Copied))
}

// completeTags applies [outputEditor.tagPatches] and updates the report. It leaves the output as FFmpeg
// wrote it if it would exceed the requested size.
func (o outputEditor) completeTags() (err error) {
	a := o.attempt
	out, err := os.OpenFile(a.Output, os.O_RDWR, 0)
	if err != nil {
		return fmt.Errorf("write tags: %w", err)
	}
	defer func() { err = errors.Join(err, out.Close()) }()
	patches, err := o.tagPatches(out)
	if err != nil {
		return fmt.Errorf("write tags: %w", err)
	}
	size := o.report.Bytes
	for _, patch := range patches {
		size += patch.Growth()
	}
	if a.plan.SizeMB != 0 && size > a.plan.SizeLimit() || size > a.MaxBytes {
		return nil
	}
	for _, patch := range patches {
		if err := applyPatch(out, o.report.Bytes, patch); errors.Is(err, syscall.ENOSPC) {
			return &ffmpeg.Error{Kind: ffmpeg.DiskFull, Msg: "This node does not have enough free space for the output.", Log: err.Error()}
		} else if err != nil {
			return fmt.Errorf("write tags: %w", err)
		}
		o.report.Bytes += patch.Growth()
	}
	return nil
}

// completeJoinedTags gives an assembled MP4 the tags of rest, the output of [Encoder.Audio].
func (o outputEditor) completeJoinedTags(ctx context.Context, rest ffmpeg.OwnFile) error {
	a := &o.attempt
	if a.plan.Format.Container != media.MOV {
		return nil
	}
	in, err := rest.Open(ctx)
	if err != nil {
		return err
	}
	defer in.Close()
	defer o.runner.RecoverParser()
	a.read.tags, a.read.complete = mediafile.ReadTags(in, in.Size, media.Info{Container: media.MOV, Tags: a.Info.Tags})
	return o.completeTags()
}
