/** Lets the clients of a service connect before a script's first fault, as those of the load had. */

import { commandParts } from '../../../language/command-parts.ts'
import type { Mode } from '../../../protocol/mode.ts'
import { pinnedStep, type Script, type Step } from '../script.ts'

/**
 * A library that gets all addresses asks any node for the cluster's layout, so a start during a partition succeeds only by chance. The
 * added reads are pinned, since one lucky replay would remove them.
 */
export function withConnectedClients(script: Script, mode: Mode): Script {
  const { steps } = script
  const firstFault = steps.findIndex(({ role }) => role === 'fault')
  if (firstFault < 0 || mode.data?.clientsChooseNodes !== true || !mode.operations.includes('get')) return script
  const [before, after] = [steps.slice(0, firstFault), steps.slice(firstFault)]
  const connected = new Set(before.map(({ command }) => command.options.as))
  const reads: Step[] = []
  for (const { role, command } of after) {
    const { as } = command.options
    if (role !== 'request' || as === undefined || connected.has(as)) continue
    connected.add(as)
    reads.push(pinnedStep('request', commandParts('get', { words: command.words.slice(0, 1), options: { as } })))
  }
  return { ...script, steps: [...before, ...reads, ...after] }
}
