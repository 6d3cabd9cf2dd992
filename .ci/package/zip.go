//go:build ignore

// Zip writes a ZIP archive of a directory to standard output: go run zip.go DIR
// Unlike the zip program, it needs no installation, and gives the same bytes on every machine.
package main

import (
	"archive/zip"
	"cmp"
	"log"
	"os"
)

func main() {
	archive := zip.NewWriter(os.Stdout)
	if err := cmp.Or(archive.AddFS(os.DirFS(os.Args[1])), archive.Close()); err != nil {
		log.Fatal(err)
	}
}
