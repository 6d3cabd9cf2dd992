package mp4

import (
	"io"
	"slices"

	"malla/node/media/internal/binio"
	"malla/node/media/videocodec"
)

// CodecHeader returns the part of the first track's codec header on which decoding depends, for an MP4 that
// malla wrote. It is nil for codecs that need none, and for an unreadable file.
func CodecHeader(f io.ReaderAt, size int64) []byte {
	r := binio.NewReader(f, size)
	moov, data := loadMovie(r)
	switch kind, config := videoConfig(sampleDescriptions(moov)); {
	case kind == "avcC":
		return videocodec.AVCHeader(config)
	case kind == "hvcC":
		return videocodec.HEVCHeader(config)
	case kind == "av1C" && len(data) > 0:
		return videocodec.AV1Header(r.ReadUpTo(data[0].from, av1HeaderWithin))
	}
	return nil
}

// sampleDescriptions returns the stsd box of the first track.
func sampleDescriptions(moov loadedBox) loadedBox {
	return moov.find("trak", "mdia", "minf", "stbl", "stsd")
}

// videoConfig returns the first decoder configuration of H.264, H.265 or AV1 in an stsd box.
func videoConfig(stsd loadedBox) (kind string, config []byte) {
	return firstConfig(stsd, "avcC", "hvcC", "av1C")
}

func firstConfig(stsd loadedBox, kinds ...string) (kind string, config []byte) {
	const beforeEntries = 8 // bytes
	for _, entry := range stsd.after(beforeEntries).children {
		for kind, config := range entry.after(videoEntrySize).children {
			if slices.Contains(kinds, kind) {
				return kind, config
			}
		}
	}
	return "", nil
}
