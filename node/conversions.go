package node

import (
	"cmp"
	"encoding/json"

	"malla/httpapi"
	"malla/node/convert"
	"malla/node/convert/spec"
	"malla/node/ingest"
	"malla/node/media"
)

// Conversions returns the input and output formats that this version supports, as listed by GET
// /formats. Any capable node of the mesh may run a conversion.
func Conversions() httpapi.Conversions {
	all := httpapi.Conversions{Extensions: media.Extensions()}
	for _, f := range spec.Formats() {
		format := httpapi.Format{Name: f.Name, Kind: string(f.Kind), Text: f.Text, Options: formatOptions(f.Options)}
		for _, c := range f.Codecs() {
			format.Codecs = append(format.Codecs, httpapi.FormatCodec{Name: c.Name, Label: c.Label, Options: formatOptions(c.Options)})
		}
		all.Formats = append(all.Formats, format)
	}
	for _, o := range spec.AllOptions() {
		all.Options = append(all.Options, httpapi.OptionText{
			Name: o.Name, Type: o.Type, Group: o.Group, Label: o.Label, Hint: o.Hint, Unit: o.Unit, Example: cmp.Or(o.Example, o.Default), Meaning: o.Meaning,
			Conflicts: spec.Conflicts(o.Name),
		})
	}
	for _, p := range spec.Purposes() {
		options, err := json.Marshal(p.Options)
		if err != nil {
			continue // cannot happen: only numbers and strings
		}
		all.Purposes = append(all.Purposes, httpapi.Purpose{
			Name:    p.Name,
			Kind:    string(p.Kind),
			Format:  p.Format,
			Options: options,
			Text:    p.Text,
			Label:   p.Label,
		})
	}
	return all
}

func formatOptions(options []spec.Option) (all []httpapi.FormatOption) {
	for _, o := range options {
		all = append(all, httpapi.FormatOption{Name: o.Name, Type: o.Type, Default: o.Default, Min: o.Min, Max: o.Max, Values: o.Values})
	}
	return all
}

// apiLibrary implements [httpapi.Library].
type apiLibrary struct {
	*ingest.Importer
	*convert.Planner
}
