component: numpy
conda: environment.yml
operations:
  solve:
    command: [python3, solve.py]
