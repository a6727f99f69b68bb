#!/bin/bash
# Lints each Python and shell file that lint-exempt.txt does not list, and checks the types of the Python that is not a test.
# It also lints the workflows, if actionlint is installed.
# Usage: lint.sh TOOLS_DIR
set -euo pipefail

tools=$(cd "$1" && pwd)
PATH="$tools/linters/bin:$tools/shellcheck/bin:$tools/actionlint/bin:$PATH"
cd "$(dirname "$0")/../.."

# Git is not asked, because the sources may come from an archive. The target directory and virtual environments may be in the clone.
files=$(find . -type d \( -name .git -o -name node_modules -o -name target -o -name '*venv' -o -samefile "$tools/.." \) -prune \
    -o -type f \( -name '*.py' -o -name '*.sh' \) -print | cut -c 3- | grep -vxFf dev/scripts/lint-exempt.txt | sort)

code=0
while read -r file; do
    case $file in
        *.sh) shellcheck --external-sources "$file" || code=1 ;;
        *.py) ruff check --quiet --no-cache --target-version py310 "$file" || code=1 ;;
    esac
    case /$file in
        */tests/* | */test_*.py) ;;
        *.py) mypy --strict --no-error-summary --cache-dir "$tools/linters/cache" "$file" || code=1 ;;
    esac
done <<<"$files"
if command -v actionlint >/dev/null; then
    actionlint .github/workflows/*.yml || code=1
fi
exit $code
