/** Warns of what marking cannot measure on this machine. A sandbox such as gVisor calls itself Linux, so the files are checked. */
import { runQueueWaitMs } from '../util/io/cpu-wait.ts'
import { IS_MACOS } from '../util/io/macos.ts'
import { residentKb } from '../util/io/procfs.ts'

const ON_MACOS =
  'on macOS, marks may be inaccurate: time spent waiting for a CPU is not measured, and shared libraries count as node memory. Use Linux for final marks'
const NO_WAITS = '/proc/PID/schedstat, so a real process that waits for a CPU may lose points'
const NO_MEMORY = 'RssAnon in /proc/PID/status, so the memory of nodes is not limited'

export function hostWarnings(): readonly string[] {
  if (IS_MACOS) return [ON_MACOS]
  const lacking = [
    ...(runQueueWaitMs('self') === null ? [NO_WAITS] : []),
    ...(residentKb(process.pid, 'RssAnon', null) === 0 ? [NO_MEMORY] : []),
  ]
  return lacking.map((what) => `this kernel has no ${what}. Use a Linux that has it for final marks, such as a virtual machine`)
}
