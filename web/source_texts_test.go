package web

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
)

// A sourceText is a string in the Go source of the nodes.
type sourceText struct {
	file   string   // from the root of the repository
	format string   // a sum of strings is one format, with %s for the parts that are not constant
	within []string // the calls, fields, types and declarations around it, the innermost first
}

// goTree is the parsed source of the nodes, without tests.
type goTree struct {
	files     map[string]*ast.File
	constants map[string]ast.Expr // package.name -> value
}

var parseTree = sync.OnceValues(func() (goTree, error) {
	tree, root := goTree{map[string]*ast.File{}, map[string]ast.Expr{}}, os.DirFS("..")
	for _, top := range []string{"cluster", "httpapi", "node"} {
		err := fs.WalkDir(root, top, func(name string, _ fs.DirEntry, err error) error {
			isSource := strings.HasSuffix(name, ".go") && !notOfNodes.MatchString(name)
			if err != nil || !isSource {
				return err
			}
			return tree.add(name)
		})
		if err != nil {
			return tree, err
		}
	}
	return tree, nil
})

var notOfNodes = regexp.MustCompile(`_test\.go$|test/|/testdata/|/tools/|/e2e/|/cli/`)

func (tree goTree) add(name string) error {
	file, err := parser.ParseFile(token.NewFileSet(), "../"+name, nil, parser.SkipObjectResolution)
	if err != nil {
		return err
	}
	tree.files[name] = file
	for node := range ast.Preorder(file) {
		decl, ok := node.(*ast.GenDecl)
		if !ok || decl.Tok != token.CONST {
			continue
		}
		for _, spec := range decl.Specs {
			spec := spec.(*ast.ValueSpec)
			for i, value := range spec.Values {
				tree.constants[path.Base(path.Dir(name))+"."+spec.Names[i].Name] = value
			}
		}
	}
	return nil
}

func sourceTree(t *testing.T) goTree {
	t.Helper()
	tree, err := parseTree()
	if err != nil {
		t.Fatal(err)
	}
	return tree
}

// texts returns all strings of the source.
func (tree goTree) texts() (all []sourceText) {
	for name, file := range tree.files {
		ast.PreorderStack(file, nil, func(node ast.Node, stack []ast.Node) bool {
			isPart := len(stack) > 0 && isSum(stack[len(stack)-1])
			if isPart || !(isSum(node) || isString(node)) {
				return true
			}
			format := tree.formatOf(node.(ast.Expr), path.Base(path.Dir(name)))
			all = append(all, sourceText{name, completed(format), namesOf(stack)})
			return true
		})
	}
	return all
}

func isSum(node ast.Node) bool {
	sum, ok := node.(*ast.BinaryExpr)
	return ok && sum.Op == token.ADD
}

func isString(node ast.Node) bool {
	literal, ok := node.(*ast.BasicLit)
	return ok && literal.Kind == token.STRING
}

// formatOf returns the text of an expression in a package. Constants of one word count as values.
func (tree goTree) formatOf(expr ast.Expr, pkg string) string {
	switch expr := expr.(type) {
	case *ast.BasicLit:
		text, _ := strconv.Unquote(expr.Value) // "" for a number
		return text
	case *ast.BinaryExpr:
		if isSum(expr) {
			return strings.ReplaceAll(tree.formatOf(expr.X, pkg)+tree.formatOf(expr.Y, pkg), "%s%s", "%s")
		}
	case *ast.SelectorExpr:
		return tree.formatOf(expr.Sel, types.ExprString(expr.X))
	case *ast.Ident:
		if text := tree.formatOf(tree.constants[pkg+"."+expr.Name], pkg); strings.Contains(text, " ") {
			return text
		}
	}
	return "%s"
}

// completed adds a value to each end of a text at which the code appends something.
func completed(format string) string {
	if strings.IndexAny(format, " ,;:") == 0 {
		format = "%s" + format
	}
	if strings.HasSuffix(format, " ") {
		format += "%s"
	}
	return format
}

func namesOf(stack []ast.Node) (names []string) {
	for i := len(stack) - 1; i >= 0; i-- {
		switch node := stack[i].(type) {
		case *ast.CallExpr:
			names = append(names, types.ExprString(node.Fun))
		case *ast.KeyValueExpr:
			names = append(names, types.ExprString(node.Key))
		case *ast.CompositeLit:
			if node.Type != nil {
				names = append(names, types.ExprString(node.Type))
			}
		case *ast.ValueSpec:
			names = append(names, node.Names[0].Name)
		case *ast.FuncLit:
			return names // what is around a function says nothing about its body
		}
	}
	return names
}

// codes returns the values of the constants in a directory that have a type ("" for none), and a name that starts with the prefix.
func (tree goTree) codes(dir, typeName, prefix string) (all []string) {
	for name, file := range tree.files {
		if path.Dir(name) != dir {
			continue
		}
		for node := range ast.Preorder(file) {
			spec, ok := node.(*ast.ValueSpec)
			if !ok || !strings.HasPrefix(spec.Names[0].Name, prefix) {
				continue
			}
			isOfType := typeName == ""
			if spec.Type != nil {
				isOfType = types.ExprString(spec.Type) == typeName
			}
			if !isOfType {
				continue
			}
			for _, value := range spec.Values {
				all = append(all, tree.formatOf(value, ""))
			}
		}
	}
	return all
}
