# yaml-language-server: $schema=../../docs/reference/pipeline.schema.json
pipeline: variants
steps:
  reference:
    run: genome/reference
    files: [input/data/genome.fa]
  align:
    run: genome/align
    each: {rows: input/data/samples.csv, name: sample, files: [fq1, fq2]}
    files: [input/data/genome.fa, reference]
  index:
    run: genome/index
    each: align/*/
  regions:
    run: genome/regions
    each: [align/*/, index/*/]
  call:
    run: genome/call
    each: [regions/*/*.region, align/*/, index/*/]
    files: [input/data/genome.fa, reference/data/*.fai]
  concat:
    run: genome/concat
    each: {gather: call}
    item-as: sample
    with: {quality: 20}
  merge:
    run: genome/merge
    files: [concat]
