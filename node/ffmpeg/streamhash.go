package ffmpeg

import (
	"bytes"
	"context"
	"strings"

	"malla/node/media"
)

// StreamHash returns the hex SHA-256 of the encoded audio and video of the file at the absolute
// path. Files that differ only in tags and covers have the same hash. It reads the whole file but
// decodes nothing. Errors are as for [Runner.Probe].
func (r *Runner) StreamHash(ctx context.Context, path string, info media.Info) (string, error) {
	limits := r.readLimits(info.Size, Quick)
	var sum bytes.Buffer
	res, err := examine(ctx, path, limits, func() (outcome, error) {
		sum.Reset()
		return runChild(ctx, child{
			path: r.tools.FFmpeg, launch: r.tools.launch(),
			args: hashArgs(path, info), stdout: &sum, limits: limits,
		})
	})
	if err != nil {
		return "", probeFailure(err, path, res)
	}
	hash, ok := strings.CutPrefix(strings.TrimSpace(sum.String()), "SHA256=")
	if !res.ok || !ok {
		return "", unreadable(info.Container, path, res)
	}
	return hash, nil
}

// hashArgs returns the ffmpeg arguments that hash the packets. An upper-case V selects video
// without covers.
func hashArgs(path string, info media.Info) []string {
	args := append(quietArgs("error", 1), "-threads", "1")
	args = append(args, largeWAVArgs(info)...)
	args = append(args, guardArgs(info.Container, convertList)...)
	return append(args, "-i", "file:"+path, "-map", "0:V?", "-map", "0:a?", "-c", "copy", "-f", "hash", "-hash", "sha256", "-")
}
