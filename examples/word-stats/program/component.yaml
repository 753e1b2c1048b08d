component: word-stats
memory: 64 MiB
env: {LC_ALL: C}
operations:
  count:
    description: Counts each word of the input files
    command: [bash, count.sh]
  top:
    description: Adds up the counts, and keeps the most frequent words
    command: [bash, top.sh]
