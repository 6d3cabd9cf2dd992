package ffmpeg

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

	"malla/node/media"
)

// gainTags lists the ReplayGain and similar tags. They are wrong after loudness normalisation, and
// players would correct the volume twice.
var gainTags = []string{
	"replaygain_track_gain", "replaygain_track_peak", "replaygain_album_gain", "replaygain_album_peak", "replaygain_track_range",
	"replaygain_album_range",
	"replaygain_reference_loudness", "r128_track_gain", "r128_album_gain", "iTunNORM",
}

// withoutGains returns the arguments that remove the [gainTags] tags if the loudness changes.
func (s Conversion) withoutGains(c StreamMap) (args []string) {
	if s.loudness == 0 || c.Copied.Sound || len(c.Sounds) == 0 {
		return nil
	}
	for _, name := range gainTags {
		args = append(args, "-metadata", name+"=", "-metadata:s:a", name+"=")
	}
	return args
}

// outputTags returns the tags that the output should have. written are those that FFmpeg gave it.
func (p Params) outputTags(written media.Tags, copied Copying) media.Tags {
	tags := slices.Clone(p.read.tags)
	if !p.read.complete {
		tags.Fill(written)
	}
	for _, name := range songTags {
		value, own := p.Info.Tags[name], tags.Get(name)
		worse := strings.HasPrefix(own, value) || own != "" && strings.ContainsRune(value, utf8.RuneError)
		if p.Info.Kind == media.Audio && !worse {
			tags.Set(name, value)
		}
	}
	wrong := slices.Collect(maps.Keys(p.Retag))
	if p.To.loudness != 0 {
		wrong = append(wrong, gainTags...)
	}
	if !copied.Sound {
		wrong = append(wrong, "mp3gain_undo", "mp3gain_minmax", "mp3gain_album_minmax")
	}
	if p.To.from != 0 || p.To.to != 0 {
		wrong = append(wrong, "cuesheet")
	}
	if !p.To.format.caps.camera {
		wrong = append(wrong, cameraTags...)
	}
	for _, name := range wrong {
		tags.Set(name, "")
	}
	for _, name := range slices.Sorted(maps.Keys(p.Retag)) {
		if value := p.Retag[name]; value != "" { // an empty one may be another name of the same tag
			tags.Set(name, value)
		}
	}
	for _, name := range []string{"track", "disc"} { // an album in one file may call itself track 1 of 1
		if p.Retag[name] != "" && media.Text(tags.Get(name)).Number() > media.Text(tags.Get(name+"_total")).Number() {
			tags.Set(name+"_total", "")
		}
	}
	return tags
}

// tagPatches returns the changes that complete the tags and the gapless information of the output. A
// video or a WAV file changes only if it lacks a tag.
func (r *Runner) tagPatches(p Params, out *os.File, report Report) ([]media.Patch, error) {
	defer r.recoverParser()
	made := media.Info{Container: p.To.format.container, Kind: p.To.format.Kind}
	written, _ := media.ReadTags(out, report.Bytes, made)
	tags := p.outputTags(written, report.Copied)
	if made.Kind == media.Video || made.Container == media.WAV {
		has := written.Names()
		if !slices.ContainsFunc(tags.Names(), func(name string) bool { return !slices.Contains(has, name) }) {
			return nil, nil
		}
	}
	return media.WriteTags(out, report.Bytes, made.Container, tags, p.outputGapless(media.ReadGapless(out, report.Bytes, made), report.Copied))
}

// completeTags applies [Runner.tagPatches] and updates the report. It leaves the output as FFmpeg
// wrote it if it would exceed the requested size.
func (r *Runner) completeTags(p Params, report *Report) (err error) {
	out, err := os.OpenFile(p.Output, os.O_RDWR, 0)
	if err != nil {
		return fmt.Errorf("write tags: %w", err)
	}
	defer func() { err = errors.Join(err, out.Close()) }()
	patches, err := r.tagPatches(p, out, *report)
	if err != nil {
		return fmt.Errorf("write tags: %w", err)
	}
	size := report.Bytes
	for _, patch := range patches {
		size += patch.Growth()
	}
	if p.To.sizeMB != 0 && size > p.To.limit() || size > p.orDefaults().MaxBytes {
		return nil
	}
	for _, patch := range patches {
		if err := applyPatch(out, report.Bytes, patch); errors.Is(err, syscall.ENOSPC) {
			return &Error{Kind: DiskFull, Msg: "This node does not have enough free space for the output.", Log: err.Error()}
		} else if err != nil {
			return fmt.Errorf("write tags: %w", err)
		}
		report.Bytes += patch.Growth()
	}
	return nil
}

// completeJoinedTags gives an assembled MP4 the tags of rest, the output of [Runner.Audio].
func (r *Runner) completeJoinedTags(ctx context.Context, p Params, rest string, report *Report) error {
	if p.To.format.container != media.MOV {
		return nil
	}
	in, err := openMultiFile(ctx, []string{rest})
	if err != nil {
		return err
	}
	defer in.Close()
	defer r.recoverParser()
	p.read.tags, p.read.complete = media.ReadTags(in, in.size, media.Info{Container: media.MOV, Tags: p.Info.Tags})
	return r.completeTags(p, report)
}
