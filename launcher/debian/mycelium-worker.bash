# shellcheck shell=bash
# Completion in bash, for the commands of a worker.
complete -o default -W 'setup sandbox join leave up down restart autostart enable disable status doctor node-process journal accept-restore --token-file --name --help' mycelium
