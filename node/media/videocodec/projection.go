package videocodec

import (
	"math"

	"malla/node/media"
	"malla/node/media/internal/binio"
)

// ProjectionData returns Matroska's number for the projection, or 0, and the data that both
// containers store about it.
func ProjectionData(t media.Traits) (kind byte, data []byte) {
	switch t.Projection {
	case media.Equirectangular:
		var fields [5]uint32 // the version comes first
		for i, share := range t.Sphere.Bounds {
			fields[1+i] = uint32(share * math.MaxUint32)
		}
		return 1, binio.Pack(fields)
	case media.Cubemap:
		return 2, binio.Pack([3]uint32{2: uint32(t.Sphere.Padding)})
	}
	return 0, nil
}
