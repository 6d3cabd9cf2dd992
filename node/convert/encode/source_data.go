package encode

import (
	"context"
	"slices"

	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/matroska"
	"malla/node/media/mediafile"
	"malla/node/media/tagmap"
)

// sourceData is what a conversion reads from the headers of its input, beyond [media.Info].
type sourceData struct {
	tags     tagmap.Tags
	complete bool     // FFmpeg finds no further tags
	stale    []string // names of tags that FFmpeg must not copy

	gapless   media.Gapless
	cover     media.Stream // replaces the cover that FFmpeg finds, if there is coverData
	coverData []byte
	chapters  string // see [Encoder.withChapters]; empty if FFmpeg copies them
	camera    []byte // the content of [media.CameraFile], if it is to be attached

	header   media.Header
	edition  media.Edition // of a Matroska file
	passedOn *media.Header // of the output, in an assembly; see [passHeaderOn]
}

// withSourceData returns the attempt with the tags, the header, the gapless information, the cover and the camera data of its input.
func (e *Encoder) withSourceData(ctx context.Context, a attempt) (attempt, error) {
	if a.CheckPaths() != nil { // [attempt.validate] will report it
		return a, nil
	}
	in, err := ffmpeg.OpenMultiFile(ctx, a.Paths())
	if err != nil { // FFmpeg will report it
		return a, nil
	}
	defer in.Close()
	func() {
		defer e.runner.RecoverParser()
		a.read.tags, a.read.complete = mediafile.ReadTags(in, in.Size, a.Info)
		a.read.stale = mediafile.StaleTags(in, in.Size, a.Info)
		a.read.gapless = mediafile.ReadGapless(in, in.Size, a.Info)
		if a.Findings.Joined { // its header is malla's own
			return
		}
		a.read.header = mediafile.ReadHeader(in, in.Size, a.Info.Container)
		if m := a.read.header.Matroska; m != nil {
			m.ChaptersUnread = m.ChaptersUnread || (len(m.Chapters) == 0 && a.Info.Chapters > 0) // FFmpeg reads on after damage
			a.read.edition = matroska.DefaultEdition(m.Chapters, a.Info.StartTime()+a.Info.Duration)
		}
	}()
	a.Retag = a.retagWithReleaseDate()
	if a.plan.AttachesCameraData() {
		var ok bool
		a.read.camera, ok = e.readCameraData(in)
		a.Findings.BadCameraData = !ok
	}
	if a.plan.Format.Kind == media.Audio {
		a.read.cover, a.read.coverData, err = e.runner.RepairCover(ctx, a.Params, in)
	}
	a.Findings.Gapless = a.read.gapless.Samples > 0
	return a.planned(), err
}

// withCover returns info with the repaired cover in place of its first picture, so that it is chosen.
func (d sourceData) withCover(info media.Info) media.Info {
	if d.coverData == nil {
		return info
	}
	info.Streams = slices.Clone(info.Streams)
	if i := slices.IndexFunc(info.Streams, func(s media.Stream) bool { return s.Cover }); i >= 0 {
		info.Streams[i] = d.cover
	} else {
		info.Streams = append(info.Streams, d.cover)
	}
	return info
}
