package state

import (
	"encoding/json"
	"fmt"
)

// Recode returns the JSON of a command as this version understands it, which lacks the fields that it does not know.
func Recode(name string, body []byte) ([]byte, error) {
	decoder := decoders[name]
	if decoder == nil {
		return nil, fmt.Errorf("the command %s is unknown", name)
	}
	cmd, err := decoder(body)
	if err != nil {
		return nil, err
	}
	return json.Marshal(cmd)
}
