#!/usr/bin/env bash
# Indexes the aligned reads.
set -euo pipefail
samtools index reads.bam
