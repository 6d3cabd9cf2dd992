package ffmpeg

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"malla/node/sandbox"
)

// runSandboxed calls run on a sandboxed thread. That thread, and the child that run starts, can access
// only the files named in the child's arguments.
func (c child) runSandboxed(run func()) error {
	cell := c.sandboxRules()
	for _, path := range cell.Write { // the child may write to files but not create them
		if f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY, 0o666); err == nil {
			f.Close()
		}
	}
	return cell.Do(run)
}

// sandboxRules returns what the child may access. All file arguments begin with "file:", or ffmpeg would
// guess a protocol. Those after -i or -attach are inputs; the rest are outputs.
func (c child) sandboxRules() sandbox.Cell {
	cell := sandbox.Cell{Programs: programPaths(c.path), Read: slices.Clone(c.reads), Cards: c.usesGPU} // a feeder shares reads
	if c.usesGPU {
		cell.Programs = append(cell.Programs, driverFolders()...)
		cell.CUDA = slices.ContainsFunc(c.args, func(arg string) bool { return arg == cuda.hwaccel || strings.HasSuffix(arg, "_"+nvenc.suffix) })
	}
	switch {
	case c.own:
		cell.Own = c.dir
	case c.dir != "":
		cell.Read = append([]string{c.dir}, cell.Read...)
	}
	for i, arg := range c.args {
		names, ok := strings.CutPrefix(strings.TrimPrefix(arg, "concat:"), "file:")
		if !ok {
			continue
		}
		input := i > 0 && (c.args[i-1] == "-i" || c.args[i-1] == "-attach")
		for name := range strings.SplitSeq(names, "|file:") {
			switch {
			case !input && filepath.IsAbs(name):
				cell.Write = append(cell.Write, name)
			case !input:
				cell.Write = append(cell.Write, filepath.Join(c.dir, name))
			case filepath.IsAbs(name): // relative paths are in its working directory
				cell.Read = append(cell.Read, name)
			default: // unless they are links to a served file
				if _, err := os.Readlink(filepath.Join(c.dir, name)); err == nil {
					cell.Read = append(cell.Read, filepath.Join(c.dir, name))
				}
			}
		}
	}
	return cell
}

// programPaths returns the paths of a program and its bundled libraries, in case they are outside the
// system directories.
func programPaths(program string) []string {
	if real, err := filepath.EvalSymlinks(program); err == nil {
		program = real
	}
	around := filepath.Dir(filepath.Dir(program))
	return []string{program, filepath.Join(around, "lib"), filepath.Join(around, "lib64")}
}

// checkSandbox returns the reason why the programs cannot run in the sandbox, or nil.
func checkSandbox(ctx context.Context, t Tools) error {
	if err := sandbox.Check(); err != nil {
		return err
	}
	for _, program := range []string{t.FFmpeg, t.FFprobe} {
		if _, err := queryChild(ctx, child{path: program}, "-version"); err != nil {
			return err
		}
	}
	return nil
}
