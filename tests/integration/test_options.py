"""An option that no selected scenario takes is an error."""

import sys

import pytest
from harness import ROOT, run


@pytest.mark.parametrize("scenarios, option, accepted", [
    ("shell", "--data", True),
    ("differential", "--except=rename", True),
    ("shell disaster", "--runs=1", True),
    ("shell", "--runs=0", False),
    ("differential", "--seed=1", False),
    ("observers", "--data", False),
])
def test_options(scenarios, option, accepted):
    files = [ROOT / f"tests/compat/test_{name}.py" for name in scenarios.split()]
    result = run(sys.executable, "-m", "pytest", "--collect-only", *files, option)
    assert result.ok == accepted, result
    assert accepted or f"no selected test takes {option.partition('=')[0]};" in result.text, result
