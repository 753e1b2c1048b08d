# Compares the weights of a forecast by exponential smoothing.
component: forecast
memory: 64 MiB
operations:
  fit:
    command: [python3, fit.py]
    sources: [fit.py]
    workdir: scratch
    outputs: [error.txt]
  rank:
    command: [bash, -c, 'grep -H . */error.txt | sed "s|/error.txt:| |" | sort -k2 -n >ranking.txt']
    sources: []
    workdir: scratch
    outputs: [ranking.txt]
