# Finds the variants of paired reads, with bwa, samtools and bcftools.
component: genome
memory: 64 MiB
operations:
  reference:
    command: [bash, reference.sh]
    sources: [reference.sh]
    workdir: scratch
    outputs: ['data/genome.fa.*']
  align:
    command: [bash, align.sh]
    sources: [align.sh]
    memory: 256 MiB
    workdir: scratch
    outputs: [reads.bam]
  index:
    command: [bash, index.sh]
    sources: [index.sh]
    workdir: scratch
    outputs: [reads.bam.bai]
  regions:
    command: [bash, regions.sh]
    sources: [regions.sh]
    workdir: scratch
    outputs: ['*.region']
  call:
    command: [bash, call.sh]
    sources: [call.sh]
    workdir: scratch
    outputs: [calls.bcf]
  concat:
    command: [bash, concat.sh]
    sources: [concat.sh]
    workdir: scratch
    outputs: ['*.vcf.gz', '*.csi']
  merge:
    command: [bash, merge.sh]
    sources: [merge.sh]
    workdir: scratch
    outputs: [variants.vcf]
