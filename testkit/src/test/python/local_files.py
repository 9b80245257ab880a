"""Tests what the package reads and writes on its own machine."""

import io
import os
import subprocess
import tarfile
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from surestate import _files, _settings, _uploads

PATTERNS = r"""
# comment
*.log
!keep.log
/top
build/
doc/*.txt
a/**/z
**/deep
all/**
!all/kept
all/dir/
[bc]x?
[!a-c]y
n[[:digit:]]
\#hash
\!bang
space\ 
trailing  
s**r
"""
NAMES = """a.log keep.log sub/b.log sub/keep.log top sub/top build/x sub/build doc/a.txt doc/in/a.txt sub/doc/a.txt
a/z a/b/c/z az deep sub/deep/x all/one all/kept all/dir/x bx1 ax1 bx ay dy n1 na #hash !bang trailing star s/r
sub/own sub/in/own sub/back.log own é""".split() + ["space ", "space", "# comment"]


class InDirectory(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.root = Path(directory.name)
        variables = {"PATH": os.environ["PATH"], "HOME": directory.name, "GIT_CONFIG_NOSYSTEM": "1"}
        patch = mock.patch.dict(os.environ, variables, clear=True)
        patch.start()
        self.addCleanup(patch.stop)

    def write(self, name, text=""):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)


class Uploads(InDirectory):
    def sent(self):
        transport = mock.Mock()
        digest = _uploads.send(transport, "", self.root)
        return digest, b"".join(call.args[3] for call in transport.call.call_args_list)

    def test_the_files_are_those_that_git_would_add(self):
        for name in NAMES:
            self.write(name)
        self.write(".gitignore", PATTERNS)
        self.write("sub/.gitignore", "/own\r\n!back.log\r\n")
        subprocess.run(["git", "init", "-q"], cwd=self.root, check=True)
        listed = subprocess.check_output(["git", "ls-files", "-oz", "--exclude-standard"], cwd=self.root, text=True)
        with tarfile.open(fileobj=io.BytesIO(self.sent()[1])) as tar:
            self.assertCountEqual([each.name for each in tar if each.isfile()], listed.split("\0")[:-1])

    def test_only_a_change_gives_another_digest(self):
        self.write("a", "1")
        first = self.sent()[0]
        with mock.patch("time.time", return_value=1):
            self.assertEqual(self.sent()[0], first)
        self.write("a", "2")
        self.assertNotEqual(self.sent()[0], first)

    def test_a_full_last_part_is_followed_by_an_empty_one(self):
        self.assertEqual([*map(len, _uploads._parts(io.BytesIO(bytes(1 << 20))))], [1 << 20, 0])

    def test_the_refusal_of_a_large_directory_names_the_cause(self):
        self.write("data/set")
        os.truncate(self.root / "data/set", 5 << 30)
        self.assertRaisesRegex(ValueError, "too large, most of all 'data'", self.sent)


class Results(InDirectory):
    def extract(self, name, cut=None):
        archive, header = io.BytesIO(), tarfile.TarInfo(name)
        header.size = 2000
        with tarfile.open(fileobj=archive, mode="w") as tar:
            tar.addfile(header, io.BytesIO(bytes(2000)))
        return _files.extract((part for part in [archive.getvalue()[:cut]]), self.root / "to", "", True)

    def test_nothing_is_written_outside_the_destination(self):
        (self.root / "to").mkdir()
        (self.root / "to/link").symlink_to(self.root)
        self.assertRaises(ValueError, self.extract, "../outside")
        self.assertRaises(ValueError, self.extract, str(self.root / "outside"))
        self.assertRaises(FileExistsError, self.extract, "link/outside")
        self.assertEqual(os.listdir(self.root), ["to"])

    def test_half_a_file_is_not_kept(self):
        self.assertRaises(tarfile.ReadError, self.extract, "model", 1000)
        self.assertEqual(os.listdir(self.root / "to"), [])


class Settings(InDirectory):
    def configure(self, text):
        self.write(".config/surestate/config.yaml", text)

    def test_the_file_of_ssctl_is_enough(self):
        self.configure("# mine\nserver: a:7300, b:7300 # two\noidc:\n  ca: other\nca: 'c a'\ntokenFile: ~/t\ncert:\n")
        urls, ca, identity, _ = _settings.resolve(None, "", None)
        self.assertEqual(urls, ["https://a:7302", "https://b:7302"])
        self.assertEqual(ca, str(self.root / ".config/surestate/c a"))
        self.assertEqual(identity, _settings.Identity(token_file=str(self.root / "t")))
        os.environ["SSCTL_TOKEN"] = "mine"
        self.assertEqual(_settings.resolve(None, "", None).identity, _settings.Identity("mine"))

    def test_only_a_parent_prefers_its_token_to_the_file(self):
        for name in ("own/ca.pem", "own/job-token"):
            self.write(name, "")
        self.write("lib/servers", "configured=a:1\npresent=b:1,[::1]:1\nformer=a:1\nhttpPort=9\n")
        os.environ["SURESTATE_HOSTFILE"] = str(self.root / "own/hostfile")
        os.environ.update(SURESTATE_SERVERS_FILE=str(self.root / "lib/servers"), SSCTL_SERVER="a:1")
        of_job = _settings.resolve(None, "", None)
        self.assertEqual(of_job.urls, ["https://b:9", "https://[::1]:9"])
        self.assertEqual(of_job.identity, _settings.Identity(token_file=str(self.root / "own/job-token")))
        self.assertFalse(any(_settings.resolve("https://elsewhere", "", None).identity))
        self.configure("server: a:1\nurl: https://a:9\ntoken: mine\n")
        self.assertEqual(_settings.resolve(None, "", None).identity.token, "mine")
        os.environ["SURESTATE_MAX_CHILDREN"] = "1"
        self.assertEqual(_settings.resolve(None, "", None).identity, of_job.identity)

    def test_another_cluster_gets_no_credentials_of_the_file(self):
        self.configure("server: a:7300,127.0.0.1:7300\ntoken: secret\n")
        for url, token in (("https://a:9", "secret"), ("https://b", ""), ("https://127.0.0.1:9", "")):
            self.assertEqual(_settings.resolve(url, "", None).identity.token, token)

    def test_an_error_names_the_line_and_no_token(self):
        self.configure("server: a:7300\ntokn: secret\n")
        with self.assertRaisesRegex(ValueError, "config.yaml: line 2") as raised:
            _settings.resolve(None, "", None)
        self.assertNotIn("secret", str(raised.exception))
        self.configure("server: a:7400\n")
        self.assertRaisesRegex(ValueError, "the key url", _settings.resolve, None, "", None)


unittest.main()
