component: probe
memory: 16 MiB
operations:
  echo: {command: [cat]}
  copy: {command: [sh, -c, 'cp -R "$MYCELIUM_INPUTS"/. "$MYCELIUM_OUTPUTS"; printf copied']}
  print: {command: [sh, -c, 'cat "$MYCELIUM_INPUTS"/*']}
  talk: {command: [sh, -c, 'seq "$MYCELIUM_INPUT_LINES" >&2']}
  hang: {command: [sh, -c, 'echo waiting >&2; exec sleep 600']}
  fail: {command: [sh, -c, 'echo half >"$MYCELIUM_OUTPUTS/part"; printf "no such column\n" >&2; exit 3']}
  flaky:
    command:
      - sh
      - -c
      - 'if [ "$MYCELIUM_INPUT_LINE $MYCELIUM_ATTEMPT" = "bad 1" ]; then echo "not yet" >&2; exit 1; fi; printf %s "$MYCELIUM_INPUT_LINE"'
