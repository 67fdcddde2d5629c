/** What only the mode can do to its cluster: `promote n2`. A client asks for it over the network, as it asks for data, so a cut can stop it. */
import type { EndpointId } from '../../machine/contract.ts'
import { some } from '../../machine/ids.ts'
import { formatDuration } from '../../machine/units.ts'
import { type Done, fail, ok, Refusal, unknown } from '../answer.ts'
import type { ClusterCommand } from '../language/ast.ts'
import { MOST_NODES } from '../language/settings.ts'
import { addNode, retireNode } from '../run/come-and-go.ts'
import type { Run } from '../run/run.ts'
import { oneNode, type Scope } from '../scope.ts'
import { askStore, notDone } from './data.ts'

/** New servers must elect a leader and get their data before the command is done: as long as `join` waits. */
const NEW_SERVERS_TIMEOUT_MS = 30_000

export async function executeClusterCommand(scope: Scope, { word, about, options }: ClusterCommand): Promise<Done> {
  const { run } = scope
  const { mode } = run
  const spec = mode.clusterCommands?.find(({ name }) => name === word)
  if (spec === undefined) throw new Refusal(`${word} is no command of ${mode.name}`)
  const [first = '', second = null] = isWords(about) ? about : [await oneNode(scope, about, word)]
  const why = spec.refuse?.(second === null ? [first] : [first, second]) ?? null
  if (why !== null) return fail('refused', why)
  const started = await startServers(run, spec.newServers?.(first, run.cluster.ids, run.settings) ?? [])
  const patient = started.length === 0 ? options : { timeoutMs: NEW_SERVERS_TIMEOUT_MS, ...options }
  const { result, timeoutMs } = await askStore(scope, patient, { f: word, key: first, value: second, about: 'cluster' })
  if (spec.explainsTimeout === true && result.code === 'timeout')
    return (result.outcome === 'info' ? unknown : fail)('timeout', `not done in ${formatDuration(timeoutMs)}: ${result.why}`)
  const news = started.length === 0 ? '' : `; started ${some(started)}`
  const advice = started.length === 0 ? '' : '; to make sure, type the command again'
  return notDone(result, timeoutMs, `; it may still happen${news}${advice}`) ?? ok(`${spec.done(first, second ?? '')}${news}`)
}

/** Starts all of them or none. Resolves to those that it started: a command in the background may have been faster. */
async function startServers(run: Run, wanted: readonly EndpointId[]): Promise<readonly EndpointId[]> {
  if (wanted.length === 0) return []
  return run.turns.take(wanted, async () => {
    const missing = wanted.filter((id) => !run.cluster.ids.includes(id))
    const total = run.cluster.ids.length + missing.length
    if (total > MOST_NODES) throw new Refusal(`that would make ${total} servers, and a cluster can have ${MOST_NODES}`)
    try {
      for (const id of missing) await addNode(run, id)
    } catch (error) {
      for (const id of missing) if (run.cluster.ids.includes(id)) await retireNode(run, id)
      throw error
    }
    return missing
  })
}

function isWords(about: ClusterCommand['about']): about is readonly string[] {
  return Array.isArray(about)
}
