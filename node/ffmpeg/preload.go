package ffmpeg

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
)

// preloadLibs lists libraries that make ffmpeg start faster when preloaded. Debian's ffmpeg takes 60 ms
// of CPU time to start, two thirds of it to look up 43,000 symbols in 214 libraries. Most are in
// these, which come last in the search order. With them in front it takes 49 ms, and only nine of
// 42,000 bindings change (to lapack's and libstdc++'s own copies of symbols that others have too).
var preloadLibs = []string{"libepoxy.so.0", "libcrypto.so.3", "librsvg-2.so.2", "liblapack.so.3", "libstdc++.so.6"}

// startEnv returns the environment that preloads those [preloadLibs] libraries that all programs load
// anyway, or nil.
func startEnv(ctx context.Context, programs ...string) []string {
	var paths []string
	for i, program := range programs {
		// This variable makes the dynamic linker list the libraries and exit. If it is not
		// supported, the program prints its version.
		out, err := queryChild(ctx, child{path: program, launch: launch{env: []string{"LD_TRACE_LOADED_OBJECTS=1"}, unsandboxed: true}}, "-version")
		if err != nil {
			return nil
		}
		loaded := preloadPaths(out)
		if i == 0 {
			paths = loaded
		}
		paths = slices.DeleteFunc(paths, func(p string) bool { return !slices.Contains(loaded, p) })
	}
	if len(paths) == 0 {
		return nil
	}
	return []string{"LD_PRELOAD=" + strings.Join(paths, ":")}
}

// preloadPaths picks the early libraries out of lines such as
// "libz.so.1 => /lib/libz.so.1 (0x00007f…)", in our order.
func preloadPaths(list string) []string {
	where := map[string]string{}
	for line := range strings.Lines(list) {
		words := strings.Fields(line)
		if len(words) == 4 && words[1] == "=>" && filepath.IsAbs(words[2]) && !strings.ContainsAny(words[2], ":$") {
			where[words[0]] = words[2]
		}
	}
	var paths []string
	for _, name := range preloadLibs {
		if path := where[name]; path != "" {
			paths = append(paths, path)
		}
	}
	return paths
}
