package nodetest

import (
	"context"
	"fmt"

	"malla/node/nodetest/mediacache"
)

// Song writes a tagged stereo melody of the given length. The extension of path selects the format.
func Song(ctx context.Context, path string, seconds float64) error {
	const left, right = `0.3*sin(2*PI*221*t*(1+0.25*mod(floor(t*2)\,4)))`, "0.3*sin(2*PI*110*t)"
	return mediacache.Write(ctx, path, "-f", "lavfi", "-i", fmt.Sprintf("aevalsrc=%s|%s:s=44100:d=%g,aformat=s16", left, right, seconds),
		"-metadata", "title=Song 1", "-metadata", "artist=The Nodes", "-metadata", "album=Mesh")
}
