"""The reading of usage from a node that forgets what it has read."""

import itertools
import unittest
from unittest import mock

from mycelium import Job, RefusedError, Task


def node(counts):
    """Answers for a job or a run of 100 items, with these numbers of read items."""
    facts = ({"items": read, "unread": 100 - read} for read in counts)
    answers = ({"facts": each, "items": [{"name": "a", "facts": each}]} for each in facts)
    return mock.Mock(get=mock.Mock(side_effect=answers))


class UsageTest(unittest.TestCase):
    READERS = (
        lambda api: Job(api, False, "j").usage(),
        lambda api: Task(api, False, "t").step_usage()["a"],
    )

    def test_reading_goes_on_after_a_restart_of_the_node(self):
        for read in self.READERS:
            self.assertEqual(read(node([*range(1, 90), *range(1, 101)]))["items"], 100)

    def test_reading_that_begins_again_and_again_is_refused(self):
        for read, counts in itertools.product(self.READERS, ([5], [5, 10])):
            with self.assertRaisesRegex(RefusedError, "overloaded.*at most 16"):
                read(node(counts * 100))
