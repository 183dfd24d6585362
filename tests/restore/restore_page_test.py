"""The commands of docs/operating/recover.md bring a cluster back."""

import os
import subprocess
import tempfile
import unittest

ROOT = os.path.dirname(os.path.realpath("WORKSPACE"))


class RestorePageTest(unittest.TestCase):
    def test_word_for_word(self):
        folder = tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR"))
        self.addCleanup(folder.cleanup)
        for program in ["server/master/namespaced", "server/data/storaged", "cli/jindo"]:
            os.symlink(os.path.realpath(program), os.path.join(folder.name, os.path.basename(program)))
        run = subprocess.run(
            [f"{ROOT}/tests/restore/restore_page.py", "--tree", f"{ROOT}/examples", "--bin", folder.name],
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )
        self.assertEqual(run.returncode, 0, run.stdout)


if __name__ == "__main__":
    unittest.main()
