#!/usr/bin/env bash
# Joins the regions of one sample, and drops weak calls.
set -u
bcftools concat --no-version -Ou ./*/calls.bcf |
  bcftools view --no-version -i "QUAL>=$MYCELIUM_INPUT_QUALITY" -Oz -o "./$MYCELIUM_INPUT_SAMPLE.vcf.gz"
bcftools index "./$MYCELIUM_INPUT_SAMPLE.vcf.gz"
