package matroska

import (
	"slices"
	"strings"

	"malla/node/media"
	"malla/node/media/internal/binio"
)

// Elements of a track that FFmpeg reads only in some versions, or never.
const (
	idCodec         = 0x86
	idEncodings     = 0x6d80
	idCropBottom    = 0x54aa
	idCropTop       = 0x54bb
	idCropLeft      = 0x54cc
	idCropRight     = 0x54dd
	idDisplayWidth  = 0x54b0
	idDisplayHeight = 0x54ba
	idMatrix        = 0x55b1
	idTransfer      = 0x55ba
	idPrimaries     = 0x55bb
)

const maxTracks = 16 << 20 // bytes

// trackEntries returns the tracks by FFmpeg's stream indexes, or nil if it may count them differently.
func trackEntries(r *binio.Reader) (all [][]byte) {
	left := int64(maxTracks)
	eachPart(r, func(p segmentPart) {
		if p.id != idTracks || all != nil {
			return
		}
		body := r.ReadUpTo(p.at, int(min(p.to-p.at, left)))
		left -= int64(len(body))
		for e := range eachElement(body) {
			if e.id == idTrackEntry && len(all) <= media.MaxStreams {
				all = append(all, e.body)
			}
		}
	})
	if len(all) > media.MaxStreams {
		return nil
	}
	if slices.ContainsFunc(all, func(entry []byte) bool { return trackTypes[binio.Uint(childOf(entry, idType))] == "" }) {
		return nil
	}
	return all
}

// CorrectTracks adds the crop, the HDR tags and the Dolby Vision of the video, and recognises WebVTT subtitles.
func CorrectTracks(r *binio.Reader, info *media.Info) {
	entries := trackEntries(r)
	for i := range info.Streams {
		s := &info.Streams[i]
		if s.Index >= len(entries) {
			continue
		}
		entry := entries[s.Index]
		switch codec := strings.TrimRight(string(childOf(entry, idCodec)), "\x00"); {
		case s.IsVideo():
			video := childOf(entry, idVideo)
			colour := childOf(video, idColour)
			addCrop(s, video)
			s.SetContainerHDR(numberOf(colour, idPrimaries), numberOf(colour, idTransfer), numberOf(colour, idMatrix))
			addDolbyRecord(s, entry)
		case s.Type == "subtitle" && codec == "S_TEXT/WEBVTT" && childOf(entry, idEncodings) == nil:
			s.Codec, s.MatroskaWebVTT = "webvtt", true
		}
	}
}

// addDolbyRecord marks a video whose track entry has such a record, which FFmpeg 4.4 does not read.
func addDolbyRecord(film *media.Stream, entry []byte) {
	for _, mapping := range childrenOf(entry, idAdditionMapping) {
		if x, _ := dolbyMapping(mapping.body); x.Name == media.DolbyRecordExtra && !film.DolbyVision {
			film.SetDolbyRecord(childOf(mapping.body, idAdditionData))
		}
	}
}

// addCrop reads the crop in a Video element. The display size is that of the cropped picture (RFC 9559, section 15.1).
func addCrop(film *media.Stream, video []byte) {
	number := func(id uint64) int { return int(min(binio.Uint(childOf(video, id)), 1<<24)) }
	film.SetCrop([4]int{number(idCropTop), number(idCropBottom), number(idCropLeft), number(idCropRight)})
	w, h := film.Width-film.Crop[2]-film.Crop[3], film.Height-film.Crop[0]-film.Crop[1]
	shownW, shownH := number(idDisplayWidth), number(idDisplayHeight)
	if film.Crop == [4]int{} || shownW == 0 || shownH == 0 || film.Stereo != "" {
		return
	}
	// mkvmerge leaves the size of the whole frame.
	if whole := shownH == film.Height && h < film.Height || shownW == film.Width && w < film.Width; whole {
		w, h = film.Width, film.Height
	}
	film.SampleAspect = float64(shownW*h) / float64(shownH*w)
}
