#!/usr/bin/env bash
# Aligns the reads of one row of the sheet. -K keeps the result the same for any number of threads.
set -u
bwa mem -K 10000000 -t "$MYCELIUM_CPUS" -R "@RG\tID:1\tSM:$MYCELIUM_INPUT_SAMPLE" data/genome.fa \
  "./$MYCELIUM_INPUT_FQ1" "./$MYCELIUM_INPUT_FQ2" |
  samtools sort -m 64M -o reads.bam
