/** Shows and ends the interactive transactions that the lab's clients have open. The history recorder keeps track of them. */

import type { DataCommand, ModeCommand, TransactionCommand } from '../../../language/command-ast.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { CommandOutcome } from '../../run/command-outcome.ts'
import type { Run } from '../../run/run.ts'
import { FIRST_CLIENT } from '../../run/run-options.ts'

/** Long enough for a replica group to elect a leader and finish a held commit. */
const END_TIMEOUT_MS = 10_000

export function heldClients(run: Run): EndpointId[] {
  return [...run.history.recorder.openTransactions].flatMap(([client, { heldAt }]) => (heldAt === null ? [] : [client]))
}

/** Returns the client that runs a command. A `go` without `as=` belongs to the client whose commit is held. */
export function clientOfCommand(run: Run, command: DataCommand | ModeCommand | TransactionCommand): EndpointId {
  const isGo = command.name === 'transaction' && command.word === 'go'
  return command.options?.as ?? (isGo ? heldClients(run)[0] : undefined) ?? FIRST_CLIENT
}

/** Adds a reminder to the answer's note if the client still has a transaction open. */
export function withTransactionNote(run: Run, client: EndpointId, outcome: CommandOutcome): CommandOutcome {
  const open = run.history.recorder.openTransactions.get(client)
  if (open === undefined) return outcome
  const reminder = open.heldAt === null ? `${client} is in a transaction` : `the commit of ${client} is paused until you type "go"`
  return { ...outcome, note: outcome.note === undefined ? reminder : `${outcome.note}; ${reminder}` }
}

/** Aborts every open transaction and lets every held commit go on. Resolves to the clients that had one, after `withinMs` at the latest. */
export async function endOpenTransactions(run: Run, withinMs = END_TIMEOUT_MS): Promise<readonly EndpointId[]> {
  const { openTransactions } = run.history.recorder
  const clients = [...openTransactions.keys()]
  if (clients.length === 0 || run.ending.aborted) return []
  const timeoutMs = withinMs * run.options.patience
  const done = new AbortController()
  const end = async (client: EndpointId): Promise<void> => {
    const open = openTransactions.get(client)
    if (open === undefined || done.signal.aborted) return
    await run.operate(client, { f: open.heldAt === null ? 'abort' : 'go', key: '', value: null, timeoutMs })
  }
  // All clients end at once, since one may wait for another's lock. The second round is for a `commit stop=` that was still on its way.
  const ending = Promise.all(clients.map((client) => end(client).then(() => end(client))))
  await Promise.race([ending, run.clock.delay(timeoutMs, done.signal)]).finally(() => done.abort())
  return clients
}

/** Says what the user probably meant by a `commit`, `abort` or `go` that found no transaction. `named` is the value of `as=`. */
export function adviceWithoutTransaction(run: Run, f: string, named: EndpointId | undefined): string | undefined {
  const client = named ?? FIRST_CLIENT
  const { openTransactions } = run.history.recorder
  if (openTransactions.has(client)) return undefined
  const others = [...openTransactions].flatMap(([id, { heldAt }]) => (f === 'abort' || (f === 'go') === (heldAt !== null) ? [id] : []))
  if (named === undefined && others.length > 0)
    return `${client} has no transaction, but ${others.join(' ')} ${others.length === 1 ? 'has' : 'have'} one; type ${f} as=${others[0]}`
  const waiting = clientOfUnansweredCommit(run, f === 'go' ? named : client)
  return (
    waiting &&
    `the last commit of ${waiting} got no answer, and the servers will finish it without the client. Type "txns" to see whether it still holds locks`
  )
}

/** Returns the client if its latest transaction ended with an unknown outcome. Without `client`, looks at the latest commit of any client. */
function clientOfUnansweredCommit(run: Run, client: EndpointId | undefined): EndpointId | undefined {
  const history = run.history.settle()
  for (let at = history.length - 1; at >= 0; at--) {
    const [f, type] = [history.fAt(at), history.typeAt(at)]
    if (client !== undefined && history.clientAt(at) !== client) continue
    if (f === 'begin' && type === 'ok' && client !== undefined) return undefined
    if ((f === 'commit' || f === 'go') && (type === 'ok' || type === 'info')) return type === 'info' ? history.clientAt(at) : undefined
  }
  return undefined
}
