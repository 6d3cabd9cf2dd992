package mediafile

import (
	"io"
	"maps"
	"slices"

	"malla/node/media"
	"malla/node/media/ape"
	"malla/node/media/asf"
	"malla/node/media/id3"
	"malla/node/media/internal/binio"
	"malla/node/media/matroska"
	"malla/node/media/mp4"
	"malla/node/media/riff"
	"malla/node/media/tagmap"
	"malla/node/media/xiph"
)

// ReadTags returns the tags that a conversion of the file should have: all but those about its
// encoding. complete is false if FFmpeg may find more; the tags of info then fill the gaps.
func ReadTags(f io.ReaderAt, size int64, info media.Info) (tags tagmap.Tags, complete bool) {
	r := binio.NewBuffered(f, size)
	defer r.Release()
	tags, complete = allTags(r, info)
	complete = complete && r.Err == nil
	if !complete {
		var c tagmap.Collector
		for _, name := range slices.Sorted(maps.Keys(info.Tags)) {
			c.Add(tagmap.Tag{Label: name, Value: info.Tags[name]})
		}
		tags.Fill(c.Tags)
	}
	return tags.ForConversion(), complete
}

// allTags reads the tags from every place that the container has for them.
func allTags(r *binio.Reader, info media.Info) (tags tagmap.Tags, complete bool) {
	switch c := info.Container; c {
	case media.MOV:
		return mp4.ReadTags(r)
	case media.Matroska, media.WebM:
		return matroska.ReadTags(r, info), true
	case media.FLAC, media.Ogg:
		before, end, _ := id3.ReadTags(r)
		tags, complete = xiph.ReadTags(r.Section(end, r.Size-end), c)
		tags.Fill(before)
	case media.WAV, media.AVI, media.AIFF, media.DSDIFF:
		tags = riff.ReadTags(r, c)
	case media.DSF:
		return riff.ReadDSFTags(r)
	case media.ASF:
		tags = asf.ReadTags(r)
	case media.MP3, media.AAC, media.WavPack, media.APE, media.MPC7, media.MPC8, media.TTA:
		tags, _, complete = id3.ReadTags(r)
		tags.Fill(ape.ReadTags(r))
		tags.Fill(tagmap.FromTexts(id3.V1Texts(r)))
	}
	return tags, complete
}

// TagNames returns the sorted names of the tags that describe the recording in a file. The same
// meaning has the same name in every container.
func TagNames(f io.ReaderAt, size int64, info media.Info) []string {
	tags, _ := ReadTags(f, size, info)
	return tags.Names()
}

// StaleTags returns FFmpeg's names of the tags in a video that describe its encoding, such as the
// statistics of mkvmerge. FFmpeg would copy them.
func StaleTags(f io.ReaderAt, size int64, info media.Info) []string {
	r := binio.NewBuffered(f, size)
	defer r.Release()
	switch {
	case info.Kind != media.Video:
	case info.Container == media.MOV:
		return []string{"iTunSMPB"}
	case info.Container == media.Matroska || info.Container == media.WebM:
		return matroska.StatisticsTags(r)
	}
	return nil
}

// AddMissingTags adds the tags that FFmpeg misses to info. Anything that cannot be read stays unchanged.
func AddMissingTags(f io.ReaderAt, size int64, info *media.Info) {
	r := binio.NewBuffered(f, size)
	defer r.Release()
	people := map[string][]string{}
	switch info.Container {
	case media.MOV:
		mp4.AddValues(r, people)
		mp4.AddTrackNames(r, info)
		mp4.AddCrop(r, info)
		mp4.AddHDR(r, info)
		mp4.AddForcedFlags(r, info)
	case media.WAV, media.DSDIFF: // FFmpeg reads only one of their two kinds of tags, or none
		riff.AddMissingTags(r, info, people)
	case media.Matroska, media.WebM:
		matroska.CorrectTags(r, info)
		matroska.CorrectTracks(r, info)
	case media.MP3, media.AAC:
		id3.AddValues(r, people)
		behind := ape.Texts(r, tagmap.MaxField)
		tagmap.FillInfo(info, behind.Texts(nil))
		tagmap.FillInfo(info, id3.V1Texts(r))
	default:
		id3.AddValues(r, people)
	}
	tagmap.SetValues(info, people)
}

// HasTooManyTags reports whether an audio file has more tags than any program would write. It checks the
// containers in which that is cheap, before ffprobe runs. For the others, ffprobe's resource limits
// apply.
func HasTooManyTags(f io.ReaderAt, size int64) bool {
	r := binio.NewReader(f, size)
	at, tooMany := id3.HasTooManyFrames(r)
	return tooMany || ape.CountFields(r) > tagmap.MaxCount || xiph.HasTooManyTags(r, at)
}
