"""Jobs over values and files."""

import json

import numpy as np
from support import DATA, LIMIT, FleetTest

from mycelium import FailedError, Fleet, RefusedError, WaitTimeoutError


class JobTest(FleetTest):
    def test_values_give_results_in_order_with_progress(self):
        seen = []
        fleet = self.enter(Fleet(data=DATA, progress=seen.append))

        job = fleet.map("probe", "echo", iter([7, "x", {"m": 2}]), key="n", args={"m": 1})

        self.assertEqual(
            [json.loads(result) for result in job.results(LIMIT)],
            [{"m": 1, "n": 7}, {"m": 1, "n": "x"}, {"m": 2}],
        )
        self.assertEqual((seen[-1].subject, seen[-1].done, seen[-1].total), (f"job {job.id}", 3, 3))
        self.assertTrue(fleet.job(job.id).done())
        self.assertFalse(job.cancel())
        durations = job.usage()["duration-ms"]
        slowest = max(task.usage()["duration-ms"] for task in job.tasks().values())
        self.assertEqual((durations["items"], durations["max"]), (3, slowest))

    def test_more_results_than_one_answer_holds(self):
        job = self.fleet.map("probe", "flaky", np.arange(205), batch=103, parallel=np.int64(2))
        self.assertEqual(job.results(LIMIT), [b"%d" % number for number in range(205)])

    def test_several_pages_of_items_wait_and_are_cancelled(self):
        job = self.fleet.map("probe", "echo", range(1001), parallel=1, where={"disk": "none"})

        with self.raises(WaitTimeoutError, "timeout", "0 of 1001 succeeded"):
            job.results(timeout=0)
        self.assertEqual(list(job.tasks()), [f"line-{number}" for number in range(1, 1002)])
        self.assertTrue(job.cancel())
        self.assertEqual(job.wait(LIMIT), "cancelled")

    def test_files_get_a_folder_each(self):
        for name in ("books/a.txt", "books/old/a.txt", "books/.draft.txt", "books/a.md"):
            self.write(name, name)
        shared = self.write("shared", "all")

        job = self.fleet.map_files("probe", "copy", "~/books/**/*.txt", files=shared)
        paths = job.download("~/out", timeout=LIMIT)

        expected = {
            f"{item}/{name}": content
            for item in ("a.txt", "old/a.txt")
            for name, content in [
                ("a.txt", f"books/{item}".encode()),
                ("shared", b"all"),
                ("stdout", b"copied"),
            ]
        }
        self.assertEqual(self.tree("out"), expected)
        self.assertEqual(paths, [self.work / "out" / name for name in expected])
        listed = [self.work / "books/a.txt", str(self.work / "books/old/a.txt")]
        same = self.fleet.map_files("probe", "copy", listed, files=shared, id=job.id)
        self.assertEqual(same.download(self.work / "out"), paths)

    def test_failed_item_keeps_no_other_back_and_is_retried(self):
        job = self.fleet.map("probe", "flaky", ["good", "bad", "fine"])

        with self.raises(FailedError, "failed", "2 of 3", "line-2", "| not yet", "retry()"):
            job.download(self.work / "out", timeout=LIMIT)
        self.assertEqual(self.tree("out"), {"line-1/stdout": b"good", "line-3/stdout": b"fine"})
        self.assertEqual(
            [(name, task.wait()) for name, task in job.as_completed()],
            [("line-1", "succeeded"), ("line-3", "succeeded"), ("line-2", "failed")],
        )
        self.write("mine/line-1/stdout", "mine")
        with self.raises(RefusedError, "exists", "line-1", "overwrite=True"):
            job.download(self.work / "mine")
        self.assertEqual(self.tree("mine"), {"line-1/stdout": b"mine", "line-3/stdout": b"fine"})
        job.retry()
        self.assertEqual(job.results(LIMIT), [b"good", b"bad", b"fine"])

    def test_bad_jobs_are_refused(self):
        book = self.write("a.txt", "a")
        with self.raises(RefusedError, "invalid", "'ehco'", "echo"):
            self.fleet.map("probe", "ehco", [1])
        with self.raises(RefusedError, "invalid", "no values"):
            self.fleet.map("probe", "echo", [])
        with self.raises(RefusedError, "invalid", "parallel is 0", "1 to 1000"):
            self.fleet.map("probe", "echo", [1], parallel=0)
        with self.raises(RefusedError, "invalid", "matches no file"):
            self.fleet.map_files("probe", "copy", self.work / "*.csv")
        with self.raises(RefusedError, "invalid", "'a.txt' is given twice"):
            self.fleet.map_files("probe", "copy", [book, book])
        for files in ("*.txt", [book]):
            with self.assertRaisesRegex(TypeError, "map_files"):
                self.fleet.map("probe", "echo", files)
