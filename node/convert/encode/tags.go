package encode

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"strings"

	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/tagmap"
)

// songTags lists music tags that FFmpeg may know only by another name, such as ALBUM ARTIST, or
// miss, as in an APEv2 tag at the end of an MP3. Players look for the standard names.
var songTags = []string{"album", "album_artist", "artist", "compilation", "composer", "date", "disc", "genre", "title", "track"}

// videoTags lists the tags of a video that FFmpeg does not read from MP4, or confuses in Matroska.
var videoTags = []string{"bpm", "itunes_advisory", "work", "movement", "movement_name", "movement_total", "director", "show", "season_number", "episode_sort"}

// tagsFile returns the path of the temporary file that passes tags to FFmpeg, so that their text
// does not become an argument.
func (a attempt) tagsFile() string { return a.Output + ".tags" }

var metadataEscaper = strings.NewReplacer(`\`, `\\`, "=", `\=`, ";", `\;`, "#", `\#`, "\n", "\\\n", "\r", "\\\r")

// metadataValue escapes a value for ffmetadata. FFmpeg would take a backslash at its end to continue the line.
func metadataValue(text string) string {
	if strings.HasSuffix(text, `\`) {
		text += " "
	}
	return metadataEscaper.Replace(text)
}

// knownTags returns the input's [songTags] or [videoTags], and malla's list of chapters, in ffmetadata format,
// or "" if there are none or the output cannot store tags.
func (a attempt) knownTags() string {
	if !a.plan.Format.Caps.Tags {
		return ""
	}
	var b strings.Builder
	names := songTags
	if a.Info.Kind == media.Video {
		names = append(tagmap.MultiValued(a.Info), videoTags...) // FFmpeg may see only one of several values
		if a.Info.Tags["show"] != "" || a.read.header.Matroska != nil {
			names = append(names, "title") // or that of the series or collection could replace it
		}
	}
	for _, name := range names {
		if value := cmp.Or(a.Info.Tags[name], a.read.tags.Get(name)); value != "" {
			if total := a.read.tags.Get(name + "_total"); total != "" && a.Info.Kind == media.Audio && !strings.Contains(value, "/") {
				value += "/" + total
			}
			fmt.Fprintf(&b, "%s=%s\n", name, metadataValue(value))
		}
	}
	if b.WriteString(a.read.chapters); b.Len() == 0 {
		return ""
	}
	return ";FFMETADATA1\n" + b.String()
}

// writeTags writes the tags file. The caller removes it.
func (a attempt) writeTags() error {
	tags := a.knownTags()
	if tags == "" {
		return nil
	}
	if err := os.WriteFile(a.tagsFile(), []byte(tags), 0o600); err != nil {
		return fmt.Errorf("write tags: %w", err)
	}
	return nil
}

// tagsInput returns the arguments that add the tags file as an input, or nil.
func (a attempt) tagsInput() []string {
	if a.knownTags() == "" {
		return nil
	}
	return append(ffmpeg.OwnGuardArgs(tagsOnly, string(tagsOnly)), "-i", "file:"+a.tagsFile())
}

// retagWithReleaseDate returns a.Retag. An edit of the date of a Matroska film also removes DATE_RELEASED, which is read as its date.
func (a attempt) retagWithReleaseDate() map[string]string {
	_, edited := a.Retag["date"]
	if !edited || a.read.header.Matroska == nil || a.Info.Kind != media.Video {
		return a.Retag
	}
	retag := map[string]string{"date_released": ""}
	maps.Copy(retag, a.Retag)
	return retag
}
