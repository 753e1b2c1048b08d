"""The files that a glob or a path stands for."""

import os
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from mycelium import RefusedError
from mycelium._inputs import job_inputs, task_inputs

NOBODY = 65534


class InputTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory(dir="/tmp")
        self.addCleanup(folder.cleanup)
        self.top = Path(folder.name).resolve()
        (self.top / "old").mkdir()
        (self.top / "a.txt").touch()
        (self.top / "old/b.txt").touch()

    def test_loop_of_links_repeats_no_item(self):
        self.assertEqual(list(job_inputs(self.top / "**")), ["a.txt", "old/b.txt"])
        (self.top / "old/again").symlink_to(self.top)
        for pattern in ("**", "**/*.txt"):
            with self.assertRaisesRegex(RefusedError, "old/again leads to a folder that holds it"):
                job_inputs(self.top / pattern)
        self.assertEqual(list(job_inputs(self.top / "*/*.txt")), ["old/b.txt"])

    def test_unreadable_folder_is_not_left_out(self):
        self.top.chmod(0o755)
        (self.top / "a.txt").chmod(0o644)
        (self.top / "old").chmod(0)
        if os.geteuid() == 0:
            os.seteuid(NOBODY)
            self.addCleanup(os.seteuid, 0)
        with self.assertRaisesRegex(PermissionError, "old"):
            job_inputs(self.top / "**/*.txt")
        self.assertEqual(list(job_inputs(self.top / "*.txt")), ["a.txt"])

    def test_tilde_is_the_home_folder(self):
        with mock.patch.dict(os.environ, HOME=str(self.top)):
            self.assertEqual(task_inputs("~/a.txt"), {"a.txt": self.top / "a.txt"})

    def test_name_of_a_file_is_no_glob(self):
        file = self.top / "[a].txt"
        file.touch()
        self.assertEqual(job_inputs(file), {"[a].txt": file})
