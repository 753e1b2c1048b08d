"""Files that change during an upload, and the outputs of earlier fetches."""

import tempfile
import unittest
from pathlib import Path

from mycelium import RefusedError, Task
from mycelium._earlier import EarlierOutputs
from mycelium._files import File
from mycelium._folder import Folder
from mycelium._inputs import task_inputs
from mycelium._uploads import Upload

RECORD = ".mycelium-fetched"


class GrowingNode:
    """Lacks every large file, and lets a local one grow with each request."""

    def __init__(self, file):
        self.file = file

    def post(self, target, _body=None):
        with self.file.open("ab") as out:
            out.write(b"more")
        return {"facts": {"missing": [], "done": "parts" in target, "received-bytes": 0}}


class NodeWithoutSteps:
    def get(self, _target, _deadline=None):
        return {"items": []}


class NodeWithSteps:
    """Has the steps a and b, each with one task that has printed its result."""

    def __init__(self):
        self.results = {"a": "of a", "b": "of b"}

    def get(self, target, _deadline=None):
        name = target.partition("?")[0].rpartition("/")[2]
        if name == "steps":
            facts = {"state": "succeeded", "ran": 1, "reused": 0}
            return {"items": [{"name": step, "facts": facts} for step in self.results]}
        if "/steps/" in target:
            return {"items": [{"facts": {"item": "", "task": name, "state": "ran"}}]}
        return {"facts": {"result": self.results[name]}}


class LocalFileTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.top = Path(folder.name)
        self.out = self.top / "out"
        self.out.mkdir()

    def fetch(self, *names, prune=False, is_whole=True):
        folder = Folder(self.out, overwrite=False)
        files = [File.of(name, name.encode()) for name in names]
        for file in folder.lacking(files):
            folder.write(file, [file.name.encode()])
        earlier = EarlierOutputs(self.out, prune, keep_others=False)
        earlier.settle(map(folder.path, files), is_whole=is_whole)

    def test_input_that_grows_is_refused(self):
        file = self.top / "reads"
        for size in (1, 100_000):
            file.write_bytes(bytes(size))
            with self.assertRaisesRegex(RefusedError, "reads has changed while it was read"):
                Upload(GrowingNode(file), False, {"reads": file}).run()

    def test_prune_leaves_what_has_changed_was_there_or_lies_behind_a_link(self):
        (self.out / "own").write_text("own")
        self.fetch("own", "edited", "moved/a", "linked", "plain/a", "deep/er/a")
        (self.out / "edited").write_text("EDITED")
        (self.out / "plain/notes").touch()
        for name in ("moved", "linked"):
            (self.out / name).symlink_to((self.out / name).rename(self.top / name))

        with self.assertRaisesRegex(RefusedError, ": edited, linked, moved/a, own;"):
            self.fetch("new", prune=True)

        left = {RECORD, "own", "edited", "moved", "linked", "plain", "new"}
        self.assertEqual({path.name for path in self.out.iterdir()}, left)
        self.assertEqual([path.name for path in (self.out / "plain").iterdir()], ["notes"])
        self.assertTrue((self.top / "moved/a").exists())

    def test_partial_result_prunes_nothing(self):
        self.fetch("old")
        with self.assertRaisesRegex(RefusedError, "partial"):
            self.fetch("new", prune=True, is_whole=False)
        self.assertTrue((self.out / "old").exists())

    def test_steps_of_a_task_that_has_none_prune_nothing(self):
        self.fetch("old")
        task = Task(NodeWithoutSteps(), False, "t", {"state": "succeeded"})
        with self.assertRaisesRegex(RefusedError, "no steps"):
            task.download_steps(self.out, prune=True)
        self.assertTrue((self.out / "old").exists())

    def test_other_step_is_stale_only_if_the_run_has_other_outputs(self):
        node = NodeWithSteps()
        run = Task(node, False, "t", {"state": "succeeded"})
        run.download_steps(self.out, "a")
        self.assertEqual(run.download_steps(self.out, "b"), [self.out / "b/stdout"])
        run.download_steps(self.out, "b", prune=True)
        self.assertEqual((self.out / "a/stdout").read_text(), "of a")

        node.results["a"] = "newer"
        with self.assertRaisesRegex(RefusedError, ": a/stdout;"):
            run.download_steps(self.out, "b")

    def test_record_names_nothing_outside_and_is_no_output_or_input(self):
        outside = self.top / "outside"
        outside.write_text("x")
        digest = File.of("", b"x").digest
        (self.out / RECORD).write_text(f"{digest}  ../outside\n{digest}  {outside}\n")

        self.fetch("a", prune=True)

        self.assertTrue(outside.exists())
        self.assertEqual((self.out / RECORD).read_text(), f"{File.of('', b'a').digest}  a\n")
        self.assertEqual(list(task_inputs(self.out)), ["out/a"])
        with self.assertRaisesRegex(RefusedError, "reserved"):
            self.fetch(RECORD)
