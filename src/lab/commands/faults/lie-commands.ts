/** Executes `lie` and `honest`. */
import type { LieCommand } from '../../../language/command-ast.ts'
import { type CommandScope, endingHint, rememberLastTargets, resolveNodes } from '../../context/command-context.ts'
import { type CommandOutcome, ok, refused } from '../../run/command-outcome.ts'
import { faultRecord } from './fault-records.ts'
import { recordNodeFault } from './undo-command.ts'

export async function executeLie(scope: CommandScope, command: LieCommand): Promise<CommandOutcome> {
  const { run } = scope
  const { ids } = await resolveNodes(scope, command.nodes)
  if (command.name === 'honest') {
    const liars = run.views().flatMap(({ id, lie }) => (lie !== undefined && ids.includes(id) ? [id] : []))
    if (liars.length === 0) return ok(`nothing changed, because no lie is active on ${ids.join(' ')}`)
    for (const id of liars) run.setLie(id, null)
    run.recordFault(faultRecord('honest', liars))
    await run.refresh()
    return ok(`${liars.join(' ')} ${liars.length === 1 ? 'is' : 'are'} honest again`)
  }
  const helper = ids.find((id) => !run.cluster.ids.includes(id))
  if (helper !== undefined) return refused(`the command "lie" works only on nodes, and ${helper} is not a node`)
  const names = ids.join(' ')
  const lieOf = (id: string): string | undefined => run.views().find((view) => view.id === id)?.lie
  const before = new Map(ids.map((id) => [id, lieOf(id)]))
  for (const id of ids) run.setLie(id, command.how)
  recordNodeFault(scope, {
    text: `lie ${names} ${command.how}`,
    name: 'lie',
    before,
    read: lieOf,
    async reverse(previous) {
      scope.session.noteUsed('honest')
      for (const [id, lie] of previous) {
        run.setLie(id, lie ?? null)
        run.recordFault(lie === undefined ? faultRecord('honest', [id]) : faultRecord('lie', [id], `${id} ${lie}`))
      }
      await run.refresh()
      const liars = [...previous.keys()].join(' ')
      return { text: `restored the previous behaviour of ${liars}`, command: `honest ${liars}` }
    },
  })
  run.recordFault(faultRecord('lie', ids, `${names} ${command.how}`))
  rememberLastTargets(scope, ids)
  // A node that has answered a later query has received the lie, so the next command cannot overtake it.
  await run.refresh()
  return ok(`${names} ${ids.length === 1 ? 'lies' : 'lie'}: ${command.how}; ${endingHint(scope, `honest ${names}`)}`)
}
