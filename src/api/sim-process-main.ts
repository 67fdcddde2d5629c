/** Entry point of the subprocess of `assertProtocol`. The arguments are the parent's pid, the `splitbrain` script, and its arguments. */
import { createRequire } from 'node:module'
import { exitWithParent } from '../util/io/exit-with-parent.ts'

// The command line reads `process.argv`, also to name itself in the commands that it suggests.
const [, parentPid] = process.argv.splice(1, 2)
exitWithParent(Number(parentPid))
createRequire(import.meta.url)(process.argv[1] ?? '')
