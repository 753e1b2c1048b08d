#!/usr/bin/env bash
# Calls the variants of one region.
bcftools mpileup --no-version -Ou -f data/genome.fa -r "$(cat ./*.region)" reads.bam |
  bcftools call --no-version -mv -Ob -o calls.bcf
