# shellcheck shell=bash
# Completion in bash. The program writes it, so it has the commands of the fleet's components too.
# shellcheck source=/dev/null
source <(mycelium generate-completion 2>/dev/null)

_complete_mycelium_package() {
  _complete_mycelium "$@"
  if ((COMP_CWORD == 1)) && [[ setup == "$2"* ]]; then COMPREPLY+=(setup); fi
}
complete -F _complete_mycelium_package -o default mycelium
