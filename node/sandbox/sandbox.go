// Package sandbox confines programs such as FFmpeg to the files that they need, using Landlock and
// seccomp. The kernel denies them all other files, the network and other processes. This limits the
// damage from a vulnerability in a program that parses untrusted input.
package sandbox

// A Cell lists what a sandboxed program may use, in addition to what every program needs to run.
// Paths that do not exist are ignored.
type Cell struct {
	Programs []string // files and folders that may be read and executed
	Read     []string // files and folders that may be read; a link is followed only if its target path has no links
	Write    []string // files that may be read and written
	Own      string   // folder in which files may also be created and removed; empty: none
	Cards    bool     // whether GPUs may be used
	CUDA     bool     // whether NVIDIA's driver may start; it needs more than its devices
}
