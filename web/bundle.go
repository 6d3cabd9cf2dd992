package web

import (
	"bytes"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/evanw/esbuild/pkg/api"
)

// browsers lists the oldest supported browsers. docs/using.md lists them too.
var browsers = []api.Engine{{Name: api.EngineChrome, Version: "123"}, {Name: api.EngineFirefox, Version: "128"}, {Name: api.EngineSafari, Version: "17.5"}}

// minify holds the options that minify code for those browsers.
var minify = api.TransformOptions{MinifyWhitespace: true, MinifyIdentifiers: true, MinifySyntax: true, Engines: browsers, LogLevel: api.LogLevelSilent}

var (
	stylesheetTag  = regexp.MustCompile(`\s*<link rel="stylesheet" href="([^"]+)">`)
	scriptTag      = regexp.MustCompile(`<script type="module" src="([^"]+)"></script>`)
	translationURL = regexp.MustCompile(`"(/assets/js/i18n/\w+\.js)"`) // a translation

	filler = regexp.MustCompile(`\n\s*(<!--[^>]*-->\s*)?`) // indentation and comments
)

// bundled rewrites a page to load one CSS bundle and one JavaScript bundle, since every request is
// slow for a distant browser. The bundles are added to the site next to their source files. Dynamic
// imports are left alone, except that the parts of each translation are bundled under the
// translation's own URL.
func (s *site) bundled(page []byte) ([]byte, error) {
	if sheets := stylesheetTag.FindAllSubmatch(page, -1); len(sheets) > 0 {
		var all []string
		for _, one := range sheets {
			all = append(all, string(one[1]))
		}
		name, err := s.addSheet(all)
		if err != nil {
			return nil, err
		}
		first := true
		page = stylesheetTag.ReplaceAllFunc(page, func([]byte) []byte {
			if !first {
				return nil
			}
			first = false
			return []byte("\n  <link rel=\"stylesheet\" href=\"" + name + "\">")
		})
	}
	if script := scriptTag.FindSubmatch(page); script != nil && !strings.HasPrefix(string(script[1]), assets+"vendor/") {
		name := strings.TrimSuffix(string(script[1]), ".js") + ".all.js"
		if err := s.addScript(name, string(script[1])); err != nil {
			return nil, err
		}
		page = bytes.Replace(page, script[1], []byte(name), 1)
	}
	for _, one := range translationURL.FindAllSubmatch(page, -1) {
		if err := s.addScript(string(one[1]), string(one[1])); err != nil {
			return nil, err
		}
	}
	return filler.ReplaceAll(page, []byte("\n")), nil
}

// addSheet bundles style sheets from one folder and returns the URL path of the bundle.
func (s *site) addSheet(all []string) (string, error) {
	var text strings.Builder
	for _, address := range all {
		text.Write(s.files[address].plain)
	}
	options := minify
	options.Loader = api.LoaderCSS
	made := api.Transform(text.String(), options)
	if err := buildErrors(made.Errors); err != nil {
		return "", fmt.Errorf("bundle %s: %w", all, err)
	}
	name := strings.TrimSuffix(all[len(all)-1], ".css") + ".all.css"
	s.files[name] = newFile(contentTypes[".css"], made.Code)
	return name, nil
}

// addScript bundles the module first with its static imports, and serves the bundle at name.
func (s *site) addScript(name, first string) error {
	made := api.Build(api.BuildOptions{
		EntryPoints: []string{first}, Bundle: true, Format: api.FormatESModule, Engines: browsers, LogLevel: api.LogLevelSilent,
		// vendor/*/LICENSE.md is served
		MinifyWhitespace: true, MinifyIdentifiers: true, MinifySyntax: true, Charset: api.CharsetUTF8, LegalComments: api.LegalCommentsNone,
		Plugins: []api.Plugin{{Name: "site", Setup: func(build api.PluginBuild) { s.resolve(build, path.Dir(first)) }}},
	})
	if err := buildErrors(made.Errors); err != nil {
		return fmt.Errorf("bundle the modules of %s: %w", first, err)
	}
	s.files[name] = newFile(contentTypes[".js"], made.OutputFiles[0].Contents)
	return nil
}

// resolve makes esbuild load modules from the site, by URL path. Dynamic imports are rewritten
// relative to dir, the folder of the bundle.
func (s *site) resolve(build api.PluginBuild, dir string) {
	build.OnResolve(api.OnResolveOptions{Filter: `.`}, func(asked api.OnResolveArgs) (api.OnResolveResult, error) {
		address := asked.Path
		if asked.Importer != "" {
			address = path.Join(path.Dir(asked.Importer), address)
		}
		if asked.Kind != api.ResolveJSDynamicImport {
			return api.OnResolveResult{Path: address, Namespace: "site"}, nil
		}
		from, err := filepath.Rel(dir, address)
		return api.OnResolveResult{Path: "./" + filepath.ToSlash(from), External: true}, err
	})
	build.OnLoad(api.OnLoadOptions{Filter: `.`, Namespace: "site"}, func(asked api.OnLoadArgs) (api.OnLoadResult, error) {
		module, ok := s.files[asked.Path]
		if !ok {
			return api.OnLoadResult{}, errors.New("there is no " + asked.Path)
		}
		text := string(module.plain)
		return api.OnLoadResult{Contents: &text, Loader: api.LoaderJS}, nil
	})
}

// buildErrors joins esbuild messages into one error that includes their locations.
func buildErrors(all []api.Message) error {
	var errs []error
	for _, one := range all {
		err := errors.New(one.Text)
		if at := one.Location; at != nil {
			err = fmt.Errorf("%s:%d: %s", at.File, at.Line, one.Text)
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}
