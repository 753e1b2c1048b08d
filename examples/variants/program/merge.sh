#!/usr/bin/env bash
# Makes one table of all samples. bcftools merges no fewer than two files.
files=(./*/*.vcf.gz)
if ((${#files[@]} > 1)); then verb=merge; else verb=view; fi
bcftools "$verb" --no-version -o variants.vcf "${files[@]}"
