// Package spectest makes requests for tests.
package spectest

import "malla/node/convert/spec"

// To returns a request. It panics if that is invalid.
func To(format string, o spec.Options) spec.Request {
	c, err := spec.Resolve(format, o)
	if err != nil {
		panic(err)
	}
	return c
}

// Options parses the options of a request.
func Options(format string, raw []byte) (spec.Options, error) {
	c, err := spec.NewRequest(format, raw)
	return c.Options, err
}
