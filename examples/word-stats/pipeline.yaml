# yaml-language-server: $schema=../../docs/reference/pipeline.schema.json
pipeline: word-stats
steps:
  count:
    run: word-stats/count
    each: input/texts/*.txt
  top:
    run: word-stats/top
    files: [count]
    with: {words: 3}
outputs: [top]
