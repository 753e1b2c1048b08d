"""Writes a small genome, paired reads of some samples, and their sheet: generate.py DIR NAME..."""

import csv
import random
import sys
from pathlib import Path

BASES = "ACGT"
COMPLEMENT = str.maketrans(BASES, "TGCA")
CHROMOSOMES = ("chr1", "chr2")
LENGTH = 6000
READ = 100
FRAGMENT = 300
PAIRS = 900
VARIANTS = 5


def write_reads(folder: Path, sample: str, genome: dict[str, str]) -> None:
    """The sample's name is the seed, so further samples change none of its reads."""
    chance = random.Random(sample)
    with (
        (folder / f"{sample}_1.fq").open("w") as forward,
        (folder / f"{sample}_2.fq").open("w") as reverse,
    ):
        for name, reference in genome.items():
            bases = list(reference)
            for at in chance.sample(range(FRAGMENT, LENGTH - FRAGMENT, 50), VARIANTS):
                bases[at] = chance.choice(BASES.replace(bases[at], ""))
            for pair in range(PAIRS):
                start = chance.randrange(LENGTH - FRAGMENT)
                fragment = "".join(bases[start : start + FRAGMENT - chance.randrange(40)])
                mate = fragment[-READ:].translate(COMPLEMENT)[::-1]
                for file, read in ((forward, fragment[:READ]), (reverse, mate)):
                    file.write(f"@{name}.{pair}\n{read}\n+\n{'I' * READ}\n")


def main(folder: Path, samples: list[str]) -> None:
    genome = {name: "".join(random.Random(name).choices(BASES, k=LENGTH)) for name in CHROMOSOMES}
    (folder / "reads").mkdir(parents=True, exist_ok=True)
    (folder / "genome.fa").write_text("".join(f">{name}\n{genome[name]}\n" for name in genome))
    with (folder / "samples.csv").open("w", newline="") as file:
        sheet = csv.writer(file)
        sheet.writerow(["sample", "fq1", "fq2"])
        for sample in samples:
            write_reads(folder / "reads", sample, genome)
            sheet.writerow([sample, f"reads/{sample}_1.fq", f"reads/{sample}_2.fq"])


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2:])
