"""Forecasts each value of sales.txt from those before it, and writes the mean error."""

import os
from pathlib import Path
from statistics import mean

level_weight = float(os.environ["MYCELIUM_INPUT_LEVEL"])
trend_weight = float(os.environ["MYCELIUM_INPUT_TREND"])
level, *values = (float(word) for word in Path("sales.txt").read_text().split())
trend = 0.0
errors = []
for value in values:
    error = value - (level + trend)
    errors.append(abs(error))
    level += trend + level_weight * error
    trend += level_weight * trend_weight * error
Path("error.txt").write_text(f"{mean(errors):.2f}\n")
