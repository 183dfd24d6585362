"""The manual's DuckDB query on the output of `nameraft dump`.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

import re

from harness import ROOT, SUPERUSER, random_file, run, virtualenv


def test_bytes_by_owner(check, nameraft, home, work):
    file = random_file(work / "file", 1000)
    for path in "/a", "/b", "/c":
        nameraft("fs", "-put", file, path).must()
    nameraft("fs", "-chown", "ann", "/a", "/b").must()
    (work / "tree.jsonl").write_text(nameraft("dump").must())
    query = re.search(r"```sql\n(.*?)```", (ROOT / "docs/operating/audit.md").read_text(), re.S)[1]
    python = virtualenv(ROOT / "tests/engines/duckdb_requirements.txt") / "python"
    rows = run(python, "-c", "import duckdb, sys; print(duckdb.sql(sys.argv[1]).fetchall())", query, cwd=work)
    check.prints("the rows", f"[('ann', 2, 2000), ('{SUPERUSER}', 1, 1000)]", rows)
