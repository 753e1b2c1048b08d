"""Nodes that are dead, frozen or busy, and answers that are lost."""

import json
from unittest import mock

from support import LIMIT, NODES, Cut, FleetTest

from mycelium import RefusedError, UndecidedError


class FailoverTest(FleetTest):
    def losing(self, path, lost, before=lambda name: None):
        """A relay that notes the name in each answer for a path, and then drops that answer."""

        def drop(seen):
            if not seen.path.partition("?")[0].endswith(path):
                return None
            lost.append(json.loads(seen.answer)["name"])
            before(lost[-1])
            return Cut()

        return self.relay(drop)

    def test_task_whose_answer_is_lost_runs_once(self):
        # Under reuse, another request would run a failed task's work again.
        for reuse in (False, True):
            lost = []
            relay = self.losing("/tasks", lost, lambda id: self.fleet.task(id).wait(LIMIT))

            task = self.client(relay, NODES[-1]).submit("probe", "fail", b"lost", reuse=reuse)

            self.assertEqual(lost, [task.id])
            self.assertEqual((task.wait(LIMIT), task.facts()["attempt"]), ("failed", 1))

    def test_job_and_its_retry_whose_answers_are_lost_run_once(self):
        lost = []
        job = self.client(self.losing("/jobs", lost), NODES[-1]).map("probe", "fail", [1])
        self.assertEqual(lost, [job.id])
        job.wait(LIMIT)

        relay = self.losing("/retry", lost, lambda id: self.fleet.job(id).wait(LIMIT))
        self.client(relay, NODES[-1]).job(job.id).retry()

        self.assertEqual((len(lost), job.wait(LIMIT)), (2, "failed"))
        self.assertEqual(job.tasks()["line-1"].facts()["attempt"], 2)

    def test_without_any_answer_the_error_names_the_id_to_repeat(self):
        lost = []
        fleet = self.client(self.losing("/tasks", lost), patience=0)

        with self.raises(UndecidedError, "unreachable", "Repeat the call with id=") as caught:
            fleet.submit("probe", "echo", b"once")

        task = self.fleet.submit("probe", "echo", b"once", id=caught.exception.id)
        self.assertEqual((lost, task.result(LIMIT)), ([task.id], b"once"))

    def test_undecided_upload_and_wait_name_the_id_too(self):
        fleet = self.client(self.relay(lambda _: Cut()), patience=0)
        file = self.write("input", "x")
        for call in (
            lambda: fleet.submit("probe", "copy", files=file, id="mine"),
            lambda: fleet.map("probe", "echo", [1], id="mine"),
            lambda: fleet.map_files("probe", "copy", [file], id="mine"),
            lambda: fleet.task("mine").result(timeout=0),
            lambda: fleet.job("mine").download(self.work / "out", timeout=0),
        ):
            with self.raises(UndecidedError, "unreachable") as caught:
                call()
            self.assertEqual(caught.exception.id, "mine")

    def test_interrupted_call_names_the_work_that_may_go_on(self):
        with (
            mock.patch("socket.socket.send", side_effect=KeyboardInterrupt),
            self.assertLogs("mycelium") as log,
            self.assertRaises(KeyboardInterrupt),
        ):
            self.fleet.job("mine").results()
        self.assertIn("fleet.job('mine')", log.output[0])

    def test_dead_and_frozen_nodes_are_left(self):
        silent = [self.silent_port(listens=False), self.silent_port(listens=True)]
        self.probe_for(1)
        task = self.client(*silent, NODES[-1]).submit("probe", "echo", b"there")
        self.assertEqual(task.result(LIMIT), b"there")

    def test_fleet_that_was_never_reached_is_refused_at_once(self):
        dead = self.silent_port(listens=False)
        with self.raises(RefusedError, "unreachable", dead, "check the URL"):
            self.client(dead, patience=3600).submit("probe", "echo")

    def test_wait_outlasts_an_outage_of_the_only_node(self):
        task = self.fleet.submit("probe", "echo", b"back")
        faults = [
            lambda seen: seen._replace(status=502, answer=b"<h1>Bad Gateway</h1>"),
            lambda seen: Cut(after=5),
            lambda seen: refusing(seen, 503, "not-ready"),
        ]
        relay = self.relay(lambda seen: faults.pop()(seen) if faults else None)

        with self.assertLogs("mycelium") as log:
            self.assertEqual(self.client(relay, patience=0).task(task.id).result(LIMIT), b"back")
        self.assertEqual((faults, len(log.output)), ([], 1))

    def test_lasting_overload_is_a_refusal_that_is_safe_to_print(self):
        fleet = self.client(self.relay(lambda seen: refusing(seen, 429, "overloaded")), patience=0)
        with self.raises(RefusedError, "overloaded", "\\x1b[2Jtry again"):
            fleet.submit("unpublished", "echo")

    def test_followed_log_continues_without_a_gap_or_a_repeat(self):
        task = self.fleet.submit("probe", "talk", {"lines": 50})
        relay = self.relay(lambda seen: Cut(after=len(seen.answer) // 2))

        lines = self.client(relay, NODES[-1]).task(task.id).logs(follow=True)

        self.assertEqual(list(lines), [str(number) for number in range(1, 51)])


def refusing(seen, status, code):
    error = {"error": {"code": code, "message": "\x1b[2Jtry again"}}
    return seen._replace(status=status, answer=json.dumps(error).encode())
