package apitest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"testing"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/endpoint"
)

// Streams have one quality, one sound, and clips that say what they are of.
type Streams struct{}

// Open implements [httpapi.Streams].
func (Streams) Open(_ context.Context, item state.Media, part, burn string) (blobs.Reader, string, error) {
	if text, ok := playlistsOf[part]; ok {
		return inMemory{bytes.NewReader([]byte(strings.ReplaceAll(text, "v720.m3u8", "v720"+burn+".m3u8")))}, endpoint.PlaylistType, nil
	}
	refusals := map[string]error{
		"v720/6.m4s": errors.Join(errors.New("silence"), state.Errorf(state.Internal, "exit")),
		"v720/7.m4s": state.Errorf(state.NotMedia, "The film is damaged there."),
		"v720/8.m4s": errors.New("ffmpeg: exit status 1"), "v720/9.m4s": errors.ErrUnsupported,
	}
	if err := refusals[part]; err != nil {
		return nil, "", err
	}
	return inMemory{bytes.NewReader([]byte(part + " of " + item.Name))}, "video/mp4", nil
}

// Song implements [httpapi.Streams].
func (Streams) Song(_ context.Context, item state.Media, kilobits int, from float64) (blobs.Reader, error) {
	if item.Content.Kind != "audio" {
		return nil, errors.ErrUnsupported
	}
	return inMemory{bytes.NewReader(fmt.Appendf(nil, "%d kbit/s of %s from %g s", kilobits, item.Name, from))}, nil
}

var playlistsOf = map[string]string{
	endpoint.MasterPart: "#EXTM3U\n#EXT-X-MEDIA:TYPE=AUDIO,GROUP-ID=\"s\",NAME=\"One\",URI=\"a1.m3u8\"\n#EXT-X-STREAM-INF:BANDWIDTH=1,AUDIO=\"s\"\nv720.m3u8\n",
	"v720.m3u8":         "#EXTM3U\n#EXT-X-TARGETDURATION:4\n#EXT-X-MAP:URI=\"v720/init.mp4\"\n#EXTINF:4,\nv720/0.m4s\n#EXTINF:4,\r\nv720/1.m4s\r\n#EXT-X-ENDLIST\n",
}

type inMemory struct{ *bytes.Reader }

func (inMemory) Close() error { return nil }

// PlaylistURLs are those that a playlist names, as a player asks for them.
func PlaylistURLs(t testing.TB, playlist string, text []byte) (all []string) {
	t.Helper()
	at, err := url.Parse(playlist)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		_, tag, ok := strings.Cut(line, `URI="`)
		if tag, _, _ = strings.Cut(tag, `"`); !ok && !strings.HasPrefix(line, "#") {
			tag = strings.TrimSpace(line)
		}
		if tag == "" {
			continue
		}
		to, err := at.Parse(tag)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, to.String())
	}
	return all
}
