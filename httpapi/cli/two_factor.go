package cli

import (
	"bufio"
	"fmt"
	"strings"

	"malla/httpapi/api"
)

// SecondCmd manages two-factor authentication.
type SecondCmd struct {
	On  SecondFactorOnCmd  `cmd:"" help:"Require a code from an authenticator app at every login."`
	Off SecondFactorOffCmd `cmd:"" help:"Require only your password."`
}

// SecondFactorOnCmd turns on two-factor authentication.
type SecondFactorOnCmd struct {
	Remote
}

// Run shows the secret and asks for a code, to confirm that the authenticator app has it.
func (c SecondFactorOnCmd) Run(env *Env, s *session) error {
	begun, err := s.BeginSecondFactor(env.ctx)
	if err != nil {
		return err
	}
	fmt.Fprintf(env.Stderr, "Enter this in your authenticator app (the web page shows it as a QR code, under Settings):\n\n    %s\n    %s\n\n",
		begun.Secret, begun.URL)
	in := &prompter{env: env, lines: bufio.NewReader(env.Stdin)}
	code, err := in.line("Code from the app: ")
	if err != nil {
		return err
	}
	password, err := in.password(false, false)
	if err != nil {
		return err
	}
	made, err := s.SetSecondFactor(env.ctx, api.NewSecondFactor{Password: password, Secret: begun.Secret, Code: code})
	if err != nil {
		return err
	}
	if c.JSON {
		return env.printJSON(made)
	}
	fmt.Fprintln(env.Stderr, "Two-factor authentication is on. Save these recovery codes in case you lose the app. Each code works once.")
	_, err = fmt.Fprintln(env.Stdout, strings.Join(made.Codes, "\n"))
	return err
}

// SecondFactorOffCmd turns off two-factor authentication.
type SecondFactorOffCmd struct {
	Remote
	PasswordStdin bool `help:"Read the password from standard input instead of asking."`
}

// Run asks for the password and turns off two-factor authentication.
func (c SecondFactorOffCmd) Run(env *Env, s *session) error {
	in := &prompter{env: env, lines: bufio.NewReader(env.Stdin)}
	password, err := in.password(c.PasswordStdin, false)
	if err != nil {
		return err
	}
	_, err = s.SetSecondFactor(env.ctx, api.NewSecondFactor{Password: password})
	return err
}
