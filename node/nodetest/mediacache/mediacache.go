// Package mediacache generates files with FFmpeg, and keeps those of tests in .cache/media for later runs.
// A file is found again by FFmpeg's version, the arguments and the contents of the inputs.
package mediacache

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"malla/node/nodetest/repo"
)

// maxSize is the size in bytes of the largest file that is kept. Larger ones are mostly copies, which are cheap to make.
const maxSize = 64 << 20

type cache struct {
	dir     string // empty: nothing is kept
	program string
	version string
}

var shared = sync.OnceValues(func() (cache, error) {
	program, err := exec.LookPath("ffmpeg")
	if err != nil || !testing.Testing() || repo.Root == "" {
		return cache{program: program}, err
	}
	version, err := exec.Command(program, "-version").Output()
	return cache{dir: filepath.Join(repo.Root, ".cache", "media"), program: program, version: string(version)}, err
})

// Write creates the file at path with FFmpeg. args are all arguments before that path, and must name no other output.
func Write(ctx context.Context, path string, args ...string) error {
	c, err := shared()
	if err != nil {
		return fmt.Errorf("ffmpeg: %w", err)
	}
	return c.write(ctx, path, args)
}

func (c cache) write(ctx context.Context, path string, args []string) error {
	entry, ok := c.entry(path, args)
	if !ok {
		return c.run(ctx, path, args)
	}
	data, err := os.ReadFile(entry)
	if err != nil {
		if err := c.run(ctx, path, args); err != nil {
			return err
		}
		keep(path, entry)
		if data, err = os.ReadFile(entry); err != nil {
			return nil // a cache that cannot be written only costs time
		}
	}
	if err := os.WriteFile(path, data, 0o644); err != nil {
		return err
	}

	// .ci/test removes files that are no longer used. The time is that of the disk, because the test's may be simulated.
	if written, err := os.Stat(path); err == nil {
		os.Chtimes(entry, written.ModTime(), written.ModTime())
	}
	return nil
}

func (c cache) run(ctx context.Context, path string, args []string) error {
	args = append([]string{"-nostdin", "-v", "error", "-y"}, args...)
	if said, err := exec.CommandContext(ctx, c.program, append(args, path)...).CombinedOutput(); err != nil {
		return fmt.Errorf("ffmpeg: %w: %s", err, bytes.TrimSpace(said))
	}
	return nil
}

// indirect matches arguments that make FFmpeg use more than the files that are arguments themselves.
var indirect = regexp.MustCompile(strings.Join([]string{
	`^concat(:|$)|\.(m3u8|mpd|idx)$`,                     // lists of files
	`^(hls|dash|segment|tee|-pass)$|%\d*d\.`,             // several outputs
	`://|(^|[=:|'])(/[\w.-]+/|[A-Z]:\\|testdata/)`,       // addresses and paths
	`\b(a?movie|subtitles|ass|(text|font)?file(name)?)=`, // filters that read a file
}, "|"))

// entry returns where the result of a call is kept, or false if the call may depend on something unknown.
func (c cache) entry(path string, args []string) (string, bool) {
	if c.dir == "" || indirect.MatchString(filepath.Base(path)) {
		return "", false
	}

	key := sha256.New()
	fmt.Fprintf(key, "%q %q", c.version, filepath.Ext(path))
	for _, arg := range args {
		info, err := os.Stat(arg)
		isFile := err == nil && info.Mode().IsRegular() && info.Size() <= maxSize
		if isFile {
			data, err := os.ReadFile(arg)
			if err != nil || bytes.HasPrefix(data, []byte("ffconcat")) {
				return "", false
			}
			arg = filepath.Base(arg) // an attachment keeps its name
			fmt.Fprintf(key, " %x", sha256.Sum256(data))
		}
		if indirect.MatchString(arg) {
			return "", false
		}
		fmt.Fprintf(key, " %q", arg)
	}
	return filepath.Join(c.dir, fmt.Sprintf("%x%s", key.Sum(nil), filepath.Ext(path))), true
}

// keep copies a file to its entry if it can. Other processes see all of it or nothing, also after a power cut. If two
// make the same file, the first wins: containers have random ids, and equal calls must give equal bytes.
func keep(path, entry string) {
	if info, err := os.Stat(path); err != nil || info.Size() > maxSize {
		return
	}
	data, err := os.ReadFile(path)
	if errors.Join(err, os.MkdirAll(filepath.Dir(entry), 0o777)) != nil {
		return
	}

	part, err := os.CreateTemp(filepath.Dir(entry), "part-")
	if err != nil {
		return
	}
	defer os.Remove(part.Name())
	_, err = part.Write(data)
	if errors.Join(err, part.Sync(), part.Close()) == nil {
		os.Link(part.Name(), entry)
	}
}
