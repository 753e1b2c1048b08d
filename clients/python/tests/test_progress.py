"""The lines that show progress."""

import io
import unittest
from contextlib import redirect_stderr

from mycelium._progress import Meter


class ProgressTest(unittest.TestCase):
    def printed(self, listener, seconds):
        """The lines for one report at each of these times."""
        meter = Meter(listener, "job books", iter([0, *seconds]).__next__)
        with redirect_stderr(io.StringIO()) as out:
            for done in range(1, len(seconds) + 1):
                meter.report(done, len(seconds), "a\x1b\n", is_last=done == len(seconds))
        return out.getvalue().splitlines()

    def test_long_work_prints_some_lines_and_its_end(self):
        self.assertEqual(
            self.printed(True, [0.5, 100, 105, 106]),
            [
                "[##########          ]  50% job books: a\\x1b\\n",
                "[####################] 100% job books: a\\x1b\\n",
            ],
        )

    def test_short_or_quiet_work_prints_nothing(self):
        self.assertEqual(self.printed(True, [0.1, 0.9]) + self.printed(False, [5, 10]), [])
