package main

import (
	"strings"

	"github.com/spf13/cobra"

	"weir/node/config"
)

// originsFlag is --origin, which can be repeated.
type originsFlag []string

func (f *originsFlag) register(cmd *cobra.Command) {
	cmd.Flags().Var(f, "origin",
		"let web pages of this origin, such as http://localhost:5173, use the HTTP API; repeatable")
}

// Set implements pflag.Value.
func (f *originsFlag) Set(origin string) error {
	*f = append(*f, origin)
	return config.CheckOrigins(*f)
}

// String implements pflag.Value.
func (f *originsFlag) String() string { return strings.Join(*f, ",") }

// Type implements pflag.Value.
func (f *originsFlag) Type() string { return "url" }
