# yaml-language-server: $schema=../../docs/reference/pipeline.schema.json
pipeline: sweep
steps:
  fit:
    run: forecast/fit
    each: {rows: input/trials.csv, name: trial}
    files: [input/sales.txt]
  rank:
    run: forecast/rank
    files: [fit]
