"""Tasks, their logs, and pipelines."""

import json
import os
import pickle
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta

from support import DATA, LIMIT, FleetTest

from mycelium import FailedError, Fleet, RefusedError, WaitTimeoutError

SUBMITTED_BY_COMMAND = os.environ["TEST_REUSED_TASK"]


class TaskTest(FleetTest):
    def test_arguments_arrive_as_json_and_bytes_as_they_are(self):
        args = {"name": "Zoë 🍄", "sizes": [1, 2.5, None]}
        raw = bytes(range(256))
        tasks = [self.fleet.submit("probe", "echo", each) for each in (args, raw, None)]

        self.assertEqual(json.loads(tasks[0].result(LIMIT)), args)
        self.assertEqual([task.result(LIMIT) for task in tasks[1:]], [raw, b"{}"])
        self.assertTrue(self.fleet.task(tasks[0].id).done())
        self.assertFalse(tasks[0].cancel())

    def test_threads_share_a_client(self):
        def echo(text):
            return self.fleet.submit("probe", "echo", text).result(LIMIT)

        texts = [b"%d" % number for number in range(6)]
        with ThreadPoolExecutor(3) as pool:
            self.assertEqual(list(pool.map(echo, texts)), texts)

    def test_id_names_one_task(self):
        first = self.fleet.submit("probe", "echo", {"a": 1, "b": 2}, id="once")
        first.wait(LIMIT)
        with self.assertLogs("mycelium") as log:
            again = self.fleet.submit("probe", "echo", {"b": 2, "a": 1}, id="once")

        self.assertIn("once has already ended", log.output[0])
        self.assertEqual((again.facts()["state"], again.facts()["attempt"]), ("succeeded", 1))
        with self.raises(RefusedError, "conflict", "once"):
            self.fleet.submit("probe", "echo", {"a": 3}, id="once")

    def test_reuse_finds_the_work_of_the_command_line(self):
        task = self.fleet.submit("probe", "echo", {"a": "é", "a1": 2}, reuse=True)
        self.assertEqual(task.id, SUBMITTED_BY_COMMAND)

    def test_options_take_python_values(self):
        first = self.fleet.submit("probe", "echo", at=datetime.now() + timedelta(days=1))
        options = {"retries": 2, "cpus": 0.5, "time_limit": 90, "zone": None, "not_on": ["node-1"]}
        second = self.fleet.submit("probe", "echo", after=[first], where={"disk": "ssd"}, **options)

        facts = second.facts()
        self.assertEqual(
            [facts[name] for name in ("after", "where", "retries", "cpus", "time-limit")],
            [[first.id], ["disk=ssd"], 2, 0.5, "PT1M30S"],
        )
        self.assertTrue(first.cancel())
        self.assertEqual(second.wait(LIMIT), "failed")

    def test_failure_has_its_code_and_the_end_of_the_log(self):
        task = self.fleet.submit("probe", "fail")

        self.assertEqual(task.wait(LIMIT), "failed")
        with self.raises(FailedError, task.facts()["code"], "| no such column") as caught:
            task.download(self.work / "out")
        self.assertEqual(self.tree("out"), {})
        task.download(self.work / "out", partial=True)
        self.assertEqual(self.tree("out"), {"part": b"half\n"})
        copy = pickle.loads(pickle.dumps(caught.exception))
        self.assertEqual((copy.id, str(copy)), (task.id, str(caught.exception)))

    def test_running_task_is_followed_outlasts_a_timeout_and_is_cancelled(self):
        task = self.fleet.submit("probe", "hang")
        lines = task.logs(follow=True)

        self.assertEqual(next(lines), "waiting")
        with self.raises(WaitTimeoutError, "timeout", task.id, "running") as caught:
            task.result(timeout=0)
        self.assertIsInstance(caught.exception, TimeoutError)
        self.assertTrue(task.cancel())
        self.assertEqual(list(lines), [])
        with self.raises(FailedError, "cancelled"):
            task.result(LIMIT)

    def test_log_is_read_in_pages_or_by_its_tail(self):
        task = self.fleet.submit("probe", "talk", {"lines": 2500})
        task.wait(LIMIT)

        self.assertEqual(list(task.logs()), [str(number) for number in range(1, 2501)])
        self.assertEqual(list(task.logs(tail=2, attempt=1)), ["2499", "2500"])

    def test_bad_requests_name_the_value_and_a_remedy(self):
        with self.raises(RefusedError, "not-found", "prbe"):
            self.fleet.submit("prbe", "echo")
        with self.raises(RefusedError, "invalid", "retrys", "retries"):
            self.fleet.submit("probe", "echo", retrys=1)
        with self.raises(RefusedError, "invalid", "65537 bytes", "into a file"):
            self.fleet.submit("probe", "echo", bytes(65537))
        with self.raises(RefusedError, "invalid", "'../nodes'"):
            self.fleet.task("../nodes")
        with self.raises(RefusedError, "not-found", "never"):
            self.fleet.task("never").result()
        with self.assertRaisesRegex(TypeError, "files="):
            self.fleet.submit("probe", "echo", {"book": self.work})


class PipelineTest(FleetTest):
    def test_run_shows_its_steps_and_is_reused_however_the_file_is_saved(self):
        text = "pipeline: copies\nsteps:\n  twin:\n    run: probe/copy\n    each: input/in/*\n"
        text += "    reuse: true\n"
        self.write("in/a", "first")
        self.write("in/b", "second")
        seen = []
        fleet = self.enter(Fleet(data=DATA, progress=seen.append))

        run = fleet.pipeline(self.write("p.yaml", text), files=self.work / "in")
        run.download(self.work / "out", timeout=LIMIT)

        self.assertEqual(sorted(self.tree("out").values()), [b"first", b"second"])
        self.assertEqual(run.steps()["twin"]["ran"], 2)
        self.assertEqual(run.step_usage()["twin"]["duration-ms"]["items"], 2)
        self.assertIn((2, 2, "twin 2/2"), [(p.done, p.total, p.detail) for p in seen])
        for encoding in ("utf-8-sig", "utf-16"):
            file = self.write("p.yaml", text.replace("\n", "\r\n").encode(encoding))
            plan = fleet.pipeline(file, files=self.work / "in", dry_run=True).result(LIMIT)
            [step] = json.loads(plan)["items"]
            self.assertEqual((step["would-run"], step["reused"]), (0, 2))

    def test_left_out_folder_fails_the_run_unless_it_is_not_strict(self):
        self.write("in/full/a", "content")
        (self.work / "in/empty").mkdir()
        text = "steps: {twin: {run: probe/copy, each: input/in/*/}}"
        with self.raises(FailedError, "strict", "in/empty"):
            self.fleet.pipeline(self.write("p.yaml", text), files=self.work / "in").result(LIMIT)
        file = self.write("p.yaml", text + "\nstrict: false")

        run = self.fleet.pipeline(file, files=iter([self.work / "in"]))
        with self.assertLogs("mycelium") as log:
            run.result(LIMIT)
            with self.raises(FailedError, "strict", "in/empty"):
                self.fleet.pipeline(file, files=self.work / "in", strict=True).result(LIMIT)

        self.assertIn("in/empty", log.output[0])
        self.assertIn("in/empty", run.warnings()[0])

    def test_failure_has_the_log_of_the_step(self):
        run = self.fleet.pipeline(self.write("p.yaml", "steps: {load: {run: probe/fail}}"))
        with self.raises(FailedError, "step-failed", "load (task ", "| no such column"):
            run.result(LIMIT)

    def test_options_choose_the_arguments_and_the_steps_that_run(self):
        text = "steps: {a: {run: probe/echo, with: {n: 1}}, b: {run: probe/fail, files: a}}"
        file = self.write("p.yaml", text)
        options = {"set": {"a.n": "007", "+a.sizes": [1, 2.5]}, "until": "a"}

        first = self.fleet.pipeline(file, id="loop-options", **options)
        [printed] = first.download(self.work / "out", timeout=LIMIT)
        again = self.fleet.pipeline(file, rerun=["a"], **options)
        again.result(LIMIT)
        with self.assertLogs("mycelium"):
            same = self.fleet.pipeline(file, id="loop-options", **options)

        self.assertEqual(json.loads(printed.read_bytes()), {"n": "007", "sizes": [1, 2.5]})
        self.assertEqual([item.state for item in again.items("a")], ["ran"])
        self.assertEqual(list(same.items()), list(first.items()))
        with self.raises(RefusedError, "invalid", "STEP.KEY"):
            self.fleet.pipeline(file, set={"n": 1})

    def test_failed_run_lists_its_items_and_gives_those_that_succeeded(self):
        self.write("in/a", "kept 1")
        self.write("in/b", "kept 2")
        text = (
            "steps:\n  load: {run: probe/fail}\n  twin: {run: probe/copy, each: input/in/*}\n"
            "  late: {run: probe/echo, files: load}\n"
        )
        file = self.write("p.yaml", text)

        run = self.fleet.pipeline(file, files=self.work / "in", keep_going=True)
        with self.raises(FailedError, "step-failed", "download_steps(folder, partial=True)"):
            run.download_steps(self.work / "out", timeout=LIMIT)
        self.assertEqual(self.tree("out"), {})
        with self.assertLogs("mycelium") as log:
            run.download_steps(self.work / "out", partial=True)

        self.assertEqual(self.tree("out")["twin/a/a"], b"kept 1")
        self.assertEqual(self.tree("out")["twin/b/stdout"], b"copied")
        self.assertIn("incomplete: load, late", log.output[0])
        self.assertEqual(sorted(item.name for item in run.items("twin")), ["a", "b"])
        [failed] = run.items(state="failed")
        self.assertEqual((failed.step, self.fleet.task(failed.task).wait()), ("load", "failed"))
        with self.raises(RefusedError, "not-found", "twin"):
            run.items("twins")
