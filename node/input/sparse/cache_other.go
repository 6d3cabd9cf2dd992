//go:build !linux

package sparse

import (
	"os"

	"malla/node/media"
)

func cached(*os.File, media.Span) []media.Span { return nil }

func readahead(*os.File) int64 { return 0 }
