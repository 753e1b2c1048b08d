"""Inputs and outputs, also from a node that lies."""

import os
import random

from support import LIMIT, NODES, Cut, FleetTest

from mycelium import RefusedError

LARGE = random.Random(1).randbytes((2 << 20) + 17)


class FileTest(FleetTest):
    def copied(self, files):
        for name, content in files.items():
            self.write(name, content)
        task = self.fleet.submit("probe", "copy", files=self.work / "in")
        self.assertEqual(task.wait(LIMIT), "succeeded")
        return task

    def test_folder_comes_back_whole_and_is_not_fetched_twice(self):
        files = {"in/large": LARGE, "in/empty": b"", "in/.deep/é 100%?.txt": b"text"}
        task = self.copied(files)

        paths = task.download(self.work / "out")

        self.assertEqual(self.tree("out"), files)
        inodes = [path.stat().st_ino for path in paths]
        self.assertEqual([path.stat().st_ino for path in task.download(self.work / "out")], inodes)

    def test_over_a_thousand_files_travel_as_lists(self):
        files = {f"in/{number}": b"%d" % (number % 3) for number in range(1001)}
        self.copied(files).download(self.work / "out")
        self.assertEqual(self.tree("out"), files)

    def test_file_beyond_the_quota_is_refused_before_it_is_read(self):
        huge = self.write("huge", b"")
        os.truncate(huge, 1 << 40)
        with self.assertRaisesRegex(RefusedError, "config set files.max-bytes"):
            self.fleet.submit("probe", "copy", files=huge)
        os.truncate(huge, (1 << 40) + 1)
        with self.assertRaisesRegex(RefusedError, "the limit is 1 TiB"):
            self.fleet.submit("probe", "copy", files=huge)

    def test_large_standard_output_is_the_result(self):
        task = self.fleet.submit("probe", "print", files=self.write("large", LARGE))
        self.assertEqual(task.result(LIMIT), LARGE)

    def test_nothing_is_written_if_something_is_in_the_way(self):
        task = self.copied({"in/a": b"new a", "in/b": b"new b"})
        self.write("out/in/b", "mine")
        self.write("elsewhere/b", "safe")
        (self.work / "linked").mkdir()
        (self.work / "linked/in").symlink_to(self.work / "elsewhere")

        with self.raises(RefusedError, "exists", "overwrite=True"):
            task.download(self.work / "out")
        self.assertEqual(self.tree("out"), {"in/b": b"mine"})
        with self.raises(RefusedError, "exists", "is a link"):
            task.download(self.work / "linked", overwrite=True)
        task.download(self.work / "out", overwrite=True)
        self.assertEqual(self.tree("out"), {"in/a": b"new a", "in/b": b"new b"})
        (self.work / "out/in/b").unlink()
        (self.work / "out/in/b").symlink_to(self.work / "elsewhere/b")
        with self.raises(RefusedError, "exists", "not a regular file"):
            task.download(self.work / "out", overwrite=True)
        self.assertEqual(self.tree("elsewhere"), {"b": b"safe"})

    def test_outputs_of_an_earlier_fetch_are_refused_kept_or_pruned(self):
        out = self.work / "out"
        task = self.copied({"in/a": b"a"})
        job = self.fleet.map_files("probe", "copy", [self.write("item", "x")])
        task.download(out)

        with self.raises(RefusedError, "exists", "in/a", "prune=True", "keep_others=True"):
            job.download(out, overwrite=True, timeout=LIMIT)
        job.download(out, keep_others=True)
        with self.raises(RefusedError, "exists", "item/item"):
            task.download(out)
        task.download(out, prune=True)
        self.assertEqual(self.tree("out"), {"in/a": b"a"})
        job.download(out, prune=True)
        self.assertFalse((out / "in").exists())

    def test_names_that_leave_the_folder_are_refused(self):
        job = self.fleet.map_files("probe", "copy", [self.write("in/item", "x")])
        [(_, task)] = job.as_completed(LIMIT)

        for name in ("../escaped", str(self.work / "escaped"), "a/../../escaped", ""):
            for field in ("name", "item"):
                old, new = f'"{field}":"item"'.encode(), f'"{field}":"{name}"'.encode()

                def rename(seen, old=old, new=new):
                    return seen._replace(answer=seen.answer.replace(old, new))

                liar = self.client(self.relay(rename))
                work = liar.task(task.id) if field == "name" else liar.job(job.id)
                with self.raises(RefusedError, "invalid", "must be a relative path"):
                    work.download(self.work / "out")
        self.assertEqual(self.tree(""), {"in/item": b"x"})

    def test_damaged_download_leaves_the_earlier_file(self):
        task = self.copied({"in/large": LARGE, "in/small": b"small"})

        def damage(seen):
            if "/content" in seen.path:
                return seen._replace(answer=seen.answer[::-1])
            return seen._replace(answer=seen.answer.replace(b"c21hbGw=", b"d3Jvbmc="))

        damaged = self.client(self.relay(damage)).task(task.id)
        for name, other, content in [("large", "small", b"small"), ("small", "large", LARGE)]:
            self.write(f"out/in/{name}", "earlier")
            self.write(f"out/in/{other}", content)
            with self.raises(RefusedError, "damaged", f"in/{name}"):
                damaged.download(self.work / "out", overwrite=True)
            self.assertEqual(self.tree("out"), {f"in/{name}": b"earlier", f"in/{other}": content})

    def test_broken_transfers_continue_on_another_node(self):
        content = LARGE[::-1]
        asked = []

        def cut(seen):
            if "/parts/1048576" in seen.path:
                return Cut()
            return Cut(after=1000) if "/content" in seen.path else None

        uploading = self.client(self.relay(cut), NODES[-1])
        task = uploading.submit("probe", "copy", files=self.write("large", content))
        second = self.relay(lambda seen: asked.append(seen.path), node=-1)
        self.client(self.relay(cut), second).task(task.id).download(self.work / "out")

        self.assertEqual(self.tree("out"), {"large": content})
        self.assertEqual([path for path in asked if "offset=1000&" in path], asked)
        self.assertEqual(len(asked), 1)

    def test_bad_inputs_are_refused_before_anything_is_sent(self):
        submit = self.client(self.silent_port(listens=False)).submit
        (self.work / "empty").mkdir()
        (self.work / "loop").mkdir()
        (self.work / "loop/again").symlink_to(self.work / "loop")
        os.mkfifo(self.work / "pipe")
        cases = {
            "has no files": self.work / "empty",
            "remove the link": self.work / "loop",
            "not a regular file": self.work / "pipe",
            "would both be": [self.write("a/same", "1"), self.write("b/same", "2")],
            "control character": self.write("bell\a", "1"),
            "is empty": "",
        }
        for text, files in cases.items():
            with self.subTest(text), self.raises(RefusedError, "invalid", text):
                submit("probe", "copy", files=files)
        with self.assertRaises(FileNotFoundError):
            submit("probe", "copy", files=self.work / "missing")
