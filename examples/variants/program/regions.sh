#!/usr/bin/env bash
# Writes a file for each chromosome that has reads, and so scatters the next step.
samtools idxstats reads.bam | awk '$3 > 0 { print $1 >($1 ".region") }'
