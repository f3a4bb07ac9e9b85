package main

import "github.com/spf13/cobra"

func completionCommand(sh *shell) *cobra.Command {
	return &cobra.Command{
		Use:   "completion bash|zsh|fish|powershell",
		Short: "Print a completion script for a shell",
		Long:  "Prints a script that enables shell completion of weir's commands and flags.",
		Example: "  weir completion bash > /etc/bash_completion.d/weir\n" +
			"  weir completion fish > ~/.config/fish/completions/weir.fish",
		Args:      cobra.MatchAll(cobra.ExactArgs(1), cobra.OnlyValidArgs),
		ValidArgs: []string{"bash", "zsh", "fish", "powershell"},
		RunE: func(cmd *cobra.Command, args []string) error {
			root := cmd.Root()
			switch args[0] {
			case "bash":
				return root.GenBashCompletionV2(sh.out, true)
			case "zsh":
				return root.GenZshCompletion(sh.out)
			case "fish":
				return root.GenFishCompletion(sh.out, true)
			}
			return root.GenPowerShellCompletionWithDesc(sh.out)
		},
	}
}
