"""The files that a glob or a path stands for."""

import os
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from mycelium import RefusedError
from mycelium._ignore import IgnoreRules
from mycelium._inputs import job_inputs, task_inputs

NOBODY = 65534
# The lines of an ignore file, the files that it ignores, and files that it keeps.
IGNORE_CASES = (
    ("*.log", "a.log,d/.log,a.log/x", "a.logs,A.LOG"),
    ("/a", "a,a/b", "d/a"),
    ("d/", "d/a,x/d/a", "d"),
    ("**/d/a", "d/a,x/y/d/a", "xd/a"),
    ("d/**", "d/a,d/x/a", "d"),
    ("d/**/a", "d/a,d/x/y/a", "d/xa"),
    ("d/a**b", "d/axb", "d/a/b"),
    ("a?[!b-d][[:digit:]]", "axa1", "axc1,a/a1,axab"),
    ("[]x-]", "],-", "y"),
    ("\\#a;\\!b;#c", "#a,!b", "#c"),
    ("a  ;b\\ ;c", "a,b ,c", "b"),
    ("[a;b\\;c", "c", "[a,a,b,b\\"),
    ("*.txt;!k.txt", "a.txt", "d/k.txt"),
    ("d;!d/k", "d/k", "k"),
    ("caf\u00e9", "cafe\u0301", "cafe"),
    ("*a" * 20 + "*b", "a" * 20 + "b", "a" * 100),
    ("**/a/" * 20 + "b", "a/" * 20 + "b", "a/" * 60 + "c"),
)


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

    def test_ignore_lines_mean_what_they_mean_to_git(self):
        for lines, ignored, kept in IGNORE_CASES:
            text = lines.replace(";", "\r\n")
            (self.top / ".myceliumignore").write_text(text, encoding="utf-8-sig")
            rules = IgnoreRules(self.top)
            names = f"{ignored},{kept}".split(",")
            found = [name for name in names if rules.ignores_with_folders(self.top / name)]
            self.assertEqual(",".join(found), ignored, lines)

    def test_folder_with_secrets_is_refused_until_each_is_left_out_or_allowed(self):
        folder = self.top / "old"
        (folder / ".env").touch()
        (folder / "id").write_text("-----BEGIN EC PRIVATE KEY-----\n" + "A" * 64)
        (folder / ".npmrc").write_text('_authToken="${TOKEN}"')
        (folder / ".myceliumignore").write_text("!*")
        with self.assertRaisesRegex(RefusedError, r": \.env, id\. .*'!/\.env' allows"):
            task_inputs(folder)
        self.assertEqual(list(task_inputs(folder / ".env")), [".env"])
        (folder / ".myceliumignore").write_text("/.env\n!/id\n.npmrc")
        self.assertEqual(list(task_inputs(folder)), ["old/b.txt", "old/id"])

    def test_proposed_line_matches_a_name_that_ends_with_a_space(self):
        (self.top / "old/id ").write_text("-----BEGIN EC PRIVATE KEY-----\n" + "A" * 64)
        with self.assertRaisesRegex(RefusedError, r"'!/id\\ ' allows"):
            task_inputs(self.top / "old")

    def test_env_file_with_a_name_is_refused_unless_it_is_an_example(self):
        folder = self.top / "old"
        for name in (".env-ada", ".env_prod", ".env-example"):
            (folder / name).touch()
        with self.assertRaisesRegex(RefusedError, r": \.env-ada, \.env_prod\. "):
            task_inputs(folder)

    def test_public_addresses_and_installed_packages_and_named_files_are_not_refused(self):
        folder = self.top / "old"
        (folder / "requirements.txt").write_text(
            "# https://forum.example/t/a-long-title-of-a-thread/1\nhttps://files.example/s/t/tqdm/a"
            "\nrequests_auth==7.0.0"
        )
        (folder / "vendor/web-1.0.dist-info").mkdir(parents=True)
        (folder / "vendor/web").mkdir()
        (folder / "vendor/web/test.p12").touch()
        (folder / ".condarc").write_text("- https://conda.example/t/made-up-0123456789abcdef/c")
        with self.assertRaisesRegex(RefusedError, r": \.condarc\. "):
            task_inputs(folder)
        self.assertIn("old/.condarc", task_inputs([folder, folder / ".condarc"]))

    def test_glob_refuses_a_secret_and_an_ignore_file_leaves_out_only_secrets(self):
        (self.top / "old/prod.env").touch()
        with self.assertRaisesRegex(RefusedError, r": old/prod\.env\."):
            job_inputs(self.top / "**")
        (self.top / ".myceliumignore").write_text("old/")
        self.assertEqual(list(job_inputs(self.top / "**")), ["a.txt", "old/b.txt"])

    def test_tilde_is_the_home_folder(self):
        with mock.patch.dict(os.environ, HOME=str(self.top)):
            self.assertEqual(task_inputs("~/a.txt"), {"a.txt": self.top / "a.txt"})

    def test_name_of_a_file_is_no_glob(self):
        file = self.top / "[a].txt"
        file.touch()
        self.assertEqual(job_inputs(file), {"[a].txt": file})
