package ffmpeg

import "malla/node/media"

// SelfRemux returns the conversion that remuxes a file into its own format without encoding, so that it
// loses only what the format cannot store. ok is false if there is no such conversion.
func SelfRemux(info media.Info) (to Conversion, ok bool) {
	if info.NeedsStream() || info.Main().Outlasted {
		return Conversion{}, false
	}
	for _, f := range formats {
		if f.container != info.Container || f.Type != info.Type || !f.caps.tags {
			continue
		}
		to, err := resolve(f.Name, Options{})
		to.verbatim = true
		_, film := info.Video()
		_, sound := info.Audio()
		if err == nil && f.fits(info) == nil && to.copies(info) == (Copying{Film: film, Sound: sound}) {
			return to, true
		}
	}
	return Conversion{}, false
}
