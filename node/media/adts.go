package media

// adtsBitrateFrames is the most frames that FFmpeg averages to report the bitrate.
const adtsBitrateFrames = 50

// readADTS reads an AAC-LC file (ISO/IEC 13818-7, section 6.2). It counts the frames, since no
// header has their number.
func readADTS(w *fileReader) (s headerInfo, ok bool) {
	const samples, plain = 1024, 24000 // lower rates may use extensions that the header does not show
	tag, at, ok := readID3(w)
	end := w.size
	if !ok {
		return s, false
	}
	old, hasV1 := w.id3v1Fields() // it takes precedence
	if hasV1 {
		end -= id3v1Size
	}
	b := w.read(at, 7)
	_, first := ADTSFrame(b)
	if tag.chapters != 0 || first == 0 || b[2]>>6 != 1 || w.size > maxCounted {
		return s, false
	}
	rate, channels := int64(adtsRates[b[2]>>2&15]), b[2]&1<<2|b[3]>>6
	if rate <= plain || channels < 1 || channels > 2 {
		return s, false
	}
	var frames, bits int64
	for ; at < end; frames++ {
		b := w.read(at, 7)
		length, same := ADTSFrame(b)
		if same != first || b[6]&3 != 0 {
			return s, false
		}
		if frames < adtsBitrateFrames {
			bits += (int64(length)*8*rate/samples - bits) / (frames + 1)
		}
		at += int64(length)
	}
	s = headerInfo{timeBase: Rational{1, rate}, length: frames * samples, counted: true}
	s.audio = streamJSON{
		Codec:      "aac",
		Profile:    "LC",
		SampleRate: intText(rate),
		Channels:   intText(int64(channels)),
		Layout:     channelLayout(channels),
		BitRate:    intText(bits),
	}
	s.covers = tag.covers
	if hasV1 {
		s.tags, ok = old.kept(nil)
	} else {
		s.tags, ok = tag.id3Tags()
	}
	return s, ok && at == end
}

// adtsRates lists the AAC sample rates by index.
var adtsRates = [13]int{96000, 88200, 64000, 48000, 44100, 32000, 24000, 22050, 16000, 12000, 11025, 8000, 7350}
