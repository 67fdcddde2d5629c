/**
 * The scripts that `splitbrain completion` prints. They ask `splitbrain __complete WORDS…`, so a saved script stays right after an upgrade.
 * The first line of its answer is `files` if the shell should add file names. Each other line has a word, a tab and a description.
 */

// macOS has bash 3.2, which lacks `mapfile` and `compopt`.
const bash = `# Add to ~/.bashrc: eval "$(splitbrain completion bash)"
_splitbrain_ask() {
  if [[ $1 == splitbrain ]]; then
    # The name may be an alias, which bash expands only when it reads the command.
    eval 'splitbrain __complete "\${@:2}"'
  else
    "\${1/#\\~/$HOME}" __complete "\${@:2}"
  fi
}
_splitbrain() {
  local words=() word previous kind line kept
  # Bash splits --mode=raft into three words.
  for word in "\${COMP_WORDS[@]:1:COMP_CWORD}"; do
    if [[ \${#words[@]} -gt 0 && ( $word == = || $previous == = ) ]]; then
      words[\${#words[@]}-1]+=$word
    else
      words+=("$word")
    fi
    previous=$word
  done
  # Bash replaces only $2: the part of the word after an = or an open quote.
  kept=\${words[\${#words[@]}-1]%"$2"}
  kept=\${kept#[\\"\\']}
  COMPREPLY=()
  {
    read -r kind
    while IFS=$'\\t' read -r word line; do
      [[ $word == *= ]] && compopt -o nospace 2>/dev/null
      COMPREPLY+=("\${word#"$kept"}")
    done
  } < <(_splitbrain_ask "$1" "\${words[@]}" 2>/dev/null)
  if [[ $kind == words ]]; then
    compopt +o default 2>/dev/null
  elif [[ \${#COMPREPLY[@]} -gt 0 ]]; then
    compopt -o filenames 2>/dev/null
    while IFS= read -r line; do COMPREPLY+=("$line"); done < <(compgen -f -- "$2")
  fi
  return 0
}
complete -o default -F _splitbrain splitbrain
`

// Zsh expands an alias before it chooses a function, so the function also serves the name of the script.
const zsh = `#compdef splitbrain splitbrain.js
# Add to ~/.zshrc, after compinit: eval "$(splitbrain completion zsh)"
_splitbrain() {
  local -a lines whole partial
  local line word before=$compstate[nmatches]
  lines=("\${(@f)$(\${~\${(Q)words[1]}} __complete "\${(@Q)words[2,CURRENT-1]}" "$PREFIX" 2>/dev/null)}")
  for line in "\${(@)lines[2,-1]}"; do
    word=\${line%%$'\\t'*}
    line=\${line#*$'\\t'}
    line=\${word//:/\\\\:}\${line:+:$line}
    if [[ $word == *= ]]; then partial+=("$line"); else whole+=("$line"); fi
  done
  _describe splitbrain whole -- partial -S ''
  if [[ $lines[1] == files ]]; then
    compset -P 1 '--*='
    _files
  fi
  (( compstate[nmatches] > before ))
}
if [[ $funcstack[1] == _splitbrain ]]; then _splitbrain; else compdef _splitbrain splitbrain splitbrain.js; fi
`

const fish = `# Save with: splitbrain completion fish > ~/.config/fish/completions/splitbrain.fish
function __splitbrain_ask
    set -l words (commandline -opc)
    set -l current (commandline -ct)
    set -l program (string replace -r '^~' $HOME -- $words[1])
    set -e words[1]
    set -g __splitbrain_answer ($program __complete $words "$current" 2>/dev/null)
    return 0
end
complete -c splitbrain -e
complete -c splitbrain -f -n __splitbrain_ask -a '(string join \\n -- $__splitbrain_answer[2..-1])'
complete -c splitbrain -F -n '__splitbrain_ask; test "$__splitbrain_answer[1]" = files'
`

export const SHELL_SCRIPTS = { bash, zsh, fish } as const

export type Shell = keyof typeof SHELL_SCRIPTS
