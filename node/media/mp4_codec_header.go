package media

import "io"

// CodecHeader returns the part of the first track's codec header on which decoding depends, for an MP4 that
// malla wrote. It is nil for codecs that need none, and for an unreadable file.
func CodecHeader(f io.ReaderAt, size int64) []byte {
	w := plainReader(f, size)
	moov, data := loadMovie(w)
	switch kind, config := videoConfig(sampleDescriptions(moov)); {
	case kind == "avcC":
		return AVCHeader(config)
	case kind == "hvcC":
		return HEVCHeader(config)
	case kind == "av1C" && len(data) > 0:
		return AV1Header(w.readUpTo(data[0].from, 4<<10))
	}
	return nil
}

// sampleDescriptions returns the stsd box of the first track.
func sampleDescriptions(moov loadedBox) loadedBox {
	return moov.find("trak", "mdia", "minf", "stbl", "stsd")
}

// videoConfig returns the first decoder configuration of H.264, H.265 or AV1 in an stsd box.
func videoConfig(stsd loadedBox) (kind string, config []byte) {
	const beforeEntries = 8 // bytes
	for _, entry := range stsd.after(beforeEntries).children {
		for kind, config := range entry.after(avcEntry).children {
			if kind == "avcC" || kind == "hvcC" || kind == "av1C" {
				return kind, config
			}
		}
	}
	return "", nil
}
