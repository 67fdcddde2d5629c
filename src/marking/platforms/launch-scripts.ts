/** The scripts with which the grading platforms install and start `splitbrain mark`. */
import { shellQuote } from '../../util/io/command-hint.ts'
import { GRADESCOPE_MEMORY_MB, TIME_LIMIT_SECONDS } from './platform-limits.ts'

export const SETUP_SCRIPT = `#!/usr/bin/env bash
# Gradescope runs this script once, as root, when it builds the image.
set -euo pipefail
cd "\${AUTOGRADER_ROOT:-/autograder}/source"

# Ubuntu's own Node.js is too old. Its npm can install the package "node", which holds a current one.
if ! command -v npm >/dev/null; then
  apt-get update
  DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends npm
fi
# Ubuntu's npm finds its libraries only under Ubuntu's Node.js, so the builds need their own.
npm install --prefix runtime --no-audit --no-fund node@26 npm@11
runtime/node_modules/.bin/node runtime/node_modules/.bin/npm --version
runtime/node_modules/.bin/node splitbrain/bin/splitbrain.js --version

# The teacher's own steps, such as installing compilers.
if [ -f key/setup.sh ]; then bash key/setup.sh; fi
`

/** `key` is the key's path in the archive. */
export function runAutograderScript(key: string): string {
  return `#!/usr/bin/env bash
# These limits fit Gradescope's defaults of 10 minutes and 768 MB. Raise them together with the assignment's settings.
seconds=${TIME_LIMIT_SECONDS}
memory_mb=${GRADESCOPE_MEMORY_MB}

root="\${AUTOGRADER_ROOT:-/autograder}"
export PATH="$root/source/runtime/node_modules/.bin:$PATH"
mkdir -p "$root/results" "$root/work"
cd "$root/work" || exit 1
echo '{"score": 0, "output": "NOT MARKED: the autograder did not start. Tell your teacher.", "extra_data": {"not_marked": true}}' \\
  >"$root/results/results.json"
timeout --signal=KILL $((seconds + 40)) node "$root/source/splitbrain/bin/splitbrain.js" mark "$root/submission" \\
  --key "$root/source/"${shellQuote(key)} --gradescope "$root/results/results.json" --time-limit $seconds --memory $memory_mb
echo "splitbrain mark ended with exit code $?"
`
}

export function classroom50Script(key: string): string {
  return `"""Classroom 50 runs this script in the student's checkout. It needs Node.js 26 or newer."""

import subprocess
import sys
import tempfile
import zipfile
from pathlib import Path

SECONDS = ${TIME_LIMIT_SECONDS}

checkout = Path.cwd()
# These names belong to Classroom 50, and the marker refuses to replace a file of the student's.
for name in ("result.json", "release-body.md"):
    (checkout / name).unlink(missing_ok=True)
with tempfile.TemporaryDirectory() as folder:
    root = Path(folder)
    with zipfile.ZipFile(Path(__file__).parent / "marker.zip") as archive:
        archive.extractall(root)
    (root / "work").mkdir()
    command = ["node", root / "splitbrain/bin/splitbrain.js", "mark", checkout, "--key", root / ${JSON.stringify(key)}]
    command += ["--classroom50", checkout / "result.json", "--time-limit", str(SECONDS)]
    code = subprocess.run(command, cwd=root / "work", timeout=SECONDS + 40).returncode
sys.exit(code)
`
}
