"""Programs that were written against a released client keep working."""

import unittest
from pathlib import Path

import surface

RELEASES = Path(__file__).resolve().parents[3] / "compatibility"


class ReleasedTest(unittest.TestCase):
    def test_api_of_each_release_still_exists(self):
        recorded = sorted(RELEASES.glob("*/api/python.txt"))
        self.assertTrue(recorded)
        for file in recorded:
            self.assertEqual(set(file.read_text().splitlines()) - surface.lines(), set(), file)
