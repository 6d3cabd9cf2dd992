package joining

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"

	"malla/blobs/files"
)

// An Identity is how a node appears to its mesh. It is stored in the file node.json.
type Identity struct {
	Name      string `json:"name"`
	Named     bool   `json:"named,omitempty"` // a person chose the name
	HTTP      string `json:"http"`
	Gossip    string `json:"gossip"`
	Peer      string `json:"peer"`
	Advertise string `json:"advertise,omitempty"`
	Zone      string `json:"zone,omitempty"`
	Code      string `json:"code,omitempty"`  // ID of the last join code that it used
	HTTPS     bool   `json:"https,omitempty"` // at the last start

	ConvertOnly bool `json:"convert_only,omitempty"`

	// These are set only until the node has joined.
	Seeds     []string `json:"seeds,omitempty"`     // gossip addresses that it got for its code
	Unsettled bool     `json:"unsettled,omitempty"` // its ports may still change
}

func identityPath(data string) string { return filepath.Join(data, "node.json") }

// Load reads the identity in a data directory. It is zero if there is none.
func Load(data string) (id Identity, err error) {
	text, err := os.ReadFile(identityPath(data))
	if errors.Is(err, fs.ErrNotExist) {
		return id, nil
	}
	if err != nil {
		return id, err
	}
	if json.Unmarshal(text, &id) != nil || id.Name == "" || id.HTTP == "" || id.Gossip == "" || id.Peer == "" {
		return Identity{}, fmt.Errorf("the file %s is corrupt: delete it, "+
			"and start the node once with its --name, --http, --gossip and --peer, and --advertise and --zone if it had them", identityPath(data))
	}
	return id, nil
}

// Save stores the identity in a data directory, unless it is there already.
func (id Identity) Save(data string) error {
	if old, _ := Load(data); reflect.DeepEqual(old, id) {
		return nil // a node must also start on a full disk
	}
	text, err := json.MarshalIndent(id, "", "\t")
	if err == nil {
		err = files.Replace(identityPath(data), append(text, '\n'))
	}
	if err != nil {
		return fmt.Errorf("save this node's name and ports: %w", err)
	}
	return nil
}
