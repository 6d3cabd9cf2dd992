package dlna

import (
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"

	"malla/cluster/state"
)

// arguments holds the arguments of a SOAP call, by name.
type arguments map[string]string

// object returns an object ID argument. It defaults to the root, whose ID Samsung TVs omit.
func (a arguments) object(name string) string { return cmp.Or(a[name], rootID) }

// number returns a required numeric argument.
func (a arguments) number(name string) (int, error) {
	n, err := strconv.ParseUint(strings.TrimSpace(a[name]), 10, 31)
	if err != nil {
		return 0, &fault{invalidArguments, name + " must be a number"}
	}
	return int(n), nil
}

// A fault is a UPnP error.
type fault struct {
	code int
	text string
}

func (f *fault) Error() string { return f.text }

// UPnP error codes (UPnP Device Architecture 1.0, section 3.2.2; ContentDirectory:1, section 2.7).
const (
	invalidAction    = 401
	invalidArguments = 402
	actionFailed     = 501
	noSuchObject     = 701
)

const maxCall = 64 << 10 // bytes

// control handles a SOAP call.
func (s *Server) control(w http.ResponseWriter, r *http.Request) {
	of := serviceOf(r)
	if of == nil {
		http.NotFound(w, r)
		return
	}
	name, args, err := readCall(http.MaxBytesReader(w, r.Body, maxCall))
	if err != nil {
		http.Error(w, "invalid request: "+err.Error(), http.StatusBadRequest)
		return
	}
	answer, err := s.call(of, name, r, args)
	if err != nil {
		f := faultOf(err)
		if f.code == actionFailed {
			s.Logger.Warn("DLNA request failed", "action", name, "err", err)
		}
		sendXML(w, http.StatusInternalServerError, enveloped("<s:Fault><faultcode>s:Client</faultcode><faultstring>UPnPError</faultstring><detail>"+
			fmt.Sprintf(`<UPnPError xmlns="urn:schemas-upnp-org:control-1-0"><errorCode>%d</errorCode><errorDescription>%s</errorDescription></UPnPError>`,
				f.code, escaped(f.text))+"</detail></s:Fault>"))
		return
	}
	var body strings.Builder
	fmt.Fprintf(&body, `<u:%sResponse xmlns:u="%s">`, name, of.urn())
	for i := 0; i+1 < len(answer); i += 2 {
		fmt.Fprintf(&body, "<%s>%s</%[1]s>", answer[i], escaped(answer[i+1]))
	}
	fmt.Fprintf(&body, "</u:%sResponse>", name)
	w.Header().Set("Ext", "")
	sendXML(w, http.StatusOK, enveloped(body.String()))
}

func (s *Server) call(of *service, name string, r *http.Request, args arguments) ([]string, error) {
	for _, a := range of.actions {
		if a.name == name {
			return a.do(s, r, args)
		}
	}
	return nil, &fault{invalidAction, "there is no such action"}
}

func faultOf(err error) *fault {
	var f *fault
	var refusal *state.Error
	switch {
	case errors.As(err, &f):
		return f
	case errors.Is(err, state.ErrNotFound):
		return &fault{noSuchObject, "there is no such item in the library"}
	case errors.As(err, &refusal) && refusal.Kind == state.Invalid:
		return &fault{invalidArguments, refusal.Msg}
	}
	return &fault{actionFailed, "the library is unavailable right now"}
}

// readCall parses a SOAP call. The first element in the body names the action, and its children are
// the arguments.
func readCall(r io.Reader) (name string, args arguments, err error) {
	d := xml.NewDecoder(r)
	args = arguments{}
	const body, call, argument = 2, 3, 4
	depth, arg := 0, ""
	for {
		token, err := d.Token()
		if errors.Is(err, io.EOF) && name != "" {
			return name, args, nil
		}
		if err != nil {
			return "", nil, err
		}
		switch t := token.(type) {
		case xml.StartElement:
			depth++
			switch {
			case depth == body && t.Name.Local != "Body":
				if err := d.Skip(); err != nil { // the SOAP header
					return "", nil, err
				}
				depth--
			case depth == call && name == "":
				name = t.Name.Local
			case depth == argument:
				arg = t.Name.Local
				args[arg] = ""
			}
		case xml.EndElement:
			depth--
		case xml.CharData:
			if depth == argument {
				args[arg] += string(t)
			}
		}
	}
}

func enveloped(body string) string {
	return `<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/" s:encodingStyle="http://schemas.xmlsoap.org/soap/encoding/"><s:Body>` +
		body + "</s:Body></s:Envelope>"
}

// escaped escapes text for XML content or a double-quoted attribute. It avoids numeric entities
// such as &#34;, which encoding/xml writes, because they make Samsung TVs show an empty folder.
func escaped(text string) string {
	return entities.Replace(strings.Map(func(r rune) rune {
		if r < ' ' || r == 0xfffe || r == 0xffff { // invalid in XML, or would need a numeric entity
			return ' '
		}
		return r
	}, text))
}

var entities = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", `"`, "&quot;")

func sendXML(w http.ResponseWriter, status int, text string) {
	text = `<?xml version="1.0" encoding="utf-8"?>` + "\n" + text
	w.Header().Set("Content-Type", `text/xml; charset="utf-8"`)
	w.Header().Set("Content-Length", strconv.Itoa(len(text)))
	w.WriteHeader(status)
	io.WriteString(w, text) // fails only if the client has disconnected
}
