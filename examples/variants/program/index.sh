#!/usr/bin/env bash
# Indexes the aligned reads.
samtools index reads.bam
