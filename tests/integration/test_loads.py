"""What the comparison of file data accepts after a recovery, and what it rejects."""

import shutil
from types import SimpleNamespace

import pytest
from harness import Checks, Result
from loads import compare_copies, verify_copies


@pytest.mark.parametrize("position, changes, problems", [
    ("1:250", {}, []),
    ("1:199", {"2/a": None, "3": None}, []),
    ("1:200", {"2/a": None}, ["2/a is missing"]),
    ("2:1", {"2/a": None}, ["2/a is missing"]),
    ("1:250", {"1/b": "b in 2"}, ["1/b differs"]),
    ("1:250", {"3/b": "b"}, ["3/b differs"]),
    ("1:250", {"3/c": ""}, ["3/c differs"]),
    ("1:150", {}, ["3 exists, but was created after 1:150"]),
])
def test_compare_copies(tmp_path, position, changes, problems):
    sources, back = tmp_path / "sources", tmp_path / "back"
    for copy in "123":
        (sources / copy).mkdir(parents=True)
        for name in "ab":
            (sources / copy / name).write_text(f"{name} in {copy}")
    shutil.copytree(sources, back)
    for name, text in changes.items():
        if text is not None:
            (back / name).write_text(text)
        elif (back / name).is_dir():
            shutil.rmtree(back / name)
        else:
            (back / name).unlink()
    # The third copy was never acknowledged.
    assert compare_copies(sources, back, {"1": 2**48 + 100, "2": 2**48 + 200}, position) == problems


@pytest.mark.parametrize("status, failures", [(0, []), (1, ["all files in /load are readable"])])
def test_unreadable_file(tmp_path, capsys, status, failures):
    """The client's error must fail the check, even if no acknowledged file is missing from its copy."""
    (tmp_path / "sources/1").mkdir(parents=True)
    (tmp_path / "sources/1/a").write_text("a")

    def get(*arguments):
        shutil.copytree(tmp_path / "sources", arguments[-1])
        return Result(arguments, status, b"", b"")

    check, cluster = Checks(), SimpleNamespace(fs=lambda *arguments: Result(arguments, 0, b"", b""))
    assert verify_copies(check, cluster, SimpleNamespace(fs=get), "/load", tmp_path, {"1": 2**48 + 100}, "1:250") == 1
    assert check.failures == failures
    capsys.readouterr()  # Keeps the expected FAILED line out of the log.
