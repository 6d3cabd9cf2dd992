package plan

import (
	"malla/node/convert/spec"
	"malla/node/media"
)

// SelfRemux returns the conversion that remuxes a file into its own format without encoding, so that it
// loses only what the format cannot store. ok is false if there is no such conversion.
func SelfRemux(info media.Info) (to spec.Request, ok bool) {
	if info.NeedsStream() || info.Main().Outlasted {
		return spec.Request{}, false
	}
	for _, f := range spec.Formats() {
		if f.Container != info.Container || f.Type != info.Type || !f.Caps.Tags {
			continue
		}
		to, err := spec.Resolve(f.Name, spec.Options{})
		to.Verbatim = true
		_, film := info.Video()
		_, sound := info.Audio()
		if err == nil && f.Fits(info) == nil && New(to, info).Tracks.Copied() == (spec.Copying{Film: film, Sound: sound}) {
			return to, true
		}
	}
	return spec.Request{}, false
}
