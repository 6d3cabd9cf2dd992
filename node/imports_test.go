package node

import (
	"fmt"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// mayImport: folder -> the folders of malla that its code may import. Tests may
// import more. A new arrow is a decision to argue for in its commit.
var mayImport = map[string][]string{
	"":                      {"node", "node/awake", "node/cli", "httpapi/cli"}, // main; node for Conversions and LocalURL
	"node/input":            {"node/input/sparse", "node/input/arriving", "node/ffmpeg", "node/media", "blobs", "blobs/inplace", "cluster/state"},
	"node/probe":            {"node/input", "node/input/arriving", "node/ffmpeg", "node/media", "blobs", "cluster/state"},
	"node/filecheck":        {"node/convert/damage", "node/ffmpeg", "httpapi/api"}, // api for the form of a result
	"node/localfiles":       {"node/input/localfiles"},                             // an alias for other programs
	"node/input/arriving":   {"blobs", "cluster/state"},
	"node/input/localfiles": {"blobs", "blobs/files", "blobs/inplace", "cluster/state", "node/library"}, // library for names
	"node":                  {"node/convert/ladder", "node/cards", "node/probe", "node/input/arriving", "node/input/localfiles", "node/rules", "node/space", "node/webhooks", "httpapi/api", "httpapi/auth", "node/joining", "cluster/joincode", "node/ingest", "node/intros", "node/organizer", "node/cuesheet", "node/metadata", "node/lockout", "node/offline", "node/uploads", "node/library", "node/library/naming", "node/writeback", "node/folders", "httpapi/dlna", "httpapi/jellyfin", "node/ssdp", "blobs/inplace", "node/previews", "node/stream", "node/convert/worker", "node/ffmpeg", "node/media", "node/certs", "cluster", "cluster/spill", "cluster/state", "cluster/raftlog", "cluster/schedule", "cluster/transport", "blobs", "blobs/disk", "blobs/upload", "blobs/replica", "httpapi", "httpapi/backup", "web", "cluster/cgroup", "blobs/files", "cluster/tracing", "node/convert", "node/convert/encode", "node/convert/spec", "node/helper", "node/helper/*", "httpapi/problem", "httpapi/checks", "httpapi/settings", "node/filecheck", "node/input"},
	"node/cli":              {"node/doctor", "node", "node/awake", "node/input/localfiles", "node/demo", "cluster/cgroup", "httpapi/cli", "httpapi/cli/screen", "httpapi/api", "blobs", "blobs/files", "cluster/state"}, // httpapi/cli for what all commands share; the rest for temporary nodes
	"node/library/catalog":  {"cluster/state", "blobs", "node/library/classify", "node/library/naming", "node/library/sidecar"},
	"node/library/sidecar":  {"node/media"}, // for texts in old encodings
	"node/pipeline":         {"cluster/state"},
	"node/library/naming":   {},
	"node/library/classify": {"node/library/naming", "cluster/state", "blobs"},                                                                                                                                                                                             // blobs only for Ref
	"node/library":          {"cluster/state", "blobs", "blobs/files", "node/library/sidecar", "node/library/naming", "node/library/classify", "node/media", "node/library/catalog"},                                                                                       // media for which subtitles are text; what a user may do, for all protocols: nothing of them
	"node/filefilter":       {"node/library/classify"},                                                                                                                                                                                                                     // what of a folder belongs into a library, for commands and nodes
	"httpapi/dlna":          {"node/library", "node/library/sidecar", "node/library/naming", "cluster/state", "blobs", "node/library/catalog"},                                                                                                                             // it serves the bytes itself: televisions do not come to httpapi
	"node/library/m3u":      {"node/library", "node/library/classify", "node/media", "cluster/state"},                                                                                                                                                                      // the first of the ways to it
	"node/ingest":           {"node/input", "node/probe", "blobs", "cluster/state", "node/ffmpeg", "node/media", "node/library", "node/library/classify", "node/library/sidecar", "node/library/catalog", "node/convert/encode", "node/convert/plan", "node/convert/spec"}, // library and classify for what a folder tells, texts for .nfo files
	"node/organizer":        {"cluster/state", "node/library", "node/library/naming", "node/library/sidecar", "blobs", "node/library/catalog", "node/library/classify", "node/pipeline"},
	"node/rules": {"node/convert/worker", "node/probe", "cluster/state", "node/library", "node/convert", "node/pipeline", "node/originals",
		"node/convert/note", "node/convert/plan", "node/convert/replace", "node/convert/proof",
		"node/convert/spec", "node/convert/visual", "node/media"}, // to judge replacements
	"node/space": {"cluster/state", "httpapi/api", "node/library", "node/media", "node/rules",
		"node/convert/replace", "node/folders", "node/originals"}, // for their reasons
	"node/webhooks":     {"cluster/state", "node/pipeline", "httpapi/api"}, // api for the form of events
	"httpapi/webhooks":  withRoutes("node/webhooks"),                       // for which addresses are allowed
	"node/uploads":      {"blobs", "blobs/upload", "cluster/state"},
	"node/cuesheet":     {"blobs", "cluster/state", "node/library", "node/library/sidecar", "node/media", "node/pipeline"}, // library for names of files, media for the tags in one
	"node/folders":      {"blobs", "blobs/files", "blobs/inplace", "cluster/state", "node/filefilter", "node/media", "node/originals"},
	"node/originals":    {"blobs/files"},
	"node/joining":      {"cluster/joincode", "cluster/state", "cluster/transport", "blobs/files", "httpapi/auth"},
	"cluster/joincode":  {},
	"node/lockout":      {"httpapi/auth"},
	"node/offline":      {"cluster/state", "blobs", "blobs/files"},
	"node/writeback":    {"cluster/state"},
	"node/metadata":     {"blobs", "cluster/state", "node/library", "node/library/naming", "node/library/sidecar", "node/previews", "node/library/catalog", "node/pipeline"},
	"node/previews":     {"node/input", "blobs", "cluster/state", "node/ffmpeg", "node/media", "node/library", "node/pipeline", "node/convert/plan", "node/ffmpeg/tonemap"}, // library for whose picture a file beside them is
	"node/intros":       {"node/input", "blobs", "cluster/state", "node/ffmpeg", "node/media", "node/library", "node/library/naming", "node/previews", "node/library/catalog", "node/pipeline"},
	"node/mpegts":       {},             // a form of files
	"node/ssdp":         {},             // a way to be found in a network
	"node/input/sparse": {"node/media"}, // only for Span
	"node/awake":        {},             // what the systems can do against idle sleep
	"node/certs":        {"cluster/state"},
	"node/ffmpeg":       {"node/media", "cluster/cgroup", "node/sandbox"},
	"node/media":        {}, // what is in a file, for whoever has its bytes
	"node/nodetest":     {"node", "httpapi", "httpapi/auth", "cluster", "cluster/state", "cluster/transport", "node/ffmpeg/ffmpegtest", "node/folders", "blobs/inplace", "node/ports", "node/nodetest/logfile", "node/nodetest/mediacache", "node/nodetest/poll", "node/nodetest/ramdir", "node/nodetest/simnet"},
	"httpapi": withRoutes("httpapi/*", "cluster/joincode", "blobs/files", "blobs/upload", "web", "cluster/tracing",
		"node/organizer", "node/uploads", "node/lockout", "node/writeback"), // node/ for programs that have no node; web for texts that go packed and the page of a link
	"httpapi/endpoint": {"httpapi/api", "httpapi/auth", "httpapi/openapi", "httpapi/transfer",
		"node/library", "node/library/sidecar", "cluster/state", "blobs"},
	"httpapi/playback":  withRoutes("httpapi/items", "cluster/tracing", "node/media"), // media for the files of a ladder
	"httpapi/uploads":   withRoutes("httpapi/items", "httpapi/nodes", "blobs/upload", "node/uploads"),
	"httpapi/library":   withRoutes("httpapi/items", "node/library/m3u"),
	"httpapi/sharing":   withRoutes("httpapi/podcast", "httpapi/links", "node/media"), // for the addresses of a link
	"httpapi/audit":     withRoutes("httpapi/settings"),
	"httpapi/sources":   withRoutes("httpapi/nodes"),
	"httpapi/zones":     withRoutes("httpapi/nodes", "httpapi/items"),
	"httpapi/events":    withRoutes("httpapi/items", "httpapi/jobs", "httpapi/nodes", "node/uploads"),
	"httpapi/jobs":      withRoutes("node/convert/note", "node/space"), // note for which notes are flaws
	"httpapi/accounts":  withRoutes(),
	"httpapi/nodes":     withRoutes("cluster/joincode"),
	"httpapi/subsonic":  withRoutes("node/media"), // for which subtitles are text
	"httpapi/jellyfin":  withRoutes("node/media"),
	"httpapi/links":     withRoutes("web", "node/media"), // for the page of a link, and the files of a ladder
	"httpapi/podcast":   withRoutes("httpapi/links"),
	"httpapi/api":       {"cluster/state", "blobs", "blobs/files"}, // no server code: state for Limit and errors, blobs for Ref, files for names
	"httpapi/auth":      {"cluster/state", "cluster/cgroup"},
	"httpapi/openapi":   {},
	"httpapi/s3/s3test": {"httpapi/api"},
	"httpapi/apitest": withRoutes("httpapi", "httpapi/links", "httpapi/s3", "httpapi/s3/s3test", "blobs/upload",
		"cluster/joincode", "node/writeback", "node/space"),
	"httpapi/transfer": {"httpapi/api", "httpapi/auth", "cluster/state", "blobs"},
	"httpapi/problem":  {"httpapi/api", "httpapi/auth", "cluster/state", "blobs", "blobs/upload"}, // for their errors
	"httpapi/backup":   {"blobs"},                                                                 // only for Ref and ChunkSize
	"httpapi/migrate":  {"cluster/state"},                                                         // only for names without case and accents
	"httpapi/cli": {"httpapi/api", "httpapi/auth", "httpapi/cli/*", "httpapi/backup", "httpapi/migrate", "blobs", "blobs/files", "node/originals",
		"node/library",                       // for names that all systems take
		"cluster/state", "cluster/joincode"}, // auth only for CheckPassword, blobs for Ref, state for NormalizePath
	"cluster":                 {"cluster/state", "cluster/raftlog", "cluster/transport", "cluster/cgroup", "blobs/files"},
	"cluster/spill":           {"blobs/files"},
	"cluster/raftlog":         {"blobs/files", "cluster/cgroup"},
	"cluster/schedule":        {"cluster/state"},
	"cluster/state":           {"blobs", "cluster/memdb", "cluster/quickjson"}, // blobs only for Ref and Blob
	"cluster/memdb":           {},
	"cluster/memdb/memdbtest": {"cluster/memdb"},
	"cluster/quickjson":       {},
	"cluster/transport":       {"blobs/files", "cluster/tracing"},
	"blobs":                   {"blobs/files"},
	"blobs/disk":              {"blobs", "blobs/files"},
	"blobs/upload":            {"blobs", "blobs/files"},
	"blobs/replica":           {"blobs"},
	"blobs/inplace":           {"blobs"},
	"blobs/blobstest":         {"blobs"},
	"web":                     {},
	"blobs/files":             {}, // what the systems do differently with files
	"node/sandbox":            {}, // what the systems can do to keep a program to its files
	"cluster/cgroup":          {}, // what a process may use of a machine, for whoever shares it out
	"cluster/tracing":         {}, // the id of a request, for whoever passes it on
	"tools":                   {"httpapi", "tools"},
	// waits until the mesh has today's level after an upgrade; blobs only for ChunkSize
	"node/tools/chaos":      {"httpapi", "httpapi/api", "tools", "cluster/state", "blobs"},
	"examples/rest/webhook": {"httpapi/api", "tools"},
	// makes a state that no number of requests makes in time
	"node/tools/bench": {"httpapi", "httpapi/api", "tools", "node/ffmpeg", "node/ports", "node/process", "cluster", "cluster/state", "blobs",
		"httpapi/cli/shrink",
		"node/convert/encode", "node/convert/proof", "node/convert/spec", "node/convert/visual", "cluster/joincode", "node/helper", "node/helper/wire",
		"httpapi/cli/checked", "httpapi/cli/local"},
	// blobs only for ChunkSize
	"node/tools/sender": {"httpapi", "httpapi/api", "httpapi/s3/s3test", "blobs"},

	// None of these may import one that follows it.
	"node/ffmpeg/tonemap":  {"node/ffmpeg", "node/media"},
	"node/subtitles":       {"node/ffmpeg", "node/media"},
	"node/convert/note":    {},
	"node/convert/visual":  {},
	"node/convert/spec":    {"node/convert/visual", "node/ffmpeg", "node/media"},
	"node/convert/plan":    {"node/convert/visual", "node/convert/spec", "node/convert/note", "node/ffmpeg/tonemap", "node/ffmpeg", "node/media"},
	"node/convert/replace": {"node/convert/plan", "node/convert/spec", "node/convert/note", "node/media"},
	"node/convert/damage":  {"node/convert/note", "node/ffmpeg", "node/media"},
	"node/convert/check":   {"node/convert/damage", "node/convert/plan", "node/convert/spec", "node/convert/note", "node/ffmpeg", "node/media"},
	"node/convert/proof":   {"node/convert/visual", "node/ffmpeg", "node/media"},
	"node/hls":             {"node/subtitles", "node/media"},
	"node/convert/ladder":  {"node/hls", "node/subtitles", "node/convert/plan", "node/ffmpeg", "node/media"},
	"node/convert/encode": {"node/convert/ladder", "node/convert/visual", "node/convert/proof", "node/convert/check", "node/convert/damage", "node/convert/plan", "node/convert/spec", "node/convert/note",
		"node/subtitles", "node/ffmpeg/tonemap", "node/ffmpeg", "node/media"},
	"node/convert/survey": {"node/convert/encode", "node/convert/replace", "node/convert/plan", "node/convert/spec",
		"node/ffmpeg", "node/media", "cluster/cgroup"},
	"node/convert/worker": {"node/convert/ladder", "node/input", "node/convert/proof", "node/convert/visual", // for the verdict on a replacement
		"node/convert", "node/convert/encode", "node/convert/damage", "node/convert/plan", "node/convert/spec", "node/convert/note",
		"node/ffmpeg", "node/media", "node/input/arriving", "blobs", "blobs/files", "cluster/schedule", "cluster/state", "cluster/tracing"},
	"node/convert": {"node/input", "node/probe", "httpapi/api", // for the form of a dry run
		"node/library/sidecar", // for subtitle files
		"node/convert/replace",
		"node/convert/encode", "node/convert/plan", "node/convert/spec", "node/convert/note", "node/ffmpeg", "node/media",
		"blobs", "cluster/schedule", "cluster/state", "cluster/tracing"}, // blobs only for Ref
	"node/stream/transcode": {"node/convert/encode", "node/convert/plan", "node/convert/spec",
		"node/subtitles", "node/ffmpeg/tonemap", "node/ffmpeg", "node/media"},
	"node/stream": {"node/hls", "node/input", "node/stream/transcode", "node/subtitles", "node/ffmpeg", "node/media", "node/mpegts",
		"blobs", "blobs/files", "cluster/state", "cluster/tracing"},
	"node/cards": {"node/stream/transcode", "node/convert/encode", "node/convert/plan", "node/convert/spec",
		"node/ffmpeg/tonemap", "node/ffmpeg", "node/media", "httpapi/api"}, // api for the form of the results
	"node/doctor": {"node/cards", "node/convert/encode", "node/convert/spec", "node/ffmpeg", "httpapi/api", "blobs/files", "cluster/cgroup"},

	// Convert-only nodes, and the side of their hosts. A helper needs state only for IDs and levels.
	"node/helper/wire": {"httpapi/api", "node/convert/encode", "node/convert/note", "node/convert/plan", "node/convert/spec", "node/ffmpeg", "node/media",
		"blobs", "cluster/joincode", "cluster/state", "cluster/transport"},
	"node/helper": {"httpapi/api", "node/input", "node/helper/wire", "node/convert/encode", "node/convert/plan", "node/ffmpeg", "node/media",
		"blobs", "cluster/joincode", "blobs/files", "cluster/state", "cluster/transport"},
	"node/helper/host": {"httpapi/api", "node/input", "node/helper/wire", "node/convert/worker", "node/convert/encode", "node/convert/plan", "node/ffmpeg", "node/media",
		"httpapi/auth", "cluster/joincode", "blobs/files", "cluster/state", "cluster/transport"},
	// These are for tests.
	"node/media/mediatest":                {"node/media"},
	"node/convert/spec/spectest":          {"node/convert/spec"},
	"node/subtitles/subtitlestest":        {"node/subtitles"},
	"node/ingest/ingesttest":              {"blobs", "cluster/state", "node/ffmpeg/ffmpegtest"},
	"node/stream/transcode/transcodetest": {"node/media", "node/stream/transcode", "node/ffmpeg", "node/ffmpeg/ffmpegtest", "node/media/mediatest"},

	"node/tools/mesh": {"httpapi", "tools", "node/ports", "node/process"},
	"node/demo":       {"httpapi/api", "httpapi/cli/screen", "node/ffmpeg", "node/media", "node/ports", "node/process", "blobs/files", "cluster/cgroup"}, // a client of its nodes

	// The engines of commands, and what they share. None imports httpapi/cli, and only shrink another engine.
	"httpapi/cli/transcode": {"httpapi/api", "httpapi/cli/console", "httpapi/cli/exit", "httpapi/cli/local", "httpapi/cli/outcome", "httpapi/cli/screen",
		"blobs/files", "node/filefilter", "node/library/sidecar", "node/media"}, // sidecar for the names of subtitle files, media for earlier results
	"httpapi/cli/sync": {"httpapi/api", "httpapi/cli/console", "httpapi/cli/exit", "httpapi/cli/fileref", "httpapi/cli/local", "httpapi/cli/screen",
		"httpapi/migrate", "blobs/files", "cluster/state", "node/filefilter", "node/library"},
	"httpapi/cli/shrink": {"httpapi/api", "httpapi/cli/checked", "httpapi/cli/console", "httpapi/cli/exit", "httpapi/cli/local", "httpapi/cli/outcome",
		"httpapi/cli/screen", "httpapi/cli/transcode", "blobs/files", "node/filefilter", "node/library/classify", "node/originals",
		"node/convert/replace", "node/convert/spec", "node/convert/survey"}, // it orders and explains the work without uploading a film
	"httpapi/cli/check": {"httpapi/api", "httpapi/cli/checked", "httpapi/cli/console", "httpapi/cli/exit", "httpapi/cli/local", "httpapi/cli/screen",
		"cluster/cgroup", "node/filecheck", "node/filefilter", "node/media"}, // it decodes without a node
	"httpapi/cli/checked": {"httpapi/api", "httpapi/cli/local"},
	"httpapi/cli/outcome": {"httpapi/api", "httpapi/cli/console", "httpapi/cli/local", "httpapi/cli/screen", "blobs/files"},
	"httpapi/cli/fileref": {"httpapi/api", "httpapi/cli/screen", "blobs/files", "cluster/state", "node/library"},
	"httpapi/cli/exit":    {"httpapi/api", "httpapi/cli/screen"},
	"httpapi/cli/console": {"httpapi/cli/screen"},
	"httpapi/cli/local":   {},
	"httpapi/cli/screen":  {"httpapi/api"},

	"node/tools/screenshots":         {"httpapi", "httpapi/api", "tools", "web"},                                  // shows the page with more nodes than a machine runs
	"cluster/testdata/member":        {"cluster", "cluster/spill", "cluster/state", "cluster/transport", "blobs"}, // a program of a test; blobs only for Ref and Blob
	"node/ffmpeg/ffmpegtest":         {"node/ffmpeg", "node/media", "node/media/mediatest", "node/nodetest/mediacache", "node/nodetest/suite", "blobs/files"},
	"node/convert/plan/plantest":     {"node/media"},
	"node/intros/introstest":         {"node/ffmpeg", "node/ffmpeg/ffmpegtest"},
	"node/nodetest/mediacache":       {"node/nodetest/repo"},
	"node/nodetest/suite":            {"node/nodetest/repo"},
	"node/tools/testmedia":           {"node/nodetest/mediacache"},
	"node/nodetest/mount":            {"node/nodetest/suite"},
	"node/nodetest/poll":             {"node/nodetest/simnet"},
	"node/nodetest/webdriver":        {"node/ports", "node/nodetest/group"},
	"cluster/testdata/next/member":   {"cluster/state"},
	"cluster/testdata/next/state":    {"cluster/memdb"},
	"node/tools/chaos/testdata":      {"cluster/state"},
	"cluster/state/statetest":        {"cluster/state"}, // for tests
	"cluster/state/testdata/release": {"cluster/state"}, // likewise
}

// mediaLayers lists the packages below node/media, from the lowest layer up. Each may import node/media and those
// of lower layers, and nothing else of malla. Any other folder that may import node/media may import them too.
var mediaLayers = [][]string{
	{"internal/binio", "charset", "subtitle", "internal/mediatest"},
	{"internal/demux", "tagmap"},
	{"ffprobe"},
	{"artwork", "videocodec", "dynamichdr"},
	{"id3"},
	{"ape"},
	{"mpegaudio", "xiph", "riff", "asf"},
	{"mp4", "matroska", "mpeg"},
	{"mediafile", "indexer"},
}

// mediaImports returns what a package below node/media may import. ok is false for any other folder.
func mediaImports(folder string) (allowed []string, ok bool) {
	name, below := strings.CutPrefix(folder, "node/media/")
	allowed = []string{"node/media"}
	for _, layer := range mediaLayers {
		if below && slices.Contains(layer, name) {
			return allowed, true
		}
		for _, lower := range layer {
			allowed = append(allowed, "node/media/"+lower)
		}
	}
	return nil, false
}

// withRoutes is what every package with routes may import, and more. A package below httpapi that needs no more has no
// entry in the map. None may import httpapi itself.
func withRoutes(more ...string) []string {
	return append(more, "httpapi/endpoint", "httpapi/problem", "httpapi/transfer", "httpapi/api", "httpapi/auth", "httpapi/openapi",
		"node/library", "node/library/catalog", "node/library/naming", "node/library/sidecar", "cluster/state", "blobs")
}

// onlyIn: library -> the folders that alone may import it.
var onlyIn = map[string][]string{
	"github.com/hashicorp/raft":                  {"cluster", "cluster/raftlog"},
	"github.com/hashicorp/raft-boltdb/v2":        {"cluster/raftlog"},
	"github.com/hashicorp/memberlist":            {"cluster"},
	"github.com/julienschmidt/httprouter":        {"httpapi"},
	"github.com/golang-jwt/jwt/v5":               {"httpapi/auth"},
	"github.com/google/jsonschema-go/jsonschema": {"httpapi/openapi", "httpapi/apitest"},
	"github.com/pquerna/otp":                     {"httpapi/auth"},
	"github.com/coreos/go-oidc/v3/oidc":          {"httpapi/auth"},
	"golang.org/x/oauth2":                        {"httpapi/auth"},
	"code.dny.dev/ssrf":                          {"node/webhooks"},
	"github.com/Eyevinn/mp4ff/mp4":               {"node/stream", "node/hls"}, // for writing; node/media/mp4 reads
	"github.com/coder/websocket":                 {"httpapi/jellyfin", "node/helper/wire"},
	"github.com/cenkalti/backoff/v7":             {"blobs/retry"},
	"github.com/tidwall/btree":                   {"cluster/memdb", "node/library/catalog"},
	"github.com/caddyserver/certmagic":           {"node/certs"},
	"github.com/alecthomas/kong":                 {"", "httpapi/cli", "node/cli"}, // main and the commands
	"github.com/sabhiram/go-gitignore":           {"node/filefilter"},
	"github.com/fsnotify/fsnotify":               {"node/folders"},
	"github.com/schollz/progressbar/v3":          {"httpapi/cli/console", "httpapi/cli/sync"},
	"go.opentelemetry.io/otel":                   {"cluster/tracing", "node/cli"},
}

func TestImports(t *testing.T) {
	fset := token.NewFileSet()
	err := filepath.WalkDir("..", func(file string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && (strings.HasPrefix(d.Name(), ".") && d.Name() != ".." || d.Name() == "data" || d.Name() == "e2e") {
			return filepath.SkipDir
		}
		if !strings.HasSuffix(file, ".go") || strings.HasSuffix(file, "_test.go") {
			return nil
		}
		rel, err := filepath.Rel("..", file)
		if err != nil {
			return err
		}
		from := strings.TrimSuffix(path.Dir(filepath.ToSlash(rel)), ".")
		f, err := parser.ParseFile(fset, file, nil, parser.ImportsOnly)
		if err != nil {
			return err
		}
		for _, imp := range f.Imports {
			target, _ := strconv.Unquote(imp.Path.Value)
			if why := refuse(from, target); why != "" {
				t.Errorf("%s imports %s: %s", rel, target, why)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// isTool tells whether the folder is no part of the program malla.
func isTool(folder string) bool {
	return strings.HasPrefix(folder, "examples/") || strings.HasPrefix(folder, "node/tools/")
}

// makeTestMedia lists the helpers of tests that run FFmpeg themselves.
var makeTestMedia = []string{"node/ffmpeg/ffmpegtest", "node/intros/introstest"}

// refuse returns why the folder may not import the target, or "".
func refuse(from, target string) string {
	if target == "os/exec" && from != "node/ffmpeg" && from != "cluster/raftlog" && from != "httpapi/cli" && from != "node/process" &&
		from != "httpapi/cli/shrink" && from != "node/demo" && from != "node/awake" &&
		!slices.Contains(makeTestMedia, from) && !isTool(from) && !strings.HasPrefix(from, "node/nodetest") {
		return "only node/ffmpeg starts processes, node/process and node/demo those of a demo, node/awake the system's inhibitor, " +
			"cluster/raftlog one of its own to read a log that may be damaged, and commands the programs that their user names"
	}
	if only, listed := onlyIn[target]; listed {
		if !slices.Contains(only, from) {
			return fmt.Sprintf("only %q may", only)
		}
		return ""
	}
	ours, isOurs := strings.CutPrefix(target, "malla/")
	if !isOurs || ours == "blobs/retry" { // for every package
		return ""
	}
	rule := from
	if isTool(from) {
		if mayImport[from] == nil {
			rule = "tools"
		}
		if isTool(ours) {
			ours = "tools"
		}
	}
	allowed, known := mayImport[rule]
	if !known && path.Dir(from) == "httpapi" {
		allowed, known = withRoutes(), true
	}
	if !known {
		allowed, known = mediaImports(from)
	} else if path.Dir(ours) == "node/media" {
		ours = "node/media"
	}
	switch {
	case !known:
		return "the folder is not in the map of node/imports_test.go"
	case !slices.Contains(allowed, ours) && !slices.Contains(allowed, path.Dir(ours)+"/*"):
		return "that arrow is not in the map of node/imports_test.go"
	}
	return ""
}

// Folders directly below node have no cycles, whichever of their packages import each other.
func TestImportsOfFoldersHaveNoCycles(t *testing.T) {
	top := func(folder string) string { return strings.Join(strings.SplitN(folder+"/", "/", 3)[:2], "/") }
	arrows := map[string][]string{}
	for from, targets := range mayImport {
		forTests := strings.HasSuffix(from, "test") || isTool(from) || top(from) == "node/nodetest"
		for _, to := range targets {
			if strings.HasPrefix(to, "node/") && top(to) != top(from) && !forTests {
				arrows[top(from)] = append(arrows[top(from)], top(to))
			}
		}
	}
	var follow func(way []string)
	follow = func(way []string) {
		for _, next := range arrows[way[len(way)-1]] {
			if next == way[0] {
				t.Fatalf("got the cycle %v, want none", append(way, next))
			}
			if !slices.Contains(way, next) {
				follow(append(slices.Clip(way), next))
			}
		}
	}
	for folder := range arrows {
		follow([]string{folder})
	}
}

// Only node/input links stored or served bytes, or makes files with holes.
func TestImportsLeaveLinksAndHolesToInput(t *testing.T) {
	for from, targets := range mayImport {
		if from != "node/input" && slices.Contains(targets, "node/input/sparse") {
			t.Errorf("%s may import node/input/sparse, want only node/input to", from)
		}
	}
	links := regexp.MustCompile(`\.(ServedPath|LinkChunk)\(`)
	err := filepath.WalkDir(".", func(file string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(file, ".go") || strings.HasSuffix(file, "_test.go") {
			return err
		}
		text, err := os.ReadFile(file)
		if links.Match(text) && filepath.Dir(file) != "input" {
			t.Errorf("%s links bytes itself, want it to use node/input", file)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestDesignListsEveryFileAndFolder(t *testing.T) {
	design, err := os.ReadFile("DESIGN.md")
	entries, unread := os.ReadDir(".")
	if err != nil || unread != nil {
		t.Fatal(err, unread)
	}
	for _, e := range entries {
		name := e.Name()
		if e.IsDir() {
			name += "/"
		} else if !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			continue
		}
		if !strings.Contains(string(design), "`"+name+"`") {
			t.Errorf("DESIGN.md does not list %s", name)
		}
	}
}
