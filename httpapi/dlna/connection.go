package dlna

import (
	"net/http"
	"strings"
)

// connectionActions are the actions of ConnectionManager:1 (section 2.4). There is only one
// permanent connection, because TVs fetch media themselves.
var connectionActions = []action{
	{"GetProtocolInfo", []string{"<Source string", "<Sink string"}, always("Source", sourceProtocols(), "Sink", "")},
	{"GetCurrentConnectionIDs", []string{"<ConnectionIDs string"}, always("ConnectionIDs", "0")},
	{"GetCurrentConnectionInfo", []string{
		"ConnectionID i4", "<RcsID i4", "<AVTransportID i4", "<ProtocolInfo string", "<PeerConnectionManager string",
		"<PeerConnectionID i4", "<Direction string", "<Status string",
	}, connectionInfo},
}

func connectionInfo(_ *Server, _ *http.Request, args arguments) ([]string, error) {
	const noSuchConnection = 706
	if strings.TrimSpace(args["ConnectionID"]) != "0" {
		return nil, &fault{noSuchConnection, "there is no such connection"}
	}
	return []string{
		"RcsID", "-1", "AVTransportID", "-1", "ProtocolInfo", "", "PeerConnectionManager", "", "PeerConnectionID", "-1",
		"Direction", "Output", "Status", "OK",
	}, nil
}

// sourceProtocols returns the protocolInfo list of all formats that may be served.
func sourceProtocols() string {
	var all []string
	for _, kind := range strings.Fields("audio/mpeg audio/mp4 audio/aac audio/flac audio/ogg audio/wav audio/x-ms-wma audio/vnd.dlna.adts " +
		"video/mp4 video/mpeg video/mp2t video/x-matroska video/x-mkv video/webm video/x-msvideo video/quicktime video/x-ms-wmv video/x-flv video/ogg video/3gpp image/jpeg") {
		all = append(all, "http-get:*:"+kind+":*")
	}
	return strings.Join(all, ",")
}
