#!/usr/bin/env bash
# Writes the indexes of the genome beside it.
bwa index data/genome.fa
samtools faidx data/genome.fa
