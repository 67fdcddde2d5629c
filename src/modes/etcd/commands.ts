/** The commands and `expect` subjects that etcd mode has for locks and watches. */
import { lockQueueCommands } from '../../models/lock-queue-syntax.ts'
import { storeOf } from '../../models/operations.ts'
import { WATCH } from '../../models/watches.ts'
import type { ResultFacts } from '../../protocol/machine.ts'
import type { ModeCommandSpec, SubjectSpec } from '../../protocol/mode.ts'
import { lockSubjects } from '../shared/lock-subjects.ts'

export const commands: readonly ModeCommandSpec[] = [
  ...lockQueueCommands.filter(({ name }) => storeOf(name) === 'locks'),
  {
    name: WATCH,
    usage: ['watch PREFIX [for=T]'],
    help: 'starts watching the keys with this prefix; repeat the command to see the changes received since the last call',
    examples: ['watch config/', 'watch config/ for=2s as=c1'],
    kind: 'operation',
    readOnly: true,
    args: { PREFIX: 'key' },
    duration: { defaultValue: '1s', help: 'how long to wait for a change (limited by timeout=); 1s by default' },
  },
  {
    name: 'compact',
    usage: ['compact'],
    help: 'discards all old revisions; a watch that still needs them ends',
    examples: ['compact'],
    kind: 'administration',
    formatSuccess: () => 'the old revisions are discarded',
  },
]

/** The read is linearizable, so the first member that answers is right. */
export const subjects: readonly SubjectSpec[] = lockSubjects(async (cluster, key) => {
  const answers = cluster.nodes().map(async ({ id }) => {
    const facts = await cluster.inspect(id, { what: 'mode', about: 'locks', args: { key } })
    return facts === null ? Promise.reject(new Error(`${id} did not answer`)) : (facts as ResultFacts)
  })
  return Promise.any(answers).catch(() => null)
})
