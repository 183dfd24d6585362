#!/usr/bin/env bash
# Runs the pytest file that is named after the link to this script: shell.sh runs test_shell.py.
set -euo pipefail
tests=$(dirname "$(realpath "$0")")
file=$(find "$tests/compat" "$tests/engines" "$tests/integration" -name "test_$(basename "$0" .sh).py")
: "${file:?call this script through one of its links, such as tests/hadoop/shell.sh}"
case " $* " in
  *" -h "* | *" --help "*)
    exec python3 -c 'import ast, sys; print(ast.get_docstring(ast.parse(sys.stdin.read())))' < "$file"
    ;;
esac
# Debian's interpreter, because another one on the PATH does not see Debian's packages.
[[ -x /usr/bin/pytest-3 ]] || "$tests/../tools/setup.sh" --checks
exec /usr/bin/pytest-3 -c "$tests/pytest.ini" "$file" "$@"
