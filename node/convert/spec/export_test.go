package spec

var FormatNames = formatNames
