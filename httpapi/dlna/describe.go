package dlna

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
)

// DeviceType is the UPnP device type of the server.
const DeviceType = "urn:schemas-upnp-org:device:MediaServer:1"

// A service is a UPnP service of the server.
type service struct {
	typeDomain string // domain in the service type
	idDomain   string // domain in the service ID
	name       string
	actions    []action
	evented    func(last uint64) []string // returns names and values of the evented variables, for the change at log index last
}

// An action is a SOAP method of a service. Each argument is written as "name type"; output
// arguments start with <.
type action struct {
	name string
	args []string
	do   func(*Server, *http.Request, arguments) ([]string, error)
}

// urn returns the service type.
func (s *service) urn() string { return "urn:" + s.typeDomain + ":service:" + s.name + ":1" }

var services = []*service{
	{"schemas-upnp-org", "upnp-org", directoryName, directoryActions, func(last uint64) []string {
		return []string{"SystemUpdateID", fmt.Sprint(uint32(last))}
	}},
	{"schemas-upnp-org", "upnp-org", "ConnectionManager", connectionActions, func(uint64) []string {
		return []string{"SourceProtocolInfo", sourceProtocols(), "SinkProtocolInfo", "", "CurrentConnectionIDs", "0"}
	}},
	{"microsoft.com", "microsoft.com", "X_MS_MediaReceiverRegistrar", registrarActions, func(uint64) []string {
		return []string{
			"AuthorizationGrantedUpdateID", "1", "AuthorizationDeniedUpdateID", "1", "ValidationSucceededUpdateID", "1",
			"ValidationRevokedUpdateID", "1",
		}
	}},
}

const directoryName = "ContentDirectory"

// Types returns the device and service types that TVs search for.
func Types() []string {
	all := []string{DeviceType}
	for _, s := range services {
		all = append(all, s.urn())
	}
	return all
}

func serviceOf(r *http.Request) *service {
	for _, s := range services {
		if s.name == r.PathValue("service") {
			return s
		}
	}
	return nil
}

// describe serves the device description (UPnP Device Architecture 1.0, section 2.1).
func (s *Server) describe(w http.ResponseWriter, _ *http.Request) {
	var list strings.Builder
	for _, one := range services {
		fmt.Fprintf(&list,
			"<service><serviceType>%s</serviceType><serviceId>urn:%s:serviceId:%s</serviceId><SCPDURL>/service/%[3]s/actions.xml</SCPDURL><controlURL>/service/%[3]s/control</controlURL><eventSubURL>/service/%[3]s/events</eventSubURL></service>",
			one.urn(), one.idDomain, one.name)
	}
	sendXML(w, http.StatusOK, `<root xmlns="urn:schemas-upnp-org:device-1-0"><specVersion><major>1</major><minor>0</minor></specVersion><device>`+
		"<deviceType>"+DeviceType+"</deviceType><friendlyName>"+escaped(s.name())+
		"</friendlyName><manufacturer>malla</manufacturer><modelName>malla</modelName><modelNumber>"+escaped(s.Version)+"</modelNumber><UDN>"+s.UUID+"</UDN>"+
		`<dlna:X_DLNADOC xmlns:dlna="urn:schemas-dlna-org:device-1-0">DMS-1.50</dlna:X_DLNADOC>`+
		`<sec:ProductCap xmlns:sec="http://www.sec.co.kr/dlna">smi,DCM10,getMediaInfo.sec,getCaptionInfo.sec</sec:ProductCap>`+
		"<iconList><icon><mimetype>image/png</mimetype><width>192</width><height>192</height><depth>24</depth><url>/icon.png</url></icon></iconList>"+
		"<serviceList>"+list.String()+"</serviceList></device></root>")
}

// name returns the server name that TVs display.
func (s *Server) name() string {
	view := s.View()
	shown := view.Televised()
	if shown.Playlist != nil {
		return "malla: " + shown.Playlist.Name
	}
	if len(shown.Owners) == 1 && !view.IsHousehold(shown.Owners[0]) {
		u, _ := view.User(shown.Owners[0])
		return "malla: " + u.Name
	}
	return "malla"
}

// describeService serves a service description (section 2.3).
func (s *Server) describeService(w http.ResponseWriter, r *http.Request) {
	of := serviceOf(r)
	if of == nil {
		http.NotFound(w, r)
		return
	}
	var actions, variables strings.Builder
	known := map[string]bool{}
	variable := func(name, kind, events string) {
		if !known[name] {
			known[name] = true
			fmt.Fprintf(&variables, `<stateVariable sendEvents="%s"><name>%s</name><dataType>%s</dataType>%s</stateVariable>`,
				events, name, kind, allowedValues[name])
		}
	}
	said := of.evented(0)
	for _, a := range of.actions {
		fmt.Fprintf(&actions, "<action><name>%s</name><argumentList>", a.name)
		for _, arg := range a.args {
			name, direction := strings.TrimPrefix(arg, "<"), "in"
			if name != arg {
				direction = "out"
			}
			name, kind, _ := strings.Cut(name, " ")
			related := cmp.Or(variableOf[name], "A_ARG_TYPE_"+name)
			fmt.Fprintf(&actions, "<argument><name>%s</name><direction>%s</direction><relatedStateVariable>%s</relatedStateVariable></argument>",
				name, direction, related)
			if slices.Contains(said, related) {
				variable(related, kind, "yes")
			} else {
				variable(related, kind, "no")
			}
		}
		actions.WriteString("</argumentList></action>")
	}
	for i := 0; i < len(said); i += 2 {
		variable(said[i], "ui4", "yes") // variables that no action refers to
	}
	sendXML(w, http.StatusOK, `<scpd xmlns="urn:schemas-upnp-org:service-1-0"><specVersion><major>1</major><minor>0</minor></specVersion><actionList>`+
		actions.String()+"</actionList><serviceStateTable>"+variables.String()+"</serviceStateTable></scpd>")
}

// variableOf maps arguments to their related state variables. Other arguments use A_ARG_TYPE_ and
// their own name.
var variableOf = map[string]string{
	"StartingIndex":         "A_ARG_TYPE_Index",
	"RequestedCount":        "A_ARG_TYPE_Count",
	"NumberReturned":        "A_ARG_TYPE_Count",
	"TotalMatches":          "A_ARG_TYPE_Count",
	"ContainerID":           "A_ARG_TYPE_ObjectID",
	"Id":                    "SystemUpdateID",
	"SearchCaps":            "SearchCapabilities",
	"SortCaps":              "SortCapabilities",
	"FeatureList":           "FeatureList",
	"Source":                "SourceProtocolInfo",
	"Sink":                  "SinkProtocolInfo",
	"ConnectionIDs":         "CurrentConnectionIDs",
	"PeerConnectionManager": "A_ARG_TYPE_ConnectionManager",
	"PeerConnectionID":      "A_ARG_TYPE_ConnectionID",
	"Status":                "A_ARG_TYPE_ConnectionStatus",
}

// allowedValues holds the allowed values of the state variables that are enumerations.
var allowedValues = map[string]string{
	"A_ARG_TYPE_BrowseFlag":       "<allowedValueList><allowedValue>BrowseMetadata</allowedValue><allowedValue>BrowseDirectChildren</allowedValue></allowedValueList>",
	"A_ARG_TYPE_Direction":        "<allowedValueList><allowedValue>Input</allowedValue><allowedValue>Output</allowedValue></allowedValueList>",
	"A_ARG_TYPE_ConnectionStatus": "<allowedValueList><allowedValue>OK</allowedValue><allowedValue>Unknown</allowedValue></allowedValueList>",
}
