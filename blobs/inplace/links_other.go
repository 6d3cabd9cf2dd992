//go:build !unix

package inplace

import "io/fs"

func linksOf(fs.FileInfo) uint32 { return 0 }
